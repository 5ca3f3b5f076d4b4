/** Asks the Kubernetes API why no Starling node reports from a machine that is Ready and has a running Starling pod. */
import type { Cluster, ClusterPod } from '../../platform/kubernetes/cluster.ts';

/**
 * Why a running Starling pod does not report. `unreachable`: the pod is ready, but the network does not reach it.
 * `certificate`: the pod waits for cert-manager.
 */
export interface Diagnosis {
  readonly kind: 'unreachable' | 'certificate';
  /** When this diagnosis was first made, by the monotonic clock. */
  readonly sinceMs: number;
}

interface Inquiry {
  readonly pod: string;
  askedAtMs: number;
  isPending: boolean;
  lease: { readonly renewal: string; readonly seenAtMs: number } | null;
  diagnosis: Diagnosis | null;
}

/** The message about a missing machine waits for the answer about its lease, so leases are read more often. */
const intervalsMs = { firstLeases: 1_500, other: 5_000 } as const;
const maxPerRound = 16;
/** A kubelet counts as dead if its lease is not renewed for this long. Kubelets renew their lease every 10 s. */
const leaseMs = 30_000;

export class Inquiries {
  readonly #cluster: Pick<Cluster, 'leaseRenewal' | 'awaitsCertManager'>;
  #byMachine = new Map<string, Inquiry>();

  constructor(cluster: Pick<Cluster, 'leaseRenewal' | 'awaitsCertManager'>) {
    this.#cluster = cluster;
  }

  /**
   * Asks the Kubernetes API why some Starling pods do not report. Returns the diagnoses known so far, by machine name,
   * without waiting for new answers.
   * @param pods the Starling pods that run on Ready machines, but do not report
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
      const intervalMs =
        pod.problem === null && inquiry.diagnosis === null ? intervalsMs.firstLeases : intervalsMs.other;
      if (!inquiry.isPending && nowMs - inquiry.askedAtMs >= intervalMs) due.push({ pod, inquiry });
    }
    due.sort((a, b) => a.inquiry.askedAtMs - b.inquiry.askedAtMs);
    for (const { pod, inquiry } of due.slice(0, maxPerRound)) void this.#ask(pod, inquiry, nowMs);
    return new Map([...this.#byMachine].flatMap(([name, { diagnosis }]) => (diagnosis ? [[name, diagnosis]] : [])));
  }

  /** Asks the Kubernetes API about one silent pod. If the request fails, the previous diagnosis stays. */
  async #ask(pod: ClusterPod, inquiry: Inquiry, nowMs: number): Promise<void> {
    inquiry.askedAtMs = nowMs;
    inquiry.isPending = true;
    const asking =
      pod.problem === null ? this.#askLease(pod, inquiry, nowMs) : this.#askCertManager(pod, inquiry, nowMs);
    await asking.catch(() => undefined);
    inquiry.isPending = false;
  }

  /**
   * Checks whether a silent machine still runs. Kubernetes shows a dead machine as Ready for most of a minute, so only
   * a new renewal of the kubelet's lease is proof.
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
