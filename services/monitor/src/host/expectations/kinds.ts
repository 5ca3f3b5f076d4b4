/**
 * The default rules for things that used to work on a machine: ports, mounts, the default route, DNS and link speeds.
 * Their metrics exist only during and shortly after a fault.
 */
import { inState, type Statement } from '@starling/monitor/api';
import type { FindingKinds, RuleFacts } from '../../core/findings/finding-kind.ts';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { quietIf } from '../../core/findings/quiet.ts';

export const expectationKinds: FindingKinds = {
  'port-closed': {
    serviceState: 'is down',
    isSeenAtOnce: true,
    class: 'service',
    about: ['port', 'port'],
    effect: 'stops',
    isFaultMetric: true,
    phrases: ['has a service that stopped listening', 'have services that stopped listening'],
    meaning:
      'A port that used to listen has been closed for 90 s, and systemd does not say that somebody stopped its unit. A program without a unit that was stopped on purpose looks the same, and so does a disabled unit after a reboot. Ports that the kernel assigns at random are never expected, and neither are UDP ports other than the standard ports of services such as DNS.',
    details: [
      "A port that listens at the node's first start is expected at once. The port of a new service is expected after an hour.",
      'If the systemd unit of a new site fails, Starling does not wait for that hour.',
    ],
    advice: 'Start the service, and read its log. If the port is gone on purpose, run `starling retire <node> <port>`.',
    rule: { metric: 'starling.port.closed', above: 0, critical: 0, text: 'port {port} {reason}' },
    says: statementOfClosedPort,
  },
  'port-gone': {
    serviceState: 'is down',
    isSeenAtOnce: true,
    class: 'service',
    about: ['port', 'port'],
    effect: 'stops',
    isFaultMetric: true,
    phrases: ['has a port that may be closed on purpose', 'have ports that may be closed on purpose'],
    meaning:
      'A port of a container or of a login session has closed, or its program has exited without an error. The node cannot tell a stop from a crash. The port is forgotten after a day. A container that keeps restarting, or does not return after a reboot, does send a notification.',
    advice: 'Check `docker ps -a` or the program. If the port is gone on purpose, run `starling retire <node> <port>`.',
    ...quietIf({ 'perhaps-on-purpose': true }),
    rule: { metric: 'starling.port.gone', above: 0, text: 'port {port} {reason}, perhaps on purpose' },
    says: (facts) => ({ ...statementOfClosedPort(facts), qualifier: 'perhaps on purpose' }),
  },
  'port-stalled': {
    leadType: 'wait',
    serviceState: 'does not work',
    isHang: true,
    class: 'service',
    about: ['port', 'port'],
    effect: 'stops',
    isFaultMetric: true,
    phrases: ['has a service that fails its clients', 'have services that fail their clients'],
    meaning:
      'A port listens, but connections have waited in its accept queue for a minute. Or the port has regular clients, and does not answer them, keeps reopening, or has moved to the loopback address.',
    advice:
      'Check whether the service is frozen, crashing, overloaded or out of file descriptors. `ss -ltnp` shows its address and queue.',
    rule: { metric: 'starling.port.stalled', above: 0, critical: 0, text: 'port {port} {reason}' },
    says: ({ machine, port, fault = 'does not answer' }) => ({
      subject: `a service on ${machine}`,
      present: 'does not work',
      past: 'did not work',
      detail: `port ${port} ${fault}`,
      pastDetail: `port ${port} did not serve its clients`,
      end: 'works again',
    }),
  },
  'unit-restarting': {
    class: 'service',
    about: ['unit', 'unit'],
    effect: 'stops',
    ended: 'by-itself',
    isFaultMetric: true,
    phrases: ['has a systemd unit in a restart loop', 'have systemd units in restart loops'],
    meaning: 'A service keeps ending, and systemd keeps restarting the service without ever calling it failed.',
    advice:
      'Read `journalctl -u <unit>` to find out why the service ends. With `RestartSec=0`, a worker with runs below 20 s looks the same; exclude its unit with `except`.',
    rule: { metric: 'starling.systemd.unit_restarting', above: 0, text: '{unit} keeps restarting ({reason})' },
    says: ({ machine, unit = '', reason = '' }) => ({
      subject: `${serviceNameOf(unit)} on ${machine}`,
      present: 'keeps restarting',
      past: 'kept restarting',
      figures: reason,
      end: 'has stopped restarting',
    }),
  },
  'unit-cycling': {
    class: 'service',
    about: ['unit', 'unit'],
    isFaultMetric: true,
    phrases: ['has a systemd unit that restarts often', 'have systemd units that restart often'],
    meaning:
      'A service is restarted again and again. The node has seen no failure, so the restarts may be by design. That applies to a service that has ended without an error, or that has `Restart=always` and runs of at least 20 s.',
    advice: 'Read `journalctl -u <unit>`. If the service ends by design, exclude the unit from the rule with `except`.',
    ...quietIf({ 'perhaps-on-purpose': true }),
    rule: { metric: 'starling.systemd.unit_cycling', above: 0, text: '{unit} restarts often, perhaps by design' },
    says: ({ machine, unit = '' }) => ({
      subject: `${serviceNameOf(unit)} on ${machine}`,
      present: 'restarts often',
      past: 'restarted often',
      qualifier: 'perhaps by design',
      end: 'no longer restarts often',
    }),
  },
  'mount-missing': {
    class: 'machine',
    about: ['mount', 'mountpoint'],
    effect: 'stops',
    isFaultMetric: true,
    phrases: ['has lost a mount', 'have lost mounts'],
    meaning:
      'A file system that used to be mounted is not mounted, so programs write to the disk below its mount point.',
    details: [
      "A mount that exists at the node's first start is expected at once. A later mount that `/etc/fstab` does not list is expected after a day.",
    ],
    advice: 'Mount the file system. If the mount is gone on purpose, run `starling retire <node> <mount point>`.',
    rule: { metric: 'starling.mount.missing', above: 0, critical: 0, text: '{mountpoint} is no longer mounted' },
    says: statementOfLostMount,
  },
  'mount-gone': {
    class: 'machine',
    about: ['mount', 'mountpoint'],
    isFaultMetric: true,
    phrases: ['has an unmounted ZFS dataset', 'have unmounted ZFS datasets'],
    meaning:
      'A ZFS dataset was unmounted while the machine ran, as happens with `zfs destroy` and `zpool export`. The dataset is forgotten after a day, but a dataset that does not return after a reboot sends a notification.',
    advice: 'Check `zfs list`. If the dataset is gone on purpose, run `starling retire <node> <mount point>`.',
    ...quietIf({ 'perhaps-on-purpose': true }),
    rule: { metric: 'starling.mount.gone', above: 0, text: '{mountpoint} is no longer mounted, perhaps on purpose' },
    says: (facts) => ({ ...statementOfLostMount(facts), qualifier: 'perhaps on purpose' }),
  },
  'mount-failing': {
    class: 'machine',
    about: ['disk', 'mountpoint'],
    effect: 'stops',
    isFaultMetric: true,
    phrases: ['has a broken file system', 'have broken file systems'],
    meaning: 'A mounted file system answers with errors, as XFS does after it has shut down.',
    advice: 'Read `dmesg`, and check the disk. Then unmount the file system, repair it and mount it again.',
    rule: { metric: 'starling.mount.failing', above: 0, critical: 0, text: '{mountpoint} {reason}' },
    says: ({ machine, mountpoint, reason }) => ({
      subject: `${mountpoint} on ${machine}`,
      ...inState('broken'),
      detail: `it ${reason}`,
      end: 'works again',
    }),
  },
  'route-missing': {
    class: 'machine',
    about: ['route'],
    effect: 'stops',
    isFaultMetric: true,
    phrases: ['has lost its default route', 'have lost their default routes'],
    meaning: 'The machine used to have a default route, and has had none for a minute.',
    advice:
      'Check `ip route` and the DHCP client. If the route is gone on purpose, run `starling retire <node> route`.',
    rule: { metric: 'starling.route.missing', above: 0, critical: 0, text: 'The default route ({family}) is gone' },
    says: ({ machine, family }) => ({
      subject: machine,
      present: `has lost its default route (${family})`,
      past: `had no default route (${family})`,
      end: 'has its default route again',
    }),
  },
  'dns-failing': {
    class: 'service',
    about: ['resolver'],
    everywhere: { name: 'DNS', verb: 'fails on', pastVerb: 'failed on', end: 'works again' },
    effect: 'stops',
    isFaultMetric: true,
    phrases: ['cannot resolve names', 'cannot resolve names'],
    meaning:
      'The name servers in /etc/resolv.conf used to answer, and none of them has answered for a minute. The answer that a name does not exist counts as success, and so does a refusal from a resolver that has always refused.',
    advice: 'Check /etc/resolv.conf and its name servers. If DNS is gone on purpose, run `starling retire <node> dns`.',
    rule: { metric: 'starling.dns.failing', above: 0, critical: 0, text: 'DNS has stopped working: {reason}' },
    says: ({ machine, reason = '' }) => ({
      subject: `DNS on ${machine}`,
      present: 'has stopped working',
      past: 'did not work',
      detail: reason,
      end: 'works again',
    }),
  },
  'dns-unreliable': {
    class: 'service',
    about: ['resolver'],
    everywhere: { name: 'DNS', verb: 'is unreliable on', pastVerb: 'was unreliable on', end: 'is reliable again' },
    effect: 'stops',
    isPartial: true,
    phrases: ['has unreliable DNS', 'have unreliable DNS'],
    meaning:
      'At least a tenth of the queries to the name servers in /etc/resolv.conf have failed or needed a repetition, scattered over two minutes or more.',
    advice: 'Look for packet loss on the way to the name servers, and for a rate limit or overload there.',
  },
  'dns-slow': {
    class: 'service',
    about: ['resolver'],
    everywhere: { name: 'DNS', verb: 'is slow on', pastVerb: 'was slow on', end: 'is fast again' },
    effect: 'stops',
    isPartial: true,
    phrases: ['has slow DNS', 'have slow DNS'],
    meaning: 'For three minutes, queries have taken five times as long as usual plus 250 ms.',
    advice: 'Check whether the first name server in /etc/resolv.conf is dead or overloaded.',
  },
  'dns-public-names': {
    class: 'service',
    about: ['resolver'],
    everywhere: {
      name: 'DNS',
      verb: 'resolves no public names on',
      pastVerb: 'resolved no public names on',
      end: 'resolves public names again',
    },
    effect: 'stops',
    phrases: ['cannot resolve public names', 'cannot resolve public names'],
    meaning:
      'For a minute, the name servers have answered for the search domain of the machine, but for neither of two public names that they used to resolve.',
    advice: 'Check the forwarders of the name servers, and their access to the internet.',
  },
  'link-slowed': {
    class: 'machine',
    isFaultMetric: true,
    phrases: ['has a network link that became slower', 'have network links that became slower'],
    meaning: 'A network interface has negotiated a lower speed than it had before.',
    advice: 'Check the cable and the switch port. To accept the new speed, run `starling retire <node> <interface>`.',
    rule: { metric: 'starling.interface.slowed', above: 0, text: '{interface} {reason}' },
    says: ({ machine, interface: link, reason }) => ({
      subject: `${link} on ${machine}`,
      present: 'has become slower',
      past: 'was slower than before',
      detail: `it ${reason}`,
      end: 'has its former speed again',
    }),
  },
};

/** service-facts.ts replaces this statement if the service behind the port is known. */
function statementOfClosedPort({ machine, port }: RuleFacts): Statement {
  return {
    subject: `port ${port} on ${machine}`,
    present: 'has stopped listening',
    past: 'was closed',
    end: 'listens again',
  };
}

function statementOfLostMount({ machine, mountpoint }: RuleFacts): Statement {
  return {
    subject: `${mountpoint} on ${machine}`,
    present: 'is no longer mounted',
    past: 'was not mounted',
    end: 'is mounted again',
  };
}
