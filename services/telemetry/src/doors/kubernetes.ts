/** Reads and watches the Kubernetes API. This door loads the large client, so a node loads it on demand. */
export { Informer, type InformerLimits, type InformerOptions } from '../kubernetes/informer.ts';
export { type LabelOptions, readMachineLabelsPatiently } from '../kubernetes/machine-labels.ts';
export { volumeClaims } from '../kubernetes/volume-claims.ts';
export { requestObject, requestPage } from '../kubernetes/watch-request.ts';
