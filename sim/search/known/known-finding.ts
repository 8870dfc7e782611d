/** Known findings: the failures that a team has accepted, so that a search fails only for other ones. */
import { ConfigError } from '../../base/errors.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { hint } from '../../base/nearest.ts';
import { isRecord } from '../../base/objects.ts';
import { oneLine } from '../../base/text.ts';
import type { AcceptedWarning } from '../../base/diagnostics/warning.ts';
import { EXPERIMENT_CHECKS } from '../../world/clients/experiment.ts';
import { parseFaultPattern } from './fault-pattern.ts';

/** Identifies a finding in a way that does not depend on the seed, on shrinking or on source lines. */
export interface FindingIdentity {
  /** The title or id of the violated check. */
  readonly check: string;
  /**
   * The kind of violation, as the search prints it.
   * @defaultValue Any kind.
   */
  readonly violation?: string;
  /**
   * For the finding of an experiment, the tables, columns and keys that may differ, such as `accounts.balance`.
   * @defaultValue Any data.
   */
  readonly data?: readonly string[];
  /**
   * The faults that the failure needs together, such as `crash on db`. An empty list stands for a failure that also
   * occurs without any fault.
   * @defaultValue The failure is accepted whatever causes it.
   */
  readonly faults?: readonly string[];
}

/** An accepted finding. */
export interface KnownFinding extends FindingIdentity {
  /** The name of the scenario. */
  readonly scenario: string;
  /** Why the finding is accepted. */
  readonly reason: string;
}

/** The known findings of a search's scenario, and how often they occurred. */
export interface KnownSummary {
  /** The file that lists them. */
  readonly file?: string;
  /** The number of schedules that had known findings and no other failure. */
  readonly schedules: number;
  readonly entries: readonly (KnownFinding & {
    /** The number of schedules with the finding. */
    readonly count: number;
    /** Set if an experiment has shown it. */
    readonly inExperiment?: true;
    /** If the entry names no data, program or error: everything that it has accepted, as the entries that do. */
    readonly matched?: readonly FindingIdentity[];
    /** Set if one of its faults names a place that the scenario does not have with the search's parameters. */
    readonly warning?: string;
    /** A sign that the entry is misspelt, if it did not occur. */
    readonly mismatch?: string;
  })[];
  /** The number of entries for other scenarios, and the name among those that may be a misspelling of this one. */
  readonly ignored?: { readonly count: number; readonly similar?: string };
}

/** The `violation` of a check that does not say how it was violated. */
const UNCLASSIFIED = 'unclassified';

/** Returns the `violation` for a kind of violation. It is one line, so that it survives an editor. */
export const violationName = (way: string): string => oneLine(way).replace(/^: /, '') || UNCLASSIFIED;

/** `names` are the title and the id of the violated check, and `ways` the current and former names of its violation. */
export const isAbout = (
  { check, violation }: FindingIdentity,
  names: readonly string[],
  ...ways: readonly string[]
): boolean =>
  names.some((name) => oneLine(name) === oneLine(check)) &&
  (violation === undefined || ways.some((way) => violationName(violation) === violationName(way)));

/** Returns the fields that determine what an entry accepts. */
export const identityOf = ({ check, violation, data, faults }: FindingIdentity): FindingIdentity => ({
  check,
  ...(violation !== undefined && { violation }),
  ...(data && { data }),
  ...(faults && { faults }),
});

/** Returns a key that is equal for entries that accept the same findings. */
export const identityKey = (entry: FindingIdentity): string =>
  canonicalJson({
    ...identityOf(entry),
    ...(entry.data && { data: entry.data.toSorted() }),
    ...(entry.faults && { faults: entry.faults.toSorted() }),
  });

/** Returns the distinct identities, in an order that does not depend on the given one. */
export const distinctIdentities = (all: readonly FindingIdentity[]): FindingIdentity[] =>
  [...new Map(all.map((one) => [identityKey(one), one]))].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one);

const TEXTS = {
  scenario: "the name of a scenario as in the search's first line, such as shop",
  check: 'the name of a check',
  violation: 'the kind of violation that the search prints; omit the key to accept every kind',
  warning: 'the code of a warning, such as lost-work',
  subject: 'the subject of the warning as `orrery search FILE --strict` prints it, such as db',
  cause: 'the cause of the warning as `orrery search FILE --strict` prints it; omit the key to accept every cause',
  reason: 'the reason why this finding is accepted, such as a link to its ticket',
};
const KEYS = ['scenario', 'check', 'violation', 'data', 'faults', 'reason'];

