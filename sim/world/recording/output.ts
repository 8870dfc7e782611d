/** The output that nodes print, in order. Only the most recent lines are kept, and the rest are counted. */
import type { Micros } from '../../base/time.ts';
import type { RequestLog } from '../../trace/service-requests.ts';

/** One line of a node's output. */
export interface PrintedLine {
  readonly at: Micros;
  /** The node's name. */
  readonly node: string;
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
}

/** The most recent output of all nodes. */
export interface PrintedLines {
  readonly lines: readonly PrintedLine[];
  /** The number of earlier lines that were dropped. */
  readonly omitted: number;
}

const KEPT = 2_000;

export class Output {
  /** The requests that services report in a recorded run. */
  readonly requestLog: RequestLog = { requests: [], omitted: 0, characters: 0 };
  private lines: PrintedLine[] = [];
  private omitted = 0;

  print(line: PrintedLine): void {
    this.lines.push(line);
    if (this.lines.length >= 2 * KEPT) this.forget();
  }

  /** Returns the output, or undefined if there is none. */
  toJSON(): PrintedLines | undefined {
    this.forget();
    return this.lines.length === 0 ? undefined : { lines: [...this.lines], omitted: this.omitted };
  }

  private forget(): void {
    const extra = Math.max(0, this.lines.length - KEPT);
    this.omitted += extra;
    if (extra > 0) this.lines = this.lines.slice(extra);
  }
}
