/** The replies of a Redis server. All strings are binary: each character is one byte (latin1). */

/** A string is a bulk string, and a number or bigint is an integer. */
export type Reply =
  | string
  | number
  | bigint
  | boolean
  | null
  | readonly Reply[]
  | Status
  | RedisError
  | Double
  | BigNumber
  | Verbatim
  | Aggregate
  | typeof NIL_ARRAY
  | typeof NO_REPLY;

/** The null that RESP2 writes as `*-1`. */
export const NIL_ARRAY: unique symbol = Symbol('nil array');
/** The command has blocked, or has no reply. */
export const NO_REPLY: unique symbol = Symbol('no reply');

abstract class Scalar {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

export class Status extends Scalar {
  declare readonly type: 'status';
}

export class Double extends Scalar {
  declare readonly type: 'double';
}

export class BigNumber extends Scalar {
  declare readonly type: 'big number';
}

export class Verbatim extends Scalar {
  readonly format: string;
  constructor(text: string, format = 'txt') {
    super(text);
    this.format = format;
  }
}

/** An error reply, which commands throw or return. It is not an `Error`, because it needs no stack trace. */
export class RedisError {
  /** Starts with the error's code, such as `ERR` or `WRONGTYPE`. */
  readonly message: string;
  constructor(message: string) {
    this.message = message;
  }
}

/** The items of a map alternate between keys and values. A sequence is several replies to one command. */
export class Aggregate {
  readonly kind: 'map' | 'set' | 'push' | 'sequence';
  readonly items: readonly Reply[];
  constructor(kind: Aggregate['kind'], items: readonly Reply[]) {
    this.kind = kind;
    this.items = items;
  }
}

export const OK: Status = /* @__PURE__ */ new Status('OK');

export const map = (items: readonly Reply[]): Aggregate => new Aggregate('map', items);
export const set = (items: readonly Reply[]): Aggregate => new Aggregate('set', items);
export const push = (items: readonly Reply[]): Aggregate => new Aggregate('push', items);
export const fields = (record: Readonly<Record<string, Reply>>): Aggregate =>
  map(Object.entries(record).flatMap(([name, value]) => [name, value]));

export function fail(message: string): never {
  throw new RedisError(message);
}

export function failSyntax(): never {
  fail('ERR syntax error');
}

/** Returns the result of `work`, or the error reply that it throws. */
export function catchError<T>(work: () => T): T | RedisError {
  try {
    return work();
  } catch (error) {
    if (error instanceof RedisError) return error;
    throw error;
  }
}
