/**
 * Implements the randomised paddings of RFC 8017 (PSS, OAEP and PKCS #1 v1.5 encryption) on OpenSSL's raw RSA. Each
 * operation first runs in OpenSSL, which rejects bad arguments with its own errors.
 */
import { constants, createHash } from 'node:crypto';
import { arrayBufferOf, viewOf, type Bytes } from './integers.ts';
import { nativeJob, type Job } from './jobs.ts';
import { argumentsOf, importPrivateKey, native, partsOf, splitKey } from './native.ts';
import type { KeyArguments, KeyHandle, RsaOperation } from './native.ts';
import { randomBytes, type RandomSource } from './random.ts';

export const digestOf = (hash: string, ...parts: readonly Uint8Array[]): Buffer =>
  parts.reduce((state, part) => state.update(part), createHash(hash)).digest();

/** Returns `data` XOR the mask that MGF1 generates from `seed`. */
function mask(data: Uint8Array, seed: Uint8Array, hash: string): Buffer {
  const masked = Buffer.from(data);
  const counter = Buffer.alloc(4);
  for (let at = 0, block = 0; at < masked.length; block++) {
    counter.writeUInt32BE(block);
    for (const byte of digestOf(hash, seed, counter).subarray(0, masked.length - at))
      masked[at] = (masked[at++] as number) ^ byte;
  }
  return masked;
}

const raw = (operation: RsaOperation, key: KeyArguments, block: Buffer): Buffer =>
  operation(...key, block, constants.RSA_NO_PADDING, undefined, undefined);

const plainKeys = new WeakMap<KeyHandle, KeyHandle>();

/** OpenSSL allows no raw operation with an RSA-PSS key, so this returns an RSA key with the same numbers. */
function plainKeyOf(key: KeyHandle): KeyHandle {
  if (key.getAsymmetricKeyType() === 'rsa') return key;
  const plain = plainKeys.get(key) ?? importPrivateKey(partsOf(key).secret.whole, native().kKeyEncodingPKCS1);
  plainKeys.set(key, plain);
  return plain;
}

/** Replaces the salt of a PSS signature. The salt keeps the length that OpenSSL chose. */
export function resaltPss(
  source: RandomSource,
  key: KeyHandle,
  hash: string,
  digest: Buffer,
  signature: Buffer,
): Buffer {
  const { modulusLength = 0, mgf1HashAlgorithm: maskHash = hash } = key.keyDetail({});
  const plain = argumentsOf(plainKeyOf(key));
  const length = Math.ceil((modulusLength - 1) / 8);
  const clearTopBits = (bytes: Buffer): Buffer =>
    bytes.fill(bytes.readUInt8(0) & (0xff >> (8 * length - modulusLength + 1)), 0, 1);
  const block = raw(native().publicEncrypt, plain, signature);
  const masked = block.subarray(-length, -digest.length - 1);
  const check = block.subarray(-digest.length - 1, -1);
  const data = clearTopBits(mask(masked, check, maskHash));
  const salt = data.subarray(data.indexOf(1) + 1);
  salt.set(randomBytes(source, salt.length));
  check.set(digestOf(hash, new Uint8Array(8), digest, salt));
  masked.set(clearTopBits(mask(data, check, maskHash)));
  return raw(native().privateEncrypt, plain, block);
}

function padOaep(
  source: RandomSource,
  message: Buffer,
  size: number,
  hash = 'sha1',
  label?: Bytes,
  maskHash = hash,
): Buffer {
  const labelHash = digestOf(hash, viewOf(label ?? new Uint8Array()));
  const zeros = new Uint8Array(size - message.length - 2 * labelHash.length - 2);
  const seed = randomBytes(source, labelHash.length);
  const masked = mask(Buffer.concat([labelHash, zeros, Uint8Array.of(1), message]), seed, maskHash);
  return Buffer.concat([Uint8Array.of(0), mask(seed, masked, maskHash), masked]);
}

function padPkcs1(source: RandomSource, message: Buffer, size: number): Buffer {
  const filler = randomBytes(source, size - message.length - 3).map((byte) => 1 + (byte % 255));
  return Buffer.concat([Uint8Array.of(0, 2), filler, Uint8Array.of(0), message]);
}

export const publicEncrypt =
  (source: RandomSource): RsaOperation =>
  (...args) => {
    const [key, message, padding, hash, label, maskHash] = splitKey<[Bytes, number, string?, Bytes?, string?]>(args);
    const encrypted = native().publicEncrypt(...args);
    if (padding === constants.RSA_NO_PADDING) return encrypted;
    const pad = padding === constants.RSA_PKCS1_OAEP_PADDING ? padOaep : padPkcs1;
    const block = pad(source, viewOf(message), encrypted.length, hash, label, maskHash);
    return raw(native().publicEncrypt, key, block);
  };

/** RSA-OAEP for Web Crypto. */
export const rsaCipherJob =
  (source: RandomSource): Job =>
  (...args: [mode: number, key: KeyHandle, message: Bytes, variant: number, hash: string, label?: Bytes]) => {
    const [mode, key, message, , hash, label] = args;
    const work = nativeJob('RSACipherJob', args);
    if (mode !== native().kWebCryptoCipherEncrypt) return work;
    return () => {
      const block = padOaep(source, viewOf(message), (work() as ArrayBuffer).byteLength, hash, label);
      return arrayBufferOf(raw(native().publicEncrypt, argumentsOf(key), block));
    };
  };
