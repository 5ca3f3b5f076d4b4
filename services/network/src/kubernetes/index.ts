/** The client of the Kubernetes API. The client is large, so a program reaches this file only through `import()`. */
export { ApiServerError, retryAfterMsOf } from './api-server-error.ts';
export { certificateRequests } from './certificate-requests.ts';
export { type KubernetesClient, openClient, throwApiServerError, toApiServerError } from './client.ts';
