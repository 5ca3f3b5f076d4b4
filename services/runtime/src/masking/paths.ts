/**
 * Masks the private parts of a path. A path is mostly names that people need, such as `/etc/redmine/database.yml`, so a
 * segment passes unless it looks like a key, a mail address or a visitor's text.
 */
import { withoutAddresses } from './addresses.ts';
import { gap } from './gap.ts';

const maxSegmentLength = 100;
const homeFolder = /^\/(?:(?:var\/|usr\/|export\/)?home|Users|root|run\/user)(?=\/.)/;
const plainSegment = /^[\p{L}\p{N}_.+~:=@-]*$/u;
/** The instance of a systemd unit, such as `postgresql@15-main.service`, is no mail address. */
const unitInstance = /^[\w.-]+@[\w.:-]*\.(?:service|socket|timer|target|path|mount)(?:\.d|\.wants)?$/;
const uuid = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/i;
/** A release is often named by a time such as 20270105123045, or by a short commit hash. */
const releaseName = /^(?:\d{1,14}|\d{8}T\d{4,6}Z?|[\da-f]{1,12})$/;

/** Returns the path of a file as it may be published. Nothing below a home folder is named. */
export function quoteFilePath(path: string): string {
  const normalized = path.replaceAll(/\/(?:\.?\/)+/g, '/');
  const home = homeFolder.exec(normalized)?.[0];
  if (home !== undefined) return `${home}/${gap}`;
  return maskSegments(normalized, (segment) => unitInstance.test(segment) || !segment.includes('@'), releaseName);
}

/** Returns the path of a site as it may be published. Anybody with the path of a webhook can call that webhook. */
export function quoteSitePath(path: string): string {
  const isHandle = (segment: string): boolean =>
    /^@?[^@]*$/.test(segment) && !/^@(?:all|channel|everyone|here)\b/i.test(segment);
  return maskSegments(path, isHandle, /^\d{1,8}$/);
}

function maskSegments(path: string, mayName: (segment: string) => boolean, harmlessRun: RegExp): string {
  const isPublic = (segment: string): boolean =>
    segment.length <= maxSegmentLength &&
    plainSegment.test(segment) &&
    mayName(segment) &&
    !uuid.test(segment) &&
    (segment.match(/[A-Za-z\d]+/g) ?? []).every((run) => harmlessRun.test(run) || !looksRandom(run));
  return withoutAddresses(path)
    .split('/')
    .map((segment) => (isPublic(segment) ? segment : gap))
    .join('/');
}

/** A random text changes between digits, capitals and small letters far more often than a name such as `php82Fpm` does. */
function looksRandom(run: string): boolean {
  if (run.length < 8) return false;
  const parts = run.match(/\d+|[A-Z]{2,}(?![a-z])|[A-Z]?[a-z]+|[A-Z]/g) ?? [];
  const hasLongPart = parts.some((part) => part.length > (/^\d/.test(part) ? 8 : 24));
  const hasUnspeakablePart = parts.some((part) => /[^aeiouy\d]{7}/i.test(part));
  const fragments = parts.filter((part) => !/^\d/.test(part) && (part.length < 3 || !/[aeiouy]/i.test(part)));
  return hasLongPart || hasUnspeakablePart || (parts.length >= 4 && fragments.length >= 2) || parts.length > 7;
}
