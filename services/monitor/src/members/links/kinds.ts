/**
 * The kinds of findings about the network: loss, delay, unreachable peers and MTU. Their rules are evaluated for each
 * link (docs/monitor/machines.md).
 */
import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const meshKinds: FindingKinds = {
  'network-loss': {
    class: 'network',
    canRelocate: true,
    about: ['path'],
    effect: 'impairs',
    phrases: ['loses packets', 'lose packets'],
    meaning: 'Packets get lost on the links of a node, between two nodes, or between zones.',
    advice:
      'For one node, check its cable, its switch port and its interface errors. For zones, check the line between them.',
    rule: { metric: 'starling.link.loss_ratio', above: 0.02, text: 'A link loses packets' },
    valueName: 'lossRatio',
  },
  'network-delay': {
    class: 'network',
    canRelocate: true,
    about: ['path'],
    effect: 'impairs',
    phrases: ['has a long round trip', 'have long round trips'],
    meaning: 'The round trip on some links has risen well above its usual value.',
    advice: 'Look for a saturated line or a changed route, for example with `mtr`.',
    rule: { metric: 'starling.link.round_trip_rise', above: 0.05, text: 'The round trip of a link has risen' },
    valueName: 'roundTripSeconds',
  },
  'network-cut': {
    class: 'network',
    canRelocate: true,
    about: ['path'],
    phrases: ['cannot reach some others', 'cannot reach some others'],
    meaning: 'Some nodes cannot reach each other, although they are up and other nodes reach them.',
    advice: 'Check firewalls and routes between the nodes, in both directions.',
    rule: { metric: 'starling.link.cut', above: 0, text: 'Two nodes that run cannot reach each other' },
  },
  'network-mtu': {
    class: 'network',
    canRelocate: true,
    about: ['path'],
    phrases: ['loses large packets (MTU)', 'lose large packets (MTU)'],
    meaning: 'Small packets arrive on a path, but large packets vanish. Connections open and then hang.',
    advice: 'Compare the MTU of the interfaces and tunnels on the path, and check that ICMP is not blocked.',
    rule: { metric: 'starling.link.mtu_limited', above: 0, text: 'Large packets vanish on a link' },
  },
  'zone-unreachable': {
    class: 'absence',
    effect: 'stops',
    isDiagnosis: true,
    phrases: ['is cut off or down', 'are cut off or down'],
    meaning:
      'No node of a zone or of a named Kubernetes cluster reports, or no replica on one machine. That place is down, or cut off from the answering node. A zone or a machine needs at least two nodes for this finding.',
    advice: 'Check the power and the uplink of that place.',
  },
};
