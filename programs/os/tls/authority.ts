/**
 * A certificate authority for tests. Keys are derived from names, and the authority signs with Ed25519, which needs no
 * random numbers, so the same call always returns the same text.
 */
import { createECDH, createHash, createPrivateKey, createPublicKey, sign, type KeyObject } from 'node:crypto';
import { isIPv4, isIPv6 } from 'node:net';
import { checkOptions, ConfigError, type OptionFields } from '../../../sim/index.ts';
import { parseIsoDate } from '../base/iso-date.ts';
import { KEY_USAGE, OID, type Certificate, type Validity } from './certificate.ts';
import { encode, encodeTime, TAG, toPem } from './der.ts';
import { clearOpenSslErrors } from './openssl-errors.ts';

export interface CertificateOptions {
  /**
   * The start of the validity period, in ISO 8601 format. Without an offset it is UTC.
   * @defaultValue `'1950-01-01'`
   */
  readonly validFrom?: string;
  /**
   * The time at which the certificate expires. It can lie before the run or within it.
   * @defaultValue `'9999-12-31'`
   */
  readonly validTo?: string;
  /**
   * The side of a connection that may present the certificate.
   * @defaultValue `'both'`
   */
  readonly usage?: 'server' | 'client' | 'both';
  /**
   * The private key to certify, as unencrypted PEM text. Use it if a program needs an RSA key.
   * @defaultValue An ECDSA P-256 key that is derived from the other arguments.
   */
  readonly key?: string;
}

/** PEM text, under the names of Node's TLS options. */
export interface IssuedCertificate {
  readonly cert: string;
  /** The private key. */
  readonly key: string;
  /** The certificate of the authority. */
  readonly ca: string;
}

export interface TestAuthority {
  /** The authority's own certificate, as PEM text. */
  readonly cert: string;
  /**
   * Issues a certificate for host names, wildcards such as `*.shop`, IP addresses or URIs. The first name is also the
   * common name.
   * @throws ConfigError if a name or an option is invalid.
   */
  issue(names: string | readonly string[], options?: CertificateOptions): IssuedCertificate;
}

const OPTIONS: OptionFields<CertificateOptions> = { validFrom: true, validTo: true, usage: true, key: true };
const PURPOSES = { server: [OID.serverAuth], client: [OID.clientAuth], both: [OID.serverAuth, OID.clientAuth] };
const NAME_PREFIX = 'Orrery test authority: ';
/** The start of a PKCS #8 structure, which the 32 bytes of an Ed25519 key complete. */
const ED25519_PREFIX = Buffer.from('302e020100300506032b657004220420', 'hex');

/** A search builds its scenario for each run, so the results are kept. */
const authorities = new Map<string, TestAuthority>();

/**
 * Returns a certificate authority for tests. Every machine trusts the one named `'default'`, and any other only if a
 * program is given its certificate. Anyone can derive the private keys, so never use them outside a test.
 *
 * @example
 * ```ts
 * const { cert, key } = testAuthority().issue('api');
 * machines(world, { api: { main: 'server.js', files: { '/certs/cert.pem': cert, '/certs/key.pem': key } } });
 * ```
 */
export function testAuthority(name: string = 'default'): TestAuthority {
  if (typeof name !== 'string' || name === '') throw new ConfigError('testAuthority.name', name, 'a non-empty string');
  if (!authorities.has(name)) authorities.set(name, createAuthority(NAME_PREFIX + name));
  return authorities.get(name) as TestAuthority;
}

export const isFromTestAuthority = ({ issuer }: Certificate): boolean => issuer.includes(NAME_PREFIX.toLowerCase());

interface Party {
  readonly name: string;
  readonly key: KeyObject;
}

function createAuthority(name: string): TestAuthority {
  clearOpenSslErrors();
  const key = createPrivateKey({ key: Buffer.concat([ED25519_PREFIX, hash(name)]), format: 'der', type: 'pkcs8' });
  const self = { name, key };
  const ca = certify(self, self, validityFrom({}), [
    extension(OID.basicConstraints, sequence(encode(TAG.boolean, Buffer.of(0xff)))),
    extension(OID.keyUsage, encode(TAG.bits, Buffer.of(2, KEY_USAGE.signCertificates))),
  ]);
  const issued = new Map<string, IssuedCertificate>();
  const issue: TestAuthority['issue'] = (given, options = {}) => {
    const names = namesFrom(given);
    const { usage = 'both', key: pem } = checkOptions(options, OPTIONS, 'issue.options');
    if (!Object.hasOwn(PURPOSES, usage))
      throw new ConfigError('issue.options.usage', usage, "'server', 'client' or 'both'");
    const validity = validityFrom(options);
    const id = JSON.stringify([name, names, validity, usage, pem]);
    if (issued.has(id)) return issued.get(id) as IssuedCertificate;
    const subject = { name: names[0] as string, key: pem === undefined ? deriveKey(id) : readKey(pem) };
    const cert = certify(subject, self, validity, [
      extension(OID.basicConstraints, sequence()),
      extension(OID.extendedKeyUsage, sequence(...PURPOSES[usage].map(oid))),
      extension(OID.subjectAltName, sequence(...names.map(alternativeName))),
    ]);
    const result = Object.freeze({ cert, key: subject.key.export({ format: 'pem', type: 'pkcs8' }) as string, ca });
    issued.set(id, result);
    return result;
  };
  return Object.freeze({ cert: ca, issue });
}

