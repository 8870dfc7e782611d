/** Replaces `internalBinding('http_parser')`. The parser is real, but connection timeouts use the machine's clock. */
import type { EventLoop } from '../realm/event-loop.ts';
import { bindingOf } from '../realm/internals.ts';

interface Parser {
  initialize(type: number, resource: object, ...rest: unknown[]): void;
  remove(): void;
  free(): void;
  close(): void;
  [callback: number]: unknown;
}

interface ParserClass {
  new (): Parser;
  readonly kOnMessageBegin: number;
  readonly kOnMessageComplete: number;
}

/** A server's connections, each with the start time of its current request, or undefined if it is idle. */
class ConnectionsList {
  readonly since = new Map<object, number | undefined>();
  all(): object[] {
    return [...this.since.keys()];
  }
  idle(): object[] {
    return [...this.since].flatMap(([parser, at]) => (at === undefined ? [parser] : []));
  }
  active(): object[] {
    return [...this.since].flatMap(([parser, at]) => (at === undefined ? [] : [parser]));
  }
}

export function httpBinding(loop: EventLoop): object {
  const given = bindingOf<{ readonly HTTPParser: ParserClass }>('http_parser');
  const now = (): number => loop.now / 1_000;
  class OwnList extends ConnectionsList {
    expired(headers: number, request: number): object[] {
      const limit = Math.min(...[headers, request].filter((ms) => ms > 0));
      return [...this.since].flatMap(([parser, at]) => (at !== undefined && now() - at >= limit ? [parser] : []));
    }
  }
  return { ...given, HTTPParser: parserClass(given.HTTPParser, now), ConnectionsList: OwnList };
}

/** The open parsers. Node keeps a parser until it is closed, and a parser keeps its machine alive. */
const open = new Set<Parser>();

/** Closes all parsers, so that the machines of finished runs can be garbage-collected. */
export function closeParsers(): void {
  for (const parser of open) parser.close();
}

function parserClass(given: ParserClass, now: () => number): ParserClass {
  const { kOnMessageBegin, kOnMessageComplete } = given;
  return class HTTPParser extends given {
    private list: ConnectionsList | undefined;
    private isWatched = false;

    constructor() {
      super();
      open.add(this);
    }

    override initialize(type: number, resource: object, ...rest: unknown[]): void {
      const [size, lenient, list] = rest;
      super.initialize(type, resource, size, lenient);
      this.list = list as ConnectionsList | undefined;
      if (this.list === undefined) return;
      this.list.since.set(this, now());
      this[kOnMessageBegin] = () => void this.list?.since.set(this, now());
      // Node reuses a parser for the next connection.
      if (this.isWatched) return;
      this.isWatched = true;
      const complete = this[kOnMessageComplete] as (() => unknown) | undefined;
      this[kOnMessageComplete] = () => {
        this.list?.since.set(this, undefined);
        return complete?.call(this);
      };
    }
    override remove(): void {
      this.list?.since.delete(this);
      super.remove();
    }
    override free(): void {
      this.list?.since.delete(this);
      this.list = undefined;
      super.free();
    }
    override close(): void {
      this.list?.since.delete(this);
      open.delete(this);
      super.close();
    }
  };
}
