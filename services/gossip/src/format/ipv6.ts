/** Returns the four groups of 16 bits that make the /64 of an IPv6 address, which is written without brackets and zone. */
export function ipv6NetworkOf(host: string): number[] {
  // A dotted IPv4 address at the end stands for two groups.
  const [head = [], tail = []] = host
    .replace(/\d+\.[\d.]*$/, '0:0')
    .split('::')
    .map((part) => (part === '' ? [] : part.split(':')));
  const zeros = Array<string>(Math.max(0, 8 - head.length - tail.length)).fill('0');
  return [...head, ...zeros, ...tail].slice(0, 4).map((group) => Number.parseInt(group, 16));
}