// Arguments.

function namesFrom(given: string | readonly string[]): readonly string[] {
  const names: readonly unknown[] = Array.isArray(given) ? given : [given];
  if (names.length > 0 && names.every((name) => typeof name === 'string' && /^[ -~]+$/.test(name)))
    return names as readonly string[];
  throw new ConfigError('issue.names', given, "one or more names in ASCII, such as 'api' or ['api', '10.0.0.1']");
}

function validityFrom({ validFrom = '1950-01-01', validTo = '9999-12-31' }: CertificateOptions): Validity {
  const read = (option: string, text: string): number => {
    const ms = parseIsoDate(text);
    if (ms >= Date.UTC(1950, 0) && ms < Date.UTC(10_000, 0)) return ms;
    throw new ConfigError(`issue.options.${option}`, text, "a date from 1950 to 9999, such as '2030-01-01T00:00:30Z'");
  };
  const validity = { validFrom: read('validFrom', validFrom), validTo: read('validTo', validTo) };
  if (validity.validFrom < validity.validTo) return validity;
  throw new ConfigError('issue.options.validTo', validTo, `a date after validFrom, which is ${validFrom}`);
}

function readKey(pem: string): KeyObject {
  clearOpenSslErrors();
  try {
    return createPrivateKey(pem);
  } catch {
    // The value is cut short, because it may be a secret.
    throw new ConfigError('issue.options.key', String(pem).slice(0, 27), 'an unencrypted private key as PEM text');
  }
}

function deriveKey(seed: string): KeyObject {
  const secret = hash(seed);
  const curve = createECDH('prime256v1');
  // A valid key is less than the order of the curve.
  secret.writeUInt8(secret.readUInt8(0) & 0x7f);
  curve.setPrivateKey(secret);
  const point = curve.getPublicKey();
  const x = point.toString('base64url', 1, 33);
  const y = point.toString('base64url', 33);
  return createPrivateKey({ format: 'jwk', key: { kty: 'EC', crv: 'P-256', d: secret.toString('base64url'), x, y } });
}

// The structures of RFC 5280.

const hash = (data: string | Buffer): Buffer => createHash('sha256').update(data).digest();
const sequence = (...parts: readonly Buffer[]): Buffer => encode(TAG.sequence, ...parts);
const oid = (hex: string): Buffer => encode(TAG.oid, Buffer.from(hex, 'hex'));
const extension = (id: string, value: Buffer): Buffer => sequence(oid(id), encode(TAG.octets, value));
const publicKeyOf = ({ key }: Party): Buffer => createPublicKey(key).export({ format: 'der', type: 'spki' });
const keyIdOf = (party: Party): Buffer => hash(publicKeyOf(party)).subarray(0, 20);
const nameOf = ({ name }: Party): Buffer =>
  sequence(encode(TAG.set, sequence(oid(OID.commonName), encode(TAG.text, Buffer.from(name)))));

function alternativeName(name: string): Buffer {
  const dns = TAG.implicit + 2;
  const uri = TAG.implicit + 6;
  const address = TAG.implicit + 7;
  if (isIPv4(name)) return encode(address, Buffer.from(name.split('.').map(Number)));
  if (!isIPv6(name)) return encode(name.includes('://') ? uri : dns, Buffer.from(name));
  const [head = '', tail = ''] = new URL(`http://[${name.replace(/%.*/, '')}]`).hostname
    .slice(1, -1)
    .split('::')
    .map((half) => half.replaceAll(/(\w+):?/g, (_, group: string) => group.padStart(4, '0')));
  return encode(address, Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex'));
}

function certify(subject: Party, issuer: Party, validity: Validity, extensions: readonly Buffer[]): string {
  const algorithm = sequence(oid(OID.ed25519));
  const allExtensions = sequence(
    ...extensions,
    extension(OID.subjectKeyId, encode(TAG.octets, keyIdOf(subject))),
    extension(OID.authorityKeyId, sequence(encode(TAG.implicit, keyIdOf(issuer)))),
  );
  const fields = Buffer.concat([
    algorithm,
    nameOf(issuer),
    sequence(encodeTime(validity.validFrom), encodeTime(validity.validTo)),
    nameOf(subject),
    publicKeyOf(subject),
    encode(TAG.explicit + 3, allExtensions),
  ]);
  const version3 = encode(TAG.explicit, encode(TAG.integer, Buffer.of(2)));
  const body = sequence(version3, encode(TAG.integer, Buffer.of(1), hash(fields).subarray(0, 15)), fields);
  return toPem('CERTIFICATE', sequence(body, algorithm, encode(TAG.bits, Buffer.of(0), sign(null, body, issuer.key))));
}
