/** The messages and the visible state of a program's node. */
import type { Signal } from '../../../sim/index.ts';
import type { Segment, SegmentKind } from '../network/segment.ts';

export type ProgramProtocol = { readonly [K in SegmentKind]: (segment: Segment) => void };

/** The state of a program that checks and reports can see. */
export interface ProgramState {
  /** The exit code. It is null while the program runs, and if the signal of a fault has killed it. */
  exitCode: number | null;
  /** The signal with which a fault has killed the program, until it starts again. */
  signal?: Signal;
  /** The last lines of its output. */
  output: string[];
  /** The ports on which it listens. */
  ports: number[];
  /** Its open connections, such as `33000 → db:6379`. */
  connections: string[];
  /** The size of each file that it has written, by path relative to its folder. */
  files: Record<string, number>;
  /** The values that it has published with `orrery.publish({ leads: true })`. */
  facts: Readonly<Record<string, unknown>>;
  /** A hash of everything that it has sent, read and printed. */
  digest: number;
}
