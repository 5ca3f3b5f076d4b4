/** Keeps the names in an error page on the probing machine, unless the operator has set `STARLING_LOGS`. */
import { keepCommonWords } from '../foreign-text.ts';
import type { Probes, ProbeResult } from './probes.ts';

export function withErrorPageGate(probes: Probes, mayQuoteNames: boolean): Probes {
  if (mayQuoteNames) return probes;
  return {
    ...probes,
    probe: async (request): Promise<ProbeResult> => {
      const { errorPage = '', ...result } = await probes.probe(request);
      const commonWords = keepCommonWords(errorPage);
      return commonWords === '' ? result : { ...result, errorPage: commonWords };
    },
  };
}
