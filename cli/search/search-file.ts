/** Search files: the summary of a search or of a shard of it, as it is written, read and merged. */
import * as v from 'valibot';
import {
  ConfigError,
  mergeSummaries,
  parseRepro,
  SEARCH_SCHEMA_VERSION,
  type Finding,
  type Repro,
  type SearchSummary,
} from '../../sim/index.ts';
import { recordOf } from '../../sim/base/record-schema.ts';
import { safe } from '../html/file-names.ts';
import { movedSource } from '../load/scenario-source.ts';
import type { DeterminismReport } from './determinism-guard.ts';
import { count, coverage, divergence, finding } from './search-schema.ts';
import { joinedRecords, shardRecord, type ShardRecord } from './shard-record.ts';

export interface SearchFile extends SearchSummary {
  /** Which shards are in it; one that is whole is shard 1 of 1. */
  readonly parts: readonly Part[];
  /** Name of its files without their endings, and parameters that are not as by default, as typed. Version 0.1.0 wrote neither. */
  readonly name?: string;
  readonly changed?: Readonly<Record<string, string>>;
  /** The user's scenario file, when it is not a bundled one: relative to the search file; and as it was named. */
  readonly file?: string | undefined;
  readonly given?: string | undefined;
  /** Failures that nobody looked into, because the search was ended. */
  readonly unexamined: number;
  readonly determinism?: DeterminismReport;
  /** Of shards, as long as others are to come. Version 0.1.0 wrote none. */
  readonly record?: ShardRecord;
}

interface Part {
  readonly number: number;
  readonly of: number;
  /** Schedules that it was to run; absent: as many as its time allowed, or nobody knows. */
  readonly planned?: number | undefined;
  /** It was ended before it had done what it was to do. */
  readonly interrupted?: boolean | undefined;
}

/** Name of a search's files without their endings. */
export const nameIn = ({ name, scenario, seed }: SearchFile): string => name ?? `${scenario}-${safe(seed)}`;

const schema = v.looseObject({
  schemaVersion: v.literal(SEARCH_SCHEMA_VERSION),
  version: v.string(),
  scenario: v.pipe(v.string(), v.regex(/^[a-z0-9-]+$/, 'a name of a scenario')),
  question: v.string(),
  seed: v.pipe(v.string(), v.minLength(1, 'a non-empty text')),
  profile: v.string(),
  params: recordOf(v.unknown()),
  ...{ schedules: count, held: count, violated: count, undecided: count, broke: count },
  unjudged: v.optional(count, 0),
  ...{ virtualTime: count, events: count, extraRuns: count },
  findings: v.array(finding),
  notReproduced: v.array(count),
  coverage,
  reach: recordOf(v.array(v.string())),
  restrictions: v.optional(
    v.object({
      unclaimedProfiles: v.array(v.string()),
      removedFaults: recordOf(v.array(v.string())),
      exemptRoles: recordOf(v.array(v.string())),
      removedReleaseEffects: v.array(v.string()),
      sparedNodes: v.array(v.string()),
      keepsNodesUp: v.boolean(),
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
  name: v.optional(v.pipe(v.string(), v.regex(/^[\w.-]+$/, 'a name of files'))),
  changed: v.optional(recordOf(v.string())),
  file: v.optional(v.string()),
  given: v.optional(v.string()),
  unexamined: count,
  determinism: v.optional(v.object({ checked: count, diverged: v.array(v.object({ index: count, divergence })) })),
  record: v.optional(shardRecord),
});

/** Throws ConfigError naming the field. */
export function parseSearchFile(value: unknown, where: string): SearchFile {
  const parsed = v.safeParse(schema, value);
  if (!parsed.success) {
    const issue = parsed.issues[0];
    const path = v.getDotPath(issue);
    const field = path === null ? where : `${where}: ${path}`;
    throw new ConfigError(field, issue.path?.at(-1)?.value ?? issue.input, expectedBy(issue));
  }
  checkParts(parsed.output.parts, where);
  const { findings, record } = parsed.output;
  for (const [i, { repro }] of findings.entries()) {
    if (repro !== undefined) parseRepro(repro, `${where}: findings.${i}.repro`);
  }
  for (const [i, { finding: found }] of (record?.examined ?? []).entries()) {
    if (found?.repro !== undefined) parseRepro(found.repro, `${where}: record.examined.${i}.finding.repro`);
  }
  return parsed.output as unknown as SearchFile;
}

/** In our words: a message that a field was given, or else what valibot says that it is. */
function expectedBy({ type, expected, message, received }: v.BaseIssue<unknown>): string {
  if (type.endsWith('object') && received === 'undefined' && expected?.startsWith('"') === true)
    return 'it to be there';
  const isOurs = !message.startsWith('Invalid ');
  if (isOurs) return message;
  return NAMES[expected ?? ''] ?? expected ?? message;
}

const NAMES: Readonly<Record<string, string>> = {
  string: 'a text',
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
    if (of !== first?.of) throw wrong(`shards of ${first?.of}, as the others are`);
    if (parts.findIndex((part) => part.number === number) < i) throw wrong('each shard once');
  }
}

/** A search file with the repros of its findings changed. */
export function withRepros(file: SearchFile, change: (repro: Repro) => Repro): SearchFile {
  const changed = (finding: Finding): Finding =>
    finding.repro === undefined ? finding : { ...finding, repro: change(finding.repro) };
  const { findings, record } = file;
  const whole = { ...file, findings: findings.map(changed) };
  if (record === undefined) return whole;
  const examined = record.examined.map((one) =>
    one.finding === undefined ? one : { ...one, finding: changed(one.finding) },
  );
  return { ...whole, record: { ...record, examined } };
}

/** A search file of the folder `from`, as it has to be in the folder `to`. */
export const movedSearchFile = (file: SearchFile, from: string, to: string): SearchFile =>
  withRepros(movedSource(file, from, to), (repro) => movedSource(repro, from, to));

/** Shards of one search in one file. Throws ConfigError when they are of different searches, or share a shard. */
export function mergeSearchFiles(a: SearchFile, b: SearchFile): SearchFile {
  for (const part of b.parts) {
    for (const { number, of } of a.parts) {
      if (part.of !== of)
        throw new ConfigError('shard', `${part.number}/${part.of}`, `shards of ${of}, as the others are`);
      if (part.number === number) throw new ConfigError('shard', `${number}/${of}`, 'each shard once');
    }
  }
  const checks = [a.determinism, b.determinism].filter((one) => one !== undefined);
  const determinism = {
    checked: checks.reduce((sum, { checked }) => sum + checked, 0),
    diverged: checks.flatMap(({ diverged }) => diverged).sort((x, y) => x.index - y.index),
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
