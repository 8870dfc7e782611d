/** The addons of argon2 and @node-rs/argon2. */
import { argon2Cost } from '../crypto/costs.ts';
import type { Thread } from '../runtime/thread.ts';
import { bufferOf, napiError, syncAndAsync, unpaddedBase64, withCallback, withPromise } from './calls.ts';
import { getsLowCost, LOW_COST, nextSalt, passwordHash, type Argon2Input } from '../../os/passwords/hashing.ts';

const NAMES = ['argon2d', 'argon2i', 'argon2id'];
const EMPTY = new Uint8Array();
const MAX = 2 ** 32 - 1;

function hashOf(input: Argon2Input, errorOf: (message: string) => Error = Error): Buffer {
  const { type, version, password, salt, secret, data, m, t, p, hashLength } = input;
  if (!(hashLength >= 4)) throw errorOf('Output is too short');
  if (salt.length < 8) throw errorOf('Salt is too short');
  if (!(m >= 8 * p)) throw errorOf('Memory cost is too small');
  if (!(t >= 1)) throw errorOf('Time cost is too small');
  if (!(p >= 1)) throw errorOf('Too few lanes');
  if (NAMES[type] === undefined) throw errorOf('There is no such version of Argon2');
  // The order of the fields is part of the cache's key.
  return passwordHash({ type, version, password, salt, secret, data, m, t, p, hashLength });
}

interface Costs {
  readonly memoryCost: number;
  readonly timeCost: number;
  readonly parallelism: number;
}

type Options = Costs &
  Pick<Argon2Input, 'type' | 'version' | 'hashLength'> & {
    readonly secret?: Uint8Array;
    readonly associatedData?: Uint8Array;
  };

function positionalHash(password: Uint8Array, salt: Uint8Array, options: Options): Buffer {
  const { memoryCost: m, timeCost: t, parallelism: p, secret = EMPTY, associatedData: data = EMPTY } = options;
  return hashOf({ ...options, password, salt, secret, data, m, t, p });
}

type HashOptions = Partial<Costs> & {
  readonly salt?: Uint8Array;
  readonly saltLength?: number;
  readonly raw?: boolean;
};

/** Chooses the salt and the costs of a new hash. A caller with its own salt or a raw result derives a key instead. */
export function argon2Options(thread: Thread, input: unknown, options?: HashOptions): HashOptions | undefined {
  if (options?.salt || options?.raw || !(typeof input === 'string' || input instanceof Uint8Array)) return options;
  const salt = nextSalt(thread, options?.saltLength);
  return {
    ...options,
    salt,
    ...(getsLowCost(Buffer.byteLength(input), salt) && {
      memoryCost: Math.min(options?.memoryCost ?? MAX, LOW_COST.memory),
      timeCost: Math.min(options?.timeCost ?? MAX, LOW_COST.time),
    }),
  };
}

const timeOf = ({ m, t }: Pick<Argon2Input, 'm' | 't'>): number => argon2Cost(m, t);
const positionalTime = (_password: unknown, _salt: unknown, { memoryCost, timeCost }: Costs): number =>
  argon2Cost(memoryCost, timeCost);

/** Before version 0.40, the addon takes a callback. The oldest versions also read its constants. */
export const argon2Addon = (thread: Thread): object => ({
  hash: (...args: unknown[]) =>
    (args.length === 1 ? withPromise(thread, hashOf, timeOf) : withCallback(thread, positionalHash, positionalTime))(
      ...args,
    ),
  version: 0x13,
  names: { ...NAMES },
  types: { argon2d: 0, argon2i: 1, argon2id: 2 },
  limits: {
    hashLength: { min: 4, max: MAX },
    memoryCost: { min: 1024, max: MAX },
    timeCost: { min: 1, max: MAX },
    parallelism: { min: 1, max: 2 ** 24 - 1 },
  },
});

interface RustOptions extends Partial<Costs> {
  readonly algorithm?: Argon2Input['type'];
  /** 0 for version 0x10, and 1 for 0x13. */
  readonly version?: number;
  readonly outputLen?: number;
  readonly secret?: Uint8Array;
  readonly salt?: Uint8Array;
}

/** Parses a hash in the PHC string format. */
function parse(stored: unknown): Omit<Argon2Input, 'password' | 'secret'> & { readonly hash: Buffer } {
  const match = /^\$(argon2(?:d|id?))(?:\$v=(16|19))?\$([^$]+)\$([\w+/]+)\$([\w+/]+)$/.exec(String(bufferOf(stored)));
  if (match === null) throw napiError('Decoding failed');
  const [, name = '', version = 19, list = '', salt = '', checksum = ''] = match;
  const { m, t, p, data = '' } = Object.fromEntries(list.split(',').map((pair) => pair.split('=') as [string, string]));
  const hash = Buffer.from(checksum, 'base64');
  const costs = { m: Number(m), t: Number(t), p: Number(p) };
  const bytes = { salt: Buffer.from(salt, 'base64'), data: Buffer.from(data, 'base64'), hash };
  return { type: NAMES.indexOf(name) as 0, version: Number(version), ...costs, ...bytes, hashLength: hash.length };
}

function verify(stored: unknown, password: unknown, options?: RustOptions | null): boolean {
  const input = { password: bufferOf(password), secret: options?.secret ?? EMPTY, ...parse(stored) };
  return hashOf(input, napiError).equals(input.hash);
}

function parseOptions(stored: unknown): object {
  const { type: algorithm, version, m: memoryCost, t: timeCost, p: parallelism, hashLength, salt } = parse(stored);
  const lengths = { outputLen: hashLength, saltLen: salt.length };
  return { algorithm, version: Number(version === 0x13), memoryCost, timeCost, parallelism, ...lengths };
}

const RUST_COSTS = { m: 19_456, t: 2 } as const;

const rustTime = (_password: unknown, options?: RustOptions | null): number =>
  argon2Cost(options?.memoryCost ?? RUST_COSTS.m, options?.timeCost ?? RUST_COSTS.t);
const RUST_TIMES = { hash: rustTime, hashRaw: rustTime, verify: (stored: unknown) => timeOf(parse(stored)) };

export function rustArgon2Addon(thread: Thread): object {
  const inputOf = (password: unknown, options?: RustOptions | null): Argon2Input => ({
    type: options?.algorithm ?? 2,
    version: options?.version === 0 ? 0x10 : 0x13,
    password: bufferOf(password),
    salt: options?.salt ?? nextSalt(thread),
    secret: options?.secret ?? EMPTY,
    data: EMPTY,
    m: options?.memoryCost ?? RUST_COSTS.m,
    t: options?.timeCost ?? RUST_COSTS.t,
    p: options?.parallelism ?? 1,
    hashLength: options?.outputLen ?? 32,
  });
  const hashRaw = (password: unknown, options?: RustOptions): Buffer => hashOf(inputOf(password, options), napiError);
  const hash = (password: unknown, options?: RustOptions): string => {
    const input = inputOf(password, argon2Options(thread, password, options));
    const { type, version, m, t, p, salt } = input;
    const bytes = [salt, hashOf(input, napiError)].map(unpaddedBase64);
    return ['', NAMES[type], `v=${version}`, `m=${m},t=${t},p=${p}`, ...bytes].join('$');
  };
  return {
    Algorithm: { Argon2d: 0, Argon2i: 1, Argon2id: 2 },
    Version: { V0x10: 0, V0x13: 1 },
    parseOptions,
    ...syncAndAsync(thread, { hash, hashRaw, verify }, RUST_TIMES),
  };
}
