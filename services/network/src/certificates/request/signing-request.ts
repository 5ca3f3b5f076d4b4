/**
 * Writes the one form of a signing request (PKCS#10, RFC 2986) that the chart's admission policy accepts. The policy compares
 * the bytes (charts/starling/templates/certificates/_signing-request.tpl), so change both files together.
 *
 * The form is written here, because @peculiar/x509 would add its globals to the process of a user's program.
 */
import { generateKeyPair, sign } from 'node:crypto';
import { promisify } from 'node:util';

export interface SigningRequest {
  /** PKCS#8. */
  readonly keyPem: string;
  readonly signingRequestPem: string;
}

const tags = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  objectId: 0x06,
  utf8String: 0x0c,
  sequence: 0x30,
  set: 0x31,
  uri: 0x86,
  attributes: 0xa0,
} as const;

/** The encoded object identifiers, in hexadecimal. */
const objectIds = {
  commonName: '550403',
  keyUsage: '551d0f',
  subjectAltName: '551d11',
  extendedKeyUsage: '551d25',
  serverAuth: '2b06010505070301',
  clientAuth: '2b06010505070302',
  extensionRequest: '2a864886f70d01090e',
  ecdsaWithSha256: '2a8648ce3d040302',
} as const;

/** Makes a new P-256 key, and a signing request for one URI with the usages of PROTOCOL 2.1. */
export async function makeSigningRequest(uri: string, commonName: string | null = null): Promise<SigningRequest> {
  const { publicKey, privateKey } = await promisify(generateKeyPair)('ec', { namedCurve: 'P-256' });
  const version = element(tags.integer, Uint8Array.of(0));
  // RFC 5280, 4.2.1.6: the alternative name is critical if the subject is empty.
  const extensions = requestedExtensions(uri, commonName === null);
  const signedPart = sequence(
    version,
    subjectOf(commonName),
    publicKey.export({ type: 'spki', format: 'der' }),
    element(tags.attributes, sequence(objectId('extensionRequest'), element(tags.set, extensions))),
  );
  const signature = element(tags.bitString, Uint8Array.of(0), sign('sha256', signedPart, privateKey));
  const request = sequence(signedPart, sequence(objectId('ecdsaWithSha256')), signature);
  const lines = request.toString('base64').match(/.{1,64}/g) ?? [];
  return {
    keyPem: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    signingRequestPem: ['-----BEGIN CERTIFICATE REQUEST-----', ...lines, '-----END CERTIFICATE REQUEST-----'].join(
      '\n',
    ),
  };
}

function subjectOf(commonName: string | null): Buffer {
  if (commonName === null) return sequence();
  const attribute = sequence(objectId('commonName'), element(tags.utf8String, Buffer.from(commonName)));
  return sequence(element(tags.set, attribute));
}

/** The usages must equal `usages` in submission.ts, in the same order. */
function requestedExtensions(uri: string, isNameCritical: boolean): Buffer {
  // Seven bits are unused, and the first bit is the usage "digital signature".
  const digitalSignature = element(tags.bitString, Uint8Array.of(7, 0x80));
  return sequence(
    extension('subjectAltName', isNameCritical, sequence(element(tags.uri, Buffer.from(uri)))),
    extension('keyUsage', true, digitalSignature),
    extension('extendedKeyUsage', false, sequence(objectId('serverAuth'), objectId('clientAuth'))),
  );
}

function extension(name: keyof typeof objectIds, isCritical: boolean, value: Uint8Array): Buffer {
  const flags = isCritical ? [element(tags.boolean, Uint8Array.of(0xff))] : [];
  return sequence(objectId(name), ...flags, element(tags.octetString, value));
}

function objectId(name: keyof typeof objectIds): Buffer {
  return element(tags.objectId, Buffer.from(objectIds[name], 'hex'));
}

function sequence(...parts: readonly Uint8Array[]): Buffer {
  return element(tags.sequence, ...parts);
}

/** Encodes an element of DER (ITU-T X.690) with at most 65,535 bytes of content. */
function element(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  return Buffer.concat([Uint8Array.of(tag, ...encodeLength(content.length)), content]);
}

function encodeLength(length: number): number[] {
  if (length < 0x80) return [length];
  return length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
}
