/** A node knows the usual waits of its services this long after its start. The demo invites a fault only from then on. */
export const learningSeconds = 40;
