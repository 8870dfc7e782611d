/** The types of the tables that list the host's functions, and what each does during a run. */
import type { SimulatedHost } from './simulated-host.ts';

export type HostFunction = (...args: unknown[]) => unknown;

/** `original` is the function that has been replaced, and `self` is the `this` of the call. */
export type Substitute = (host: SimulatedHost, args: unknown[], original: HostFunction, self: unknown) => unknown;

export interface Replacement {
  /** Distinguishes the host's function from a stub, which may have been there before the first run. */
  readonly isOriginal?: (given: HostFunction) => boolean;
  readonly call: Substitute;
  /** Returns the arguments of a call with `new`. */
  readonly construct?: (host: SimulatedHost, args: unknown[], original: HostFunction) => unknown[];
  /** Returns the result of a call with `new`. `instance` creates the usual one. */
  readonly create?: (host: SimulatedHost, instance: () => object, args: unknown[]) => object;
  /** Is used instead of `call` if the caller of the run has put a stub there. Without it, the stub is left alone. */
  readonly stubbed?: Substitute;
  /** Whether the property is a getter. `call` then returns its value. */
  readonly isGetter?: true;
}

/** The replacements for the properties of one object. */
export interface Owner {
  /** The path from the global object. A first key such as `node:crypto` names one of Node's modules. */
  readonly path: readonly string[];
  /** An object of Node at which the path starts instead. */
  readonly root?: object;
  /** Set if the JavaScript engine implements the functions, so that one with source text must be a stub. */
  readonly isNative?: true;
  readonly replacements: Readonly<Record<string, Replacement>>;
}

/** Calls a stub, which is a gap unless it passes the call on to a simulated function. */
export const callingStub =
  (code: 'host-random' | 'host-time', name: string): Substitute =>
  (host, args, stub, self) => {
    const { substitutions } = host;
    const result = Reflect.apply(stub, self, args);
    if (host.substitutions === substitutions) host.noteStub(code, name);
    return result;
  };

/** The `call` of a class, which throws without `new` as usual. */
export const notConstructed: Substitute = (_host, args, original, self) => Reflect.apply(original, self, args);
