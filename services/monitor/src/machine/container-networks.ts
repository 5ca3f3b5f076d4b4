/** Reads from the engine's list at which addresses a container can be reached. These addresses never leave the node. */

export interface ContainerNetworks {
  /** The container's address in each of its networks. */
  readonly addresses?: readonly string[];
  /** The id of the container whose network namespace this container uses, as with `network_mode: service:vpn`. */
  readonly sharesNetworkWith?: string;
}

export interface NetworkSettings {
  readonly Networks?: Readonly<
    Record<string, { readonly IPAddress?: string; readonly GlobalIPv6Address?: string } | null>
  > | null;
}

export function networksOf(settings: NetworkSettings | null | undefined, mode = ''): ContainerNetworks {
  const networks = Object.values(settings?.Networks ?? {});
  // Many programs listen only on IPv4, so the IPv4 addresses come first.
  const addresses = (['IPAddress', 'GlobalIPv6Address'] as const).flatMap((family) =>
    networks.flatMap((network) => network?.[family] || []).sort(),
  );
  const sharesNetworkWith = /^container:(.+)/.exec(mode)?.[1];
  return { ...(addresses.length > 0 && { addresses }), ...(sharesNetworkWith !== undefined && { sharesNetworkWith }) };
}
