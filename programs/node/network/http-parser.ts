/** Extends Node's native HTTP parser, so that it reads from simulated handles and reports the progress of requests. */
import { trackWithClasses } from '../realm/patches.ts';
import { fromLatin1 } from '../../os/network/segment.ts';
import type { StreamConsumer, StreamHandle } from './stream-handle.ts';

export interface Parser {
  initialize(type: number, resource: object, ...rest: unknown[]): void;
  execute(bytes: Uint8Array): number | Error;
  remove(): void;
  free(): void;
  close(): void;
  [callback: number]: unknown;
}

export interface ParserClass {
  new (): Parser;
  readonly kOnMessageBegin: number;
  readonly kOnHeadersComplete: number;
  readonly kOnMessageComplete: number;
  readonly kOnExecute: number;
}

/** The progress of the current request on one connection. */
export interface Progress {
  /** When the request began, in milliseconds. It is absent while the connection is idle. */
  since: number | undefined;
  hasHeaders: boolean;
  hasExpired: boolean;
}

/** A server's connections. */
interface Connections {
  readonly progress: Map<object, Progress>;
}

/** What the parsers of one thread share. */
interface Owner {
  readonly now: () => number;
  readonly parsers: Set<Parser>;
  /** The memory that a read is parsed in. It is absent before the first read, and while it is in use. */
  scratch?: ArrayBuffer | undefined;
}

type OwnedParserClass = new (owner: Owner) => Parser;

let shared: OwnedParserClass | undefined;

/** All threads share one class, as they do for handles. */
export function parserConstructor(given: ParserClass, owner: Owner): object {
  const Shared = (shared ??= parserClass(given));
  trackWithClasses(Shared);
  function HTTPParser(): Parser {
    return new Shared(owner);
  }
  return Object.assign(HTTPParser, given, { prototype: Shared.prototype as object });
}

/** Calls `note` before one of the parser's callbacks. */
function before(parser: Parser, slot: number, note: () => unknown): void {
  const callback = parser[slot] as ((...args: unknown[]) => unknown) | undefined;
  parser[slot] = (...args: unknown[]) => {
    note();
    return callback?.apply(parser, args);
  };
}

/** The native parser copies whatever it passes on, so the memory can be used again. */
function execute(parser: Parser, owner: Owner, bytes: string): number | Error {
  let { scratch } = owner;
  if (scratch === undefined || scratch.byteLength < bytes.length) scratch = new ArrayBuffer(2 * bytes.length);
  owner.scratch = undefined;
  const result = parser.execute(fromLatin1(bytes, new Uint8Array(scratch, 0, bytes.length)));
  owner.scratch = scratch;
  return result;
}

function restart(progress: Progress, now: number): void {
  progress.since = now;
  progress.hasHeaders = progress.hasExpired = false;
}

function parserClass(given: ParserClass): OwnedParserClass {
  const { kOnMessageBegin, kOnHeadersComplete, kOnMessageComplete, kOnExecute } = given;
  return class HTTPParser extends given {
    readonly #progress: Progress = { since: undefined, hasHeaders: false, hasExpired: false };
    readonly #owner: Owner;
    #list: Connections | undefined;
    #isWatched = false;
    #handle: StreamHandle | undefined;
    #current = '';
    readonly #consumer: StreamConsumer = { data: (bytes) => this.#parse(bytes) };

    constructor(owner: Owner) {
      super();
      this.#owner = owner;
      owner.parsers.add(this);
    }

    override initialize(type: number, resource: object, ...rest: unknown[]): void {
      if (rest.length <= 3) super.initialize(type, resource, rest[0] ?? 0, rest[1] ?? 0);
      else super.initialize(type, resource, rest[0] ?? 0, rest[1] ?? 0, undefined, ...rest.slice(3));
      this.#list = (rest[2] ?? undefined) as Connections | undefined;
      if (this.#list === undefined) return;
      const progress = this.#progress;
      const begin = (): void => restart(progress, this.#owner.now());
      begin();
      this.#list.progress.set(this, progress);
      this[kOnMessageBegin] = begin;
      // Node reuses a parser for the next connection, and keeps these two callbacks.
      if (this.#isWatched) return;
      this.#isWatched = true;
      before(this, kOnHeadersComplete, () => (progress.hasHeaders = true));
      before(this, kOnMessageComplete, () => (progress.since = undefined));
    }

    /** A server's parser takes the reads of its socket directly, which bypasses the socket's stream. */
    consume(handle: StreamHandle): void {
      (this.#handle = handle).consumeWith(this.#consumer);
    }
    unconsume(): void {
      this.#handle?.unconsume(this.#consumer);
      this.#handle = undefined;
    }
    getCurrentBuffer(): Buffer {
      return Buffer.alloc(this.#current.length, this.#current, 'latin1');
    }

    #parse(bytes: string): void {
      const result = execute(this, this.#owner, bytes);
      this.#current = bytes;
      (this[kOnExecute] as ((result: unknown) => void) | null)?.call(this, result);
      this.#current = '';
    }

    override remove(): void {
      this.#list?.progress.delete(this);
      super.remove();
    }
    override free(): void {
      this.#list?.progress.delete(this);
      super.free();
    }
    override close(): void {
      this.#list?.progress.delete(this);
      this.#owner.parsers.delete(this);
      super.close();
    }
  };
}
