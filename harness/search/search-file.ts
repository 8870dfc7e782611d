/** Reads, validates and merges search files, which hold the summary of a search or a shard. */
import * as v from 'valibot';
import {
  ConfigError,
  mergeSummaries,
  parseRepro,
  SEARCH_SCHEMA_VERSION,
  type Finding,
  type Repro,
  type SearchSummary,
  type Divergence,
} from '../../sim/index.ts';
import { recordOf } from '../../sim/base/record-schema.ts';
import { migrateRepro, migrateSearchFile } from '../../sim/migration/index.ts';
import { SEARCH_STRATEGIES } from '../../sim/search/strategies/strategy.ts';
import { safeFileName } from '../pages/file-names.ts';
import { movedSource } from '../load/source-fields.ts';
import {
  count,
  coverage,
  divergence,
  experimentSummary,
  finding,
  knownSummary,
  runsByPurpose,
  timingBounds,
  tolerances,
} from './search-schema.ts';
import { joinedRecords, shardRecord, type ShardRecord } from './shard-record.ts';

export interface SearchFile extends SearchSummary {
  /** The shards that the file covers. An unsharded search is shard 1 of 1. */
  readonly parts: readonly Part[];
  /**
   * The base name of the search's files. `changed` holds the non-default parameters as typed. Files from version 0.1.0
   * have neither.
   */
  readonly name?: string;
  readonly changed?: Readonly<Record<string, string>>;
  /**
   * The path of the user's scenario file, relative to the search file. `given` is the path as typed. Both are absent
   * for a bundled scenario.
   */
  readonly file?: string | undefined;
  readonly given?: string | undefined;
  /** The number of failures that were not investigated because the search stopped. */
  readonly unexamined: number;
  readonly determinism?: DeterminismReport;
  /** The data for merging, kept until all shards are merged. Files from version 0.1.0 do not have it. */
  readonly record?: ShardRecord;
}

export interface DeterminismReport {
  readonly checked: number;
  readonly diverged: readonly { readonly index: number; readonly divergence: Divergence }[];
  /** The host APIs that the scenario's programs accessed, with source locations. It is absent if there were none. */
  readonly reached?: readonly string[];
}

interface Part {
  readonly number: number;
  readonly of: number;
  /** The planned number of schedules. It is absent if the search was limited only by time, or the number is unknown. */
  readonly planned?: number | undefined;
  /** Whether the shard stopped before it was complete. */
  readonly interrupted?: boolean | undefined;
}

/** Returns the base name of a search's files. */
export const nameIn = ({ name, scenario, seed }: SearchFile): string => name ?? `${scenario}-${safeFileName(seed)}`;

const schema = v.looseObject({
  schemaVersion: v.literal(SEARCH_SCHEMA_VERSION),
  version: v.string(),
  scenario: v.pipe(v.string(), v.regex(/^[a-z0-9-]+$/, 'a scenario name')),
  question: v.string(),
  seed: v.pipe(v.string(), v.minLength(1, 'a non-empty string')),
  profile: v.string(),
  strategy: v.optional(v.picklist(SEARCH_STRATEGIES, `one of ${SEARCH_STRATEGIES.join(', ')}`), 'random'),
  from: v.optional(v.array(v.string())),
  oldRepros: v.optional(v.array(v.object({ path: v.string(), release: v.string(), hasSameCode: v.boolean() }))),
  params: recordOf(v.unknown()),
  schedules: count,
  held: count,
  violated: count,
  undecided: count,
  broke: count,
  unjudged: v.optional(count, 0),
  virtualTime: count,
  events: count,
  extraRuns: count,
  scheduleReruns: v.optional(count),
  runsByPurpose,
  stoppedEarly: v.optional(v.literal(true)),
  reachedEventLimit: v.optional(v.literal(true)),
  sinceNewFailure: v.optional(v.object({ schedules: count, events: count })),
  findings: v.array(finding),
  known: v.optional(knownSummary),
  experiments: v.optional(experimentSummary),
  tolerances: v.optional(tolerances),
  notReproduced: v.array(count),
  coverage,
  reach: recordOf(v.array(v.string())),
  components: v.optional(recordOf(v.array(v.string()))),
  componentLabels: v.optional(recordOf(v.string())),
  componentReach: v.optional(recordOf(v.array(v.string()))),
  isExercise: v.optional(v.literal(true)),
  restrictions: v.optional(
    v.object({
      unclaimedProfiles: v.array(v.string()),
      removedFaults: recordOf(v.array(v.string())),
      exemptRoles: recordOf(v.array(v.string())),
      removedReleaseEffects: v.array(v.string()),
      sparedNodes: v.array(v.string()),
      keepsNodesUp: v.boolean(),
      sparesClients: v.optional(v.literal(true)),
      onlyKinds: v.optional(v.array(v.string())),
      timing: v.optional(timingBounds),
    }),
  ),
  gaps: v.object({
    cells: v.array(v.object({ family: v.string(), role: v.string(), phase: v.string() })),
    sometimes: v.array(v.string()),
  }),
  parts: v.pipe(
    v.array(v.object({ number: count, of: count, planned: v.optional(count), interrupted: v.optional(v.boolean()) })),
    v.minLength(1, 'at least one shard'),
  ),
  name: v.optional(v.pipe(v.string(), v.regex(/^[\w.-]+$/, 'a file name'))),
  changed: v.optional(recordOf(v.string())),
  file: v.optional(v.string()),
  given: v.optional(v.string()),
  unexamined: count,
  determinism: v.optional(
    v.object({
      checked: count,
      diverged: v.array(v.object({ index: count, divergence })),
      reached: v.optional(v.array(v.string())),
    }),
  ),
  record: v.optional(shardRecord),
});

