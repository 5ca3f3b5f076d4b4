import type { Collector } from '../collector.ts';
import { gauge, rounding } from '../reading.ts';

/** Keeps the descriptor small. */
const maxLength = 48;
const cleaned = (text: string): string => text.replace(/[^\x20-\x7e]/g, '').slice(0, maxLength);

export const system: Collector = {
  name: 'system',
  description: 'Operating system, kernel and architecture',
  speed: 'slow',
  open: ({
    read,
    host: {
      system: { type, release, architecture },
    },
  }) => {
    // In a container, this is the system of the image unless the root of the host is mounted.
    const name = /^PRETTY_NAME=["']?([^"'\n]+)/m.exec(read('/etc/os-release'))?.[1] ?? type;
    const attributes = { 'host.arch': cleaned(architecture), kernel: cleaned(release), 'os.name': cleaned(name) };
    const metric = gauge('starling.system.info', '', rounding.whole, attributes);
    return () => [{ metric, value: 1 }];
  },
};
