/** Stands in for the set-up instruction "copy the example env file and fill in its blanks". */
import { createPrivateKey, createPublicKey } from 'node:crypto';
import { integer, sequence } from '../../programs/node/crypto/key-fields.ts';
import { inverse } from '../../programs/node/crypto/integers.ts';
import { randomPrime } from '../../programs/node/crypto/primes.ts';
import { expand } from '../../programs/node/crypto/random.ts';
import {
  BLANK,
  CAPTCHA,
  MAIL,
  MAIL_VALUES,
  NEEDS_RANDOM_VALUE,
  NEEDS_RSA_KEY,
  USUAL_VALUES,
} from '../guesses/env-files.ts';

export { isEnvFile, originalOf } from '../../programs/secrets/env-text.ts';

export const isBlank = (value: string): boolean => BLANK.test(value);

/** Returns one half of a fixed RSA key pair, if the variable is for such a key. */
function testKeyFor(name: string): string | undefined {
  const half = /PRIVATE|PUBLIC(?=_?KEY)/i.exec(name)?.[0].toUpperCase();
  if (half === undefined || !NEEDS_RSA_KEY.test(name)) return undefined;
  const e = 65_537n;
  const prime = (seed: number): bigint => randomPrime({ random: () => seed }, { bits: 1024, coprime: e });
  const p = prime(0.25);
  const q = prime(0.5);
  const d = inverse(e, (p - 1n) * (q - 1n));
  const numbers = [0n, p * q, e, d, p, q, d % (p - 1n), d % (q - 1n), inverse(q, p)];
  const key = createPrivateKey({ key: Buffer.from(sequence(...numbers.map(integer))), format: 'der', type: 'pkcs1' });
  const pem =
    half === 'PRIVATE'
      ? key.export({ format: 'pem', type: 'pkcs8' })
      : createPublicKey(key).export({ format: 'pem', type: 'spki' });
  return Buffer.from(pem).toString(name.endsWith('64') ? 'base64' : 'utf8');
}

/** Returns a value for a blank variable, unless a blank usually means that a feature is off. */
export function testValueFor(name: string): string | undefined {
  if (NEEDS_RANDOM_VALUE.test(name) && !CAPTCHA.test(name)) return expand(name, 16).toString('hex');
  return testKeyFor(name) ?? USUAL_VALUES.find(([pattern]) => pattern.test(name))?.[1];
}

/** Returns a value of one line to suggest for a variable that a program has asked for. */
export function sampleValueFor(name: string): string {
  const usual = NEEDS_RSA_KEY.test(name) ? undefined : testValueFor(name);
  return MAIL_VALUES[MAIL.exec(name)?.[1] ?? ''] ?? usual ?? (/_UR[LI]$/.test(name) ? 'http://example.com' : 'test');
}
