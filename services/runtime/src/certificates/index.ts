export { renewalLeadMsOf } from './authority-renewal.ts';
export {
  keyIdOf,
  leafKeyType,
  OpenSslCertificate,
  parseCertificates,
  parsePrivateKey,
  runCheck,
  sha256,
} from './certificate.ts';
export { CertificateError, toCertificateError } from './certificate-error.ts';
export {
  type CertificatePaths,
  parseRoots,
  readCertificateFiles,
  stampOfCertificateFiles,
  readRoots,
} from './certificate-files.ts';
export {
  type Authority,
  buildTls,
  type Certificates,
  checkCertificates,
  type LeafFiles,
  type TlsCertificates,
} from './certificates.ts';
export { findChains, usableChainsOf } from './chain-building.ts';
export { RecentRoots } from './recent-roots.ts';
export { TrustedRoots } from './trusted-roots.ts';
