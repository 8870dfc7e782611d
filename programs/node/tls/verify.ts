/**
 * Verifies a peer's certificate chain at a given time. OpenSSL's own result cannot be used, because it reads the host's
 * clock, and an error about dates hides all others.
 *
 * The steps and their order follow OpenSSL's `X509_verify_cert`. Node lets it continue after an error, so the last
 * error wins. Simplifications: name constraints, policies, key strength and the signatures of revocation lists are not
 * checked.
 */
import { isSignedBy, KEY_USAGE, OID, type Certificate, type RevocationList } from '../../os/tls/certificate.ts';

/** Node's error codes, with OpenSSL's messages. */
export const MESSAGES = {
  DEPTH_ZERO_SELF_SIGNED_CERT: 'self-signed certificate',
  SELF_SIGNED_CERT_IN_CHAIN: 'self-signed certificate in certificate chain',
  UNABLE_TO_GET_ISSUER_CERT: 'unable to get issuer certificate',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'unable to get local issuer certificate',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'unable to verify the first certificate',
  INVALID_CA: 'invalid CA certificate',
  INVALID_PURPOSE: 'unsupported certificate purpose',
  PATH_LENGTH_EXCEEDED: 'path length constraint exceeded',
  UNABLE_TO_GET_CRL: 'unable to get certificate CRL',
  CRL_NOT_YET_VALID: 'CRL is not yet valid',
  CRL_HAS_EXPIRED: 'CRL has expired',
  CERT_REVOKED: 'certificate revoked',
  CERT_SIGNATURE_FAILURE: 'certificate signature failure',
  CERT_NOT_YET_VALID: 'certificate is not yet valid',
  CERT_HAS_EXPIRED: 'certificate has expired',
} as const;

export interface Failure {
  readonly code: keyof typeof MESSAGES;
  readonly certificate: Certificate;
}

export interface TrustStore {
  /** Returns the trusted certificates with this subject. */
  find(subject: string): readonly Certificate[];
  readonly revocationLists: readonly RevocationList[];
  /** Whether a chain may end at a trusted certificate that is not self-signed. */
  readonly allowsPartialChain: boolean;
}

export interface Verification {
  /** The peer's certificate, followed by the others that it has sent. */
  readonly sent: readonly [Certificate, ...Certificate[]];
  readonly peer: 'server' | 'client';
  readonly store: TrustStore;
  /** Milliseconds since 1970. */
  readonly now: number;
}

/** Returns undefined if the chain is valid. */
export function verify(given: Verification): Failure | undefined {
  const chain = buildChain(given);
  const steps = [checkTrust, checkExtensions, checkRevocation, checkSignaturesAndDates];
  return steps.flatMap((step) => [...step(chain, given)]).at(-1);
}

/** The certificates from the peer's own to the last issuer that was found. */
type Chain = readonly Certificate[];

const mayHaveIssued = (issuer: Certificate, { issuer: name, issuerKeyId }: Certificate): boolean =>
  issuer.subject === name && (issuerKeyId === undefined || issuer.keyId === undefined || issuer.keyId === issuerKeyId);

const isSelfSigned = (certificate: Certificate): boolean => mayHaveIssued(certificate, certificate);

const isInStore = ({ subject, der }: Certificate, store: TrustStore): boolean =>
  store.find(subject).some((trusted) => trusted.der.equals(der));

function buildChain({ sent, store, now }: Verification): Chain {
  const chain = [sent[0]];
  const issuerAmong = (candidates: Chain, of: Certificate): Certificate | undefined => {
    const issuers = candidates.filter((one) => mayHaveIssued(one, of) && !chain.includes(one));
    return issuers.find(({ validFrom, validTo }) => validFrom <= now && now < validTo) ?? issuers[0];
  };
  for (let last = sent[0]; !isSelfSigned(last);) {
    if (store.allowsPartialChain && isInStore(last, store)) break;
    const issuer = issuerAmong(store.find(last.issuer), last) ?? issuerAmong(sent, last);
    if (issuer === undefined) break;
    chain.push((last = issuer));
  }
  return chain;
}

function* checkTrust(chain: Chain, { store }: Verification): Iterable<Failure> {
  const certificate = chain.at(-1) as Certificate;
  const isKnown = isInStore(certificate, store);
  if (isKnown && (store.allowsPartialChain || isSelfSigned(certificate))) return;
  if (isSelfSigned(certificate))
    yield { code: chain.length === 1 ? 'DEPTH_ZERO_SELF_SIGNED_CERT' : 'SELF_SIGNED_CERT_IN_CHAIN', certificate };
  else yield { code: isKnown ? 'UNABLE_TO_GET_ISSUER_CERT' : 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY', certificate };
}

function* checkExtensions(chain: Chain, { peer }: Verification): Iterable<Failure> {
  const purpose = peer === 'server' ? OID.serverAuth : OID.clientAuth;
  const leafUsage = KEY_USAGE.sign | KEY_USAGE.agree | (peer === 'server' ? KEY_USAGE.encipher : 0);
  for (const [depth, certificate] of chain.entries()) {
    const { isAuthority, isVersion1, keyUsage, purposes, maxPathLength } = certificate;
    const hasUsage = ((keyUsage ?? 0xff) & (depth === 0 ? leafUsage : KEY_USAGE.signCertificates)) !== 0;
    // Old roots have no basic constraints.
    const mayIssue = isAuthority ?? (keyUsage !== undefined || (isVersion1 && isSelfSigned(certificate)));
    if (depth > 0 && depth < chain.length - 1 && !isAuthority) yield { code: 'INVALID_CA', certificate };
    if (!hasUsage || purposes?.includes(purpose) === false || (depth > 0 && !mayIssue))
      yield { code: 'INVALID_PURPOSE', certificate };
    const intermediates = chain.slice(1, depth).filter(({ subject, issuer }) => subject !== issuer);
    if (intermediates.length > maxPathLength) yield { code: 'PATH_LENGTH_EXCEEDED', certificate };
  }
}

/** With any revocation list, Node requires one for each certificate in the chain. */
function* checkRevocation(chain: Chain, { store: { revocationLists }, now }: Verification): Iterable<Failure> {
  for (const certificate of revocationLists.length > 0 ? chain : []) {
    const lists = revocationLists.filter(({ issuer }) => issuer === certificate.issuer);
    const list = lists.findLast(({ validFrom, validTo }) => validFrom <= now && now < validTo) ?? lists[0];
    if (list === undefined) yield { code: 'UNABLE_TO_GET_CRL', certificate };
    else if (list.serials.has(certificate.serial)) yield { code: 'CERT_REVOKED', certificate };
    else if (now < list.validFrom) yield { code: 'CRL_NOT_YET_VALID', certificate };
    else if (now >= list.validTo) yield { code: 'CRL_HAS_EXPIRED', certificate };
  }
}

function* checkSignaturesAndDates(chain: Chain, { store, now }: Verification): Iterable<Failure> {
  for (const [depth, certificate] of [...chain.entries()].reverse()) {
    const issuer = chain[depth + 1];
    if (issuer !== undefined) {
      if (!isSignedBy(certificate, issuer)) yield { code: 'CERT_SIGNATURE_FAILURE', certificate };
    } else if (!isSelfSigned(certificate) && !store.allowsPartialChain) {
      if (depth > 0) continue;
      yield { code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE', certificate };
    }
    if (now < certificate.validFrom) yield { code: 'CERT_NOT_YET_VALID', certificate };
    if (now >= certificate.validTo) yield { code: 'CERT_HAS_EXPIRED', certificate };
  }
}
