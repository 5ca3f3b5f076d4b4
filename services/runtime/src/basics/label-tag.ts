/** A masked label of an application ends in a tag, which differs between machines: `ADDRESS:80 (5f0c21ab)`. */
export const labelTagLength = 8;

const tag = new RegExp(` \\([\\da-f]{${labelTagLength}}\\)$`);
const mask = /ADDRESS|\*\*\*/;

export function withoutTag(value: string): string {
  return mask.test(value) ? value.replace(tag, '') : value;
}
