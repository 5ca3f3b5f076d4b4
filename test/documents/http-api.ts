/** Generates the tables of docs/reference/http-api.md from the route table. */
import { type ApiRoute, paths, problems } from '@starling/contract';
import { apiDescription, monitorProblems, monitorRoutes } from '@starling/monitor/api';
import { describeApi } from '../../services/node/src/api/openapi.ts';
import { code, pageWithParts, table } from './markdown.ts';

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
      description,
    ]),
  );
  const errors = Object.entries({ ...problems, ...monitorProblems })
    .toSorted(([a, first], [b, second]) => first.status - second.status || a.localeCompare(b, 'en'))
    .map(([name, { status, title }]) => [String(status), code(name), title]);
  return pageWithParts('reference/http-api.md', {
    routes: table(['Request', 'Purpose'], summaries),
    parameters: table(['Request', 'Parameter', 'Meaning'], parameters),
    errors: table(['Status', 'Name', 'Title'], errors),
  });
}
