/**
 * Generates key pairs from the seeded stream. Where it is cheap, OpenSSL generates a template key, which checks the
 * options and encodes the algorithm's parameters. Only its secret is replaced.
 */
import { encode, TAG } from '../../os/tls/der.ts';
import { refusal } from '../runtime/unsupported.ts';
import { multiplyBase, orderOf } from './curves.ts';
import { integer, integerAt, sequence } from './key-fields.ts';
import { byteLength, bytesOf, gcd, inverse, power, type Bytes } from './integers.ts';
import { nativeJob, type Job } from './jobs.ts';
import { needsPrime, randomExponent } from './key-agreement.ts';
import { argumentsOf, ENCODING_ARGUMENTS, keyFromParts, keyHandle, native, partsOf, type KeyHandle } from './native.ts';
import { diffieHellmanPrime, randomPrime } from './primes.ts';
import { randomBelow, randomBytes, type RandomSource } from './random.ts';

/** Returns OpenSSL's private key for these parameters, or throws its error. */
type Template = (...parameters: readonly unknown[]) => KeyHandle;
type KeyGenerator = (source: RandomSource, template: Template, ...parameters: never[]) => KeyHandle;

type PrivateEncoding = [format?: number, type?: number, cipher?: string, passphrase?: Bytes];

const MIN_MODULUS_BITS = 512;
const RSA_ALGORITHM = '300d06092a864886f70d0101010500';
const DSA_IDENTIFIER = '06072a8648ce380401';
/** The context-specific tag of the public key in an EC private key (RFC 5915). */
const EC_PUBLIC_KEY = 0xa1;

/** Throws OpenSSL's error for unusual parameters, or a refusal if OpenSSL accepts them. */
function reject(template: Template, parameters: readonly unknown[], instead: string): never {
  template(...parameters);
  throw refusal('generating a key with these options', instead);
}

const rsa: KeyGenerator = (source, template, variant: number, bits: number, exponent: number, ...pss: unknown[]) => {
  if (bits < MIN_MODULUS_BITS || exponent < 3 || exponent % 2 === 0)
    reject(template, [variant, bits, exponent, ...pss], 'use at least 512 bits and an odd exponent');
  const algorithm =
    variant === native().kKeyVariantRSA_PSS
      ? partsOf(template(variant, MIN_MODULUS_BITS, 65_537, ...pss)).algorithm.whole
      : Buffer.from(RSA_ALGORITHM, 'hex');
  const e = BigInt(exponent);
  const p = randomPrime(source, { bits: Math.ceil(bits / 2), coprime: e });
  const q = randomPrime(source, { bits: Math.floor(bits / 2), coprime: e });
  const d = inverse(e, ((p - 1n) * (q - 1n)) / gcd(p - 1n, q - 1n));
  const numbers = [0n, p * q, e, d, p, q, d % (p - 1n), d % (q - 1n), inverse(q, p)];
  return keyFromParts(algorithm, sequence(...numbers.map(integer)));
};

const dsa: KeyGenerator = (source, template, bits: number, divisorBits: number) => {
  if (bits < MIN_MODULUS_BITS || ![-1, 160, 224, 256].includes(divisorBits))
    reject(template, [bits, divisorBits], 'use at least 512 bits and a divisorLength of 160, 224 or 256');
  const q = randomPrime(source, { bits: divisorBits === -1 ? 224 : divisorBits });
  const p = randomPrime(source, { bits, add: 2n * q });
  const parameters = sequence(...[p, q, power(2n, (p - 1n) / q, p)].map(integer));
  return keyFromParts(sequence(Buffer.from(DSA_IDENTIFIER, 'hex'), parameters), integer(randomBelow(source, q)));
};

/** Keys on these curves have no encoding in DER. */
const WITHOUT_OID = /^Oakley/;

function keyFromPoint(namedCurve: string, point: Buffer, secret: Buffer): KeyHandle {
  const middle = (point.length + 1) / 2;
  const [x, y, d] = [point.subarray(1, middle), point.subarray(middle), secret].map((n) => n.toString('base64url'));
  const key = new (native().KeyObjectHandle)();
  const jwk = { kty: 'EC', crv: namedCurve, x, y, d };
  if (key.initJwk !== undefined) key.initJwk(jwk, namedCurve);
  else key.init(native().kKeyTypePrivate, ...argumentsOf(jwk, native().kKeyFormatJWK));
  return key;
}

