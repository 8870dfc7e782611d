/** Replaces `internalBinding('http_parser')`. The parser is real, but connection timeouts use the machine's clock. */
import { bindingOf } from '../realm/internals.ts';
import type { Thread } from '../runtime/thread.ts';
import { parserConstructor, type Parser, type ParserClass, type Progress } from './http-parser.ts';

/** A server's connections. */
class Connections {
  readonly progress = new Map<object, Progress>();

  all(): object[] {
    return [...this.progress.keys()];
  }
  idle(): object[] {
    return this.where(({ since }) => since === undefined);
  }
  active(): object[] {
    return this.where(({ since, hasExpired }) => since !== undefined && !hasExpired);
  }
  protected where(test: (progress: Progress) => boolean): object[] {
    return [...this.progress].flatMap(([parser, progress]) => (test(progress) ? [parser] : []));
  }
}

export function httpBinding(thread: Thread): object {
  const given = bindingOf<{ readonly HTTPParser: ParserClass }>('http_parser');
  const now = (): number => thread.loop.now / 1_000;
  class ConnectionsList extends Connections {
    /** Returns each late request once. A timeout of 0 is disabled, and the headers never get longer than the request. */
    expired(first: number, second: number): object[] {
      const [headers, request] = second > 0 && first > second ? [second, first] : [first, second];
      return this.where((progress) => {
        if (progress.since === undefined || progress.hasExpired) return false;
        const limit = (progress.hasHeaders ? 0 : headers) || request;
        return (progress.hasExpired = limit > 0 && now() - progress.since > limit);
      });
    }
  }
  const HTTPParser = parserConstructor(given.HTTPParser, { now, parsers: parsersOf(thread) });
  return { ...given, HTTPParser, ConnectionsList };
}

/** The open parsers of each machine's latest process, by host name. */
type OpenParsers = Map<string, { readonly owner: object; readonly parsers: Set<Parser> }>;

const open = new WeakMap<object, OpenParsers>();

/**
 * Node keeps a parser until it is closed, and a parser keeps its process alive. A process can end inside a parser's
 * callback, so its parsers are closed when the machine's next process needs one, or when the run ends.
 */
function parsersOf({ machine, owner }: Thread): Set<Parser> {
  const machines = open.get(machine.run) ?? openRun(machine);
  const known = machines.get(machine.name);
  if (known?.owner === owner) return known.parsers;
  known?.parsers.forEach((parser) => parser.close());
  const parsers = new Set<Parser>();
  machines.set(machine.name, { owner, parsers });
  return parsers;
}

function openRun(machine: Thread['machine']): OpenParsers {
  const machines: OpenParsers = new Map();
  open.set(machine.run, machines);
  machine.onRunEnd(() => machines.forEach(({ parsers }) => parsers.forEach((parser) => parser.close())));
  return machines;
}
