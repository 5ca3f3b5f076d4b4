/** Requests to the driver that it answers in a later step: signatures, and verdicts on signatures and credentials. */
import type { CredentialVerdict } from '../format/credential.ts';
import type { Input, RequestId } from '../input.ts';
import type { EngineRequest } from '../output.ts';

type Answer = Extract<Input, { readonly request: RequestId }>;

export class PendingRequests {
  readonly #emit: (request: EngineRequest) => void;
  readonly #signCallbacks = new Map<RequestId, (signature: Uint8Array) => void>();
  readonly #signatureCallbacks = new Map<RequestId, (valid: boolean) => void>();
  readonly #credentialCallbacks = new Map<RequestId, (verdict: CredentialVerdict) => void>();
  #lastId = 0;

  constructor(emit: (request: EngineRequest) => void) {
    this.#emit = emit;
  }

  sign(message: Uint8Array, onSigned: (signature: Uint8Array) => void): void {
    this.#signCallbacks.set(++this.#lastId, onSigned);
    this.#emit({ type: 'sign', request: this.#lastId, message });
  }

  verifySignature(
    signed: { readonly publicKey: Uint8Array; readonly message: Uint8Array; readonly signature: Uint8Array },
    onVerified: (valid: boolean) => void,
  ): void {
    this.#signatureCallbacks.set(++this.#lastId, onVerified);
    const { publicKey, message, signature } = signed;
    this.#emit({ type: 'verify-signature', request: this.#lastId, publicKey, message, signature });
  }

  /** `wallMs`: when it must be valid. */
  verifyCredential(credential: Uint8Array, wallMs: number, onVerified: (verdict: CredentialVerdict) => void): void {
    this.#credentialCallbacks.set(++this.#lastId, onVerified);
    this.#emit({ type: 'verify-credential', request: this.#lastId, credential, wallMs });
  }

  /** Ignores an answer to an unknown request. */
  resolve(answer: Answer): void {
    switch (answer.type) {
      case 'signed':
        return take(this.#signCallbacks, answer.request)?.(answer.signature);
      case 'signature-verified':
        return take(this.#signatureCallbacks, answer.request)?.(answer.valid);
      case 'credential-verified':
        return take(this.#credentialCallbacks, answer.request)?.(answer.result);
    }
  }
}

function take<T>(callbacks: Map<RequestId, T>, request: RequestId): T | undefined {
  const callback = callbacks.get(request);
  callbacks.delete(request);
  return callback;
}
