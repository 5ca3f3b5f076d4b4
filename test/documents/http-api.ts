/** Generates docs/reference/http-api.md from the route table. */
import { type ApiRoute, paths, problems } from '@starling/contract';
import { apiDescription, monitorProblems, monitorRoutes } from '@starling/monitor/api';
import { describeApi } from '../../services/node/src/api/openapi.ts';
import { code, page, table } from './markdown.ts';

interface RouteSchema {
  readonly summary?: string;
  readonly querystring?: { readonly properties?: Readonly<Record<string, { readonly description?: string }>> };
}

interface Route extends RouteSchema {
  readonly request: string;
}

function nodeRoutes(): readonly Route[] {
  const sorted = Object.values<ApiRoute>(monitorRoutes).toSorted(
    (a, b) => a.path.localeCompare(b.path, 'en') || a.method.localeCompare(b.method, 'en'),
  );
  const routes = sorted.map(({ method, path, summary, query }) => ({
    request: `${method} ${path.replaceAll(/:(\w+)/g, '{$1}')}`,
    summary,
    querystring: { properties: query ?? {} },
  }));
  return [
    ...routes,
    {
      request: `GET ${paths.stream}`,
      summary: 'A WebSocket: the whole view with its findings, then its changes',
      querystring: {
        properties: {
          resume: { description: '`<session>:<sequence>` of the last message, to continue after a disconnect' },
        },
      },
    },
  ];
}

function gatewayRoutes(): readonly Route[] {
  const { paths: gatewayPaths } = describeApi({}, apiDescription) as {
    paths: Record<string, Record<string, RouteSchema>>;
  };
  return Object.entries(gatewayPaths)
    .toSorted(([a], [b]) => a.localeCompare(b, 'en'))
    .flatMap(([path, operations]) =>
      Object.entries(operations).map(([method, schema]) => ({ ...schema, request: `${method.toUpperCase()} ${path}` })),
    );
}

export function httpApiPage(): string {
  const routes = [...nodeRoutes(), ...gatewayRoutes()];
  const summaries = routes.map(({ request, summary = '' }) => [code(request), summary]);
  const parameters = routes.flatMap(({ request, querystring }) =>
    Object.entries(querystring?.properties ?? {}).map(([name, { description = '' }]) => [
      code(request),
      code(name),
      description.replaceAll('<', '&lt;'),
    ]),
  );
  const errors = Object.entries({ ...problems, ...monitorProblems })
    .toSorted(([a, first], [b, second]) => first.status - second.status || a.localeCompare(b, 'en'))
    .map(([name, { status, title }]) => [String(status), code(name), title]);
  return page(
    'HTTP API',
    `A node serves its view as JSON at \`STARLING_API_LISTEN\`, to clients with a certificate of the cluster. The gateway serves
the same paths without a certificate, but with its token if it has one. \`?target=<name>\` selects the node that answers:

    curl -H "Authorization: Bearer $TOKEN" http://127.0.0.1:8080/v1/nodes/node-3

\`/v1/openapi.json\` describes the fields of the responses. Later versions may add fields.

## Routes

${table(['Request', 'Purpose'], summaries)}

## Query parameters

A POST request may send its parameters as strings in a JSON body instead. An unknown parameter or field is an error.

    curl -H "Authorization: Bearer $TOKEN" --json '{"name": "db-1", "comment": "restoring"}' http://127.0.0.1:8080/v1/acknowledgements

${table(['Request', 'Parameter', 'Meaning'], parameters)}

## Writes

A POST request is answered with 200 when its change is on the node's disk, and a read shows the change. After
\`not-saved\`, the change applies and spreads, but a restart of that node may lose it. After \`outcome-unknown\` or a
timeout, the change may have been made.

In these cases, repeat the request with the same header \`Idempotency-Key\`, such as a UUID. A node remembers its last 128
keys. Other nodes and a restarted node recognize the keys of the silences and notes that they list, and of each node's last
four marks.

## Errors

An error is \`application/problem+json\` (RFC 9457). Its \`type\` is \`urn:starling:problem:<name>\`, and its \`detail\` says what is
wrong and how to fix it.

${table(['Status', 'Name', 'Title'], errors)}`,
  );
}
