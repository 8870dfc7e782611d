/** The account of a search's simulations: how many served each purpose, and how many events they had. */
import { sum } from '../../base/collections.ts';
import { countingRuns } from '../../run/counting-runs.ts';
import type { Scenario } from '../../run/scenario.ts';

/** The purposes of the runs that give schedules their verdicts. The others follow from failures. */
export const SCHEDULE_PURPOSES = ['schedule', 'pilot', 'decide', 'sample', 'known'] as const;
const FAILURE_PURPOSES = ['confirm', 'trigger', 'shrink', 'explain', 'identify', 'report', 'unrecorded'] as const;
export const RUN_PURPOSES = [...SCHEDULE_PURPOSES, ...FAILURE_PURPOSES] as const;

export type RunPurpose = (typeof RUN_PURPOSES)[number];

export interface RunCount {
  readonly runs: number;
  readonly events: number;
}

/** A purpose without runs is absent. */
export type RunCounts = Readonly<Partial<Record<RunPurpose, RunCount>>>;

const added = (rows: readonly (RunCount | undefined)[]): RunCount => ({
  runs: sum(rows.map((row) => row?.runs ?? 0)),
  events: sum(rows.map((row) => row?.events ?? 0)),
});

export const totalOf = (counts: RunCounts): RunCount => added(Object.values(counts));

/** Adds up the rows of these purposes. */
export function addCounts(all: readonly RunCounts[], purposes: readonly RunPurpose[] = RUN_PURPOSES): RunCounts {
  const rows = purposes.map((purpose) => [purpose, added(all.map((counts) => counts[purpose]))] as const);
  return Object.fromEntries(rows.filter(([, { runs }]) => runs > 0));
}

/** The result of an investigation or a report has only a number of runs if its worker was lost, or an earlier release wrote it. */
export const countsIn = (work: { readonly runs?: number; readonly runsByPurpose?: RunCounts }): RunCounts =>
  work.runsByPurpose ?? { unrecorded: { runs: work.runs ?? 0, events: 0 } };

export class RunCounter {
  counts: RunCounts = {};
  /** The purpose of the next runs. */
  purpose: RunPurpose;

  constructor(purpose: RunPurpose) {
    this.purpose = purpose;
  }

  /** Returns a scenario whose runs are counted, including those that its checks make. */
  watch(scenario: Scenario): Scenario {
    return countingRuns(scenario, (events) => this.add(events));
  }

  add(events: number): void {
    this.counts = addCounts([this.counts, { [this.purpose]: { runs: 1, events } }]);
  }

  /** Gives another purpose to runs that have been counted. */
  move(from: RunPurpose, to: RunPurpose, { runs, events }: RunCount = added([this.counts[from]])): void {
    this.counts = addCounts([this.counts, { [from]: { runs: -runs, events: -events }, [to]: { runs, events } }]);
  }

  during<T>(purpose: RunPurpose, work: () => T): T {
    const outer = this.purpose;
    this.purpose = purpose;
    try {
      return work();
    } finally {
      this.purpose = outer;
    }
  }
}
