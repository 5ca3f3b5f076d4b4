/** The types of `starling-telemetry/network`. They are published, so this file imports nothing. */

/** A release of the Helm chart, as `helm list` shows it. */
export interface KubernetesRelease {
  readonly namespace: string;
  readonly release: string;
}

/** Each option replaces the setting of the same name in the folder `dir`. */
export interface NetworkOptions {
  /**
   * The folder that `starling join --dir` has written. It has the certificate, the roots, the seeds and the identity.
   * Without a folder, pass `certificateDir`, `trustDir` and `dataDir`.
   */
  readonly dir?: string | undefined;
  /**
   * Joins the network of this release from a pod, in place of `dir`, and needs `dataDir`. The pod gets the seeds, the roots
   * and a certificate of its own from the release, and is `ephemeral` by default. The chart's value `programs` must list
   * the pod's service account. `startNetwork` waits as long as the release or cert-manager is away, and tells `onError` why.
   */
  readonly kubernetes?: KubernetesRelease | undefined;
  /** The address for gossip, UDP and TCP. By default `0.0.0.0:9740`. */
  readonly listen?: string | undefined;
  /** Where to find other members, each as `host:port`. All addresses of a name are used. */
  readonly seeds?: readonly string[] | undefined;
  /** The name of this member. By default the host name. */
  readonly name?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** The name of the network, which every certificate contains. By default `starling`. */
  readonly cluster?: string | undefined;
  /** The public keys whose revocations and seeds this member obeys. */
  readonly operatorKeys?: readonly string[] | undefined;
  /** The directory with `tls.crt` and `tls.key`. Each member needs a certificate of its own. */
  readonly certificateDir?: string | undefined;
  /** The directory with the trusted root certificates. */
  readonly trustDir?: string | undefined;
  /** The writable directory for the identity of this member, and for what it remembers. */
  readonly dataDir?: string | undefined;
  /**
   * Makes this program a replica: one of several equal processes, such as the pods of a Deployment. A replica leaves every
   * list of members when it stops or dies, and nobody is notified. By default, a program is expected back.
   */
  readonly ephemeral?: boolean | undefined;
  /**
   * Gets what goes wrong while the network runs, such as an error of a listener, or the reason why no other member can be
   * reached. Without this option, each error becomes a warning of the process, once.
   */
  readonly onError?: ((error: Error) => void) | undefined;
  /**
   * Aborts the start, such as a pod's wait for its release or its certificate. `startNetwork` then rejects with the
   * signal's reason. After the start, the signal has no effect: call `stop`.
   */
  readonly signal?: AbortSignal | undefined;
}

export type TestNetworkOptions = Pick<NetworkOptions, 'onError'>;

export interface Member {
  /** The member's Ed25519 public key in hexadecimal. It stays the same across restarts. */
  readonly id: string;
  /** The name that the member has given itself. Only the id is certain to be unique. */
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** `suspect` is overdue, `failed` has fallen silent, and `left` has stopped on purpose. */
  readonly state: 'alive' | 'suspect' | 'failed' | 'left';
}

/** `removed` means that the member is no longer listed. Its state is then `left` or `failed`. */
export type MemberChange = 'added' | 'changed' | 'removed';

export interface Message {
  /** The member that has signed the value. */
  readonly origin: Member;
  /** Empty if the value has ended: it was deleted, or its member has restarted without it, or is no longer listed. */
  readonly value: Uint8Array;
}

export interface Broadcast {
  /** The member that has signed the event. */
  readonly origin: Member;
  readonly value: Uint8Array;
}

export interface Gap {
  /**
   * The member of which events were lost, or may have been lost. They may have had any topic. If the sender is unknown, the
   * origin is this member itself.
   */
  readonly origin: Member;
}

export interface MetricOptions {
  /** A gauge is a level, such as the length of a queue. A counter is a total that only grows until the program restarts. */
  readonly type: 'gauge' | 'counter';
  /** A unit of UCUM, such as `s`, `By` or `{order}`. By default, the unit that ends the name, such as `_seconds`. */
  readonly unit?: string | undefined;
  /** The labels that tell the series of one name apart. */
  readonly attributes?: Readonly<Record<string, string>> | undefined;
}

/** Returns the present value, or undefined if there is none. */
export type MetricReader = () => number | undefined | PromiseLike<number | undefined>;

