/**
 * The Kubernetes API through its official client, with the service account of the pod, or a kubeconfig outside of a cluster.
 * Only the bundle leaves out the client's unused modules (docs/develop/decisions/kubernetes-client-in-the-bundle.md).
 */
import {
  ApiException,
  createConfiguration,
  KubeConfig,
  KubernetesObjectApi,
  ServerConfiguration,
} from '@kubernetes/client-node';
import { parseJson } from '@starling/runtime/basics';
import { ApiServerError } from './api-server-error.ts';

export interface KubernetesClient {
  readonly config: KubeConfig;
  /** Reads, creates and deletes objects of any kind. */
  readonly objects: KubernetesObjectApi;
}

/** Longest time for an answer, except of a watch. */
const answerMs = 15_000;
const maxRetryAfterMs = 600_000;
const maxMessageCharacters = 300;

export function openClient(config = defaultConfig()): KubernetesClient {
  const configuration = createConfiguration({
    baseServer: new ServerConfiguration(config.getCurrentCluster()?.server ?? '', {}),
    authMethods: { default: config },
    promiseMiddleware: [
      {
        pre: async (request) => {
          request.setSignal(AbortSignal.timeout(answerMs));
          return request;
        },
        post: async (response) => response,
      },
    ],
  });
  return { config, objects: new KubernetesObjectApi(configuration) };
}

function defaultConfig(): KubeConfig {
  const config = new KubeConfig();
  config.loadFromDefault();
  return config;
}

/** For `catch`. @throws ApiServerError */
export function throwApiServerError(error: unknown): never {
  throw toApiServerError(error);
}

/** The client throws one kind of error for an answer, and the error of its HTTP library if there was no answer. */
export function toApiServerError(error: unknown): ApiServerError {
  if (error instanceof ApiServerError) return error;
  if (!(error instanceof ApiException)) {
    // The error of `fetch` says only "fetch failed", and has the reason as its cause.
    const reason = ((error as Error).cause ?? error) as Error;
    return new ApiServerError(0, `no answer from the API server: ${reason.message}`);
  }
  const message = messageOf(error.body) ?? `the API server answered ${error.code}`;
  return new ApiServerError(error.code, message, retryAfterMsOf(error.headers['retry-after']));
}

/** Returns the delay of the header Retry-After, which the API server gives in seconds; 0 without the header. */
export function retryAfterMsOf(header: string | undefined): number {
  return Math.min(maxRetryAfterMs, 1_000 * Math.max(0, Number(header) || 0));
}

/** The message of a Status object, which arrives parsed or as text. */
function messageOf(body: unknown): string | null {
  const status = (typeof body === 'string' ? parseJson(body) : body) as { readonly message?: unknown } | null;
  return typeof status?.message === 'string' ? status.message.slice(0, maxMessageCharacters) : null;
}
