/** Completes what a person types into the form of a check. */

/**
 * Returns the URLs that a typed address may mean, the likelier URL first. `shop.example` mostly means HTTPS, whereas an IP
 * address or a port such as 3000 mostly means HTTP.
 */
export function checkUrlsOf(typed: string): string[] {
  const text = typed.trim();
  if (text === '' || /^[a-z]+:\/\/|^dns:/i.test(text)) return [text];
  const [host = ''] = text.split(/[/?#]/, 1);
  const isPlain = /:\d+$|^[\d.]+$|\]$/.test(host) && !host.endsWith('443');
  return (isPlain ? ['http', 'https'] : ['https', 'http']).map((scheme) => `${scheme}://${text}`);
}

/** Turns `My photos` into `My-photos`, because the name of a check or a rule may contain no space. */
export function plainNameOf(typed: string): string {
  const words = typed.normalize().match(/[\p{L}\p{N}._-]+/gu) ?? [];
  return words.join('-').replace(/^[._-]+/, '');
}

/** Adds a number to a name that is taken. */
export function freeNameOf(wanted: string, taken: readonly string[]): string {
  const base = plainNameOf(wanted).slice(0, 56);
  let name = base;
  for (let number = 2; name !== '' && taken.includes(name); number++) name = `${base}-${number}`;
  return name;
}

/** Returns a name such as `shop.example` for the check of a URL, which no other check has. */
export function proposeCheckName(url: string, taken: readonly string[]): string {
  const [, host = ''] = /^[a-z]+:\/*(?:[^/@]*@)?([^/?#]*)/i.exec(url) ?? [];
  return freeNameOf(host, taken);
}
