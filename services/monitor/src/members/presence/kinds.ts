/**
 * The kinds of findings about the nodes themselves: missing, cut off, wrong clock, duplicate name or key, and so on.
 */
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const membershipKinds: FindingKinds = {
  missing: {
    class: 'absence',
    about: ['machine'],
    effect: 'stops',
    phrases: ['is missing', 'are missing'],
    meaning:
      'A node stopped reporting without a clean shutdown. The node or its machine is down, or has lost its network. After recent stalls of a node, the message waits until the silence has lasted for up to two minutes. If a hypervisor pauses your machines, delay the message with `missing: { notifyAfter: 2m }` in the policy.',
    advice:
      'Check whether the machine runs, then read the log of its node. If the machine is gone for good, run `starling forget <node>`.',
  },
  'shut-down': {
    class: 'absence',
    about: ['machine'],
    effect: 'stops',
    phrases: ['has shut down', 'have shut down'],
    meaning:
      'A node was stopped cleanly, and has stayed away for longer than `STARLING_SHUTDOWN_GRACE`. That is a warning, unless a client has no other server.',
    advice: 'Start the machine or its node. If the machine is gone for good, run `starling forget <node>`.',
  },
  'certificate-expired': {
    class: 'absence',
    about: ['machine'],
    phrases: ['has an expired certificate', 'have expired certificates'],
    meaning: 'The certificate of a node has expired, so the other nodes reject its records.',
    advice: 'Give the node a new certificate, and find out why the renewal failed.',
  },
  'certificate-untrusted': {
    class: 'absence',
    about: ['machine'],
    phrases: ['is missing, with an untrusted certificate', 'are missing, with untrusted certificates'],
    meaning:
      'A machine is still expected, but is not heard, because the root of its certificate was replaced or removed.',
    advice:
      'Install its invitation from `starling replace-root`, or renew its certificate. If the machine is gone for good, run `starling forget <node>`.',
  },
  'own-certificate-expired': {
    isLocal: true,
    class: 'monitoring',
    phrases: ['watches alone with an expired certificate', 'watch alone with expired certificates'],
    meaning:
      'The certificate of the answering node has expired by its own clock, so it has no peers. The node still measures its machine, runs the checks of its policy by itself, and notifies if it is a sender. It knows nothing new about other machines.',
    advice:
      'Check the clock. On a host, renew the certificate with a new invitation, or run `starling replace-root` if the finding names the root. On Kubernetes, repair cert-manager.',
  },
  'certificates-not-renewed': {
    class: 'monitoring',
    phrases: ['has not renewed the certificates of Starling', 'have not renewed the certificates of Starling'],
    meaning:
      'The program that renews the certificates of the nodes, usually cert-manager, is overdue on at least one node. The finding is a warning when a quarter of the lifetime is left, and critical from a tenth on. It replaces the findings about the certificates of single nodes, also after their expiry, when each node watches and notifies alone.',
    advice:
      'Check that cert-manager and its webhook run, and read `kubectl describe certificaterequests` in the namespace of Starling. The nodes renew their certificates and reconnect by themselves.',
  },
  silent: {
    class: 'absence',
    about: ['machine'],
    effect: 'stops',
    phrases: ['is silent', 'are silent'],
    meaning: 'The records of a node are late. This finding sends no notification.',
    advice: 'Wait a few seconds: the node either returns or is reported as missing.',
    isTransient: true,
  },
  'cut-off': {
    isLocal: true,
    class: 'network',
    about: ['machine'],
    effect: 'stops',
    phrases: ['is cut off', 'are cut off'],
    meaning:
      'A node has no connection to any other node. If the lost nodes can be one site, the finding names them: they are in one other zone or named Kubernetes cluster, have one IP address, or are at most three.',
    advice:
      'If the finding names a site, check its power and its line. Otherwise read the log of the node for failed dials, and check the firewall for the gossip port, for both UDP and TCP.',
  },
  'waiting-for-peer': {
    isLocal: true,
    class: 'monitoring',
    phrases: ['is waiting for its first peer', 'are waiting for their first peers'],
    meaning:
      'A host knows no other node, and has reached none at its seeds. Nobody would notice its failure. This finding sends no notification.',
    advice:
      'Invite the other seeds. If they run already, read the log of the node for failed dials, and check the firewall for the gossip port, for both UDP and TCP. If the seed is this host behind address translation, set `STARLING_ADVERTISE` to that address.',
  },
  'no-seed': {
    isLocal: true,
    class: 'monitoring',
    phrases: ['has no running seed', 'have no running seeds'],
    meaning:
      'None of the seeds of a node has been a running member for five minutes. The network holds together through the addresses that its nodes remember, but new hosts have no fixed place to join. This finding sends no notification.',
    advice:
      'Start a seed, or name two or three running hosts with `starling seeds`. On a seed behind address translation, set `STARLING_ADVERTISE` to its public address.',
  },
  'connection-flapping': {
    class: 'network',
    about: ['machine'],
    effect: 'stops',
    isDiagnosis: true,
    phrases: ['has a flapping connection', 'have flapping connections'],
    meaning:
      'A node that keeps running has lost all its peers at least twice within minutes. The loss of a peer that keeps stalling is no outage. The finding resolves after five minutes without an outage. An absence of two minutes is reported as `missing`. If only two nodes run, the finding names both.',
    advice:
      'Check whether another device uses the IP address of the machine (`arping -D`). Then check its cable, switch port or wireless link.',
  },
  overloaded: {
    class: 'machine',
    outlastsAbsence: true,
    about: ['machine'],
    effect: 'impairs',
    isDiagnosis: true,
    covers: ['cpu-busy'],
    spares: 'memory',
    relearnMs: 5 * 60_000,
    phrases: ['is overloaded', 'are overloaded'],
    meaning:
      'The process of a node stalled at least three times in five minutes, so its machine lacks CPU time or memory. A stall counts from 3 s on. Stalls of 0.5 to 3 s count as one if they add up to 6 s within a minute. The finding ends after 15 minutes without a stall. It explains only timeouts and slowness, and replaces a flapping connection and absences of up to two minutes. A node that is stalled for most of a probe does not judge its slowness.',
    advice:
      'Look at `top` and `vmstat 1` on the machine: at its largest consumers, at swapping, and at time stolen by the hypervisor.',
  },
  'name-shared': {
    class: 'monitoring',
    isFaultMetric: true,
    phrases: ['shares its name with another machine', 'share a name with other machines'],
    meaning: 'Several nodes that run have the same name, so messages, silences and commands cannot tell them apart.',
    advice: 'Give each machine its own host name, or set `STARLING_NAME`.',
    rule: {
      metric: 'starling.name.shared',
      above: 0,
      // Report a duplicate node name only after three minutes. During a rolling update, the old and the new node
      // briefly run with the same name.
      overSeconds: 180,
      text: 'another machine that runs has the same name: set STARLING_NAME on one of them',
    },
    says: ({ machine }) => ({
      subject: machine,
      present: 'shares its name with another machine',
      past: 'shared its name with another machine',
      remark: 'set STARLING_NAME on one of them',
      end: 'has a name of its own again',
    }),
  },
  'key-shared': {
    class: 'monitoring',
    phrases: ['shares its key with another process', 'share their keys with other processes'],
    meaning: 'Two processes sign records with the key of one node, usually because a data directory was copied.',
    advice: 'Stop one process, and give it an empty data directory. If nobody made a copy, treat the key as stolen.',
  },
  clock: {
    class: 'machine',
    phrases: ['has a wrong clock', 'have wrong clocks'],
    meaning:
      'The clock of a machine differs from the clocks of the other machines by several seconds. While at least three nodes run, silences, acknowledgements, windows and alerts for Alertmanager follow the clocks of the majority. Two nodes cannot tell whose clock is wrong, so the finding may name either, and each node follows its own clock: a silence then ends early on the node whose clock is ahead.',
    advice: 'Check the time synchronization of the machine with `timedatectl` or `chronyc tracking`.',
    valueName: 'clockOffsetSeconds',
  },
  unreadable: {
    class: 'monitoring',
    phrases: ['has an unknown state', 'have unknown states'],
    meaning: 'A node publishes records that the answering node cannot decode, so its state is unknown.',
    advice: 'Run the same version of Starling on both nodes.',
  },
  'catching-up': {
    class: 'monitoring',
    phrases: ['is catching up', 'are catching up'],
    meaning:
      'A node has just started or stalled, and is still asking its peers or fetching a large network. This finding sends no notification.',
    advice: 'Wait, or ask another node.',
    isTransient: true,
  },
  'over-budget': {
    class: 'monitoring',
    phrases: ['sends too much', 'send too much'],
    meaning:
      'A program has sent more than its share of the budget of all programs for ten seconds. The other members drop the excess, so the program delays only itself. This finding sends no notification.',
    advice: 'The library never exceeds its share, so the program was changed. Stop it, or run `starling revoke`.',
  },
  'records-rejected': {
    class: 'monitoring',
    phrases: ['rejects records', 'reject records'],
    meaning: 'A node rejects records for a reason that never occurs in a healthy network.',
    advice: 'The finding gives the reason and the next step. The log of the node names the sender.',
  },
};
