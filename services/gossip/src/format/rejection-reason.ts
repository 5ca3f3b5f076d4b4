/** Why a bundle is not merged (PROTOCOL 5.2, 5.3). */
import type { CredentialRejection } from './credential.ts';

/** Also a label of `starling_records_refused_total`. */
export type RejectionReason = (typeof rejectionReasons)[number] | `credential-${CredentialRejection}`;

/** The reasons for a rejection, except the reasons that concern an invalid credential. */
export const rejectionReasons = [
  'oversized',
  'malformed',
  'unsupported-version',
  'wrong-cluster',
  'superseded',
  'too-old',
  'credential-missing',
  'signature-invalid',
  'equivocation',
  'leaf-reused',
  'departed',
  'too-many-origins',
  'too-many-kinds',
  'too-many-bytes',
  'too-frequent',
  'too-many-rejected',
  'overloaded',
  'own-identity',
  'revoked',
  'not-for-programs',
  'over-budget',
] as const;

/** An honest node checks these before it relays a bundle, so the sender broke the protocol. */
export const protocolViolations: ReadonlySet<RejectionReason> = new Set<RejectionReason>([
  'oversized',
  'malformed',
  'wrong-cluster',
  'signature-invalid',
]);
