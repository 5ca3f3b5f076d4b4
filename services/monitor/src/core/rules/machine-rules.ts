/** The default rules about disks, memory, CPUs and hardware, each with its meaning and advice. */
import { happened, inState, timeless, unableTo } from '@starling/monitor/api';
import type { FindingKinds, RuleFacts } from '../findings/finding-kind.ts';
import { quietIf } from '../findings/quiet.ts';

const minute = 60;
const hour = 60 * minute;
const mountpoint = '{system.filesystem.mountpoint}';
/** From this share on, a file system is called full instead of nearly full. */
const fullShare = 0.995;

const mountOf = (facts: RuleFacts): string => `${facts['system.filesystem.mountpoint']} on ${facts.machine}`;

export const machineRuleKinds: FindingKinds = {
  'filesystem-full': {
    class: 'machine',
    about: ['disk', 'system.filesystem.mountpoint'],
    effect: 'impairs-if-critical',
    covers: ['filesystem-filling', 'state-unsaved'],
    phrases: ['has a full disk', 'have full disks'],
    meaning: 'A file system has little free space left. Writes fail when the file system is full.',
    advice:
      'Find large files with `du -xh --max-depth=2 <mount point> | sort -h`. Delete files, or enlarge the file system.',
    rule: {
      metric: 'system.filesystem.utilization',
      above: 0.9,
      critical: 0.97,
      text: `${mountpoint} is {value} full`,
    },
    says: (facts, share) => ({
      subject: mountOf(facts),
      ...inState(share < fullShare ? 'nearly full' : 'full'),
      figures: `${facts.value} in use`,
      end: 'has free space again',
    }),
  },
  'filesystem-filling': {
    class: 'machine',
    about: ['disk', 'system.filesystem.mountpoint'],
    phrases: ['will soon have a full disk', 'will soon have full disks'],
    meaning:
      'A file system has grown for hours, and will be full within a day at that rate. With the default threshold, the finding alerts only together with `running-out` or `filesystem-full`, as their victim.',
    advice: 'Find the files that grow, often logs or backups. Rotate those files, or enlarge the file system.',
    rule: {
      metric: 'system.filesystem.utilization',
      measure: 'forecast',
      above: 1,
      overSeconds: 6 * hour,
      text: `${mountpoint} will be full within a day at the rate of the last {over}`,
    },
    says: (facts) => ({
      subject: mountOf(facts),
      present: 'will be full within a day',
      past: 'was filling up',
      detail: `this follows from its growth in the last ${facts['over']}`,
      end: 'no longer fills up',
      timing: 'outlook',
    }),
  },
  'inodes-used': {
    class: 'machine',
    about: ['inodes', 'system.filesystem.mountpoint'],
    effect: 'impairs-if-critical',
    covers: ['state-unsaved'],
    phrases: ['is running out of inodes', 'are running out of inodes'],
    meaning: 'A file system is running out of inodes. Without inodes no file can be created, even if space is free.',
    advice: 'Find directories with many small files: `du -x --inodes <mount point> | sort -n | tail`.',
    rule: {
      metric: 'starling.filesystem.inode.utilization',
      above: 0.9,
      critical: 0.97,
      text: `{value} of the inodes of ${mountpoint} are in use: it cannot hold many more files`,
    },
    says: (facts) => ({
      subject: mountOf(facts),
      ...inState('running out of inodes'),
      figures: `${facts.value} in use`,
      detail: 'it cannot hold many more files',
      end: 'has free inodes again',
    }),
  },
  'filesystem-read-only': {
    class: 'machine',
    about: ['disk', 'system.filesystem.mountpoint'],
    effect: 'stops',
    covers: ['state-unsaved'],
    phrases: ['has a read-only disk', 'have read-only disks'],
    meaning:
      'The kernel has made a file system read-only after an error. A remount of ext4 or XFS by an administrator does not count; on other file systems, the node cannot tell it from an error.',
    advice:
      'Look for I/O errors in `dmesg`. Check the disk and run `fsck` before you mount the file system for writing.',
    rule: {
      metric: 'starling.filesystem.forced_read_only',
      measure: 'increase',
      above: 0,
      critical: 0,
      overSeconds: Number.POSITIVE_INFINITY,
      text: `${mountpoint} has become read-only`,
    },
    says: (facts) => ({ subject: mountOf(facts), ...inState('read-only'), end: 'is writable again' }),
  },
  'filesystem-errors': {
    class: 'machine',
    about: ['disk', 'system.device'],
    phrases: ['has file system errors', 'have file system errors'],
    meaning: 'The kernel has recorded errors in a file system.',
    advice: 'Check the disk with `smartctl -a`, make a backup, and then check the file system.',
    rule: {
      metric: 'starling.filesystem.errors',
      above: 0,
      text: 'The file system on {system.device} has recorded errors: {value}. Check the disk, then the file system',
    },
    says: ({ machine, value, 'system.device': device }) => ({
      subject: `the file system of ${device} on ${machine}`,
      present: 'has recorded errors',
      past: 'had recorded errors',
      figures: `${value} in total`,
      end: 'is free of errors again',
    }),
  },
  'disk-stalled': {
    class: 'machine',
    about: ['disk', 'system.device'],
    effect: 'stops',
    isFaultMetric: true,
    covers: ['state-unsaved'],
    phrases: ['has a stalled disk', 'have stalled disks'],
    meaning:
      'A disk completes none of its waiting requests, or a logical volume is suspended. Programs that use it hang. Only the disk of a mount and the disks below it are watched, so ZFS, the further disks of a btrfs and swap disks are not.',
    advice: 'Read `dmesg`, and check the disk or its storage service. `dmsetup info` shows a suspended volume.',
    rule: {
      metric: 'starling.disk.stalled',
      above: 0.9,
      critical: 0.9,
      overSeconds: 30,
      text: 'Disk {system.device} has stalled',
    },
    says: ({ machine, 'system.device': device }) => ({
      subject: `disk ${device} on ${machine}`,
      present: 'has stalled',
      past: 'was stalled',
      end: 'works again',
    }),
  },
  'mount-unusable': {
    class: 'machine',
    about: ['disk', 'source'],
    effect: 'stops',
    isSymptom: true,
    phrases: ['has a mount that does not work', 'have mounts that do not work'],
    meaning: 'A mount hangs or answers with an error, as an NFS mount does whose server is down.',
    advice: '`findmnt <mount point>` names the server or the device. Check that server, and the network path to it.',
    rule: {
      metric: 'starling.source.failed',
      where: { kind: ['mount'] },
      above: 0,
      text: '{source} cannot be used: {reason}',
    },
    says: ({ machine, source, reason = '' }) => ({
      subject: `${source} on ${machine}`,
      ...unableTo('be used'),
      detail: reason,
    }),
  },
  'raid-degraded': {
    class: 'machine',
    phrases: ['has a failed disk', 'have failed disks'],
    meaning:
      'A software RAID array has lost a disk. Another failure may lose data. An array that becomes inactive counts from its second reading. An array that is already recovering when it appears, such as a new RAID 5, counts only after a restart of the node.',
    advice: 'Find the disk with `mdadm --detail <array>`, and replace the disk.',
    rule: {
      metric: 'starling.raid.degraded',
      above: 0,
      critical: 0,
      text: 'RAID array {system.device} is degraded: a disk has failed or is missing',
    },
    says: ({ machine, 'system.device': device }) => ({
      subject: `RAID array ${device} on ${machine}`,
      ...inState('degraded'),
      detail: 'a disk has failed or is missing',
      end: 'is complete again',
    }),
  },
  'raid-inactive': {
    class: 'machine',
    isFaultMetric: true,
    ...quietIf({ 'often-harmless': true }),
    phrases: ['has an inactive RAID array', 'have inactive RAID arrays'],
    meaning:
      'A software RAID array has not been active since the node started. It may be the remains of an old array on a used disk, so this finding sends no notification. An array that `mdadm.conf` lists by its number, such as `/dev/md0`, is `raid-degraded` instead, so it sends a notification if it does not assemble after a reboot. A mount that is missing because of the array is a finding of its own.',
    advice: 'Look at `mdadm --detail <array>`. Assemble the array, or remove it with `mdadm --stop <array>`.',
    rule: { metric: 'starling.raid.inactive', above: 0, text: 'RAID array {system.device} is inactive' },
    says: ({ machine, 'system.device': device }) => ({
      subject: `RAID array ${device} on ${machine}`,
      ...inState('inactive'),
      end: 'is no longer inactive',
    }),
  },
  'memory-used': {
    class: 'machine',
    about: ['memory'],
    effect: 'impairs-if-critical',
    phrases: ['is short of memory', 'are short of memory'],
    meaning:
      'Little memory is available, not counting caches that the kernel can free. The kernel may soon kill processes.',
    advice:
      'Find the largest processes with `ps aux --sort=-rss | head`. Restart the process that grows, or add memory.',
    rule: {
      metric: 'system.memory.utilization',
      above: 0.95,
      critical: 0.98,
      overSeconds: minute,
      text: '{value} of the memory is in use',
    },
    says: ({ machine, value }) => ({
      subject: machine,
      ...inState('short of memory'),
      figures: `${value} in use`,
      end: 'has free memory again',
    }),
  },
  'memory-pressure': {
    class: 'machine',
    about: ['memory'],
    effect: 'impairs',
    covers: ['io-pressure', 'cpu-busy', 'overloaded'],
    phrases: ['waits for memory', 'wait for memory'],
    meaning: 'Processes stall while the kernel reclaims memory or swaps.',
    advice: 'Stop or limit the largest consumer of memory, or add memory.',
    rule: {
      metric: 'starling.pressure.memory.some',
      above: 0.2,
      critical: 0.5,
      overSeconds: 2 * minute,
      text: 'Processes waited for memory {value} of the time in the last {over}',
    },
    says: ({ machine, value, over }) => ({
      subject: machine,
      present: 'waits for memory',
      past: 'waited for memory',
      ...timeless(`processes stalled ${value} of the time within ${over}`),
      end: 'no longer waits for memory',
    }),
  },
  'out-of-memory': {
    class: 'machine',
    about: ['memory'],
    effect: 'impairs',
    countsEvents: true,
    phrases: ['ran out of memory', 'ran out of memory'],
    meaning: 'The machine ran out of memory in the last hour, and the kernel killed processes.',
    advice:
      '`journalctl -k -g oom` names the killed processes. Check that they run again, and limit the largest consumer.',
    rule: {
      metric: 'starling.memory.machine_oom_kills',
      measure: 'increase',
      above: 0,
      overSeconds: hour,
      text: 'Processes killed because memory ran out in the last {over}: {value}',
    },
    says: ({ machine, value, over, kill = 'killed a process' }) => ({
      subject: machine,
      ...happened('ran out of memory'),
      ...timeless(`the kernel ${kill}${value === '1' ? '' : ` (${value} kills within ${over})`}`),
      end: 'has enough memory again',
    }),
  },
  'cpu-busy': {
    class: 'machine',
    about: ['cpu'],
    phrases: ['has busy CPUs', 'have busy CPUs'],
    meaning: 'All CPUs have been busy for minutes, so work waits.',
    advice: 'Find the busiest process with `top`. If the load is intended, switch this rule off for the machine.',
    rule: {
      metric: 'system.cpu.utilization',
      above: 0.95,
      overSeconds: 10 * minute,
      text: 'The CPUs were {value} busy in the last {over}',
    },
    says: ({ machine, value, over }) => ({
      subject: machine,
      present: 'has busy CPUs',
      past: 'had busy CPUs',
      figures: `${value} in use for ${over}`,
      end: 'has CPU time to spare again',
    }),
  },
  'io-pressure': {
    class: 'machine',
    about: ['disk'],
    effect: 'impairs-if-critical',
    phrases: ['waits for its disks', 'wait for their disks'],
    meaning: 'Processes spend much of their time waiting for I/O, while a disk is busy.',
    advice: 'Find the busy disk with `iostat -x 1`, and the process with `iotop`. Look for disk errors in `dmesg`.',
    rule: {
      metric: 'starling.pressure.disk',
      above: 0.6,
      critical: 0.9,
      overSeconds: 2 * minute,
      text: 'Processes waited for disks {value} of the time in the last {over}',
    },
    says: ({ machine, value, over }) => ({
      subject: machine,
      present: 'waits for its disks',
      past: 'waited for its disks',
      ...timeless(`processes stalled ${value} of the time within ${over}`),
      end: 'no longer waits for its disks',
    }),
  },
  'network-errors': {
    class: 'machine',
    phrases: ['has network errors', 'have network errors'],
    meaning: 'A network interface of the machine counts damaged or failed packets.',
    advice: 'Find the interface with `ip -s link`. Check its cable, its switch port and its duplex setting.',
    rule: {
      metric: 'system.network.errors',
      above: 1,
      overSeconds: 5 * minute,
      text: 'Network errors ({network.io.direction}): {value}',
    },
    says: ({ machine, value, 'network.io.direction': direction }) => ({
      subject: machine,
      present: 'has network errors',
      past: 'had network errors',
      figures: `${value} when ${direction === 'receive' ? 'receiving' : 'sending'}`,
      end: 'no longer has network errors',
    }),
  },
  temperature: {
    class: 'machine',
    phrases: ['is too hot', 'are too hot'],
    meaning: 'A hardware sensor reports a high temperature. The hardware may slow down or switch off.',
    advice: 'Check the fans, the air flow and the temperature of the room.',
    rule: {
      metric: 'hw.temperature',
      above: 90,
      critical: 100,
      overSeconds: minute,
      text: 'The temperature of {hw.name} is {value}',
    },
    says: ({ machine, value, 'hw.name': sensor }) => ({
      subject: `${sensor} on ${machine}`,
      ...inState('too hot'),
      figures: value,
      end: 'has cooled down',
    }),
  },
};
