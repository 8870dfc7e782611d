/** The host's functions that a run replaces, and what each does instead. */
import type { PrintedLine } from './output.ts';
import type { SimulatedHost } from './simulated-host.ts';

export type HostFunction = (...args: unknown[]) => unknown;
export type Substitute = (host: SimulatedHost, args: unknown[], original: HostFunction) => unknown;
export type Substitutes = Readonly<Record<string, Substitute>>;

const printing =
  (stream: PrintedLine['stream']): Substitute =>
  (host, args) =>
    host.print(stream, args);

/** The callback is dropped, because it would run on a world that has ended. `clearImmediate` reads `_destroyed`. */
const timer =
  (name: string): Substitute =>
  (host, args, original) => {
    if (host.node === undefined) return original(...args);
    host.warnAsync(`${name}()`);
    const self = (): object => handle;
    const handle = {
      ref: self,
      unref: self,
      refresh: self,
      close: self,
      hasRef: (): boolean => false,
      _destroyed: true,
    };
    return handle;
  };

/** Node depends on these callbacks, so they still run after the simulation. */
const deferring =
  (name: string): Substitute =>
  (host, args, original) => {
    host.warnAsync(`${name}()`);
    return original(...args);
  };

const hrtime: Substitute = (host, [since = [0, 0]]) => {
  const [seconds, nanoseconds] = since as [number, number];
  const elapsed = (host.monotonic - seconds * 1e6) * 1e3 - nanoseconds;
  const whole = Math.floor(elapsed / 1e9);
  return [whole, elapsed - whole * 1e9];
};

/** The substitutes, by the path from the global object to their owner. */
export const OWNERS: readonly (readonly [path: readonly string[], Substitutes])[] = [
  [['Math'], { random: (host) => host.random.next() }],
  [['Date'], { now: (host) => host.unixMs }],
  [['performance'], { now: (host) => host.monotonic / 1_000 }],
  [['process', 'hrtime'], { bigint: (host) => BigInt(host.monotonic) * 1_000n }],
  [['process'], { hrtime, nextTick: deferring('process.nextTick') }],
  [
    ['console'],
    {
      log: printing('stdout'),
      info: printing('stdout'),
      debug: printing('stdout'),
      dir: (host, [value]) => host.print('stdout', [value]),
      warn: printing('stderr'),
      error: printing('stderr'),
    },
  ],
  [
    [],
    {
      Date: (host, _, original) => String(Reflect.construct(original, [host.unixMs])),
      setTimeout: timer('setTimeout'),
      setInterval: timer('setInterval'),
      setImmediate: timer('setImmediate'),
      queueMicrotask: deferring('queueMicrotask'),
    },
  ],
];

/** Overwrites `size` elements from `offset`, by default all. The original function has validated the arguments. */
function filled({ random }: SimulatedHost, target: unknown, offset: unknown = 0, size: unknown = Infinity): unknown {
  const view = (ArrayBuffer.isView(target) ? target : new Uint8Array(target as ArrayBuffer)) as Uint8Array;
  const width = view.BYTES_PER_ELEMENT ?? 1;
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  const end = Math.min(bytes.length, (Number(offset) + Number(size)) * width);
  for (let i = Number(offset) * width; i < end; i++) bytes[i] = random.uint32();
  return target;
}

const synchronous =
  (name: string, substitute: Substitute): Substitute =>
  (host, args, original) =>
    (typeof args.at(-1) === 'function' ? deferring(`crypto.${name}`) : substitute)(host, args, original);

const randomUUID: Substitute = ({ random }) =>
  'xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx'.replace(/[xy]/g, (digit) =>
    (digit === 'x' ? random.uint32() % 16 : 8 + (random.uint32() % 4)).toString(16),
  );

export const WEB_CRYPTO: Substitutes = {
  getRandomValues: (host, args, original) => filled(host, original(...args)),
  randomUUID,
};

export const CRYPTO: Substitutes = {
  randomUUID,
  randomBytes: synchronous('randomBytes', (host, args, original) => filled(host, original(...args))),
  randomFillSync: (host, args, original) => filled(host, original(...args), args[1], args[2]),
  randomFill: deferring('crypto.randomFill'),
  randomInt: synchronous('randomInt', ({ random }, args, original) => {
    original(...args);
    const [min, max] = (args[1] === undefined ? [0, args[0]] : args) as [number, number];
    return min + Math.floor(random.next() * (max - min));
  }),
};
