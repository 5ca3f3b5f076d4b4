/**
 * The one path of all POST requests. A handler only changes the node's memory, and begins to write its file. This path
 * answers when that file is on the disk, and when a read shows the change.
 *
 * If the disk is read-only, full or hangs, the change still applies and spreads, because people need to silence exactly such
 * a machine. The answer is then the problem `not-saved`. A repetition with the same `Idempotency-Key` skips the handler,
 * and only tries the disk again.
 */
import { setImmediate } from 'node:timers/promises';
import { listOf, ProblemError } from '@starling/contract';
import { identityOf, RememberedResults } from '@starling/http';
import type { FastifyRequest } from 'fastify';
import type { ApiOptions } from './api-types.ts';
import { senderOf } from './client-identity.ts';

export class Writes {
  readonly #options: Pick<ApiOptions, 'view' | 'findings' | 'unsavedAmong'>;
  readonly #results = new RememberedResults<object>();

  constructor(options: Pick<ApiOptions, 'view' | 'findings' | 'unsavedAmong'>) {
    this.#options = options;
  }

  /**
   * @param files the `savedFiles` of the route
   * @throws ProblemError
   */
  async carryOut(
    operation: string,
    files: readonly string[],
    request: FastifyRequest,
    handler: (request: FastifyRequest) => object | Promise<object>,
  ): Promise<object> {
    const { view, findings, unsavedAmong } = this.#options;
    const identity = identityOf(request.headers, operation, {
      ...(request.query as object),
      ...(request.params as object),
    });
    Object.assign(request, senderOf(request), { writeId: identity?.fingerprint.slice(0, 8) });
    const answer = await this.#results.once(identity, async () => handler(request));
    if (files.length === 0) return answer;
    const [unsaved] = await Promise.all([unsavedAmong(files), findings?.refresh?.(setImmediate)]);
    if (unsaved.length === 0) return answer;
    throw new ProblemError(
      'not-saved',
      `The change applies, but is not saved: ${view.asOf().name} cannot write ${listOf(unsaved)}, so a restart may lose the change. Check whether its disk is full or read-only. The node tries again every minute.`,
    );
  }
}
