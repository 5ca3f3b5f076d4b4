/** What the finders of containers and of pods hand to the scraper. */
import type { GapReasonName } from '@starling/monitor/api';
import type { Declaration } from './declaration.ts';

export interface Obstacle {
  readonly reason: GapReasonName;
  /** Every member can read the text, so it has no address and quotes no page. */
  readonly text: string;
}

export interface Page extends Declaration {
  readonly address: string;
  /** Asked after a request. False if the address may have passed to another container or pod in the meantime. */
  readonly isStillOwn: () => boolean;
}

/** One container or pod that has asked to be read. */
export interface Target {
  readonly id: string;
  /** The name of the container or pod, such as `shop/api-2`. */
  readonly name: string;
  /** The lasting name, which all replicas share, such as `shop/api`. */
  readonly service: string;
  /** False while the container or pod starts or is unhealthy. A failed request is then no gap. */
  readonly isReady: boolean;
  /** Null while the container or pod has nothing to request, as before its start. */
  readonly page: Page | Obstacle | null;
}

export function badLabel(text: string): Obstacle {
  return { reason: 'app-metrics-label', text };
}

export function unreadable(text: string): Obstacle {
  return { reason: 'app-metrics-unreadable', text };
}
