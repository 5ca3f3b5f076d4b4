/** The metrics of a machine in the words of an operator. */

/** By name. `$` stands for the values of the attributes. */
const titles: Readonly<Record<string, string>> = {
  'system.cpu.utilization': 'CPU busy',
  'system.cpu.time': 'CPU time: $',
  'system.cpu.logical.count': 'CPUs',
  'system.cpu.load_average.1m': 'Load, 1 minute',
  'system.cpu.load_average.5m': 'Load, 5 minutes',
  'system.cpu.load_average.15m': 'Load, 15 minutes',
  'system.memory.utilization': 'Memory used',
  'system.memory.usage': 'Memory $, in bytes',
  'system.memory.limit': 'Memory installed',
  'system.paging.usage': 'Swap $',
  'system.paging.operations': 'Pages swapped $',
  'starling.memory.oom_kills': 'Killed for lack of memory',
  'starling.pressure.cpu.some': 'Waiting for CPU',
  'starling.pressure.memory.some': 'Waiting for memory',
  'starling.pressure.memory.full': 'All tasks waiting for memory',
  'starling.pressure.io.some': 'Waiting for disks',
  'starling.pressure.disk': 'Waiting for a busy disk',
  'starling.pressure.io.full': 'All tasks waiting for disks',
  'system.filesystem.utilization': 'Disk $ used',
  'system.filesystem.usage': 'Disk $',
  'starling.filesystem.inode.utilization': 'Inodes of $ used',
  'starling.filesystem.read_only': 'Disk $ is read-only',
  'starling.filesystem.forced_read_only': 'Disk $ is read-only after an error',
  'starling.disk.stalled': 'Disk $ has stalled',
  'system.disk.io': 'Disk I/O $',
  'starling.check.up': 'Check passed $',
  'starling.check.duration': 'Check duration $',
  'system.disk.operations': 'Disk operations: $',
  'system.disk.io_time': 'Busiest disk busy',
  'system.network.io': 'Network $',
  'system.network.errors': 'Packets $ with errors',
  'system.network.packet.dropped': 'Packets $ and dropped',
  'starling.network.tcp.retransmissions': 'TCP retransmissions',
  'starling.network.loss_ratio': 'Packet loss',
  'starling.network.round_trip': 'Round trip',
  'starling.network.zone.loss_ratio': 'Packet loss to $',
  'starling.network.zone.round_trip': 'Round trip to $',
  'hw.temperature': 'Temperature of $',
  'system.process.count': 'Processes',
  'starling.thread.count': 'Threads',
  'starling.open_file.count': 'Open files',
  'process.cpu.time': 'CPU of Starling',
  'starling.process.cpu.utilization': 'CPU usage of Starling',
  'process.memory.usage': 'Memory of Starling',
  'process.uptime': 'Uptime of Starling',
  'process.unix.file_descriptor.count': 'Open files of Starling',
  'nodejs.eventloop.utilization': 'Event loop of Starling busy',
};

export const directions: ReadonlyMap<string, string> = new Map([
  ['receive', 'received'],
  ['transmit', 'sent'],
]);

/** Null for a metric without a title of its own. */
export function knownTitle(name: string, attributes: Readonly<Record<string, string>>): string | null {
  const title = Object.hasOwn(titles, name) ? (titles[name] as string) : null;
  const values = Object.values(attributes).map((value) => directions.get(value) ?? value);
  if (title === null) return null;
  return title.includes('$') ? title.replace('$', () => values.join(' ')).trim() : [title, ...values].join(' ');
}
