/**
 * Makes signatures reproducible. OpenSSL signs first, which checks the arguments, and its signature is replaced if the
 * algorithm is randomised.
 *
 * DSA and ECDSA take their nonce from RFC 6979, with seeded bytes as the additional input of section 3.6. Two signatures
 * of one message therefore differ, as in Node, and knowing the seed of a run does not reveal the private key.
 */
import { constants, createHash, createHmac, type Hash } from 'node:crypto';
import { refusal } from '../runtime/unsupported.ts';
import { multiplyBase, orderOf } from './curves.ts';
import { integer, integerAt, sequence } from './key-fields.ts';
import { arrayBufferOf, bitLength, byteLength, bytesOf, integerOf, inverse, power, viewOf } from './integers.ts';
import type { Bytes } from './integers.ts';
import { nativeJob, type Job } from './jobs.ts';
import { native, partsOf, privateKeyOf, splitKey, type KeyHandle, type SignHandle } from './native.ts';
import { randomBytes, SEED_BYTES, type RandomSource } from './random.ts';
import { digestOf, resaltPss } from './rsa-padding.ts';

interface Signing {
  readonly key: KeyHandle;
  readonly hash: string | null | undefined;
  readonly digest: (hash: string) => Buffer;
  readonly padding: number | undefined;
  readonly encoding: number | undefined;
}

/** A private key in a group of prime order. */
interface GroupKey {
  readonly order: bigint;
  readonly secret: bigint;
  /** Maps a nonce to the number from which `r` is taken. */
  readonly commit: (nonce: bigint) => bigint;
}

function groupKeyOf(key: KeyHandle): GroupKey {
  const { algorithm, secret } = partsOf(key);
  if (key.getAsymmetricKeyType() === 'dsa') {
    const p = integerAt(algorithm, 1, 0);
    const order = integerAt(algorithm, 1, 1);
    const g = integerAt(algorithm, 1, 2);
    return { order, secret: integerOf(secret.body), commit: (nonce) => power(g, nonce, p) };
  }
  const { namedCurve } = key.keyDetail({});
  if (namedCurve === undefined) throw refusal('signing on a custom curve', 'use a named curve, such as P-256');
  const commit = (nonce: bigint): bigint => {
    const point = multiplyBase(namedCurve, nonce);
    return integerOf(point.subarray(1, (point.length + 1) / 2));
  };
  return { order: orderOf(namedCurve), secret: integerAt(secret, 1), commit };
}

/** Returns the numbers r and s. The nonce generator always uses HMAC-SHA-256, as section 3.6 allows. */
function signInGroup({ order, secret, commit }: GroupKey, digest: Buffer, extra: Buffer): readonly bigint[] {
  const size = byteLength(order);
  const leftmostBits = (bytes: Buffer): bigint =>
    integerOf(bytes) >> BigInt(Math.max(0, 8 * bytes.length - bitLength(order)));
  const message = leftmostBits(digest) % order;
  let key: Buffer = Buffer.alloc(32, 0);
  let value: Buffer = Buffer.alloc(32, 1);
  const mac = (...parts: Uint8Array[]): Buffer => createHmac('sha256', key).update(Buffer.concat(parts)).digest();
  const reseed = (separator: number, ...input: Buffer[]): void => {
    key = mac(value, Uint8Array.of(separator), ...input);
    value = mac(value);
  };
  for (const separator of [0, 1]) reseed(separator, bytesOf(secret, size), bytesOf(message, size), extra);
  for (; ; reseed(0)) {
    const blocks = Array.from({ length: Math.ceil(size / 32) }, () => (value = mac(value)));
    const nonce = leftmostBits(Buffer.concat(blocks));
    if (nonce === 0n || nonce >= order) continue;
    const r = commit(nonce) % order;
    const s = (inverse(nonce, order) * (message + r * secret)) % order;
    if (r !== 0n && s !== 0n) return [r, s];
  }
}

/** Returns OpenSSL's signature if its algorithm is deterministic, or else a seeded one. */
function reproducible(source: RandomSource, signing: Signing, signature: Buffer): Buffer {
  const { key, digest, padding, encoding } = signing;
  const type = key.getAsymmetricKeyType();
  if (type === 'ed25519' || type === 'ed448') return signature;
  if (type === 'rsa' && padding !== constants.RSA_PKCS1_PSS_PADDING) return signature;
  if (type === 'rsa' || type === 'rsa-pss') {
    const hash = signing.hash ?? key.keyDetail({}).hashAlgorithm ?? 'sha256';
    return resaltPss(source, key, hash, digest(hash), signature);
  }
  if (type !== 'ec' && type !== 'dsa')
    throw refusal(`signing with a key of type ${type ?? 'unknown'}`, 'use an Ed25519, ECDSA or RSA key');
  const group = groupKeyOf(key);
  const numbers = signInGroup(group, digest(signing.hash ?? 'sha256'), randomBytes(source, SEED_BYTES));
  return encoding === native().kSigEncP1363
    ? Buffer.concat(numbers.map((number) => bytesOf(number, byteLength(group.order))))
    : sequence(...numbers.map(integer));
}

type SignArguments = [
  message: Bytes,
  hash: Signing['hash'],
  saltLength: unknown,
  padding: Signing['padding'],
  encoding: Signing['encoding'],
];

/** One-shot signing and verification. */
export const signJob =
  (source: RandomSource): Job =>
  (mode: number, ...args: unknown[]) => {
    const [given, message, hash, , padding, encoding] = splitKey<SignArguments>(args);
    const work = nativeJob('SignJob', [mode, ...args]);
    if (mode !== native().kSignJobModeSign) return work;
    return () => {
      const signature = viewOf(work() as ArrayBuffer);
      const key = privateKeyOf(given);
      const digest = (name: string): Buffer => digestOf(name, viewOf(message));
      return arrayBufferOf(reproducible(source, { key, hash, digest, padding, encoding }, signature));
    };
  };

/** Streaming signatures. The native handle does not reveal its digest, so the data is hashed a second time. */
export const signClass = (source: RandomSource): unknown =>
  class Sign extends native().Sign {
    #algorithm = '';
    #hash: Hash | undefined;

    override init(algorithm: string): void {
      super.init(algorithm);
      this.#algorithm = /^dss1$/i.test(algorithm) ? 'sha1' : algorithm;
      this.#hash = createHash(this.#algorithm);
    }

    override update(data: string | NodeJS.ArrayBufferView, encoding?: BufferEncoding): void {
      super.update(data, encoding);
      this.#hash?.update(data as string, encoding as BufferEncoding);
    }

    override sign(...args: Parameters<SignHandle['sign']>): Buffer {
      const [given, padding, , encoding] = splitKey<[Signing['padding'], unknown, number]>(args);
      const signature = super.sign(...args);
      const key = privateKeyOf(given);
      const digest = (): Buffer => (this.#hash as Hash).digest();
      const signing = { key, hash: this.#algorithm, digest, padding, encoding };
      return Buffer.from(arrayBufferOf(reproducible(source, signing, signature)));
    }
  };
