/**
 * A machine's `node:crypto`. Hashes and ciphers are real, random numbers come from the machine's seeded stream, and
 * thread-pool work runs synchronously.
 */
import * as hostCrypto from 'node:crypto';
import type { EventLoop } from '../realm/event-loop.ts';

export interface CryptoOf {
  readonly loop: EventLoop;
  readonly random: () => number;
  readonly refusal: (what: string, instead: string) => Error;
}

type Done = (error: Error | null, value?: unknown) => void;
type View = ArrayBufferView | ArrayBufferLike;

/** Key generation is not supported, because it uses OpenSSL's own random numbers. */
const KEYS = [
  ...['generateKeyPair', 'generateKeyPairSync', 'generateKey', 'generateKeySync'],
  ...['generatePrime', 'generatePrimeSync', 'createDiffieHellman', 'getDiffieHellman', 'createECDH'],
];

export function makeCrypto({ loop, random, refusal }: CryptoOf): Readonly<Record<string, unknown>> {
  const soon = (done: Done, act: () => unknown): void => {
    loop.after(1, () => {
      let value: unknown;
      try {
        value = act();
      } catch (error) {
        return done(error as Error);
      }
      done(null, value);
    });
  };
  const fill = <T extends View>(view: T, offset = 0, size?: number): T => {
    const bytes = ArrayBuffer.isView(view)
      ? new Uint8Array(view.buffer, view.byteOffset, view.byteLength)
      : new Uint8Array(view);
    const end = size === undefined ? bytes.length : offset + size;
    for (let i = offset; i < end; i++) bytes[i] = Math.floor(random() * 256);
    return view;
  };
  const randomBytes = (size: number, done?: Done): unknown =>
    done === undefined ? fill(Buffer.alloc(size)) : soon(done, () => fill(Buffer.alloc(size)));
  const randomInt = (...given: unknown[]): unknown => {
    const done = typeof given.at(-1) === 'function' ? (given.pop() as Done) : undefined;
    const [min, max] = given.length === 1 ? [0, given[0] as number] : (given as [number, number]);
    const draw = (): number => min + Math.floor(random() * (max - min));
    return done === undefined ? draw() : soon(done, draw);
  };
  const randomUUID = (): string => uuidFrom(fill(Buffer.alloc(16)));
  const subtle = subtleOf(refusal);
  const getRandomValues = (view: View): View => fill(view);
  return {
    ...hostCrypto,
    ...keysRefused(refusal),
    randomBytes,
    pseudoRandomBytes: randomBytes,
    randomInt,
    randomUUID,
    randomFillSync: fill,
    randomFill: (view: View, ...rest: unknown[]) => {
      const done = rest.pop() as Done;
      soon(done, () => fill(view, ...(rest as [number?, number?])));
    },
    ...derivations(soon),
    getRandomValues,
    subtle,
    webcrypto: { getRandomValues, randomUUID, subtle },
  };
}

function uuidFrom(bytes: Buffer): string {
  bytes[6] = ((bytes[6] as number) & 0x0f) | 0x40;
  bytes[8] = ((bytes[8] as number) & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

const keysRefused = (refusal: CryptoOf['refusal']): Readonly<Record<string, () => never>> =>
  Object.fromEntries(
    KEYS.map((name) => [
      name,
      () => {
        throw refusal(`crypto.${name}`, 'generate the keys in advance and read them from a file');
      },
    ]),
  );

function derivations(soon: (done: Done, act: () => unknown) => void): Readonly<Record<string, unknown>> {
  const api = hostCrypto as unknown as Readonly<Record<string, (...args: unknown[]) => unknown>>;
  return Object.fromEntries(
    ['pbkdf2', 'scrypt', 'hkdf'].map((name) => [
      name,
      (...args: unknown[]) => soon(args.pop() as Done, () => api[`${name}Sync`]?.(...args)),
    ]),
  );
}

/** Web Crypto uses threads. Only `digest`, which many clients need, is supported, and it runs synchronously. */
function subtleOf(refusal: CryptoOf['refusal']): object {
  const digest = async (algorithm: string | { readonly name: string }, data: View): Promise<ArrayBuffer> => {
    const name = (typeof algorithm === 'string' ? algorithm : algorithm.name).toLowerCase().replace('-', '');
    const bytes = ArrayBuffer.isView(data)
      ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength)
      : new Uint8Array(data);
    return new Uint8Array(hostCrypto.createHash(name).update(bytes).digest()).buffer;
  };
  return new Proxy({ digest } as Readonly<Record<string, unknown>>, {
    get: (known, name) =>
      known[String(name)] ??
      (() => {
        throw refusal(`crypto.subtle.${String(name)}`, 'use the functions of node:crypto');
      }),
  });
}
