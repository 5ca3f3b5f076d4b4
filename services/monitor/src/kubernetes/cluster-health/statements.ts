/** Words the faults of the parts of a cluster, for most machines and for one machine. */
import { inState, type Statement, timeless, unableTo } from '@starling/monitor/api';
import type { Part } from './details-record.ts';

/** @param machines such as `all machines` or `4 of 5 machines` */
export function statementOfCluster(part: Part, machines: string): Statement {
  const failing = { present: `fails on ${machines}`, past: `failed on ${machines}`, end: 'works again' };
  const ofControlPlane = (action: string, detail: string): Statement => ({
    subject: 'the control plane',
    ...unableTo(action),
    detail,
  });
  switch (part) {
    case 'dns':
      return { subject: 'cluster DNS', ...failing };
    case 'upstream-dns':
      return { subject: 'upstream DNS', ...failing };
    case 'services':
      return {
        subject: 'Kubernetes Services',
        ...inState(`unreachable from ${machines}`, true),
        end: 'can be reached again',
      };
    case 'api-server':
      return { subject: 'the API server', ...inState(`unavailable to ${machines}`), end: 'is available again' };
    case 'kube-proxy':
      return statementOfProxy(machines);
    case 'writes':
      return ofControlPlane('write', 'no kubelet renews its lease');
    case 'scheduler':
      return ofControlPlane('schedule pods', 'the scheduler does not renew its lease');
    case 'controllers':
      return ofControlPlane('replace pods', 'the controller manager does not renew its lease');
  }
}

/** @param isAlone true if the part works on all other machines */
export function statementOfMachine(part: Part, machine: string, isAlone: boolean): Statement {
  if (part === 'kube-proxy')
    return { ...statementOfProxy(machine), remark: isAlone ? 'it works on the other machines' : '' };
  const remark = isAlone ? 'this works on the other machines' : '';
  if (part === 'api-server') return { subject: machine, ...unableTo('reach the API server'), remark };
  const names = part === 'dns' ? 'resolve names' : 'resolve names outside the cluster';
  return {
    subject: `pods on ${machine}`,
    ...unableTo(part === 'services' ? 'reach Kubernetes Services' : names, true),
    remark,
  };
}

/** @param figure the duration of a slow part, or the share of the attempts that fail */
export function statementOfDegradation(
  subject: string,
  kind: 'slow' | 'unreliable',
  where: string,
  figure: string,
): Statement {
  if (kind === 'slow')
    return {
      subject,
      ...inState(`slow for ${where}`),
      ...timeless(figure),
      end: 'is fast again',
    };
  return {
    subject,
    ...inState(`unreliable on ${where}`),
    detail: `${figure} of the attempts fail`,
    pastDetail: `${figure} of the attempts failed`,
    end: 'is reliable again',
  };
}

function statementOfProxy(place: string): Statement {
  return {
    subject: `kube-proxy on ${place}`,
    present: 'no longer updates its rules',
    past: 'did not update its rules',
    end: 'updates its rules again',
  };
}