const ec: KeyGenerator = (source, template, name: string, parameterEncoding: number) => {
  const key = template(name, parameterEncoding);
  const { namedCurve = name } = key.getAsymmetricKeyType() === 'ec' ? key.keyDetail({}) : {};
  const order = orderOf(namedCurve);
  const scalar = randomBelow(source, order);
  const point = multiplyBase(namedCurve, scalar);
  const secret = bytesOf(scalar, byteLength(order));
  if (WITHOUT_OID.test(namedCurve)) return keyFromPoint(namedCurve, point, secret);
  const publicKey = encode(EC_PUBLIC_KEY, encode(TAG.bits, Uint8Array.of(0), point));
  return keyFromParts(partsOf(key).algorithm.whole, sequence(integer(1n), encode(TAG.octets, secret), publicKey));
};

/** Generates the keys of RFC 8410, whose secret is any string of the right length. */
const octets: KeyGenerator = (source, template, id: number | string) => {
  const { EVP_PKEY_ED25519, EVP_PKEY_ED448, EVP_PKEY_X25519, EVP_PKEY_X448 } = native();
  const ids: readonly unknown[] = [EVP_PKEY_ED25519, EVP_PKEY_ED448, EVP_PKEY_X25519, EVP_PKEY_X448];
  if (!ids.includes(id) && !/^(ed|x)(25519|448)$/i.test(String(id)))
    throw refusal('generating a post-quantum key', 'generate it in advance and read it from a file');
  const { algorithm, secret } = partsOf(template(id));
  return keyFromParts(algorithm.whole, encode(TAG.octets, randomBytes(source, secret.body.length)));
};

/** `group` is a name, a prime or the length of a prime. */
const dh: KeyGenerator = (source, template, group: unknown, ...generator: number[]) => {
  const [base = 2] = generator;
  const given = needsPrime(group, base) ? bytesOf(diffieHellmanPrime(source, group, base)) : group;
  const { algorithm } = partsOf(template(given, ...generator));
  return keyFromParts(algorithm.whole, integer(randomExponent(source, integerAt(algorithm, 1, 0))));
};

function encodeKey(key: KeyHandle, ...encoding: PrivateEncoding): unknown {
  const [format, type] = encoding;
  const { kKeyFormatJWK, kKeyFormatRawPublic, kKeyFormatRawPrivate, kKeyFormatRawSeed } = native();
  if (format === undefined) return key;
  if (format === kKeyFormatJWK) return key.exportJwk({}, false);
  const isEc = key.getAsymmetricKeyType() === 'ec';
  if (format === kKeyFormatRawPublic) return isEc ? key.exportECPublicRaw(type) : key.rawPublicKey();
  if (format === kKeyFormatRawPrivate) return isEc ? key.exportECPrivateRaw() : key.rawPrivateKey();
  return format === kKeyFormatRawSeed ? key.rawSeed() : key.export(...encoding);
}

const GENERATORS: Readonly<Record<string, KeyGenerator>> = {
  RsaKeyPairGenJob: rsa,
  DsaKeyPairGenJob: dsa,
  EcKeyPairGenJob: ec,
  NidKeyPairGenJob: octets,
  NamedKeyPairGenJob: octets,
  DhKeyPairGenJob: dh,
};

const keyPairJob =
  (source: RandomSource, name: string, generate: KeyGenerator): Job =>
  (...args) => {
    const work = nativeJob(name, args);
    const unencoded = Array.from({ length: ENCODING_ARGUMENTS });
    const template: Template = (...parameters) =>
      (nativeJob(name, [...parameters, ...unencoded])() as [KeyHandle, KeyHandle])[1];
    const encodings: readonly unknown[] = args.slice(-ENCODING_ARGUMENTS);
    return () => {
      // OpenSSL throws if such a key is to be encoded.
      if (WITHOUT_OID.test(String(args[0]))) work();
      const privateKey = generate(source, template, ...args.slice(0, -ENCODING_ARGUMENTS));
      const publicKey = keyHandle(native().kKeyTypePublic, ...argumentsOf(privateKey));
      return [
        encodeKey(publicKey, ...(encodings.slice(0, 2) as PrivateEncoding)),
        encodeKey(privateKey, ...(encodings.slice(2) as PrivateEncoding)),
      ];
    };
  };

export const keyPairJobs = (source: RandomSource): Readonly<Record<string, Job>> =>
  Object.fromEntries(Object.entries(GENERATORS).map(([name, generate]) => [name, keyPairJob(source, name, generate)]));
