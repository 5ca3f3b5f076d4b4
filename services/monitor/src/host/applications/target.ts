/** What the finders of containers and of pods hand to the scraper. */
import type { GapReasonName } from '@starling/monitor/api';
import { type Declaration, matchesName } from './declaration.ts';

export interface Obstacle {
  readonly reason: GapReasonName;
  /** Every member can read the text, so it has no address and quotes no page. */
  readonly text: string;
}

export interface Page extends Declaration {
  readonly address: string;
  /** Asked after a request. False if the address may have passed to another container or pod in the meantime. */
  readonly isStillOwn: () => boolean;
  /** The names that the pod also publishes through the library, and that would otherwise count twice. */
  readonly publishedNames?: ReadonlySet<string> | undefined;
}

/** One container or pod that has asked to be read. */
export interface Target {
  readonly id: string;
  /** The name of the container or pod, such as `shop/api-2`. */
  readonly name: string;
  /** The lasting name, which all replicas share, such as `shop/api`. */
  readonly service: string;
  readonly isPod?: boolean;
  /** True for a pod that asks Prometheus to scrape it. */
  readonly isScrapedDirectly?: boolean;
  /** False while the container or pod starts or is unhealthy. A failed request is then no gap. */
  readonly isReady: boolean;
  /** Null while the container or pod has nothing to request, as before its start. */
  readonly page: Page | Obstacle | null;
}

export function isSelected({ selection, publishedNames }: Page, name: string): boolean {
  if (publishedNames?.has(name) === true) return false;
  return selection.length === 0 || selection.some((pattern) => matchesName(pattern, name));
}

export function badLabel(text: string): Obstacle {
  return { reason: 'app-metrics-label', text };
}

export function unreadable(text: string): Obstacle {
  return { reason: 'app-metrics-unreadable', text };
}
