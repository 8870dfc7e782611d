/** The types of a recorded history, during and after parsing. */
import type { Operation } from '../operation.ts';
import type { Instant } from './instants.ts';

/** An invocation or a completion. */
export interface RecordedEvent {
  /** The line number, counted from 1. */
  readonly line: number;
  /** The client, or '' if the event names none. */
  readonly client: string;
  /** Whether the process has a name instead of a number, so that it may be a fault injector. */
  readonly isNamed?: boolean;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  /** The name of the operation, or '' if a completion does not repeat it. */
  readonly f: string;
  readonly key: string;
  /** The input of an invocation or the output of an `ok`, or undefined if it is absent. */
  readonly value: unknown;
  readonly error?: string;
  /** The timestamp, if the history has them. Otherwise events are placed one millisecond apart. */
  readonly at?: Instant;
  /** Jepsen's `time` or an equivalent field. It is used only if all events have it. */
  readonly time?: Instant;
  /** Whether the unit of `time` is unknown and must be inferred: seconds, or the unit of a Unix time. */
  readonly isUnitless?: boolean;
  /** Whether the event has a time that is neither a number nor a date. */
  readonly isVague?: boolean;
  /** Jepsen's `index` of the event. */
  readonly index?: number;
}

/** A parsed history. */
export interface RecordedHistory {
  readonly operations: readonly Operation[];
  /** For each operation id, the line number of its invocation, counted from 1. */
  readonly lines: readonly number[];
  /** Notes on the assumptions that the reader made about ambiguous input. */
  readonly notes: readonly string[];
  /**
   * Set if the file does not determine when each operation was invoked. `operations` is then one possible timing, and these are the
   * same operations with only the real-time order that is certain.
   */
  readonly relaxed?: readonly Operation[];
  /** Set if the file has no invocations. */
  readonly isCompletionsOnly?: true;
  /** Set if operations name no client, so that their sessions are unknown. */
  readonly isAnonymous?: true;
}

/** Reads a history line by line. Both methods throw a ConfigError that names the line if the input is invalid. */
export interface HistoryReader {
  line(text: string): void;
  end(): RecordedHistory;
}

const TYPES = ['invoke', 'ok', 'fail', 'info'];

export const isEventType = (type: unknown): type is RecordedEvent['type'] => TYPES.includes(type as string);

/** The process that injects faults in Jepsen. Its events are not operations. */
export const NEMESIS = 'nemesis';

/** Formats the location of an error: `history.jsonl:12`. */
export const placeOf = (name: string, line: number): string => `${name}:${line}`;
