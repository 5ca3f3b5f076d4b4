/** The types of checks, by the scheme of their URL. To add a type, write its exchange and list the type here. */
import type { ProbeOutcome } from './outcomes.js';
import type { Probe } from './probe.js';

export interface CheckType {
  /** 0 if the URL must state a port. */
  readonly defaultPort: number;
  readonly hasTls: boolean;
  /** The fields of a check that apply to this type, besides the fields of all types. */
  readonly fields: readonly string[];
  /** Talks to the service. The code is loaded on first use, so that a node without checks does not pay for it. */
  readonly exchange: (probe: Probe) => Promise<ProbeOutcome>;
}

const httpFields = ['status', 'redirects', 'contains', 'absent', 'headers', 'secret', 'verify'];
const get = loadedOnce(async () => (await import('./http-exchange.js')).exchangeHttp);
const query = loadedOnce(async () => (await import('./dns-exchange.js')).exchangeDns);
const open: CheckType['exchange'] = (probe) => probe.open(probe.request.target).then(() => 'passed');

export const checkTypes = {
  http: { defaultPort: 80, hasTls: false, fields: httpFields, exchange: get },
  https: { defaultPort: 443, hasTls: true, fields: httpFields, exchange: get },
  tcp: { defaultPort: 0, hasTls: false, fields: [], exchange: open },
  tls: { defaultPort: 443, hasTls: true, fields: ['verify'], exchange: open },
  dns: { defaultPort: 53, hasTls: false, fields: ['contains', 'absent'], exchange: query },
} as const satisfies Readonly<Record<string, CheckType>>;

/** Keeps the loaded exchange, because each call of `import` resolves the module's path again. */
function loadedOnce(load: () => Promise<CheckType['exchange']>): CheckType['exchange'] {
  let exchange: CheckType['exchange'] | undefined;
  return async (probe) => (exchange ??= await load())(probe);
}
