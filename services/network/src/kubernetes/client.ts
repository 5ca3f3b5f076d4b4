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
import { answerMs, ApiServerError, noAnswerError, refusalError } from './api-server-error.ts';

export interface KubernetesClient {
  readonly config: KubeConfig;
  /** Reads, creates and deletes objects of any kind. */
  readonly objects: KubernetesObjectApi;
}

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
  if (error instanceof ApiException) return refusalError(error.code, error.body, error.headers['retry-after']);
  // The error of `fetch` says only "fetch failed", and has the reason as its cause.
  return noAnswerError((((error as Error).cause ?? error) as Error).message);
}
