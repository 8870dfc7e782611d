/** The addons of bcrypt and @node-rs/bcrypt, and the inner loop of bcryptjs. */
import type { Thread } from '../runtime/thread.ts';
import {
  bufferOf,
  napiError,
  onEventLoop,
  syncAndAsync,
  unpaddedBase64,
  withCallback,
  type Callback,
} from './calls.ts';
import { getsLowCost, LOW_COST, nextSalt, passwordHash } from '../../os/passwords/hashing.ts';

const ALPHANUMERIC = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';
const BASE64 = `${ALPHANUMERIC}+/`;
const RADIX64 = `./${ALPHANUMERIC}`;
const KEY_BYTES = 72;
const DEFAULT_COST = 12;

const translate = (text: string, from: string, to: string): string =>
  text.replace(/./g, (digit) => to.charAt(from.indexOf(digit)));
const encode = (bytes: Uint8Array): string => translate(unpaddedBase64(bytes), BASE64, RADIX64);
const isCost = (cost: number): boolean => cost >= 4 && cost <= 31;

/** The part of a hash before the checksum. */
interface Setting {
  readonly version: string;
  readonly cost: number;
  readonly salt: Uint8Array;
}

const format = ({ version, cost, salt }: Setting): string =>
  `$${version}$${String(cost).padStart(2, '0')}$${encode(salt)}`;

function parse(text: string, versions: RegExp): Setting | undefined {
  const [, version = '', cost, salt = ''] = /^\$(\w+)\$(\d\d)\$([./A-Za-z\d]{22})/.exec(text) ?? [];
  if (!versions.test(version) || !isCost(Number(cost))) return undefined;
  return { version, cost: Number(cost), salt: Buffer.from(translate(salt, RADIX64, BASE64), 'base64') };
}

/** Blowfish repeats the key, which includes the password's final NUL, until it has 72 bytes. */
const checksum = (key: Uint8Array, salt: Uint8Array, costFactor: number): Buffer =>
  passwordHash({ password: Buffer.alloc(KEY_BYTES, key.length === 0 ? 0 : key), salt, costFactor });

/** `size` excludes the final NUL. */
const costFor = (size: number, salt: ArrayLike<number>, cost: number): number =>
  isCost(cost) && getsLowCost(size, salt) ? LOW_COST.bcrypt : cost;

function hashWith(password: unknown, setting: Setting, wrapsLength = false): string {
  const key = Buffer.concat([bufferOf(password), Buffer.alloc(setting.version === '2' ? 0 : 1)]);
  const used = wrapsLength ? key.subarray(0, key.length % 256 || 1) : key;
  const cost = costFor(bufferOf(password).length, setting.salt, setting.cost);
  return format({ ...setting, cost }) + encode(checksum(used, setting.salt, cost).subarray(0, 23));
}

/** OpenBSD's code rejects `2y`, and keeps the length of the key in one byte before `2b`. */
function openBsdHash(password: unknown, salt: string): string | undefined {
  const setting = parse(salt, /^2[ab]?$/);
  return setting && hashWith(password, setting, setting.version !== '2b');
}

/** A real hash takes this many microseconds for each of its 2^cost rounds. */
const ROUND_TIME = 60;
const timeOf = (cost: number): number => ROUND_TIME * 2 ** Math.trunc(cost);
/** The second argument is a salt or a hash, unless the call only generates a salt. */
const timeByHash = (_password: unknown, hash: unknown): number => timeOf(parse(String(hash), /^2/)?.cost ?? 0);

const OPEN_BSD = {
  gen_salt: (minor: string, rounds: number, salt: Uint8Array): string =>
    format({ version: `2${minor}`, cost: Math.min(31, Math.max(4, rounds & 0xff)), salt }),
  encrypt(password: unknown, salt: string): string {
    const hash = openBsdHash(password, salt);
    if (hash !== undefined) return hash;
    throw new Error('Invalid salt. Salt must be in the form of: $Vers$log2(NumRounds)$saltvalue');
  },
  compare: (password: unknown, hash: string): boolean => openBsdHash(password, hash) === hash,
};

export const bcryptAddon = (thread: Thread): object => ({
  ...Object.fromEntries(
    Object.entries(OPEN_BSD).flatMap(([name, work]) => [
      [`${name}_sync`, work],
      [name, withCallback(thread, work, timeByHash)],
    ]),
  ),
  get_rounds(hash: string): number {
    const rounds = Number(/^\$..?\$(\d+)/.exec(hash)?.[1]);
    if (rounds > 0) return rounds;
    throw new Error('invalid hash provided');
  },
});

const parseStored = (hash: string): Setting | undefined => (hash.length === 60 ? parse(hash, /^2[abxy]$/) : undefined);

function verify(password: unknown, stored: unknown): boolean {
  const key = bufferOf(password);
  const hash = bufferOf(stored).toString();
  const setting = parseStored(hash);
  return setting !== undefined && hashWith(key, setting) === hash;
}

function parseOptions(stored: unknown): object {
  const setting = parseStored(bufferOf(stored).toString());
  if (setting === undefined) throw napiError('hash must be a bcrypt hash accepted by verify');
  return { version: setting.version, cost: setting.cost };
}

/** Version 1 pads the salts that it generates, and takes the first 16 bytes of any given salt. */
export function rustBcryptAddon(thread: Thread, isVersion1: boolean): object {
  const settingOf = (given?: number | null, salt?: unknown, version?: string): Setting => {
    const cost = Math.trunc(given ?? DEFAULT_COST);
    if (!isCost(cost)) throw napiError(`Cost needs to be between 4 and 31, got ${cost}`, 'GenericFailure');
    if (isVersion1 || typeof salt !== 'string')
      return { version: version ?? '2b', cost, salt: Buffer.concat([bufferOf(salt ?? nextSalt(thread))], 16) };
    const setting = parse(salt, /^2[aby]$/);
    if (setting !== undefined && format(setting) === salt) return setting;
    throw napiError('salt must be a canonical 29-character bcrypt salt');
  };
  const genSalt = (cost: number, version?: string): string =>
    format(settingOf(cost, undefined, version)) + (isVersion1 ? '==' : '');
  const hash = (password: unknown, cost?: number, salt?: unknown, version?: string, rejectsLong?: boolean): string => {
    if (rejectsLong === true && bufferOf(password).length > KEY_BYTES)
      throw napiError('password must not exceed 72 bytes');
    return hashWith(password, settingOf(cost, salt, isVersion1 ? '2y' : version));
  };
  const costs = { hash: (_password: unknown, cost?: number) => timeOf(cost ?? DEFAULT_COST), verify: timeByHash };
  return {
    BCRYPT_API_VERSION: 2,
    DEFAULT_COST,
    parseOptions,
    ...syncAndAsync(thread, { genSalt, hash, verify }, costs),
  };
}

export function bcryptjsCore(thread: Thread): object {
  const crypt = (key: number[], salt: number[], cost: number): number[] => [
    ...checksum(Uint8Array.from(key), Uint8Array.from(salt), cost),
  ];
  return {
    costFor,
    salt: (length: number) => nextSalt(thread, length),
    crypt: (key: number[], salt: number[], cost: number, done?: Callback) =>
      done === undefined ? crypt(key, salt, cost) : onEventLoop(thread, crypt)(key, salt, cost, done),
  };
}
