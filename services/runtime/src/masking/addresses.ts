/** Masks IP addresses in every spelling. Addresses never enter a record, so that no member can collect them. */

const octet = /(?:25[0-5]|2[0-4]\d|[01]?\d?\d)/.source;
const forms = [
  // Cloud providers and Kubernetes derive host names from addresses: `ip-10-0-3-7`, `10-244-1-5.shop.pod`.
  `(?<!\\d)${octet}([.-])${octet}\\1${octet}\\1${octet}(?!\\d)`,
  /(?<![a-z\d])(?:[\da-f]{1,4}[:-]){7}[\da-f]{1,4}(?![a-z\d])/.source,
  // The short form of IPv6 needs a digit, which tells it from a name such as `Face::add`.
  /(?<![a-z\d])(?=[a-f:]{0,40}\d)(?:[\da-f]{1,4}(?::[\da-f]{1,4}){0,6})?::(?:[\da-f]{1,4}(?::[\da-f]{1,4}){0,6})?(?![a-z\d])/
    .source,
  /(?<![a-z\d])(?:f[cde]|2\d)[\da-f]{2}(?:-[\da-f]{1,4}){0,6}--[\da-f]{1,4}(?:-[\da-f]{1,4}){0,6}(?![a-z\d])/.source,
];
const mappedPrefix = /::ffff:(?=\d{1,3}\.)/gi;
const address = new RegExp(forms.join('|'), 'gi');

const mask = 'ADDRESS';

export function withoutAddresses(text: string): string {
  return text.replace(mappedPrefix, '').replace(address, mask);
}

/** Returns true if `withoutAddresses` may have changed a text, so that the text no longer names a real thing. */
export function hasMaskedAddress(text: string): boolean {
  return text.includes(mask);
}
