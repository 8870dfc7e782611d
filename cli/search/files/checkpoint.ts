/**
 * The state from which `--resume` continues a search: its totals, every failure, and every complete investigation.
 * Grouping those failures again gives the findings of an uninterrupted search.
 */
import { existsSync } from 'node:fs';
import * as v from 'valibot';
import { canonicalJson, ConfigError } from '../../../sim/index.ts';
import { recordOf } from '../../../sim/base/record-schema.ts';
import { haveSameEntries } from '../../../sim/search/known/known-finding.ts';
import { Exit, ExitCode } from '../../host/exit-codes.ts';
import { readJson, writeAtomically } from '../../../harness/host/files.ts';
import type { Terminal } from '../../host/terminal.ts';
import { exitIfLost } from '../../host/lost-runs.ts';
import { conflictingUses } from '../../../harness/load/uses.ts';
import { codeOf, differences, differencesText } from '../base/code-digest.ts';
import type { ResultFiles } from '../../../harness/search/result-files.ts';
import { parseSearchFile, type SearchFile } from '../../../harness/search/search-file.ts';
import { shareOf, type SearchPlan } from '../../../harness/search/search-plan.ts';
import { count, evidence, runsByPurpose } from '../../../harness/search/search-schema.ts';
import type { ShardRecord, Code } from '../../../harness/search/shard-record.ts';
import type { Workers } from '../base/workers.ts';

export interface SearchState {
  readonly record: ShardRecord;
  /** The index and number of events of a few schedules that together use every file in `record.uses`. */
  readonly probes: readonly (readonly [index: number, events: number])[];
  /** The digests of the last schedules, for the determinism check. */
  readonly digests: readonly string[];
  /** The indices of the schedules that killed or hung their worker. */
  readonly lost: readonly number[];
  /** Whether the search was to stop early after a failure. */
  readonly stopsEarly?: boolean;
}

export type Checkpoint = SearchFile & SearchState & { readonly reports?: ResultFiles['reports'] };

const state = v.object({
  record: v.object({ code: v.object({}) }),
  probes: v.array(v.tuple([count, count])),
  digests: v.array(v.string()),
  lost: v.array(count),
  stopsEarly: v.optional(v.boolean()),
  reports: v.optional(recordOf(v.object({ page: v.string(), evidence, runs: v.optional(count), runsByPurpose }))),
});

class ChangedSearch extends Exit {
  readonly changes: string;

  constructor(changes: string) {
    super(
      ExitCode.usage,
      `cannot resume, because the search has changed: ${changes}. Omit --resume to start from the beginning`,
    );
    this.changes = changes;
  }
}

/** @throws Exit if there is a name. */
export function rejectChanges(names: readonly string[]): void {
  if (names.length > 0) throw new ChangedSearch(differencesText(names));
}

/** Leaves out the findings, which follow from the investigations in the record. */
export function writeCheckpoint(
  path: string,
  file: SearchFile,
  { record, ...rest }: SearchState,
  code: Code,
  reports: ResultFiles['reports'],
): void {
  const whole: Checkpoint = { ...file, findings: [], ...rest, record: { ...record, code }, reports };
  writeAtomically(path, JSON.stringify(whole));
}

/** @throws ConfigError or Exit if the file is missing or invalid, or belongs to other code or settings. */
export function readCheckpoint(path: string, plan: SearchPlan): Checkpoint {
  if (!existsSync(path))
    throw new Exit(
      ExitCode.usage,
      `cannot resume, because ${path} does not exist. Use the --seed, --profile, --strategy, --param, --shard and --out of the earlier search`,
    );
  const json = readJson(path, 'checkpoint');
  parseSearchFile(json, path);
  if (!v.is(state, json)) throw new ConfigError('checkpoint', path, 'a checkpoint that orrery search has written');
  // The parser's copy has another field order, which would show in the search file.
  const checkpoint = json as unknown as Checkpoint;
  const { minimiseRuns, futures, code, sequences = [] } = checkpoint.record;
  rejectChanges([
    ...(checkpoint.seed === plan.seed ? [] : [`--seed (was ${checkpoint.seed})`]),
    ...(minimiseRuns === plan.minimiseRuns ? [] : ['--budget or --no-shrink']),
    ...(futures === plan.futures ? [] : [`--futures (was ${futures})`]),
    ...(canonicalJson(sequences) === canonicalJson(plan.sequences ?? []) ? [] : ['request sequences']),
    ...(haveSameEntries(checkpoint.known, plan.known) ? [] : ['known findings']),
    ...(code === undefined ? [] : differences(code, plan.code ?? codeOf(plan.one))),
  ]);
  return checkpoint;
}

/** A fleet resumes a search that was cut off without `--resume`. Returns undefined if it starts from the beginning. */
export async function resumeIfCutOff(
  path: string,
  search: { readonly plan: SearchPlan; resume(checkpoint: Checkpoint): Promise<void> },
  { err }: Terminal,
): Promise<Checkpoint | undefined> {
  if (!existsSync(path)) return undefined;
  const { plan } = search;
  try {
    const earlier = readCheckpoint(path, plan);
    const fits = earlier.schedules <= shareOf(plan.shard, plan.schedules);
    if (earlier.parts[0]?.interrupted !== true || !fits) return undefined;
    await search.resume(earlier);
    err(`resuming from ${path}`);
    return earlier;
  } catch (error) {
    if (!(error instanceof ChangedSearch || error instanceof ConfigError)) throw error;
    const cause = error instanceof ChangedSearch ? `is of another search (${error.changes})` : 'cannot be read';
    err(`${path} ${cause}; starting from the beginning`);
    return undefined;
  }
}

/**
 * Repeats the probes, because only a run shows which files and servers its programs use.
 * @throws Exit if any of them has changed.
 */
export async function verifyProbes(
  { probes, record, scenario }: Checkpoint,
  workers: Workers,
  limit: number,
): Promise<void> {
  if (probes.length === 0) return;
  const indices = probes.map(([index]) => index);
  const { outcomes, uses } = await workers
    .schedules(indices, true, () => limit)
    .catch((error: unknown) => {
      throw exitIfLost(error, scenario);
    });
  rejectChanges(conflictingUses(record.uses, uses));
  const diverged = probes.find(([, events], i) => outcomes[i]?.events !== events);
  if (diverged !== undefined) rejectChanges([`events in schedule ${diverged[0]}`]);
}
