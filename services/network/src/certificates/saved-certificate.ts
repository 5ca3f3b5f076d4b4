/** The last requested certificate and its key, so that a node can start while cert-manager or the API server is down. */
import { parseJson } from '@starling/runtime/basics';
import type { StoredFile, StoredFileOptions } from '@starling/runtime';
import type { IssuedCertificate } from './request/request.ts';

export const certificateFile: StoredFileOptions = {
  name: 'certificate.json',
  maxBytes: 131_072,
  content: 'certificate',
};

export interface SavedCertificate extends IssuedCertificate {
  /** The pod, issuer and lifetime of its request. A node with other ones uses it only until it has a new one. */
  readonly request: string;
}

export function readSavedCertificate(file: StoredFile): Promise<SavedCertificate | null> {
  return file.read((text) => {
    const { chainPem, keyPem, request } = (parseJson(text) ?? {}) as Partial<SavedCertificate>;
    if (typeof chainPem !== 'string' || typeof keyPem !== 'string' || typeof request !== 'string')
      throw new Error('The file is damaged');
    return { chainPem, keyPem, request };
  });
}

export function saveCertificate(file: StoredFile, saved: SavedCertificate): Promise<void> {
  return file.write(`${JSON.stringify(saved)}\n`);
}
