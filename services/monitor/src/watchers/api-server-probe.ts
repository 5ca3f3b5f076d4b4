/** Probes the API server as a workload would: over a new connection, at the address that Kubernetes gives to pods. */
import http from 'node:http';
import https from 'node:https';
import { isIP } from 'node:net';
import { json } from 'node:stream/consumers';
import type { KubeConfig, V1EndpointSlice } from '@kubernetes/client-node';
import type { ApiServerAnswer, ApiServerProbe } from '../platform/kubernetes/api-server.ts';
import type { HostPort } from '@starling/runtime';

/** This object is small, needs etcd, and has the own addresses of the API servers. */
const probedPath = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes';
const defaultTimeoutMs = 4_000;

const reasons: Readonly<Record<string, string>> = {
  ABORT_ERR: 'no answer',
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  EHOSTUNREACH: 'no route',
  ENETUNREACH: 'no route',
};

export function apiServerProbe(config: KubeConfig, timeoutMs: number = defaultTimeoutMs): ApiServerProbe {
  const url = new URL(`${config.getCurrentCluster()?.server ?? ''}${probedPath}`);
  const usesServiceAddress = isIP(url.hostname.replace(/^\[(.*)\]$/, '$1')) !== 0;
  return {
    usesServiceAddress,
    request: async (): Promise<ApiServerAnswer> => {
      let stage: 'resolve' | 'connect' | 'answer' = usesServiceAddress ? 'connect' : 'resolve';
      try {
        const options: https.RequestOptions = { signal: AbortSignal.timeout(timeoutMs) };
        // The client gives each request an agent of its own, and so a new connection.
        await config.applyToHTTPSOptions(options);
        const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
          const request = (url.protocol === 'http:' ? http : https).get(url, options, resolve).on('error', reject);
          request.on('socket', (socket) => {
            socket.once('lookup', (error: Error | null) => (stage = error === null ? 'connect' : 'resolve'));
            socket.once('connect', () => (stage = 'answer'));
          });
        });
        return await readAnswer(response);
      } catch (error) {
        const { code = 'invalid answer' } = error as NodeJS.ErrnoException;
        return { ok: false, stage, reason: reasons[code] ?? code };
      }
    },
  };
}

/** A server that rejects the token or the role still works. A server that is overloaded or has lost etcd does not. */
async function readAnswer(response: http.IncomingMessage): Promise<ApiServerAnswer> {
  const { statusCode = 0 } = response;
  if (statusCode === 200) return { ok: true, endpoints: endpointsOf((await json(response)) as V1EndpointSlice) };
  response.destroy();
  if (statusCode < 500 && statusCode !== 429) return { ok: true, endpoints: [] };
  return { ok: false, stage: 'answer', reason: `status ${statusCode}` };
}

function endpointsOf({ endpoints, ports }: Partial<V1EndpointSlice>): HostPort[] {
  const port = ports?.[0]?.port;
  const hosts = (endpoints ?? []).flatMap(({ addresses }) => addresses).filter((host) => isIP(host) !== 0);
  return port === undefined ? [] : hosts.map((host) => ({ host, port }));
}
