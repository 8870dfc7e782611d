/** Stands in for the set-up instruction "copy the example env file and fill in its blanks". */
import { createPrivateKey, createPublicKey } from 'node:crypto';
import { integer, sequence } from '../programs/node/crypto/der.ts';
import { inverse } from '../programs/node/crypto/integers.ts';
import { randomPrime } from '../programs/node/crypto/primes.ts';
import { expand } from '../programs/node/crypto/random.ts';

const EXAMPLE = /[._-](?:example|sample|template|dist|defaults?)(?=[._-]|$)|^(?:example|sample|template)(?=\.env)/i;

export const isEnvFile = (name: string): boolean =>
  /(?:^|\.)env(?:[._-]|$)/.test(name) && !/\.(?:[cm]?[jt]s|md|go|sh|json)$/.test(name);

/** Returns the name of the file of which this one is an example, such as `.env` for `env.sample`. */
export const originalOf = (name: string): string | undefined =>
  EXAMPLE.test(name) ? name.replace(EXAMPLE, '').replace(/^env(?:-.*)?$/, '.env') : undefined;

export const isBlank = (value: string): boolean => /^(?:<[^<>@]*>|\.{3}|\*{3,})?$/.test(value);

export const isPem = (value: string): boolean => /^\s*(?:-----BEGIN|LS0tLS1CRUdJT)/.test(value);

/** Returns one half of a fixed RSA key pair, in the encoding of `value`, if the variable is for such a key. */
export function testKeyFor(name: string, value: string): string | undefined {
  const half = /PRIVATE|PUBLIC(?=_?KEY)/i.exec(name)?.[0].toUpperCase();
  if (half === undefined || !(isPem(value) || /^(?=.*(?:JWT|TOKEN|RSA)).*KEY(?:_B(?:ASE)?64)?$/i.test(name)))
    return undefined;
  const e = 65_537n;
  const prime = (seed: number): bigint => randomPrime({ random: () => seed }, { bits: 1024, coprime: e });
  const [p, q] = [prime(0.25), prime(0.5)];
  const d = inverse(e, (p - 1n) * (q - 1n));
  const numbers = [0n, p * q, e, d, p, q, d % (p - 1n), d % (q - 1n), inverse(q, p)];
  const key = createPrivateKey({ key: Buffer.from(sequence(...numbers.map(integer))), format: 'der', type: 'pkcs1' });
  const pem =
    half === 'PRIVATE'
      ? key.export({ format: 'pem', type: 'pkcs8' })
      : createPublicKey(key).export({ format: 'pem', type: 'spki' });
  return Buffer.from(pem).toString(name.endsWith('64') || value.startsWith('LS0t') ? 'base64' : 'utf8');
}

const USUAL_VALUES: readonly (readonly [name: RegExp, value: string])[] = [
  [
    /^(?:DB|DATABASE|PG|POSTGRES(?:QL)?)_?(?:DB_|DATABASE_)?(?:USER(?:_?NAME)?|PASS(?:WORD)?|NAME|DB|DATABASE)$/,
    'postgres',
  ],
  [/^(?:DB|DATABASE|PG|POSTGRES)\w*PORT$/, '5432'],
  [/^REDIS\w*PORT$/, '6379'],
  [/^(?:(?:APP|API|SERVER|HTTP|BACKEND)_)?PORT$/, '3000'],
  [/^NODE_ENV$/, 'development'],
  [/ADMIN\w*EMAIL$/, 'admin@example.com'],
  [/ADMIN\w*PASSWORD$/, 'Test-password-1'],
  [/(?:SALT|HASH|BCRYPT)_ROUNDS?$/, '10'],
  // This is long enough in any unit.
  [/(?:JWT|TOKEN)\w*_(?:EXPIR\w+|TTL)$/, '900000'],
];

/** Returns a value for a blank variable, unless a blank usually means that a feature is off. */
export function testValueFor(name: string): string | undefined {
  const isSecret = /SECRET(?:_KEY)?$|^JWT_SECRET_|(?:APP|JWT|TOKEN|ENCRYPTION|SIGNING)_KEY$|CLIENT_ID$/.test(name);
  if (isSecret && !/CAPTCHA|TURNSTILE/.test(name)) return expand(name, 16).toString('hex');
  return testKeyFor(name, '') ?? USUAL_VALUES.find(([pattern]) => pattern.test(name))?.[1];
}
