/**
 * A decoder of X.509 certificates (RFC 5280, 4) for the rules of PROTOCOL 3.6. Node, page and command line share it, since
 * libraries differ in the fields that they show and the errors that they accept.
 */
import { type DerElement, DerReader } from './der.ts';
import { decodeUtf8 } from './utf8.ts';
import { equalBytes, toHex } from './bytes.ts';

export interface DecodedCertificate {
  /** What the authority signed, DER. */
  readonly tbsCertificate: Uint8Array;
  /** DER. */
  readonly issuer: Uint8Array;
  readonly subject: Uint8Array;
  readonly serial: Uint8Array;
  /** Milliseconds since 1970, both inclusive. */
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** Algorithm identifiers, DER, hexadecimal. */
  readonly signatureAlgorithm: string;
  readonly keyAlgorithm: string;
  /** As its algorithm encodes it; empty if there is none. */
  readonly publicKey: Uint8Array;
  /** Identifiers of its own key, of the issuer's key, and the issuer's serial number; null where absent. */
  readonly subjectKeyId: Uint8Array | null;
  readonly authorityKeyId: Uint8Array | null;
  readonly issuerSerial: Uint8Array | null;
  /** CA:TRUE. */
  readonly isCa: boolean;
  /** True without key usages. */
  readonly canSignCertificates: boolean;
  /** How many authorities may be between it and a leaf, without self-issued ones (RFC 5280, 4.2.1.9). */
  readonly maxPathLength: number;
  readonly hasNameConstraints: boolean;
  /** The first critical extension that this decoder does not read (RFC 5280, 4.2): its identifier, hexadecimal. */
  readonly unknownCriticalExtension: string | null;
  /** Null without extended key usages. */
  readonly hasServerAndClientAuth: boolean | null;
  /** Among the subject alternative names, in order. */
  readonly uris: readonly string[];
}

const extensionIds = {
  keyId: '551d0e',
  keyUsage: '551d0f',
  alternativeNames: '551d11',
  basicConstraints: '551d13',
  nameConstraints: '551d1e',
  issuerKeyId: '551d23',
  extendedUsage: '551d25',
};
const knownCritical: readonly string[] = [
  extensionIds.keyUsage,
  extensionIds.alternativeNames,
  extensionIds.basicConstraints,
  extensionIds.extendedUsage,
];
const serverAuth = '2b06010505070301';
const clientAuth = '2b06010505070302';
const tags = {
  boolean: 0x01,
  integer: 0x02,
  bits: 0x03,
  sequence: 0x30,
  utcTime: 0x17,
  generalizedTime: 0x18,
  issuerKeyId: 0x80,
  issuerSerial: 0x82,
  uri: 0x86,
  extensions: 0xa3,
};
/** The only version with extensions (RFC 5280, 4.1.2.1). */
const version3 = 'a003020102';
/** A bit in the first byte of the key usages. */
const keyCertSign = 0x04;
/** The Gregorian calendar repeats after this time. */
const cycleYears = 400;
const cycleMs = 146_097 * 86_400_000;

interface Extension {
  readonly isCritical: boolean;
  readonly value: Uint8Array;
}

/** Null unless the bytes are exactly one certificate in DER. Its names and its key are not decoded. */
// oxlint-disable-next-line complexity
export function decodeCertificate(der: Uint8Array): DecodedCertificate | null {
  const reader = new DerReader();
  const whole = reader.onlyElementOf(der);
  const [signed, algorithm, signature, ...more] = reader.elementsOf(whole?.content);
  const [version, serial, signedAlgorithm, issuer, validity, subject, key, ...others] = reader.elementsOf(
    signed?.content,
  );
  const [keyAlgorithm, publicKey] = reader.elementsOf(key?.content);
  const [notBeforeMs = null, notAfterMs = null] = reader.elementsOf(validity?.content).map(timeMsOf);
  if (version === undefined || toHex(version.whole) !== version3) return null;
  if (
    signed === undefined ||
    algorithm === undefined ||
    serial === undefined ||
    signedAlgorithm === undefined ||
    issuer === undefined ||
    subject === undefined ||
    keyAlgorithm === undefined
  )
    return null;
  if (notBeforeMs === null || notAfterMs === null) return null;
  // The unsigned parts must have one encoding only; the algorithm is signed too (RFC 5280, 4.1.1.2).
  if (
    whole?.tag !== tags.sequence ||
    signature?.tag !== tags.bits ||
    signature.content[0] !== 0 ||
    more.length > 0 ||
    !equalBytes(signedAlgorithm.whole, algorithm.whole)
  )
    return null;
  const extensions = readExtensions(
    reader,
    others.find(({ tag }) => tag === tags.extensions),
  );
  const certificate: DecodedCertificate = {
    tbsCertificate: signed.whole,
    issuer: issuer.whole,
    subject: subject.whole,
    serial: serial.content,
    notBeforeMs,
    notAfterMs,
    signatureAlgorithm: toHex(algorithm.whole),
    keyAlgorithm: toHex(keyAlgorithm.whole),
    // The first byte is the number of unused bits.
    publicKey: publicKey?.content.subarray(1) ?? new Uint8Array(0),
    ...readExtensionValues(reader, extensions),
    hasNameConstraints: extensions.has(extensionIds.nameConstraints),
    unknownCriticalExtension:
      [...extensions].find(([id, { isCritical }]) => isCritical && !knownCritical.includes(id))?.[0] ?? null,
  };
  return reader.failed ? null : certificate;
}

