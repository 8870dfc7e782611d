/**
 * The functions that compute on another thread. For an async node they compute at once, and return their result after the
 * virtual time that the work would take.
 */
import { withRealHost } from '../world/host/calls.ts';
import type { Owner, Replacement } from '../world/host/functions.ts';
import { blockingCalls } from './blocking-calls.ts';
import { currentLoop } from './current-loop.ts';
import { builtIn, nativeFunctions } from './host-process.ts';
import type { NodeLoop } from './node-loop.ts';
import { ZLIB_STREAMS } from './zlib-streams.ts';

/** A call of `crypto.subtle`, or of a function of `node:crypto` without its callback. */
export interface CryptoRequest {
  readonly isSubtle: boolean;
  readonly name: string;
  readonly args: readonly unknown[];
  /** The source of the call's randomness. */
  readonly seed: string;
}

/** An error in a form that survives `postMessage`. */
export interface CryptoFailure {
  readonly name: string;
  readonly message: string;
  readonly code: unknown;
  readonly isDomException: boolean;
}

export interface CryptoResponse {
  /** The time of the work, in µs. */
  readonly cost: number;
  readonly values?: readonly unknown[];
  readonly failure?: CryptoFailure;
  /** Set if the call itself has thrown the failure, which is then about its arguments. */
  readonly isThrown?: true;
}

/** The thread has the repeatable `crypto` of programs, which needs access to Node's internal modules. */
const callThread = blockingCalls<CryptoRequest>('programs/node/crypto/thread', 'The thread for crypto', Error, {
  nodeFlags: ['--expose-internals', '--no-warnings'],
});

function errorOf({ name, message, code, isDomException }: CryptoFailure): Error {
  if (isDomException) return new DOMException(message, name);
  const Type = [TypeError, RangeError].find((type) => type.name === name) ?? Error;
  return Object.assign(new Type(message), code === undefined ? {} : { code });
}

function compute(loop: NodeLoop, isSubtle: boolean, name: string, args: readonly unknown[]): CryptoResponse {
  const seed = [0, 1, 2, 3].map(() => loop.host.random.uint32()).join();
  const response = withRealHost(() => callThread({ isSubtle, name, args, seed })) as CryptoResponse;
  if (response.failure?.code === 'ERR_ORRERY_UNSUPPORTED') loop.refuse(response.failure.message);
  return response;
}

const inNode = (
  call: (loop: NodeLoop, args: unknown[]) => unknown,
  applies?: (args: unknown[]) => boolean,
): Replacement => ({
  call(_host, args, original, self) {
    const loop = currentLoop();
    return loop !== undefined && applies?.(args) !== false ? call(loop, args) : Reflect.apply(original, self, args);
  },
});

const subtle = (name: string): Replacement =>
  inNode(
    (loop, args) =>
      new Promise((resolve, reject) => {
        const { cost, values = [], failure } = compute(loop, true, name, args);
        const error = failure && errorOf(failure);
        loop.afterWork(cost, () => (error === undefined ? resolve(values[0]) : reject(error)));
      }),
  );

/** `postMessage` turns a Buffer into a Uint8Array. */
const asBuffer = (value: unknown): unknown =>
  ArrayBuffer.isView(value) ? Buffer.from(value.buffer, value.byteOffset, value.byteLength) : value;

const job = (name: string): Replacement =>
  inNode(
    (loop, args) => {
      const callback = args.at(-1) as (...results: unknown[]) => void;
      const { cost, values = [], failure, isThrown } = compute(loop, false, name, args.slice(0, -1));
      const error = failure && errorOf(failure);
      if (isThrown) throw error;
      loop.afterWork(cost, () => callback(error ?? null, ...values.map(asBuffer)));
    },
    (args) => typeof args.at(-1) === 'function',
  );

const JOBS = [
  'pbkdf2',
  'scrypt',
  'hkdf',
  'argon2',
  'sign',
  'verify',
  'diffieHellman',
  'encapsulate',
  'decapsulate',
  'generateKey',
  'generateKeyPair',
  'generatePrime',
  'checkPrime',
];

interface Wasm {
  readonly Module: new (bytes: unknown) => object;
  readonly Instance: new (module: object, imports: unknown) => object;
}

const wasm = (): Wasm => Reflect.get(globalThis, 'WebAssembly') as Wasm;

function instantiate(source: unknown, imports: unknown): object {
  const { Module, Instance } = wasm();
  if (source instanceof Module) return new Instance(source, imports);
  const module = new Module(source);
  return { module, instance: new Instance(module, imports) };
}

/** A stream that a node has created has its own `write`. */
const foreignStream: Replacement = inNode((loop) => {
  throw loop.rejectIo('a zlib stream from outside the node', "create it in the node's function");
});

const table = (names: readonly string[], make: (name: string) => Replacement): Owner['replacements'] =>
  Object.fromEntries(names.map((name) => [name, make(name)]));

export function computations(): Owner[] {
  const prototype: object = Object.getPrototypeOf(builtIn('node:crypto').subtle);
  const methods = Object.getOwnPropertyNames(prototype).filter((name) => name !== 'constructor');
  const zlib = nativeFunctions('zlib');
  return [
    { path: ['node:crypto', 'subtle'], replacements: table(methods, subtle) },
    { path: ['node:crypto'], replacements: table(JOBS, job) },
    ...ZLIB_STREAMS.map((name) => ({ root: zlib, path: [name, 'prototype'], replacements: { write: foreignStream } })),
    {
      path: ['WebAssembly'],
      replacements: {
        compile: inNode(async (_, [bytes]) => new (wasm().Module)(bytes)),
        instantiate: inNode(async (_, [source, imports]) => instantiate(source, imports)),
      },
    },
  ];
}