/**
 * Migrates and validates a search file.
 * @throws ConfigError naming the invalid field.
 */
export function parseSearchFile(value: unknown, where: string): SearchFile {
  const parsed = v.safeParse(schema, migrateSearchFile(value));
  if (!parsed.success) {
    const issue = parsed.issues[0];
    const path = v.getDotPath(issue);
    const field = path === null ? where : `${where}: ${path}`;
    throw new ConfigError(field, issue.path?.at(-1)?.value ?? issue.input, expectedBy(issue));
  }
  checkParts(parsed.output.parts, where);
  const { findings, experiments, record } = parsed.output;
  const check = (repro: unknown, path: string): void => {
    if (repro !== undefined) parseRepro(repro, `${where}: ${path}.repro`);
  };
  for (const [i, { repro }] of findings.entries()) check(repro, `findings.${i}`);
  for (const [i, { repro }] of (experiments?.warnings ?? []).entries()) check(repro, `experiments.warnings.${i}`);
  for (const [i, one] of (record?.examined ?? []).entries()) check(one.finding?.repro, `record.examined.${i}.finding`);
  for (const [name, one] of Object.entries(record?.experiments?.runs ?? {}))
    check(one.finding?.repro, `record.experiments.runs.${name}.finding`);
  return withRepros(parsed.output as unknown as SearchFile, (repro) => migrateRepro(repro, true) as Repro);
}

/** Describes the expected value, using the schema's custom message or else valibot's type name. */
function expectedBy({ type, expected, message, received }: v.BaseIssue<unknown>): string {
  if (type.endsWith('object') && received === 'undefined' && expected?.startsWith('"') === true)
    return 'a value (the field is required)';
  const isOurs = !message.startsWith('Invalid ');
  if (isOurs) return message;
  return NAMES[expected ?? ''] ?? expected ?? message;
}

const NAMES: Readonly<Record<string, string>> = {
  string: 'a string',
  number: 'a number',
  boolean: 'true or false',
  Array: 'a list',
  Object: 'an object',
};

function checkParts(parts: SearchFile['parts'], where: string): void {
  const [first] = parts;
  for (const [i, { number, of }] of parts.entries()) {
    const wrong = (expected: string): ConfigError =>
      new ConfigError(`${where}: parts.${i}`, `${number}/${of}`, expected);
    if (number < 1 || number > of) throw wrong('i/n with 1 ≤ i ≤ n');
    if (of !== first?.of) throw wrong(`a shard count of ${first?.of}, like the other shards`);
    if (parts.findIndex((part) => part.number === number) < i) throw wrong('each shard only once');
  }
}

/** Returns a copy of the search file with `change` applied to every repro. */
export function withRepros(file: SearchFile, change: (repro: Repro) => Repro): SearchFile {
  const changed = (finding: Finding): Finding =>
    finding.repro === undefined ? finding : { ...finding, repro: change(finding.repro) };
  const inside = <T extends { readonly finding?: Finding }>(one: T): T =>
    one.finding === undefined ? one : { ...one, finding: changed(one.finding) };
  const { findings, experiments, record } = file;
  const whole = {
    ...file,
    findings: findings.map(changed),
    ...(experiments && { experiments: { ...experiments, warnings: experiments.warnings.map(changed) } }),
  };
  if (record === undefined) return whole;
  const { examined, experiments: log } = record;
  const runs = Object.fromEntries(Object.entries(log?.runs ?? {}).map(([name, one]) => [name, inside(one)]));
  return {
    ...whole,
    record: { ...record, examined: examined.map(inside), ...(log && { experiments: { ...log, runs } }) },
  };
}

/** Adjusts the paths in a search file that moves from the folder `from` to the folder `to`. */
export const movedSearchFile = (file: SearchFile, from: string, to: string): SearchFile =>
  withRepros(movedSource(file, from, to), (repro) => movedSource(repro, from, to));

/**
 * Merges the shards of one search.
 * @throws ConfigError if the files are from different searches or have a shard in common.
 */
export function mergeSearchFiles(a: SearchFile, b: SearchFile): SearchFile {
  for (const part of b.parts) {
    for (const { number, of } of a.parts) {
      if (part.of !== of)
        throw new ConfigError('shard', `${part.number}/${part.of}`, `a shard count of ${of}, like the other shards`);
      if (part.number === number) throw new ConfigError('shard', `${number}/${of}`, 'each shard only once');
    }
  }
  const checks = [a.determinism, b.determinism].filter((one) => one !== undefined);
  const reached = [...new Set(checks.flatMap((one) => one.reached ?? []))];
  const determinism = {
    checked: checks.reduce((sum, { checked }) => sum + checked, 0),
    diverged: checks.flatMap(({ diverged }) => diverged).sort((x, y) => x.index - y.index),
    ...(reached.length > 0 && { reached }),
  };
  const { record: _, ...rest } = mergeSummaries(a, b) as SearchFile;
  const record = a.record && b.record && joinedRecords(a.record, b.record);
  return {
    ...rest,
    parts: [...a.parts, ...b.parts].sort((x, y) => x.number - y.number),
    ...(a.file === undefined ? {} : { file: a.file }),
    ...(a.given === undefined ? {} : { given: a.given }),
    unexamined: a.unexamined + b.unexamined,
    ...(checks.length === 0 ? {} : { determinism }),
    ...(record === undefined ? {} : { record }),
  };
}
