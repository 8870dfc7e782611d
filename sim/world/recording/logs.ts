/**
 * Process logs: the requests that a process receives and sends, and its `ctx.note` calls.
 *
 * A request is logged if it has an `operation` field, which serves as a correlation id across services. Lines stay in
 * the process's memory until they are fetched, so a crash loses unfetched lines. Nothing is logged unless an actor
 * `collects` it.
 */
import type { Micros } from '../../base/time.ts';
import type { CallOp } from '../calls/call.ts';
import { CallError } from '../calls/call-error.ts';
import type { NodeRef } from '../actors/actor.ts';
import type { Node } from '../nodes/node.ts';

/** One line of a process's log. */
export interface LogLine {
  /** The timestamp, from the node's wall clock. */
  readonly at: Micros;
  /** The id of the operation, or '' for a note that belongs to no request. */
  readonly operation: string;
  readonly text: string;
}

/** A reader's position in a node's log. */
export interface LogPosition {
  /** The incarnation of the process. After a restart it changes, and lines count from 0 again. */
  readonly process: number;
  readonly line: number;
}

/** A batch of log lines from position `from` up to, but excluding, `next`. It is plain data. */
export interface LogBatch {
  readonly from: LogPosition;
  readonly next: LogPosition;
  readonly lines: readonly LogLine[];
}

interface ProcessLog {
  /** The number of lines that have been fetched and discarded. */
  fetched: number;
  lines: LogLine[];
}

export class Logs {
  private readonly ofNodes = new Map<number, ProcessLog>();

  keepFor(nodes: readonly NodeRef[]): void {
    for (const { index } of nodes) this.ofNodes.set(index, { fetched: 0, lines: [] });
  }

  write(node: Node, operation: string, text: string): void {
    this.ofNodes.get(node.index)?.lines.push({ at: node.clock.wall, operation, text });
  }

  private about({ payload }: CallOp, node: Node | undefined, text: () => string): void {
    const { operation } = (payload ?? {}) as { readonly operation?: unknown };
    if (node !== undefined && typeof operation === 'string' && this.ofNodes.has(node.index))
      this.write(node, operation, text());
  }

  called(call: CallOp): void {
    this.about(call, call.callerNode, () => `${call.message} to ${call.to.id}`);
  }

  got(call: CallOp): void {
    this.about(call, call.to, () => `${call.message} from ${call.callerNode?.id}`);
  }

  replied(call: CallOp, succeeded: boolean, value: unknown): void {
    this.about(call, call.to, () => `${call.message} ${succeeded ? 'answered' : `refused: ${reasonOf(value)}`}`);
  }

  failed(call: CallOp, failure: unknown): void {
    this.about(call, call.callerNode, () => `${call.message} to ${call.to.id} failed: ${reasonOf(failure)}`);
  }

  /** Returns the lines after a position, and discards the earlier ones, which the reader already has. */
  fetch({ index, life }: Node, { process, line }: LogPosition): LogBatch {
    const log = this.ofNodes.get(index) ?? { fetched: 0, lines: [] };
    if (process === life && line > log.fetched) {
      log.lines = log.lines.slice(line - log.fetched);
      log.fetched = line;
    }
    const next = { process: life, line: log.fetched + log.lines.length };
    return { from: { process: life, line: log.fetched }, next, lines: [...log.lines] };
  }

  /** Discards the log of a process that has ended. */
  forget({ index }: Node): void {
    if (this.ofNodes.has(index)) this.ofNodes.set(index, { fetched: 0, lines: [] });
  }
}

const reasonOf = (failure: unknown): string => (failure instanceof CallError ? failure.code : String(failure));
