/**
 * Remembers which sessions of the web UI have ended, because a gateway has no disk of its own.
 *
 * A session is a signed cookie, which every replica of a gateway accepts until the cookie expires. At "Sign out", the
 * gateway gives the session's id to a node. The id spreads as a replicated entry that expires with the cookie, and every
 * gateway reads the list. The id is useless without the gateway's token.
 *
 * For example, a user signs out at one of two pods of the web UI. The other pod closes the stream of the user's second
 * tab, and both pods still reject a copy of the cookie after they were replaced.
 */
import { ProblemError, rejectRequest, type SignOutsResponse } from '@starling/contract';
import { type Feature, majorityClockOf, type Needs, type NoSettings, replicate } from '@starling/telemetry/feature';
import { signOutsKind } from '@starling/telemetry/kinds';

export const signOutsFeature: Feature<NoSettings, Needs<'noteLapse'>> = {
  async start(context) {
    const { self, network } = context;
    // Accept every signer. An entry only takes access away, and must outlast the revocation of the node that signed it.
    const replica = await replicate(
      { ...context, clock: majorityClockOf(context.clock) },
      { kind: signOutsKind, maySign: () => true },
    );
    const listSignOuts = (): SignOutsResponse => ({
      asOf: network.asOf(),
      signOuts: replica
        .entries()
        .map(({ key, expiresAtMs }) => ({ session: key, expires: new Date(expiresAtMs ?? 0).toISOString() })),
    });
    return {
      handlers: {
        listSignOuts,
        addSignOut: ({ query: { session = '', expires = '' } }) => {
          const expiresAtMs = Date.parse(expires);
          if (!/^\w{1,32}$/.test(session) || Number.isNaN(expiresAtMs))
            rejectRequest('"session" needs up to 32 letters and digits, and "expires" needs a time in ISO 8601.');
          const rejection = replica.put({ key: session, expiresAtMs, value: new Uint8Array() }, self);
          if (rejection === null) return listSignOuts();
          const reason = rejection === 'full' ? 'its list of sign-outs is full' : `${rejection}. Check the clocks`;
          throw new ProblemError('sign-out-rejected', `${self.name} rejects the sign-out: ${reason}.`);
        },
      },
    };
  },
};
