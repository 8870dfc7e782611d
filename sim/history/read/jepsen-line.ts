/**
 * The lines in which Jepsen prints operations: process, type, function, value and an optional error, after one of these prefixes.
 *
 * - none: `history.txt`
 * - `INFO  jepsen.util - `: the legacy layout, of versions that log with log4j
 * - `INFO [2026-01-05 10:00:00,100] jepsen worker 0 - jepsen.util `: the console
 * - `2026-01-05 10:00:00,100{GMT} INFO [jepsen worker 0] jepsen.util: `: `jepsen.log`
 *
 * Recent versions log as `jepsen.print`. Only the logger's name is matched, so prefixes added by Docker or CI do not matter.
 */
import { ConfigError } from '../../base/errors.ts';
import { readEdn, splitFirstValue } from './edn.ts';
import { isEventType, NEMESIS, placeOf, type RecordedEvent } from './recorded.ts';

export interface OperationLine {
  readonly layout: 'bare' | 'legacy' | 'logged';
  readonly process: number | string;
  readonly type: RecordedEvent['type'];
  readonly f: string;
  /** The value as unparsed EDN. */
  readonly value: string;
  /** The error, or '' if there is none. */
  readonly error: string;
}

const LOGGER = /\bj(?:epsen)?\.(?:util|print)\]?(?::|\s+[-:])?\s+/;
const LEGACY = /^\s*INFO\s+jepsen\.util - /;
const OPERATION = /^\s*(:?[^\s:]+|"[^"]*")\s+:(invoke|ok|fail|info)\s+:?(\S+)(?:\s+(.*))?$/;
// oxlint-disable-next-line no-control-regex -- terminal colour codes start with ESC
const COLOUR = /\u001b\[[\d;]*m/g;

/** Whether a line starts like a log record: with a level or a date, possibly in brackets or after a bracketed thread name. */
export const isLogLine = (line: string): boolean =>
  /^(?:\[[\w -]+\]\s+)?\[?(?:(?:TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\b|\d{4}-\d\d-\d\d[ T]\d)/.test(line);

/** Parses a line. Returns undefined if it is not an operation. */
export function operationLine(text: string): OperationLine | undefined {
  const line = text.replaceAll(COLOUR, '').trimEnd();
  const bare = OPERATION.exec(line);
  const [, who = '', type, f = '', rest = ''] = bare ?? OPERATION.exec(messageOf(line)) ?? [];
  if (!isEventType(type)) return undefined;
  const [value, error] = splitFirstValue(rest);
  const layout = bare === null ? (LEGACY.test(line) ? 'legacy' : 'logged') : 'bare';
  return { layout, process: /^\d+$/.test(who) ? Number(who) : who.replaceAll(/^:|"/g, ''), type, f, value, error };
}

/** Returns the message of a line from Jepsen's operation logger, or '' for any other line. */
function messageOf(line: string): string {
  const logger = LOGGER.exec(line);
  return logger === null ? '' : line.slice(logger.index + logger[0].length);
}

/** Extracts the client operations from the output of one test. */
export class OperationLines {
  /** The number of the last line, counted from 1. */
  number = 0;
  /** Whether operations have a logger's prefix. */
  isLog = false;
  private readonly name: string;

  constructor(name: string) {
    this.name = name;
  }

  /**
   * Parses the next line, and returns undefined if it is not a client operation.
   * @throws ConfigError if an operation is truncated or the log contains a second test.
   */
  next(text: string): OperationLine | undefined {
    this.number++;
    const operation = operationLine(text);
    if (operation === undefined) {
      if (/^\d+\s+:/.test(messageOf(text)))
        throw new ConfigError(this.place, text, 'an operation such as "4\\t:invoke\\t:write\\t1" after the logger');
      if (this.isLog && /\bjepsen\.core\W+Running test\b/.test(text))
        throw new ConfigError(this.place, text, 'the log of one test; check the history.edn of each test instead');
      return undefined;
    }
    // The analysis at the end of a log quotes operations without a prefix.
    if (operation.layout === 'bare' && this.isLog) return undefined;
    this.isLog = operation.layout !== 'bare';
    return operation.process === NEMESIS ? undefined : operation;
  }

  /**
   * Parses the value of the last line's operation, or returns undefined if it has none.
   * @throws ConfigError if it is not valid EDN.
   */
  valueOf({ type, value }: OperationLine): unknown {
    if (/^\d{1,15}$/.test(value)) return Number(value);
    try {
      // Wrap the value in a vector, because the reader unpacks the outermost one.
      return readEdn(`[${value}]`)[0];
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      // Old versions print an error message in place of the value of an operation that did not succeed.
      if (type === 'fail' || type === 'info') return undefined;
      throw new ConfigError(this.place, value, `a value in EDN (${error.expected})`);
    }
  }

  private get place(): string {
    return placeOf(this.name, this.number);
  }
}
