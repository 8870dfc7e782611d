/** The spans of a run, before they get OpenTelemetry's ids and attributes. */
import type { Micros } from '../base/time.ts';
import type { RunResult } from '../run/result.ts';

/**
 * What a span covers:
 *
 * - `operation`: an operation of the history
 * - `call`: one attempt of a call, at the caller
 * - `request`: the handling of a call, at the callee
 * - `message`: a one-way message, from its send to its delivery
 * - `timer`: the messages that a timer sent
 */
export type SpanType = 'operation' | 'call' | 'request' | 'message' | 'timer';

export interface RunSpan {
  readonly type: SpanType;
  /** The position in the list of spans. A parent precedes its children. */
  readonly index: number;
  /** The index of the parent, or −1. */
  readonly parent: number;
  readonly node: string;
  name: string;
  readonly start: Micros;
  /** Undefined if the span was open at the end of the run. */
  end?: Micros | undefined;
  /** The node at the other end of a call, request or message. */
  peer?: string;
  /** Whether the peer is a queue. */
  isToQueue?: boolean;
  /** The number of the event that started it. */
  row?: number;
  /** The id of an operation in the history. */
  operation?: number;
  /** What a call asks for, such as `read`. */
  verb?: string;
  /** The id of the queued message that a call publishes or an operation processes. */
  messageId?: string | undefined;
  /** The index of the span that published the message that an operation processes. */
  producer?: number;
  error?: { readonly code: string; readonly message: string } | undefined;
  hasResponse?: boolean;
  /** The HTTP status of a program's response. */
  status?: number | undefined;
  /** Whether the caller stopped waiting for a reason of its own, such as the success of a hedged call. */
  isCancelled?: boolean;
}

/** The result of `runWithSpans`. The additional field is not public. */
export interface ResultWithSpans extends RunResult {
  readonly spans: readonly RunSpan[];
}

/** The spans of a run in progress. */
export class SpanList {
  readonly all: RunSpan[] = [];

  begin(type: SpanType, parent: RunSpan | undefined, node: string, name: string, start: Micros): RunSpan {
    const span = { type, index: this.all.length, parent: parent?.index ?? -1, node, name, start, end: undefined };
    this.all.push(span);
    return span;
  }
}
