import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { AddressValidator } from './address-validation.ts';
import { loadQuiche } from './quiche.ts';
import { transportLimits } from './transport-limits.ts';

const quiche = await loadQuiche().catch(() => null);
const reason = quiche === null ? ' (skipped: no QUIC library on this platform)' : '';

it.skipIf(quiche === null)(
  `answers an honest client after thousands of packets with spoofed addresses${reason}`,
  () => {
    if (quiche === null) return;
    const validator = new AddressValidator(quiche);
    const validate = (host: string) => {
      const ids = { source: randomBytes(20), destination: randomBytes(20) };
      const route = ids.destination.toString('latin1');
      const packet = { ...ids, route, type: 'initial', version: 1, token: Buffer.alloc(0) } as const;
      return validator.validate(packet, transportLimits.minInitialBytes, { host, port: 1 }).type;
    };
    for (let i = 0; i < 3_000; i++) validate(`10.0.${i >> 8}.${i & 255}`);
    expect(validate('192.0.2.1')).toBe('retry');
  },
);
