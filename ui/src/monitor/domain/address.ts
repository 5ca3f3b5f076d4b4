/** The fields that the monitor adds to the address of the page. */
import { parseIncidentId } from '@starling/monitor/api';
import type { AddressExtension } from '../../plug-in.ts';

const settingActions = ['add-check', 'add-machine'];

export const monitorAddress: AddressExtension = {
  pageNames: ['settings'],
  pageFields: ['incident', 'action', 'service'],
  stepFields: ['incident', 'service', 'namespace'],
  parse: (textOf) => {
    const isIncident = parseIncidentId(textOf('incident')) !== null;
    const actions = textOf('page') === 'settings' ? settingActions : isIncident ? ['acknowledge'] : [];
    return {
      incident: isIncident || textOf('incident') === 'all' ? textOf('incident') : null,
      when: textOf('when') || null,
      action: actions.find((name) => name === textOf('action')) ?? null,
      service: textOf('service') || null,
      namespace: /^[a-z0-9-]{1,63}$/.exec(textOf('namespace'))?.[0] ?? null,
    };
  },
  format: ({ page, from, view, group, node, sort, at, ...others }, { incident, namespace, when, action, service }) => ({
    page,
    from,
    view,
    group,
    node,
    incident,
    ...others,
    namespace,
    when: incident ? when : null,
    action,
    service,
    sort,
    at,
  }),
};
