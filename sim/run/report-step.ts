/** A step of the account of a run, as plain data. `explain/trace/steps.ts` selects the steps. */
import type { Micros } from '../base/time.ts';

/** `event` is an event on a node that no other kind describes, and `note` also a symptom such as a growing queue. */
export type StepKind = 'fault' | 'heal' | 'phase' | 'operation' | 'answer' | 'event' | 'note' | 'violation' | 'end';

/** One numbered step of the account of a run. */
export interface Step {
  /** The position in chronological order, starting at 1. */
  readonly number: number;
  readonly at: Micros;
  readonly kind: StepKind;
  readonly text: string;
  /** The text without the check's message, for reports that print the message elsewhere. Absent if it equals `text`. */
  readonly briefText?: string;
  /** The lines below the text: the replies of a quorum, the changes to the state, and the other effects. */
  readonly changes?: readonly string[];
  /** The payload of the step's message as JSON, if the text does not show all of it. */
  readonly payload?: string;
  /** For a custom node, the lines of its code, each caller before its callee: `store.ts:106 → 71`. */
  readonly source?: string;
  /** The frames of that call stack which are in the user's files, the innermost first. */
  readonly stack?: readonly StackFrame[];
  /** The lines around `source`. Only the step that decides the failure has them. */
  readonly excerpt?: readonly { readonly number: number; readonly text: string; readonly isMarked: boolean }[];
  /** Set on the point of no return: after this step, every sampled continuation of the run fails. */
  readonly isDecisive?: true;
  /** The node on which the step happened. Absent for system-wide steps. */
  readonly node?: string;
  /** The trace row, or 0 if the step was not recorded. */
  readonly row: number;
  /** The last row whose changes the step includes, if that is later than `row`. */
  readonly lastRow?: number;
  /** The id of the operation that the step describes. */
  readonly operation?: number;
  /** The id of the fault that the step describes. */
  readonly fault?: string;
  /** Set if the step is in the causal past of the violating event. Others are concurrent with it, or come later. */
  readonly isCause?: true;
}

/** A file of the user's project. Its name is relative to the project's folder. */
export interface SourceFile {
  readonly name: string;
  readonly text: string;
}

/** A frame of a call stack. */
export interface StackFrame {
  /** The end of the file's path. */
  readonly file: string;
  readonly line: number;
  /** The name of the function, which is empty if it has none. */
  readonly callee: string;
  /** Set on the innermost frame outside a helper. */
  readonly isDistinct?: true;
}

/** The code that the custom nodes of a run have executed, for its HTML report. */
export interface RunSources {
  readonly files: readonly SourceFile[];
  readonly stacks: readonly (readonly StackFrame[])[];
  /** The index of the stack of an event or of the sending of a message, by trace row. */
  readonly lines: Readonly<Record<number, number>>;
  /** The top-level fields of the state that an event has written, each with the index of its stack, by trace row. */
  readonly writes: Readonly<Record<number, readonly (readonly [field: string, stack: number])[]>>;
}
