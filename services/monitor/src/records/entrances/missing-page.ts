/** A probe that has never got a page may not reach the application behind its site. */
import type { AgreedEntrance } from './agreed.ts';

/** Returns what the probes get in place of a page, or undefined if any prober knows a page. */
export function describeMissingPage({ probers }: AgreedEntrance): string | undefined {
  const usual = new Set([...probers.values()].map((entrance) => entrance.usual));
  if (usual.has('page')) return undefined;
  if (usual.has('redirect')) return 'it only redirects to another site, so a fault of its application may go unseen';
  if (usual.has('login')) return 'it only asks for a login, so a fault of its application may go unseen';
  // An `entrances.json` of release 0.5.0 says `served` for a page too, so the note claims no status.
  if (usual.has('served')) return 'no page of it is known, so a fault of its application may go unseen';
  return usual.has('not-found')
    ? 'it only answers with status 404, so a fault of its application may go unseen'
    : undefined;
}
