/** The default rules about limits, forecasts, hardware and the hypervisor. */
import { inState, type Statement, timeless } from '@starling/monitor/api';
import type { FindingKinds, RuleFacts } from '../../core/findings/finding-kind.ts';
import { quietIf } from '../../core/findings/quiet.ts';

const minute = 60;

export const resourceKinds: FindingKinds = {
  'running-out': {
    class: 'machine',
    about: ['limit', 'resource'],
    covers: [
      'filesystem-filling',
      'filesystem-full',
      'inodes-used',
      'zfs-pool-full',
      'memory-used',
      'memory-pressure',
      'swap-full',
      'swap-thrashing',
      'kernel-limit',
    ],
    isFaultMetric: true,
    phrases: ['will soon run out of a resource', 'will soon run out of a resource'],
    meaning:
      'The use of memory, a disk or a limit has grown steadily, and will reach 100 % soon at that rate. A notified forecast does not resolve above 95 %. Until 5 % of the memory is freed, it also stays while processes wait for memory, and above 85 % once the leak has taken a tenth of the swap space.',
    details: ['A forecast needs a use that is already high, and that exceeds the peaks of the last 8 days.'],
    advice: 'Find what grows. Restart a service that leaks, delete or rotate files, or raise the limit.',
    rule: {
      metric: 'starling.time_left',
      except: { growth: ['may end'] },
      below: 24 * 60 * minute,
      text: '{resource} will run out in {reason}',
    },
    says: statementOfForecast,
  },
  'disk-growing': {
    class: 'machine',
    about: ['limit', 'resource'],
    phrases: ['has a disk that fills quickly', 'have disks that fill quickly'],
    meaning:
      'A disk fills in a way that often ends in time: for less than three hours, as during a backup, or with images that the kubelet will delete.',
    advice: 'If no backup, copy or image pull explains the growth, find what writes to the disk.',
    ...quietIf({ 'often-harmless': true }),
    rule: {
      metric: 'starling.time_left',
      where: { growth: ['may end'] },
      below: 24 * 60 * minute,
      text: '{resource} will run out in {reason}, unless the growth ends',
    },
    says: (facts) => ({ ...statementOfForecast(facts), remark: 'such growth often ends in time, as after a backup' }),
  },
  'kernel-refusals': {
    class: 'machine',
    about: ['limit', 'limit'],
    effect: 'impairs',
    phrases: ['drops packets at a limit of its kernel', 'drop packets at limits of their kernels'],
    meaning:
      'A table of the kernel was full, perhaps only for a moment, so the kernel dropped packets or connections. Neighbours have only this rule, because their count includes permanent entries. Drops of conntrack need `/proc/net/stat/nf_conntrack`.',
    advice:
      'Look for a flood, or raise the limit with `sysctl`. docs/monitor/machines.md names the setting of each limit.',
    rule: {
      metric: 'starling.kernel.limit.refusals',
      measure: 'increase',
      above: 50,
      overSeconds: 10 * minute,
      text: "The kernel's table of {limit} overflowed in the last {over}; drops: {value}",
    },
    says: ({ machine, limit, value, over }) => ({
      subject: machine,
      present: 'drops packets at a limit of its kernel',
      past: 'dropped packets at a limit of its kernel',
      ...timeless(`the table of ${limit} overflowed, with ${value} drops within ${over}`),
      end: 'no longer drops packets',
    }),
  },
  'kernel-limit': {
    class: 'machine',
    about: ['limit', 'limit'],
    phrases: ['is near a limit of its kernel', 'are near limits of their kernels'],
    meaning:
      'A table or pool of the kernel is nearly full. At the limit, the kernel drops packets or fails system calls. Watches of inotify and `fs.aio-max-nr` are not measured. The ports to one destination are counted once a minute, while the machine has enough sockets to take 80 % of its ports, and at most 250,000.',
    advice:
      'Find what uses the resource, or raise the limit with `sysctl`. docs/monitor/machines.md names the setting of each limit.',
    rule: {
      metric: 'starling.kernel.limit.utilization',
      // The count of neighbours includes permanent entries, to which the limit does not apply.
      except: { limit: ['ARP entries', 'IPv6 neighbours'] },
      above: 0.9,
      critical: 0.98,
      overSeconds: minute,
      text: "{value} of the kernel's limit of {limit} is in use",
    },
    says: ({ machine, limit, value }) => ({
      subject: machine,
      ...inState(`near the kernel's limit of ${limit}`),
      figures: `${value} in use`,
      end: `has enough ${limit} again`,
    }),
  },
  'process-limit': {
    class: 'machine',
    isFaultMetric: true,
    phrases: ['runs a process that is at its limit', 'run processes that are at their limits'],
    meaning:
      'A process has nearly as many open files, or a service has nearly as many tasks, as its own limit allows. Before Linux 6.2, a node sees the open files only of its own user. PostgreSQL is exempt, because it fills its limit by design.',
    advice: 'Look for a leak, or raise `LimitNOFILE` or `TasksMax` of the service.',
    rule: {
      metric: 'starling.process.limit.utilization',
      above: 0.95,
      overSeconds: minute,
      text: '{process} uses {value} of its limit of {reason}',
    },
    says: ({ machine, process, value, reason }) => ({
      subject: `${process} on ${machine}`,
      ...inState(`near its limit of ${reason}`),
      figures: `${value} in use`,
      end: 'is no longer near its limit',
    }),
  },
  'swap-full': {
    class: 'machine',
    about: ['memory'],
    phrases: ['is running out of swap', 'are running out of swap'],
    meaning: 'The swap space is nearly full while less than a tenth of the memory is available.',
    advice: 'Find the process that uses most memory, or add memory or swap space.',
    rule: {
      metric: 'starling.swap.shortage_ratio',
      above: 0.9,
      overSeconds: 2 * minute,
      text: '{value} of the swap space is in use, and little memory is available',
    },
    says: ({ machine, value }) => ({
      subject: machine,
      ...inState('running out of swap'),
      figures: `${value} in use`,
      detail: 'memory is short too',
      end: 'has free memory or swap again',
    }),
  },
  'swap-thrashing': {
    class: 'machine',
    about: ['memory'],
    effect: 'impairs',
    covers: ['io-pressure', 'cpu-busy', 'overloaded'],
    phrases: ['is thrashing', 'are thrashing'],
    meaning:
      'The kernel keeps swapping pages both in and out. Kernels with pressure figures report `memory-pressure` instead.',
    advice: 'Find the process that uses most memory, or add memory.',
    rule: {
      metric: 'starling.swap.thrashed_pages',
      above: 500,
      overSeconds: 2 * minute,
      text: 'The machine is thrashing; pages swapped in and out: {value}',
    },
    says: ({ machine, value }) => ({
      subject: machine,
      ...inState('thrashing'),
      detail: `it swaps pages in and out at ${value}`,
      pastDetail: `it swapped pages in and out at ${value}`,
      end: 'has stopped thrashing',
    }),
  },
  'cpu-steal': {
    class: 'machine',
    about: ['cpu'],
    effect: 'impairs',
    isDiagnosis: true,
    phrases: ['gets too little CPU time from its hypervisor', 'get too little CPU time from their hypervisors'],
    meaning: 'The virtual machine was ready to run, but its hypervisor gave the CPUs to other machines.',
    advice:
      'Check the load of the physical host, or the CPU credits of a burstable instance. Move or enlarge the machine. If a burstable instance is throttled by design, give the rule a longer `over`: a node recognizes only the instances of Amazon EC2 from T3 on.',
    rule: {
      metric: 'starling.cpu.steal_ratio',
      except: { burstable: ['true'] },
      above: 0.5,
      overSeconds: 2 * minute,
      text: 'The hypervisor withheld {value} of the CPU time in the last {over} (CPU steal)',
    },
    says: (facts) => ({
      subject: facts.machine,
      present: 'gets too little CPU time',
      past: 'got too little CPU time',
      ...detailOfSteal(facts),
      end: 'gets enough CPU time again',
    }),
  },
  'cpu-throttled': {
    class: 'machine',
    about: ['cpu'],
    phrases: ['is throttled by its hypervisor', 'are throttled by their hypervisors'],
    meaning: 'The hypervisor withholds a part of the CPU time, which is normal for a busy burstable instance.',
    advice: 'If services are slow, check the CPU credits of the instance or the load of the physical host.',
    ...quietIf({ 'often-harmless': true }),
    rule: {
      metric: 'starling.cpu.steal_ratio',
      above: 0.3,
      overSeconds: 5 * minute,
      text: 'The hypervisor withheld {value} of the CPU time in the last {over} (CPU steal)',
    },
    says: (facts) => ({
      subject: facts.machine,
      ...inState('throttled'),
      ...detailOfSteal(facts),
      end: 'is no longer throttled',
    }),
  },
  'memory-errors': {
    class: 'machine',
    phrases: ['has faulty memory', 'have faulty memory'],
    meaning: 'ECC memory has had errors that it could not correct since the machine booted, so data may be damaged.',
    advice: 'Find the module with `edac-util` or `ras-mc-ctl --error-count`, and replace the module.',
    rule: {
      metric: 'starling.memory.uncorrected_errors',
      above: 0,
      critical: 0,
      text: 'Uncorrectable memory errors since the boot: {value}',
    },
    says: ({ machine, value }) => ({
      subject: machine,
      present: 'has faulty memory',
      past: 'had faulty memory',
      ...timeless(`${value} uncorrectable ${value === '1' ? 'error' : 'errors'} since the boot`),
      end: 'reports no more memory errors',
    }),
  },
  'bond-degraded': {
    class: 'machine',
    phrases: ['has a bond that lost a link', 'have bonds that lost a link'],
    meaning: 'A link of a bonded network interface has been down for most of a minute.',
    advice: 'Check the cable and the switch port of the link. `/proc/net/bonding` has the details.',
    rule: {
      metric: 'starling.bond.links_down',
      above: 0.9,
      overSeconds: minute,
      text: '{bond} has lost a link: {reason}',
    },
    says: ({ machine, bond, reason = '' }) => ({
      subject: `${bond} on ${machine}`,
      present: 'has lost a link',
      past: 'had lost a link',
      detail: reason && `it lacks ${reason}`,
      end: 'has all its links again',
    }),
  },
  'zfs-pool-full': {
    class: 'machine',
    about: ['disk', 'pool'],
    effect: 'impairs-if-critical',
    covers: ['filesystem-full', 'filesystem-filling', 'inodes-used'],
    phrases: ['has a full ZFS pool', 'have full ZFS pools'],
    meaning:
      'The datasets of a ZFS pool together leave little free space. A dataset has a finding of its own only if its quota limits it. Snapshots and volumes do not count as used. A pool needs two datasets without a quota, and a quota on their parent looks like the size of the pool.',
    advice: 'Run `zfs list -o space`. Delete data or snapshots, or add disks to the pool.',
    rule: {
      metric: 'starling.zfs.pool.utilization',
      above: 0.9,
      critical: 0.97,
      text: 'ZFS pool {pool} is {value} full',
    },
    says: ({ machine, pool, value }) => ({
      subject: `ZFS pool ${pool} on ${machine}`,
      ...inState('nearly full'),
      figures: `${value} in use`,
      end: 'has free space again',
    }),
  },
};

function statementOfForecast({ machine, resource, volume, reason }: RuleFacts): Statement {
  if (volume !== undefined)
    return {
      subject: `${volume} on ${machine}`,
      present: `will be full in ${reason}`,
      past: 'was filling up',
      end: 'no longer fills up',
      timing: 'outlook',
    };
  return {
    subject: machine,
    present: `will run out of ${resource} in ${reason}`,
    past: `was running out of ${resource}`,
    end: `is no longer running out of ${resource}`,
    timing: 'outlook',
  };
}

function detailOfSteal({ value, over }: RuleFacts): Pick<Statement, 'detail' | 'pastDetail'> {
  return timeless(`the hypervisor withheld ${value} of the CPU time within ${over} (CPU steal)`);
}
