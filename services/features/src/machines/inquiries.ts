/** Asks the API why a Ready machine has no running node, where the watched objects do not tell. */
import type { Cluster, ClusterPod } from './cluster.js';

/** `unreachable`: the kubelet runs and calls the pod ready. `certificate`: the pod waits for cert-manager. */
export interface Diagnosis {
  readonly kind: 'unreachable' | 'certificate';
  /** When the watcher first made this diagnosis, by the monotonic clock. */
  readonly sinceMs: number;
}

interface Inquiry {
  readonly pod: string;
  askedAtMs: number;
  isPending: boolean;
  lease: { readonly renewal: string; readonly seenAtMs: number } | null;
  diagnosis: Diagnosis | null;
}

const intervalMs = 5_000;
const maxPerRound = 16;
/** A kubelet renews its lease every 10 s. */
const leaseMs = 30_000;

export class Inquiries {
  readonly #cluster: Pick<Cluster, 'leaseRenewal' | 'awaitsCertManager'>;
  #byMachine = new Map<string, Inquiry>();

  constructor(cluster: Pick<Cluster, 'leaseRenewal' | 'awaitsCertManager'>) {
    this.#cluster = cluster;
  }

  /**
   * Starts the requests that are due, and returns the diagnoses so far by the name of the machine.
   * @param pods the running pods on Ready machines from which no node reports
   */
  update(pods: readonly ClusterPod[], nowMs: number): ReadonlyMap<string, Diagnosis> {
    const before = this.#byMachine;
    this.#byMachine = new Map();
    const due: { readonly pod: ClusterPod; readonly inquiry: Inquiry }[] = [];
    for (const pod of pods) {
      const key = `${pod.uid} ${pod.problem}`;
      const known = before.get(pod.machine);
      const inquiry: Inquiry =
        known?.pod === key
          ? known
          : { pod: key, askedAtMs: Number.NEGATIVE_INFINITY, isPending: false, lease: null, diagnosis: null };
      this.#byMachine.set(pod.machine, inquiry);
      if (!inquiry.isPending && nowMs - inquiry.askedAtMs >= intervalMs) due.push({ pod, inquiry });
    }
    due.sort((a, b) => a.inquiry.askedAtMs - b.inquiry.askedAtMs);
    for (const { pod, inquiry } of due.slice(0, maxPerRound)) void this.#ask(pod, inquiry, nowMs);
    return new Map([...this.#byMachine].flatMap(([name, { diagnosis }]) => (diagnosis ? [[name, diagnosis]] : [])));
  }

  /** A request that fails leaves the diagnosis as it was. */
  async #ask(pod: ClusterPod, inquiry: Inquiry, nowMs: number): Promise<void> {
    inquiry.askedAtMs = nowMs;
    inquiry.isPending = true;
    const asking =
      pod.problem === null ? this.#askLease(pod, inquiry, nowMs) : this.#askCertManager(pod, inquiry, nowMs);
    await asking.catch(() => undefined);
    inquiry.isPending = false;
  }

  /**
   * Checks the kubelet's lease. A dead machine stays Ready for most of a minute, so only a lease renewal after the node
   * fell silent proves that the machine runs.
   */
  async #askLease({ machine }: ClusterPod, inquiry: Inquiry, nowMs: number): Promise<void> {
    const renewal = await this.#cluster.leaseRenewal(machine);
    const { lease } = inquiry;
    if (lease?.renewal === renewal) {
      if (nowMs - lease.seenAtMs >= leaseMs) inquiry.diagnosis = null;
      return;
    }
    if (lease !== null) inquiry.diagnosis ??= { kind: 'unreachable', sinceMs: nowMs };
    inquiry.lease = { renewal, seenAtMs: nowMs };
  }

  async #askCertManager({ uid = '' }: ClusterPod, inquiry: Inquiry, nowMs: number): Promise<void> {
    const isWaiting = await this.#cluster.awaitsCertManager(uid);
    inquiry.diagnosis = isWaiting ? (inquiry.diagnosis ?? { kind: 'certificate', sinceMs: nowMs }) : null;
  }
}
