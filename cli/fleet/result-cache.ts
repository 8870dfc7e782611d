/** What a coordinator that is started again need not ask a second time. */
import type { SearchOutcome } from '../../sim/index.ts';
import type { Entry, Journal } from './journal.ts';
import type { Answer, FleetTask, Result } from './messages.ts';
import type { Seal } from './signature.ts';

export interface Remembered {
  readonly outcome: SearchOutcome;
  /** Host time of its run, ms, about. */
  readonly took: number;
}

/** By what an answer can be found again: schedules may be asked for in other portions. */
function keysOf(task: FleetTask): readonly string[] {
  if (task.kind === 'schedules') return task.indices.map(String);
  if (task.kind === 'repeat') return [`repeat ${task.index}`];
  const { index, property, minimiseRuns, futures } = task.inquiry;
  return [`investigate ${index} ${minimiseRuns} ${futures} ${property}`];
}

export class Recollection {
  private readonly seal: Seal;
  private readonly tell: (line: string) => void;
  private journal: Journal | undefined;
  /** The answer that was read last: the next schedule is often in it, too. */
  private last: { readonly sealed: string; readonly result: Result | undefined } | undefined;

  constructor(journal: Journal, seal: Seal, tell: (line: string) => void) {
    this.journal = journal;
    this.seal = seal;
    this.tell = tell;
  }

  outcomesOf(indices: readonly number[]): Map<number, Remembered> {
    const known = new Map<number, Remembered>();
    for (const index of indices) {
      const result = this.resultFor(String(index));
      if (result?.kind !== 'schedules') continue;
      const { outcomes, took } = result.done;
      const outcome = outcomes.find((one) => one.index === index);
      if (outcome !== undefined) known.set(index, { outcome, took: took / outcomes.length });
    }
    return known;
  }

  /** Of any task but schedules. */
  doneOf(task: FleetTask): unknown {
    if (task.kind === 'schedules') return undefined;
    const result = this.resultFor(keysOf(task)[0] as string);
    return result !== undefined && 'done' in result ? result.done : undefined;
  }

  /** Without the journal a search is worth as much. */
  keep(task: FleetTask, entry: Entry): void {
    try {
      this.journal?.keep(keysOf(task), entry);
    } catch (error) {
      this.tell(`the answers of the fleet are no longer kept for another start: ${(error as Error).message}`);
      this.journal = undefined;
    }
  }

  private resultFor(key: string): Result | undefined {
    const entry = this.journal?.find(key);
    if (entry === undefined) return undefined;
    // Undefined under another secret, or when the disk has damaged it.
    if (this.last?.sealed !== entry.sealed)
      this.last = {
        sealed: entry.sealed,
        result: (this.seal.open(entry.place, entry.sealed) as Answer | undefined)?.result,
      };
    return this.last.result;
  }
}