/** Checks the keys and the scenario of an entry, and returns a function that reads its strings. */
function textsOf(value: unknown, where: string, keys: readonly string[]): (key: keyof typeof TEXTS) => string {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new ConfigError(where, value, `an entry with the keys ${keys.join(', ')}`);
  const given = value as Readonly<Record<string, unknown>>;
  const unknown = Object.keys(given).find((key) => !keys.includes(key));
  if (unknown !== undefined)
    throw new ConfigError(where, unknown, `one of the keys ${keys.join(', ')}${hint(unknown, keys)}`);
  const text = (key: keyof typeof TEXTS): string => {
    const part = given[key];
    if (typeof part === 'string' && (part.trim() !== '' || key === 'subject')) return part.trim();
    const advice = typeof part === 'number' || typeof part === 'boolean' ? ', as a string in quotes' : '';
    throw new ConfigError(`${where}: ${key}`, part, TEXTS[key] + advice);
  };
  // A file name would silently match no search.
  if (!/^[a-z0-9-]+$/.test(text('scenario')))
    throw new ConfigError(`${where}: scenario`, given['scenario'], TEXTS.scenario);
  return text;
}

export interface KnownWarning extends AcceptedWarning {
  readonly scenario: string;
}

export const isKnownWarning = (entry: unknown): boolean =>
  isRecord(entry) && ('warning' in entry || 'subject' in entry);

/** @throws ConfigError if the entry is invalid. */
export function parseKnownWarning(value: unknown, where: string): KnownWarning {
  const text = textsOf(value, where, ['scenario', 'warning', 'subject', 'cause', 'reason']);
  return {
    scenario: text('scenario'),
    code: text('warning'),
    subject: text('subject'),
    ...('cause' in (value as object) && { cause: text('cause') }),
    reason: text('reason'),
  };
}

function parseEntry(value: unknown, where: string): KnownFinding {
  const text = textsOf(value, where, KEYS);
  const { violation, data, faults } = value as Readonly<Record<string, unknown>>;
  return {
    scenario: text('scenario'),
    check: text('check'),
    ...(violation !== undefined && { violation: text('violation') }),
    ...(data !== undefined && { data: parseData(data, text('check'), `${where}: data`) }),
    ...(faults !== undefined && { faults: parseFaults(faults, `${where}: faults`) }),
    reason: text('reason'),
  };
}

function parseData(value: unknown, check: string, field: string): string[] {
  const checks: readonly string[] = Object.values(EXPERIMENT_CHECKS);
  if (!checks.includes(oneLine(check)))
    throw new ConfigError(field, value, `no such key, because only these checks compare data: ${checks.join('; ')}`);
  if (Array.isArray(value) && value.every((name) => typeof name === 'string')) return value;
  throw new ConfigError(field, value, 'a list of strings as the search prints it, such as [accounts.balance]');
}

function parseFaults(value: unknown, field: string): string[] {
  if (!Array.isArray(value))
    throw new ConfigError(field, value, 'a list such as [crash on db], or [] for a failure that needs no fault');
  for (const pattern of value) parseFaultPattern(pattern, field);
  return (value as string[]).map((pattern) => pattern.trim().replaceAll(/\s+/g, ' '));
}

/**
 * Validates a list of known findings. `placeOf` names an entry in errors.
 * @throws ConfigError if it is invalid.
 */
export function parseKnownFindings(
  value: unknown,
  where: string,
  placeOf = (i: number): string => `${where}[${i}]`,
): KnownFinding[] {
  if (!Array.isArray(value)) throw new ConfigError(where, value, 'a list of entries, as a search prints them');
  return value.map((entry, i) => parseEntry(entry, placeOf(i)));
}

/** Returns whether two searches have accepted the same findings. Their reasons may differ. */
export const haveSameEntries = (a: KnownSummary | undefined, b: KnownSummary | undefined): boolean =>
  (a?.entries ?? []).map(identityKey).join() === (b?.entries ?? []).map(identityKey).join();

/** Adds the occurrences of `b`, which has the same entries. */
export const addOccurrences = (a: KnownSummary, b: KnownSummary | undefined): KnownSummary => ({
  ...a,
  schedules: a.schedules + (b?.schedules ?? 0),
  entries: a.entries.map((entry, i) => {
    const matched = distinctIdentities([...(entry.matched ?? []), ...(b?.entries[i]?.matched ?? [])]);
    return { ...entry, count: entry.count + (b?.entries[i]?.count ?? 0), ...(matched.length > 0 && { matched }) };
  }),
});
