/** The types of checks, by the scheme of their URL. To add a type, list it here and its exchange in run-probe.ts. */

export interface CheckType {
  /** 0 if the URL must state a port. */
  readonly defaultPort: number;
  readonly hasTls: boolean;
  /** The fields of a check that apply to this type, besides the fields of all types. */
  readonly fields: readonly string[];
}

const httpFields = ['status', 'redirects', 'contains', 'absent', 'headers', 'secret', 'verify'];

export const checkTypes = {
  http: { defaultPort: 80, hasTls: false, fields: httpFields },
  https: { defaultPort: 443, hasTls: true, fields: httpFields },
  tcp: { defaultPort: 0, hasTls: false, fields: [] },
  tls: { defaultPort: 443, hasTls: true, fields: ['verify'] },
  dns: { defaultPort: 53, hasTls: false, fields: ['contains', 'absent'] },
} as const satisfies Readonly<Record<string, CheckType>>;
