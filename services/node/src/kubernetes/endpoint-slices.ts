/** Addresses from EndpointSlices (discovery.k8s.io/v1). A service has several slices, and an endpoint may be in two of them. */
import type { V1EndpointSlice } from '@kubernetes/client-node';
import { type Address, pickMany, type Random } from '@starling/gossip';
import { formatHostPort } from '@starling/runtime';

/** The port of the service. */
const portName = 'gossip';
/** Passed to discovery at a time. */
const maxAddresses = 256;

/** The endpoints of one slice, except terminating endpoints. Empty if the slice has no such port. */
export function addressesOfSlice({ ports, endpoints }: V1EndpointSlice): readonly Address[] {
  const port = ports?.find(({ name }) => name === portName)?.port;
  if (port === undefined) return [];
  return (endpoints ?? [])
    .filter(({ conditions }) => conditions?.terminating !== true)
    .flatMap(({ addresses }) => addresses.map((host) => formatHostPort({ host, port })));
}

/** The addresses of all slices. Of too many, a random selection: otherwise all nodes of a large network would dial the same few. */
export function addressesOfSlices(slices: Iterable<readonly Address[]>, random: Random): Address[] {
  return pickMany(random, [...new Set([...slices].flat())], maxAddresses);
}
