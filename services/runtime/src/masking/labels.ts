/**
 * Masks the private parts of a label of an application. People tell series apart by their labels, so a label passes whole
 * unless it has an IP address, a mail address, the credentials or the query of a URL, or a key in a path.
 */
import { withoutAddresses } from './addresses.ts';
import { quoteSitePath } from './paths.ts';
import { gap } from './gap.ts';

const secretName =
  /(?:^|[._])(?:pass(?:word|wd|phrase)?|secret|token|(?:api|access|private)_?key|authorization|cookie)$/i;
const mailAddress =
  /(?<![^\s/@=,;])[^\s/@=,;]+(?:@|%40)[\w-]+(?:\.[\w-]+)*\.(?!service\b|socket\b|timer\b)[a-z]{2,}\b/gi;
const credentials = /(?<=:\/\/)\S*@|(?<![^\s/:@])[^\s/:@]+:[^\s/@]+@(?!sha256:)/g;
const secretSetting = /(?<=\b(?:password|pwd|secret|token|key)=)[^\s;&]+/gi;
/** A path begins a word, or follows the host of a URL. */
const pathWithQuery = /(?<=^|\s|:\/\/[^\s/]{0,255})(?<!:\/?)(\/[^\s?#]*)([?#]\w\S*)?/g;
/** The name of a method, as in `GetUserByID`, and the name of a disk have many short parts, but are no keys. */
const methodName =
  /^(?!.*[^AEIOUYaeiouy]{6})[A-Za-z][a-z]{2,11}(?:[A-Z][a-z]{2,11}|By|To|Of|I[Dd]s?|URL|API|V\d){1,6}$/;
const diskName = /^(?:nvme\d{1,2}n|mmcblk|md|loop)\d{1,3}(?:p\d{1,3})?$/;

export function quoteLabel(name: string, value: string): string {
  return maskLabel(name, value, () => gap);
}

/** Returns the text that a wildcard may match. It keeps a name such as `rabbit@mq1.example.com`, which is no secret. */
export function labelWithoutSecrets(name: string, value: string): string {
  return maskLabel(name, value, (address) => address);
}

function maskLabel(name: string, value: string, quoteMailAddress: (address: string) => string): string {
  if (secretName.test(name)) return gap;
  const masked = withoutAddresses(value).replace(credentials, `${gap}@`).replace(secretSetting, gap);
  return masked
    .replace(mailAddress, quoteMailAddress)
    .replace(pathWithQuery, (_, path: string, query: string | undefined) => {
      // The template of a route has signs that no real path has, as in `/users/{id}`. So each word is judged alone.
      const words = path.replace(/[\w.-]+/g, (word) =>
        methodName.test(word) || diskName.test(word) ? word : quoteSitePath(word),
      );
      return query === undefined ? words : `${words}?${gap}`;
    });
}
