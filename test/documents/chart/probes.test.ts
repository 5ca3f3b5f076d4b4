/** The kubelet restarts a pod of the chart only if the pod does not answer at all. */
import { describe, expect, it } from 'vitest';
import { findObject, helmSkipReason, objects, valueAt } from './helm.ts';

type Probe = Readonly<Partial<Record<'periodSeconds' | 'timeoutSeconds' | 'failureThreshold', number>>>;

describe.skipIf(helmSkipReason !== '')(`the probes that restart a container${helmSkipReason}`, () => {
  it('wait 10 s or more for an answer, and tolerate five minutes of failures', () => {
    const all = objects();
    for (const kind of ['DaemonSet', 'Deployment'])
      for (const name of ['startupProbe', 'livenessProbe']) {
        const probe = valueAt(findObject(all, kind), `spec.template.spec.containers.0.${name}`) as Probe;
        // These are the defaults of Kubernetes.
        const { periodSeconds = 10, timeoutSeconds = 1, failureThreshold = 3 } = probe;
        expect(timeoutSeconds, `${kind} ${name}`).toBeGreaterThanOrEqual(10);
        expect(periodSeconds * failureThreshold, `${kind} ${name}`).toBeGreaterThanOrEqual(300);
      }
  });
});
