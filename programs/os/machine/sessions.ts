/** Records a process's operations in the history. Those of one session must be sequential, so concurrent ones use separate sessions. */
import type { Context, Invocation } from '../../../sim/index.ts';
import type { MachineObserver } from '../base/observer.ts';
import type { OpenOperation, Recorder } from '../base/recorder.ts';
import type { ProgramState } from './state.ts';

/** Node's exit code for a top-level `await` that never settles. */
export const UNSETTLED_AWAIT = 13;

/** Explains the exit code of a process whose entry module has not finished, as a suffix. */
export const exitReason = (code: number): string =>
  code === UNSETTLED_AWAIT ? ', because a top-level await never settled' : '';

export class Sessions implements Recorder {
  /** Whether the process has completed an operation. */
  hasCompleted = false;
  /** Whether a shrunk run has withheld an operation of the process. */
  hasWithheld = false;
  observer: MachineObserver | undefined;
  private readonly ctx: Context<ProgramState>;
  private readonly out: (act: () => void) => void;
  private readonly onBegin: () => void;
  /** The open operation of each session. */
  private readonly busy: (number | undefined)[] = [];
  private isOpen = false;

  /** `out` runs an action as soon as the process is not blocked. */
  constructor(ctx: Context<ProgramState>, out: (act: () => void) => void, onBegin: () => void) {
    this.ctx = ctx;
    this.out = out;
    this.onBegin = onBegin;
  }

  /** Called when a process starts. */
  open(): void {
    this.isOpen = true;
    this.hasCompleted = false;
    this.hasWithheld = false;
  }

  /** Called when the process ends. It never learns the outcome of its open operations. */
  close(): void {
    this.isOpen = false;
    for (const [session, id] of this.busy.entries())
      if (id !== undefined) this.complete(session, id, 'info', 'client exited');
  }

  begin(invocation: Invocation): OpenOperation | undefined {
    if (!this.isOpen) return undefined;
    this.onBegin();
    let session = this.busy.indexOf(undefined);
    if (session < 0) session = this.busy.length;
    const id = this.invoked(invocation, session);
    this.hasWithheld ||= id === undefined;
    if (id === undefined) return undefined;
    this.busy[session] = id;
    const observed = this.observer?.beganOperation(id);
    return {
      detach: observed?.detach,
      end: (ending, output) => {
        observed?.end();
        this.hasCompleted = true;
        this.complete(session, id, ending, output);
      },
    };
  }

  private complete(session: number, id: number, ending: 'ok' | 'fail' | 'info', output: unknown): void {
    this.out(() => {
      if (this.busy[session] !== id) return;
      this.busy[session] = undefined;
      this.ctx.completed(id, ending, output);
    });
  }

  private invoked(invocation: Invocation, session: number): number | undefined {
    try {
      return this.ctx.invoked(invocation, session === 0 ? undefined : String(session + 1));
    } catch (error) {
      if (isWithheld(error)) return undefined;
      throw error;
    }
  }
}

/** Whether the simulation threw this error because shrinking has removed the operation. */
export const isWithheld = (error: unknown): boolean =>
  (error as { readonly constructor?: { readonly name?: string } } | undefined)?.constructor?.name ===
  'OperationWithheld';
