import { STATUS_CODES } from 'node:http';

/** The reason phrases of HTTP, such as "Bad Gateway". */
export const httpStatusTexts: readonly string[] = Object.values(STATUS_CODES).flatMap((text) => text ?? []);
