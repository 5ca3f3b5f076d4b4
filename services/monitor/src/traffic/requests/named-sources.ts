/** The setting with which the owner names a log or a page of metrics that the node does not find by itself. */
import { isIP } from 'node:net';
import { commonFormat } from './log-format.ts';
import type { SourcePlan } from './sources.ts';

export interface NamedSource {
  readonly name: string;
  readonly plan: SourcePlan;
}

type Parsed =
  { readonly ok: true; readonly value: readonly NamedSource[] } | { readonly ok: false; readonly reason: string };

export function readNamedSources(text: string): Parsed {
  const value: NamedSource[] = [];
  // A path may have a comma too.
  for (const item of text.split(/,(?=\s*[\w.:/-]+=)/).map((part) => part.trim())) {
    const [, name, place = ''] = /^([\w.:/-]{1,100})=(.+)$/.exec(item) ?? [];
    const plan = planAt(place);
    if (name === undefined || plan === null)
      return { ok: false, reason: `"${item}" is neither NAME=/path/of/a.log nor NAME=http://IP-ADDRESS:PORT/PATH` };
    value.push({ name, plan });
  }
  return { ok: true, value };
}

function planAt(place: string): SourcePlan | null {
  if (place.startsWith('/')) return { type: 'files', logs: [{ path: place, format: commonFormat, sites: [] }] };
  const [, host = '', port, path = '/metrics'] = /^http:\/\/([^/@]+):(\d{1,5})(\/[!-~]*)?$/.exec(place) ?? [];
  const address = host === 'localhost' ? '127.0.0.1' : host.replace(/^\[(.*)\]$/, '$1');
  const isValid = isIP(address) !== 0 && Number(port) >= 1 && Number(port) <= 65_535;
  return isValid ? { type: 'page', address, port: Number(port), paths: [path] } : null;
}
