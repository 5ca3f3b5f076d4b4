/** The ports that the manual promises, and the ports that a running installation has opened. */
import { sectionOf } from './manual-sections.ts';

const page = 'operate/privacy.md';

/**
 * Returns sorted lines such as `TCP 9741 loopback` and `UDP 9740 open` for the table below a heading. A cell may have a
 * second clause, as in "loopback; all addresses after the first invitation", which holds if it contains `condition`.
 * @param program only the rows whose first cell begins with this word
 */
export function promisedPorts(heading: string, { condition = '', program = '' } = {}): string[] {
  const table = sectionOf(page, heading);
  const rows = [...table.matchAll(new RegExp(`^\\| ${program}[^|]*?(TCP and UDP|TCP) (\\d+) +\\|([^|]+)\\|`, 'gm'))];
  if (rows.length === 0) throw new Error(`${page} has no ports below "${heading}"`);
  return rows
    .flatMap(([, protocols = '', port, cell = '']) => {
      const [usual = '', exception = ''] = cell.split(';');
      const place = condition !== '' && exception.includes(condition) ? exception : usual;
      return protocols
        .split(' and ')
        .map((name) => `${name} ${port} ${place.includes('loopback') ? 'loopback' : 'open'}`);
    })
    .sort();
}

/** A script for `node --print` that prints the sockets of its network namespace for `openedPorts`. */
export const socketsScript = `["tcp", "tcp6", "udp", "udp6"]
  .filter((name) => fs.existsSync("/proc/net/" + name))
  .map((name) => fs.readFileSync("/proc/net/" + name, "utf8").replace(/^/gm, name + " ")).join(os.EOL)`;

/** Returns the listening TCP sockets and the unconnected UDP sockets, in the form of `promisedPorts`. */
export function openedPorts(sockets: string): string[] {
  const rows = sockets.matchAll(/^(tcp|udp)6? +\d+: (\w+):(\w{4}) \w+:0000 (?:0A|07) /gm);
  const lines = [...rows].map(([, protocol = '', address = '', port = '']) => {
    // The kernel prints each word of an address with its lowest byte first.
    const isLoopback = /^(?:\w{6}7F|0{24}01000000)$/.test(address);
    return `${protocol.toUpperCase()} ${Number.parseInt(port, 16)} ${isLoopback ? 'loopback' : 'open'}`;
  });
  return [...new Set(lines)].sort();
}
