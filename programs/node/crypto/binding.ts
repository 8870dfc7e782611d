/**
 * Replaces `internalBinding('crypto')`. Deterministic operations stay in OpenSSL. Operations that would use its random
 * numbers take them from the machine's seeded stream instead, and no job uses the host's thread pool.
 */
import { noteHmacKey } from '../../os/base/signing-secrets.ts';
import { refusal } from '../runtime/unsupported.ts';
import { derivedKey } from '../../os/passwords/derived-keys.ts';
import { arrayBufferOf, bytesOf, integerOf, viewOf, type Bytes } from './integers.ts';
import { jobClass, nativeJob, type CryptoHost, type Job } from './jobs.ts';
import { agreementClasses } from './key-agreement.ts';
import { seedKeyExports } from './key-export.ts';
import { keyPairJobs } from './key-generation.ts';
import { keyHandle, native } from './native.ts';
import { randomPrime } from './primes.ts';
import { randomBytes, type RandomSource } from './random.ts';
import { publicEncrypt, rsaCipherJob } from './rsa-padding.ts';
import { signClass, signJob } from './signatures.ts';

/** Matches the jobs whose result depends only on their arguments. A job that a later Node adds is not trusted. */
const DETERMINISTIC =
  /^(\w+KeyExport|\w+Bits|AESCipher|ChaCha20Poly1305Cipher|Hash|Hmac|Kmac|HKDF|CheckPrime|KEMDecapsulate|CShake|TurboShake|KangarooTwelve)Job$/;

const primeJob =
  (source: RandomSource): Job =>
  (bits: number, safe: boolean, add?: Bytes, rem?: Bytes) => {
    const work = nativeJob('RandomPrimeJob', [bits, safe, add, rem]);
    // OpenSSL rejects these sizes.
    if (bits < 2 || (safe && add === undefined && bits < 6 && bits !== 3)) return work;
    const options = { bits, safe, add: add && integerOf(add), rem: rem && integerOf(rem) };
    return () => arrayBufferOf(bytesOf(randomPrime(source, options)));
  };

const fill = (source: RandomSource, target: Bytes, offset: number, size: number): void =>
  viewOf(target).set(randomBytes(source, size), offset);

const seededJobs = (source: RandomSource): Readonly<Record<string, Job>> => ({
  ...keyPairJobs(source),
  RandomBytesJob: (target: Bytes, offset: number, size: number) => () => fill(source, target, offset, size),
  RandomPrimeJob: primeJob(source),
  SecretKeyGenJob: (bits: number) => () => keyHandle(native().kKeyTypeSecret, randomBytes(source, bits >>> 3)),
  SignJob: signJob(source),
  RSACipherJob: rsaCipherJob(source),
});

const cachedJob =
  (name: string): Job =>
  (...args) => {
    const work = nativeJob(name, args);
    return () => derivedKey([name, ...args], () => new Uint8Array(work() as ArrayBuffer)).buffer;
  };

function otherJob(name: string): Job {
  if (/^(?:PBKDF2|Scrypt|Argon2)Job$/.test(name)) return cachedJob(name);
  if (DETERMINISTIC.test(name)) return (...args) => nativeJob(name, args);
  return () => {
    const instead =
      name === 'KEMEncapsulateJob' ? 'agree on the key with crypto.diffieHellman' : 'use another algorithm';
    throw refusal(`the crypto operation ${name.slice(0, -'Job'.length)}`, instead);
  };
}

export function setFips(isEnabled: unknown): void {
  if (isEnabled) throw refusal('FIPS mode', 'leave it off in the simulation');
}

/**
 * Some calls leave an error in OpenSSL's queue, and a later call reports it as its own, even in another run. Node has
 * no function that only empties the queue, but parsing a certificate does.
 */
function clearErrors(): void {
  try {
    native().parseX509(new Uint8Array(1));
  } catch {
    // The input is not a certificate.
  }
}

/** Lets S3 learn the secrets with which it verifies presigned URLs. */
const hmacClass = ({ machine }: CryptoHost): unknown =>
  class Hmac extends (native() as unknown as { Hmac: new () => { init(...args: unknown[]): void } }).Hmac {
    override init(...args: unknown[]): void {
      if (machine !== undefined) noteHmacKey(machine.settings, args[1]);
      super.init(...args);
    }
  };

export function cryptoBinding(thread: CryptoHost): Record<string, unknown> {
  seedKeyExports();
  clearErrors();
  const binding: Record<string, unknown> = {
    ...native(),
    ...agreementClasses(thread),
    Hmac: hmacClass(thread),
    Sign: signClass(thread),
    publicEncrypt: publicEncrypt(thread),
    randomFillSync: (target: Bytes, offset: number, size: number) => fill(thread, target, offset, size),
    secureBuffer: (size: number) => new Uint8Array(size),
    getFipsCrypto: () => 0,
    setFipsCrypto: setFips,
  };
  const seeded = seededJobs(thread);
  for (const name of Object.keys(binding))
    if (name.endsWith('Job')) binding[name] = jobClass(thread, name, seeded[name] ?? otherJob(name));
  return binding;
}
