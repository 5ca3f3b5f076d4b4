export { renewalLeadMsOf } from './authority-renewal.js';
export {
  keyIdOf,
  leafKeyType,
  OpenSslCertificate,
  parseCertificates,
  parsePrivateKey,
  runCheck,
  sha256,
} from './certificate.js';
export { CertificateError, toCertificateError } from './certificate-error.js';
export {
  type CertificatePaths,
  parseRoots,
  readCertificateFiles,
  stampOfCertificateFiles,
  readRoots,
} from './certificate-files.js';
export {
  type Authority,
  buildTls,
  type Certificates,
  checkCertificates,
  type LeafFiles,
  type TlsCertificates,
} from './certificates.js';
export { findChains, usableChainsOf } from './chain-building.js';
export { RecentRoots } from './recent-roots.js';
export { TrustedRoots } from './trusted-roots.js';
