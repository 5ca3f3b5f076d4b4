import { describe, expect, it } from 'vitest';
import { connectionStatus, type ConnectionFacts } from './connection-status.ts';

const facts: ConnectionFacts = {
  stream: 'open',
  gatewayError: null,
  hasGatewayAnswered: false,
  upstream: null,
  from: 'node-3',
  isTarget: true,
  lastUpdateMs: 10_000,
  sampleIntervalSeconds: 1,
  nowMs: 10_500,
  cutOffSinceMs: null,
};
const unreachable = { state: 'unreachable' as const, since: '2026-11-24T12:04:10Z', detail: null };

describe('connectionStatus', () => {
  it('is live only while updates arrive', () => {
    expect(connectionStatus(facts)).toEqual({ state: 'live', detail: null });
    expect(connectionStatus({ ...facts, nowMs: 14_000 })).toEqual({
      state: 'stale',
      detail: 'No updates arrive from the gateway. The data shown is 4.0 s old.',
      isGatewaySilent: true,
    });
  });

  it('names the node only after the gateway has answered, because a frozen gateway is silent too', () => {
    const silent = { ...facts, nowMs: 14_000 };
    expect(connectionStatus({ ...silent, hasGatewayAnswered: true }).detail).toMatch(/no updates of node-3 arrive/);
    expect(connectionStatus({ ...silent, gatewayError: 'It does not answer.' }).detail).toMatch(/^It does not answer/);
  });

  it('is cut off while updates arrive from a node without connections', () => {
    const atMs = new Date(2026, 11, 18, 14, 22, 5).getTime();
    const cutOff = { ...facts, lastUpdateMs: atMs + 60_000, nowMs: atMs + 60_000, cutOffSinceMs: atMs };
    expect(connectionStatus(cutOff)).toMatchObject({
      state: 'cut-off',
      detail: expect.stringContaining('node-3 has been cut off since 14:22: it has no connection') as string,
    });
    const later = { ...cutOff, lastUpdateMs: atMs + 100_000_000, nowMs: atMs + 100_000_000 };
    expect(connectionStatus(later).detail).toContain('since 2026-12-18 14:22:');
    const expired = { ...cutOff, isCertificateExpired: true };
    expect(connectionStatus(expired).detail).toContain('has been alone since 14:22, because a certificate has expired');
  });

  it('allows more time in a network with a longer sample interval', () => {
    expect(connectionStatus({ ...facts, nowMs: 14_000, sampleIntervalSeconds: 5 }).state).toBe('live');
    expect(connectionStatus({ ...facts, nowMs: 22_000, sampleIntervalSeconds: 20 }).state).toBe('stale');
  });

  it('asks a signed-out visitor to sign in, and does not speak of reconnecting', () => {
    const refused = { ...facts, lastUpdateMs: null, stream: 'refused', gatewayError: 'No.' } as const;
    expect(connectionStatus({ ...refused, isSignedOut: true })).toEqual({
      state: 'signed-out',
      detail: 'Sign in to see the network.',
    });
    expect(connectionStatus(refused)).toEqual({ state: 'reconnecting', detail: 'No.' });
  });

  it('distinguishes connecting, reconnecting and unreachable', () => {
    expect(connectionStatus({ ...facts, lastUpdateMs: null, stream: 'connecting' }).state).toBe('connecting');
    expect(connectionStatus({ ...facts, stream: 'reconnecting' })).toEqual({ state: 'reconnecting', detail: null });
    expect(connectionStatus({ ...facts, stream: 'reconnecting', nowMs: 20_000 }).detail).toContain('10 s old');
    expect(connectionStatus({ ...facts, stream: 'protocol-error' })).toMatchObject({
      state: 'reconnecting',
      detail: expect.stringMatching(/^node-3 sent data that this page cannot read.*reload/) as string,
    });
    const since = new Date(unreachable.since);
    const time = [since.getHours(), since.getMinutes()].map((part) => String(part).padStart(2, '0')).join(':');
    const text = `node-3 has not answered since ${time}.`;
    expect(connectionStatus({ ...facts, upstream: unreachable })).toEqual({
      state: 'unreachable',
      detail: `${text} The data shown is 0.5 s old.`,
    });
    expect(connectionStatus({ ...facts, upstream: unreachable, lastUpdateMs: null }).detail).toBe(text);
  });

  it('gives the reason of the gateway, or names the proxy if only the WebSocket fails', () => {
    const lost = { ...facts, nowMs: 20_000 };
    const detailOf = (changes: Partial<ConnectionFacts>) => connectionStatus({ ...lost, ...changes }).detail;
    expect(detailOf({ stream: 'refused' })).toMatch(/The gateway answers, .* proxy .* Upgrade, Connection and Host/);
    expect(detailOf({ stream: 'reconnecting' })).toContain('The connection to the gateway was lost. Reconnecting.');
    for (const stream of ['refused', 'reconnecting'] as const)
      expect(detailOf({ stream, gatewayError: 'This host name is not allowed.' })).toMatch(
        /^This host name is not allowed. Reconnecting./,
      );
  });

  it('distinguishes a node that is not a target of the gateway from a gateway that does not answer', () => {
    for (const stream of ['connecting', 'reconnecting'] as const) {
      expect(connectionStatus({ ...facts, stream, isTarget: false })).toMatchObject({
        state: 'unreachable',
        detail: expect.stringContaining('no target named node-3.') as string,
      });
    }
    expect(connectionStatus({ ...facts, isTarget: false }).state).toBe('live');
  });
});
