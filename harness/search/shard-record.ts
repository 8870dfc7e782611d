/**
 * The data that a shard stores for `orrery merge` besides its findings: every failure and every investigation.
 * Deduplication depends on the order of the failures, and the shards' schedules interleave.
 */
import * as v from 'valibot';
import { recordOf } from '../../sim/base/record-schema.ts';
import { joinedLogs, type ExperimentLog } from '../../sim/search/results/experiment-log.ts';
import type { Examined, FailedSchedule } from '../../sim/search/results/findings.ts';
import type { Uses } from '../load/uses.ts';
import { code, count, experimentOutcome, finding, runsByPurpose, stage, uses } from './search-schema.ts';
import type { RequestSequence } from '../../sim/world/clients/request-sequence.ts';
import { sequencesSchema } from '../../sim/run/sequences-schema.ts';

/** The digests of the code that determines a run. */
export interface Code {
  /** The digest of the user's file and its imports, or '' for a bundled scenario. */
  readonly scenario: string;
  readonly engine: string;
  /** The digest of the lock file, or of the installed versions. */
  readonly packages: string;
  /** The major version of V8. The wording of JavaScript errors differs between major versions. */
  readonly v8: string;
  /** The digests of the files that `scenario` covers. They only serve to name a difference. */
  readonly sources?: Uses | undefined;
  /** The files and versions that the run without faults uses. Absent if that run did not end. */
  readonly baseline?: Uses | undefined;
}

export interface ShardRecord {
  /** The search's configured number of runs for shrinking one failure. */
  readonly minimiseRuns: number;
  readonly futures: number;
  /** The SLOs whose misses it has only reduced to their triggers. Files from before version 0.7.0 lack them. */
  readonly objectives?: readonly string[] | undefined;
  readonly failures: readonly FailureGroup[];
  readonly examined: readonly Examined[];
  /** The shard's code, and the files and versions that its runs used. Files from before version 0.4.0 have neither. */
  readonly code?: Code | undefined;
  readonly uses?: Uses | undefined;
  /** The request sequences that its schedules have replayed. */
  readonly sequences?: readonly RequestSequence[] | undefined;
  readonly experiments?: ExperimentLog | undefined;
}

/** A group of schedules that failed in the same way. */
interface FailureGroup extends Omit<FailedSchedule, 'index'> {
  /** The schedule indices, separated by spaces. There may be thousands, and a JSON array would use a line for each. */
  readonly indices: string;
}

const texts = v.array(v.string());

export const shardRecord = v.object({
  minimiseRuns: count,
  futures: count,
  objectives: v.optional(texts),
  code: v.optional(code),
  uses,
  sequences: v.optional(sequencesSchema),
  experiments: v.optional(
    v.object({ runs: recordOf(experimentOutcome), uses: recordOf(v.string()), stopped: v.optional(v.string()) }),
  ),
  failures: v.array(
    v.object({
      violated: v.pipe(texts, v.minLength(1, 'at least one property')),
      ways: texts,
      causes: texts,
      indices: v.pipe(v.string(), v.regex(/^\d+( \d+)*$/, 'integers separated by spaces')),
    }),
  ),
  examined: v.array(
    v.object({ index: count, property: v.string(), stage, runs: count, runsByPurpose, finding: v.optional(finding) }),
  ),
});

/** Groups the schedules that failed in the same way. */
export const groupFailures = (failures: readonly FailedSchedule[]): readonly FailureGroup[] =>
  [...Map.groupBy(failures, ({ violated, ways, causes }) => JSON.stringify([violated, ways, causes])).values()].map(
    (alike) => {
      const { index: _, ...first } = alike[0] as FailedSchedule;
      return { ...first, indices: alike.map(({ index }) => index).join(' ') };
    },
  );

/** Returns the failures in schedule order. */
export const failuresIn = ({ failures }: ShardRecord): readonly FailedSchedule[] =>
  failures
    .flatMap(({ indices, ...like }) => indices.split(' ').map((index) => ({ index: Number(index), ...like })))
    .sort((a, b) => a.index - b.index);

export const joinedRecords = (a: ShardRecord, b: ShardRecord): ShardRecord => ({
  ...a,
  failures: [...a.failures, ...b.failures],
  examined: [...a.examined, ...b.examined],
  code: a.code?.baseline === undefined ? (b.code ?? a.code) : a.code,
  uses: { ...a.uses, ...b.uses },
  experiments: joinedLogs(a.experiments, b.experiments),
});
