/** Extends `starling verify` by the monitor's kinds of records. */
import { verifyCommand } from '../../commands/verify.ts';

export const verify = verifyCommand(async () => (await import('@starling/monitor/record-kinds')).recordKinds);
