/** Parses the fields of X.509 certificates and revocation lists that verification needs. */
import { X509Certificate } from 'node:crypto';
import { childrenOf, fromPem, isTime, readElement, readTime, TAG, type Element } from './der.ts';
import { asHost } from '../base/as-host.ts';

/** Object identifiers, as the hexadecimal form of their DER body. */
export const OID = {
  commonName: '550403',
  subjectKeyId: '551d0e',
  keyUsage: '551d0f',
  subjectAltName: '551d11',
  basicConstraints: '551d13',
  authorityKeyId: '551d23',
  extendedKeyUsage: '551d25',
  serverAuth: '2b06010505070301',
  clientAuth: '2b06010505070302',
  ed25519: '2b6570',
} as const;

/** The bits in the first byte of the key usage extension. */
export const KEY_USAGE = { sign: 0x80, encipher: 0x20, agree: 0x08, signCertificates: 0x04 } as const;

/** Both ends are in milliseconds since 1970. */
export interface Validity {
  readonly validFrom: number;
  readonly validTo: number;
}

/** Names are in a canonical form that is only meant for comparison. A field is undefined if its extension is absent. */
export interface Certificate extends Validity {
  readonly der: Buffer;
  readonly isVersion1: boolean;
  readonly serial: string;
  readonly subject: string;
  readonly issuer: string;
  readonly keyId: string | undefined;
  readonly issuerKeyId: string | undefined;
  readonly isAuthority: boolean | undefined;
  /** The number of intermediate authorities that may follow this one. */
  readonly maxPathLength: number;
  readonly keyUsage: number | undefined;
  readonly purposes: readonly string[] | undefined;
}

export interface RevocationList extends Validity {
  readonly issuer: string;
  readonly serials: ReadonlySet<string>;
}

const hex = (element: Element | undefined): string | undefined => element?.body.toString('hex');

/** OpenSSL compares names without regard to case, spacing and string type. */
const canonicalName = (name: Element | undefined): string =>
  childrenOf(name)
    .flatMap(childrenOf)
    .map(childrenOf)
    .map(([type, value]) => `${hex(type)}=${value?.body.toString('latin1').trim().replaceAll(/ +/g, ' ')}`)
    .join('\n')
    .toLowerCase();

function validityOf([from, to]: readonly Element[]): Validity {
  return { validFrom: from ? readTime(from) : -Infinity, validTo: to ? readTime(to) : Infinity };
}

function parse({ whole: der, body }: Element): Certificate {
  const fields = childrenOf(readElement(body));
  const isVersion1 = fields[0]?.tag !== TAG.explicit;
  const [serial, , issuer, validity, subject, ...rest] = fields.slice(isVersion1 ? 0 : 1);
  const extensions = childrenOf(childrenOf(rest.find(({ tag }) => tag === TAG.explicit + 3))[0]).map(childrenOf);
  const extension = (oid: string): Element | undefined => {
    const value = extensions.find(([id]) => hex(id) === oid)?.at(-1);
    return value && readElement(value.body);
  };
  const constraints = extension(OID.basicConstraints);
  const constraint = (type: number): Element | undefined => childrenOf(constraints).find(({ tag }) => tag === type);
  const pathLength = hex(constraint(TAG.integer));
  const purposes = extension(OID.extendedKeyUsage);
  return {
    der,
    isVersion1,
    serial: hex(serial) ?? '',
    subject: canonicalName(subject),
    issuer: canonicalName(issuer),
    ...validityOf(childrenOf(validity)),
    keyId: hex(extension(OID.subjectKeyId)),
    issuerKeyId: hex(childrenOf(extension(OID.authorityKeyId)).find(({ tag }) => tag === TAG.implicit)),
    isAuthority: constraints && Boolean(constraint(TAG.boolean)?.body[0]),
    maxPathLength: pathLength === undefined ? Infinity : Number.parseInt(pathLength, 16),
    keyUsage: extension(OID.keyUsage)?.body[1],
    purposes: purposes && childrenOf(purposes).map((purpose) => hex(purpose) ?? ''),
  };
}

const MAX_CACHED = 2_000;
const parsed = new Map<string, Certificate>();

/** Returns undefined if the certificate is malformed. */
export function certificateFrom(der: Buffer): Certificate | undefined {
  const key = der.toString('latin1');
  if (parsed.size >= MAX_CACHED) parsed.clear();
  try {
    // The copy keeps the result apart from a buffer that a program can change.
    // Only the first run fills the cache, so that must not advance the program's pool of buffers.
    if (!parsed.has(key))
      parsed.set(
        key,
        asHost(() => parse(readElement(Buffer.alloc(key.length, key, 'latin1')))),
      );
  } catch {
    return undefined;
  }
  return parsed.get(key);
}

/** Returns the well-formed certificates in PEM text. */
export const certificatesIn = (pem: string | ArrayBufferView): Certificate[] =>
  fromPem('CERTIFICATE', pem).flatMap((der) => certificateFrom(der) ?? []);

export function revocationListFrom(der: Buffer): RevocationList {
  const fields = childrenOf(readElement(readElement(der).body));
  const [, issuer, revoked] = fields.filter(({ tag }) => tag === TAG.sequence);
  const serials = new Set(childrenOf(revoked).map((entry) => hex(childrenOf(entry)[0]) ?? ''));
  return { issuer: canonicalName(issuer), serials, ...validityOf(fields.filter(isTime)) };
}

const signers = new WeakMap<Certificate, Certificate>();

export function isSignedBy(certificate: Certificate, issuer: Certificate): boolean {
  if (signers.get(certificate) === issuer) return true;
  try {
    if (!asHost(() => new X509Certificate(certificate.der).verify(new X509Certificate(issuer.der).publicKey)))
      return false;
  } catch {
    return false;
  }
  signers.set(certificate, issuer);
  return true;
}
