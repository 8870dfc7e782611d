/** The host's sources of randomness, which follow the seed during a run. */
import type { RandomStream } from '../../random/stream.ts';
import { callingStub, type Owner, type Replacement, type Substitute } from './functions.ts';
import { startTimer } from './timers.ts';
import type { SimulatedHost } from './simulated-host.ts';

const seeded = (name: string, call: Substitute): Replacement => ({ call, stubbed: callingStub('host-random', name) });

/** Overwrites `size` elements from `offset`, by default all. The original function has validated the arguments. */
function filled({ random }: SimulatedHost, target: unknown, offset: unknown = 0, size: unknown = Infinity): unknown {
  const view = (ArrayBuffer.isView(target) ? target : new Uint8Array(target as ArrayBuffer)) as Uint8Array;
  const width = view.BYTES_PER_ELEMENT ?? 1;
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  const end = Math.min(bytes.length, (Number(offset) + Number(size)) * width);
  for (let i = Number(offset) * width; i < end; i++) bytes[i] = random.uint32();
  return target;
}

/** Returns a uniform integer below `range`, which is at most 2^48 (Lemire, "Fast random integer generation", 2019). */
function below(random: RandomStream, range: number): number {
  const bits = range > 2 ** 32 ? 64 : 32;
  const size = BigInt(range);
  const biased = (1n << BigInt(bits)) % size;
  for (;;) {
    const first = BigInt(random.uint32());
    const product = size * (bits === 32 ? first : (first << 32n) | BigInt(random.uint32()));
    if (BigInt.asUintN(bits, product) >= biased) return Number(product >> BigInt(bits));
  }
}

const randomInt: Substitute = ({ random }, args, original) => {
  original(...args);
  const [min, max] = (args[1] === undefined ? [0, args[0]] : args) as [number, number];
  return min + below(random, max - min);
};

const randomFillSync: Substitute = (host, args, original) => filled(host, original(...args), args[1], args[2]);

/** A function of `node:crypto` that is asynchronous if it gets a callback, which only an async node can run. */
const unlessAsync = (name: 'randomBytes' | 'randomFill' | 'randomInt', call: Substitute): Replacement =>
  seeded(`crypto.${name}`, (host, args, original, self) => {
    if (typeof args.at(-1) !== 'function') return call(host, args, original, self);
    if (host.node?.eventLoop !== undefined) {
      const sync = name === 'randomFill' ? randomFillSync : call;
      const value = sync(host, args.slice(0, -1), name === 'randomFill' ? (target) => target : original, self);
      return void startTimer(host, 'setImmediate', [args.at(-1), null, value]);
    }
    host.dropped.note(`crypto.${name}()`);
    return original(...args);
  });

/** Replaces each `x` with a random digit, and `y` with one that has the bits of the variant. */
const uuidOf = (random: RandomStream, pattern: string): string =>
  pattern.replace(/[xy]/g, (digit) => (digit === 'x' ? random.uint32() % 16 : 8 + (random.uint32() % 4)).toString(16));

const randomUUID = seeded('crypto.randomUUID', ({ random }) => uuidOf(random, 'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'));

/** It starts with the wall clock's milliseconds. */
const randomUUIDv7 = seeded('crypto.randomUUIDv7', ({ random, unixMs }) => {
  const time = Math.floor(unixMs).toString(16).padStart(12, '0');
  return uuidOf(random, `${time.slice(0, 8)}-${time.slice(8)}-7xxx-yxxx-xxxxxxxxxxxx`);
});

/** Returns a number with 52 random bits, as V8 does. */
const fraction: Substitute = (host) => host.random.next() + (host.lowBits.uint32() >>> 12) * 2 ** -52;

const fill: Substitute = (host, args, original, self) => filled(host, Reflect.apply(original, self, args));

/** A function that takes its randomness from OpenSSL. */
const unseeded = (name: string): Replacement => ({
  call(host, args, original, self) {
    const text = `crypto.${name} does not follow the seed, so the run may not repeat: use a fixed value, or crypto.randomBytes`;
    host.noteGap('host-random', `crypto.${name}`, text);
    return Reflect.apply(original, self, args);
  },
});

export const RANDOMNESS: readonly Owner[] = [
  { path: ['Math'], isNative: true, replacements: { random: seeded('Math.random', fraction) } },
  { path: ['crypto'], replacements: { getRandomValues: seeded('crypto.getRandomValues', fill), randomUUID } },
  {
    path: ['node:crypto'],
    replacements: {
      randomUUID,
      randomUUIDv7,
      generateKeySync: unseeded('generateKeySync'),
      generateKeyPairSync: unseeded('generateKeyPairSync'),
      generatePrimeSync: unseeded('generatePrimeSync'),
      randomBytes: unlessAsync('randomBytes', fill),
      randomFill: unlessAsync('randomFill', fill),
      randomInt: unlessAsync('randomInt', randomInt),
      randomFillSync: seeded('crypto.randomFillSync', randomFillSync),
    },
  },
];