/** Returns true for a certificate of X.509 version 1, whose signed part has no version and begins with the serial number. */
export function isVersion1Certificate(der: Uint8Array): boolean {
  const reader = new DerReader();
  const [signed] = reader.elementsOf(reader.onlyElementOf(der)?.content);
  return reader.elementsOf(signed?.content)[0]?.tag === tags.integer;
}

/** By object identifier, hexadecimal. */
function readExtensions(reader: DerReader, field: DerElement | undefined): ReadonlyMap<string, Extension> {
  const extensions = new Map<string, Extension>();
  if (field === undefined) return extensions;
  for (const extension of reader.elementsOf(reader.onlyElementOf(field.content)?.content)) {
    const [id, ...rest] = reader.elementsOf(extension.content);
    const value = rest.at(-1);
    // Each may occur once (RFC 5280, 4.2).
    if (id === undefined || value === undefined || extensions.has(toHex(id.content))) reader.fail();
    else extensions.set(toHex(id.content), { isCritical: rest.some(isTrue), value: value.content });
  }
  return extensions;
}

function readExtensionValues(reader: DerReader, extensions: ReadonlyMap<string, Extension>) {
  const element = (id: string) => (extensions.has(id) ? reader.onlyElementOf(extensions.get(id)?.value) : undefined);
  const elements = (id: string) => (extensions.has(id) ? reader.elementsOf(element(id)?.content) : null);
  const constraints = elements(extensionIds.basicConstraints) ?? [];
  const maxPathLength = constraints.find(({ tag }) => tag === tags.integer);
  const issuerKey = elements(extensionIds.issuerKeyId) ?? [];
  const keyUsage = element(extensionIds.keyUsage);
  const usages = elements(extensionIds.extendedUsage)?.map(({ content }) => toHex(content)) ?? null;
  return {
    subjectKeyId: element(extensionIds.keyId)?.content ?? null,
    authorityKeyId: issuerKey.find(({ tag }) => tag === tags.issuerKeyId)?.content ?? null,
    issuerSerial: issuerKey.find(({ tag }) => tag === tags.issuerSerial)?.content ?? null,
    isCa: constraints.some(isTrue),
    // The first byte is the number of unused bits.
    canSignCertificates: keyUsage === undefined || ((keyUsage.content[1] ?? 0) & keyCertSign) !== 0,
    maxPathLength: maxPathLength === undefined ? Number.POSITIVE_INFINITY : numberOf(maxPathLength.content),
    hasServerAndClientAuth: usages === null ? null : usages.includes(serverAuth) && usages.includes(clientAuth),
    uris: (elements(extensionIds.alternativeNames) ?? [])
      .filter(({ tag }) => tag === tags.uri)
      .map(({ content }) => decodeUtf8(content) ?? ''),
  };
}

function isTrue({ tag, content }: DerElement): boolean {
  return tag === tags.boolean && content[0] !== 0;
}

function numberOf(integer: Uint8Array): number {
  const isNegative = ((integer[0] ?? 0) & 0x80) !== 0;
  return isNegative ? -1 : integer.reduce((sum, byte) => sum * 0x100 + byte, 0);
}

/** Milliseconds since 1970 of a UTCTime or GeneralizedTime (RFC 5280, 4.1.2.5); null for anything else. */
function timeMsOf({ tag, content }: DerElement): number | null {
  const text = decodeUtf8(content) ?? '';
  const shortYear = tag === tags.utcTime ? `${text < '5' ? '20' : '19'}${text}` : text;
  const digits =
    tag === tags.utcTime || tag === tags.generalizedTime
      ? /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)Z$/.exec(shortYear)
      : null;
  if (digits === null) return null;
  const [year, month, day, hour, minute, second] = digits.slice(1).map(Number) as [
    number,
    number,
    number,
    number,
    number,
    number,
  ];
  // `Date.UTC` takes the years up to 99 for 1900 to 1999, so this computes the same date in the next cycle of the calendar.
  const timeMs = Date.UTC(year + cycleYears, month - 1, day, hour, minute, second);
  const isDate = month >= 1 && month <= 12 && day >= 1 && timeMs < Date.UTC(year + cycleYears, month);
  return isDate && hour <= 23 && minute <= 59 && second <= 59 ? timeMs - cycleMs : null;
}
