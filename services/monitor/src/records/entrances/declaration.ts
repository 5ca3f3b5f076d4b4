/** What the sources of entrances (entrances/) hand to the checks, which request the entrances (checks/own-entrances.ts). */
import type { Entrance, UnwatchedSite } from './record.ts';
import type { TcpPort } from '../../machine/engine-api.ts';

/** An address at which the owner has declared that visitors arrive by HTTP. */
export interface Declaration extends Pick<
  Entrance,
  'name' | 'declaredBy' | 'backend' | 'controller' | 'defect' | 'counterTags'
> {
  /**
   * Where to connect; the first address that accepts a connection counts. These are addresses of the machine or of a
   * Service, and never a text from the declaration.
   */
  readonly addresses: readonly string[];
  /** With both ports, TLS is used once the server has redirected to it, or has the site only there. */
  readonly ports: { readonly http?: number | undefined; readonly https?: number | undefined };
  /** True if the site is declared for both ports, so that TLS is used as soon as it works. */
  readonly prefersTls?: boolean;
  /** The value of the header `Host`. Without a name, the server's default site answers. */
  readonly hostName: string | null;
  /** The further names of the site, to which a redirect may lead. */
  readonly otherHostNames?: readonly string[];
  readonly path: string;
  /** Returns false for a path of the site to which no redirect may lead, such as a path of another namespace. */
  readonly mayFollow?: (path: string) => boolean;
  /** Identifies the parent of an HTTPRoute through which the request goes. */
  readonly parent?: string | undefined;
  /** True if the route has a controller, but the request goes to the backend because another namespace claims the path too. */
  readonly skipsController?: boolean;
  /** True if the request goes straight to the backend's Service, although visitors pass a router. */
  readonly isBypass?: boolean;
  /** The Deployments and StatefulSets behind the backend's Service that should have pods. */
  readonly workloads?: readonly string[];
  /** True if this is no front page, so that a new status below 500 may be the owner's intent. */
  readonly mayChangeStatus?: boolean;
  /** True if the owner has removed the backend and has left the route or the project behind. Undefined if that is unknown. */
  readonly isBackendRemoved?: boolean | undefined;
  /** True while the backend is scaled to zero. The entrance gets no request, and must prove itself anew afterwards. */
  readonly isIdle?: boolean;
  /** True if the owner has annotated the entrance, which is then listed before the other healthy entrances. */
  readonly isChosen?: boolean;
  /** True if an access rule may refuse this machine, although the rule admits visitors. */
  readonly mayBeRefused?: boolean;
  /** The beginnings of the paths that only the machine itself may call. No redirect is followed to such a path. */
  readonly localPaths?: readonly string[];
  /** The header `Host` for a site without a name, if its server rejects the machine's address in that header. */
  readonly spareHostName?: string;
  readonly variants?: readonly Variant[];
  /** The name of the entrance whose variant this is. */
  readonly variantOf?: string;
  /** True for an address family that the site does not declare. It is requested only if it has worked before. */
  readonly isWithdrawn?: boolean;
}

/** Another way to the page of an entrance: a further name of the site, or IPv6 (entrances/variants.ts). */
export type Variant = Pick<Declaration, 'name' | 'hostName' | 'addresses' | 'mayBeRefused' | 'isWithdrawn'>;

export interface DeclaredSites {
  /** The entrances that this node requests or shares with other nodes. */
  readonly declarations: readonly Declaration[];
  readonly unwatched: readonly UnwatchedSite[];
  /** The Services and workloads of the cluster's ingress controllers. */
  readonly controllers?: readonly string[];
}

/** A port that the machine is expected to serve, so that its entrance outlasts the end of its server. */
export interface ExpectedPort {
  /** True if the server has not crashed, but was stopped. */
  readonly isStopped: boolean;
  readonly unit: string | undefined;
}

/** The ports of the machine that a container declares (entrances/declared-ports.ts). */
export interface ContainerPorts {
  readonly unit: string;
  /** Changes whenever the container may declare other ports. */
  readonly settingsId: string;
  readonly tcpPorts: readonly TcpPort[];
}

export interface EntranceSource {
  /** Identifies the Kubernetes cluster. Empty if the entrances belong to this machine. */
  readonly scope: string;
  /** Returns null while the sites are unknown. The result stays the same object until its content may have changed. */
  sites(): DeclaredSites | null;
  readonly containerPorts?: readonly ContainerPorts[];
  /** Hands over the entrances and the ports that the node had when it last stopped. */
  restore?(entrances: readonly Entrance[], containerPorts?: readonly ContainerPorts[]): void;
  /** Reads the declarations again now. */
  refresh(): Promise<void>;
  stop(): void;
}

/** The annotation or label that leaves an entrance out, or gives it another path. */
export const entranceLabel = 'starling.entrance';

export function isHostName(text: string): boolean {
  return /^[a-z0-9](?:[a-z0-9.-]{0,251}[a-z0-9])?$/.test(text);
}

/** Returns true for the name of a proxy that starts a sleeping backend on request, as KEDA's and Sablier's do. */
export function wakesBackend(name: string): boolean {
  return /interceptor|activator|sablier/i.test(name);
}
