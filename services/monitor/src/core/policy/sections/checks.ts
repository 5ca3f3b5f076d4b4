/** The section `checks` of the policy. check-definition.ts parses one check. */
import { isLoopbackName } from '@starling/contract';
import { type checkFields, doubtsAboutCheck, readCheck, type ServiceCheck } from '../check-definition.ts';
import { InvalidValue } from '../document.ts';
import { maxChecks } from '../limits.ts';
import { needsSchema } from '../needs.ts';
import { flag, on, oneOrList, scalar, text } from '../schema-parts.ts';
import type { PolicySection } from '../section.ts';

const url = {
  type: 'string',
  pattern: '^\\s*([Hh][Tt][Tt][Pp][Ss]?|[Tt][Cc][Pp]|[Tt][Ll][Ss]|[Dd][Nn][Ss]):',
  description: 'What to probe: https://host/path, http://host/path, tcp://host:port, tls://host:port or dns:name.',
};

const checkProperties: Readonly<Record<(typeof checkFields)[number], object>> = {
  url,
  status: {
    ...oneOrList({ type: ['integer', 'string'], minimum: 200, maximum: 599 }),
    description: 'The HTTP statuses that pass. By default 200 to 299.',
  },
  contains: { ...scalar, description: 'Text that the HTTP body, or a DNS record, must contain.' },
  absent: { ...scalar, description: 'Text that neither the HTTP body nor a DNS record may contain.' },
  redirects: flag('Follow up to 20 HTTP redirects. By default false.'),
  headers: { type: 'object', additionalProperties: scalar, description: 'Request headers. Every node can read them.' },
  secret: {
    ...scalar,
    description: 'Name of the secret request headers in STARLING_CHECKS_SECRETS_FILE of the nodes.',
  },
  verify: flag('false accepts a certificate from any issuer and for any name. Its expiry is still watched.'),
  timeout: text('The longest duration of a probe that passes, from 10ms to 30s. By default 5s.'),
  every: text('Time between two probes from one place, from 1s to 1h. By default 60s.'),
  for: text('How long probes must fail before the check is down, at most 1h. By default two probes in a row.'),
  on,
  each: flag('Each selected node probes for itself, as for a service on localhost. By default three nodes decide.'),
  machine: { ...scalar, description: 'Name of the node that runs the service, if the URL does not tell.' },
  severity: { enum: ['critical', 'warning'], description: 'The severity of an outage. By default critical.' },
  slow: {
    type: ['string', 'boolean'],
    description:
      'The duration from which the service is slow, such as 2s, or false. By default 5 times the usual duration plus 250ms.',
  },
  unreliable: {
    ...scalar,
    description:
      'The share of failed probes from which the service is unreliable, from 1% to 50%, or false. By default 10%.',
  },
  needs: needsSchema,
};

export const checksSection: PolicySection<readonly ServiceCheck[]> = {
  empty: [],
  schema: {
    type: ['object', 'null'],
    description: 'Services that the nodes probe, by name.',
    maxProperties: maxChecks,
    propertyNames: { pattern: '^[^\\s.:/_-][^\\s:/]{0,62}$' },
    additionalProperties: {
      anyOf: [url, { type: 'object', required: ['url'], additionalProperties: false, properties: checkProperties }],
    },
  },
  read(section, report) {
    const checks: ServiceCheck[] = [];
    report.forEachItem('check', section, (name, node) => {
      if (checks.length === maxChecks) throw new InvalidValue(`a policy has at most ${maxChecks} checks`, node);
      const check = readCheck(name, node);
      checks.push(check);
      report.doubts.push(...doubtsAboutCheck(check).map((doubt) => `check ${name}: ${doubt}`));
      if (isLoopbackName(check.target.host) && !check.isOnEachNode)
        report.hints.push(
          `check ${name}: ${check.target.host} is a different machine for each prober. For a local service, add "each": true`,
        );
    });
    return checks;
  },
};
