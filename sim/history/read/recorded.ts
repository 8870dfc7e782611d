/** What a recorded history is made of while it is read, and what comes of it. */
import type { Operation } from '../operation.ts';
import type { Instant } from './instants.ts';

/** Something began (`invoke`) or ended. */
export interface RecordedEvent {
  /** Where it stands in the text, counted from 1. */
  readonly line: number;
  /** '' if the event names no client. */
  readonly client: string;
  /** The client has a name where others have a number: it may be the one that injects faults. */
  readonly isNamed?: boolean;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  /** '' where a completion does not repeat it. */
  readonly f: string;
  readonly key: string;
  /** invoke: the input; ok: the output; undefined when nothing is said. */
  readonly value: unknown;
  readonly error?: string;
  /** Its instant, where the history has a clock; else events are one millisecond apart. */
  readonly at?: Instant;
  /** Jepsen's clock, or one by another name, which counts when all events have it. */
  readonly time?: Instant;
  /** `time` is a number of something: seconds, or what a clock since 1970 would be counted in. */
  readonly isUnitless?: boolean;
  /** It has a time that is neither a number nor a date. */
  readonly isVague?: boolean;
  /** Jepsen's number of the event. */
  readonly index?: number;
}

/** A history as it was read. */
export interface RecordedHistory {
  readonly operations: readonly Operation[];
  /** By operation id: the line of its invocation, counted from 1. */
  readonly lines: readonly number[];
  /** How the text was understood where that is not plain. */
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

/** Reads a history line by line. Both methods throw ConfigError that names the line. */
export interface HistoryReader {
  line(text: string): void;
  end(): RecordedHistory;
}

const TYPES = ['invoke', 'ok', 'fail', 'info'];

export const isEventType = (type: unknown): type is RecordedEvent['type'] => TYPES.includes(type as string);

/** The process that injects faults in Jepsen. Its events are not operations. */
export const NEMESIS = 'nemesis';

/** The place of an error: `history.jsonl:12`. */
export const placeOf = (name: string, line: number): string => `${name}:${line}`;