/** A `Registry` of prom-client. */
export interface MetricRegistry {
  getMetricsAsArray(): readonly { readonly name: string }[];
}

export interface Network {
  /** The id of this member. */
  readonly id: string;
  /** The `host:port` on which this member listens. For port 0, the address has the port that the system has chosen. */
  readonly address: string;
  /**
   * Resolves when `members()` has every running member. A seed that meets nobody has joined after two seconds. Any other
   * member waits until it reaches the network. The promise rejects if the network stops first.
   */
  readonly joined: Promise<void>;
  /**
   * Replaces this member's value of a topic; an empty value deletes the topic. The promise resolves when the value is
   * accepted, and not when it has arrived.
   * A member that publishes faster than the network allows sends only the newest value of each topic. The promise rejects if the topic or
   * the value exceeds a limit, or if the network has stopped.
   */
  readonly publish: (topic: string, value: Uint8Array) => Promise<void>;
  /**
   * Calls the listener with each member's present value of a topic, including this member's, and then with each newer
   * value, and with an empty value when a value ends. Returns the function that ends the subscription.
   */
  readonly subscribe: (topic: string, listener: (message: Message) => unknown) => () => void;
  /**
   * Sends an event to every running member. This is no durable queue. The promise resolves when the event is
   * in the next batch, so a sender that awaits it is slowed to the rate that the network allows. The promise rejects if the
   * topic or the value exceeds a limit, if too many events wait, after a wait of 30 s, or if the network has stopped.
   * An accepted event lives for 30 s. If it reaches no other member in that time, `onError` or `stop` says so.
   */
  readonly broadcast: (topic: string, value: Uint8Array) => Promise<void>;
  /**
   * Calls the listener with each event of a topic, including this member's, once and in the order of its origin. Where events
   * were lost, `onGap` is called instead. The next call waits for the promise of either function. Returns the function that
   * ends the calls.
   */
  readonly onBroadcast: (
    topic: string,
    listener: (event: Broadcast) => unknown,
    onGap: (gap: Gap) => unknown,
  ) => () => void;
  /**
   * Calls the listener with each listed member, including this member, and then whenever a member joins, restarts, changes
   * its state or labels, or is removed. Returns the function that ends the calls.
   */
  readonly onMember: (listener: (member: Member, change: MemberChange) => unknown) => () => void;
  /**
   * Replaces this member's labels until its next start. The promise resolves when the labels are accepted, and not when
   * they have arrived. The promise rejects if the labels exceed a limit, or if the network has stopped. Starling's own
   * labels, such as `starling.mode`, stay.
   */
  readonly setLabels: (labels: Readonly<Record<string, string>>) => Promise<void>;
  /**
   * Publishes a number, which nodes show, store, serve to Prometheus and check with rules. The reader is called for each
   * sample, about once a second. The name of a counter gets `_total`. A bad argument, a reader that throws or hangs,
   * and a metric beyond the limit go to `onError`. Returns the function that removes the metric.
   */
  readonly metric: (name: string, options: MetricOptions, read: MetricReader) => () => void;
  /**
   * Publishes the present and future metrics of a prom-client registry, with all their series and buckets. The registry is
   * read about every 15 s, so a `collect` function must reset nothing. Returns the function that removes these metrics.
   */
  readonly metricsFrom: (registry: MetricRegistry) => () => void;
  /** Returns the members that this member knows, including itself. */
  readonly members: () => Member[];
  /**
   * Waits for up to 5 s until another member has the last events and values, and until the listeners have their waiting
   * events. Then says farewell, closes the port, and releases the folder. The promise rejects only if events or values are
   * lost. The network has stopped then too.
   */
  readonly stop: () => Promise<void>;
}

/** A member of a test network. */
export interface TestMember extends Network {
  /**
   * Calls this member's readers now, and returns the values that the member publishes, by series such as
   * `orders_total{shop="eu"}`. The labels of a series are sorted by name. A series without a value is left out.
   */
  readonly readMetrics: () => Promise<Record<string, number>>;
}

/** A tuple of `Count` members, so that `const [a, b] = await startTestNetwork(2)` needs no check for undefined. */
export type TestMembers<Count extends number, Found extends TestMember[] = []> = Found['length'] extends 11
  ? TestMember[]
  : number extends Count
    ? TestMember[]
    : Found['length'] extends Count
      ? Found
      : TestMembers<Count, [...Found, TestMember]>;
