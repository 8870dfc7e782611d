/**
 * Stores the entries of orrery.known.yaml that accept a diagnostic as a comment in the scenario's bundle, so that every thread
 * and every machine of a search gets them.
 */
import { warningKey } from '../../sim/base/diagnostics/warning.ts';
import { ConfigError, type Scenario } from '../../sim/internal.ts';
import { withBundledNames } from '../../sim/migration/index.ts';
import { acceptingKeys } from '../../harness/load/accepting.ts';
import { findKnownFile } from '../../harness/load/known-path.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';

type Entry = readonly [scenario: string, key: string];

const MARK = '\n//# orreryAccepted=';
const SOURCE_MAP = '\n//# sourceMappingURL=';
const COMMENT = /\n\/\/# orreryAccepted=(.*)/;

/** Adds the comment for the scenario in `file`. A source map must stay last. */
export async function withAcceptedComment(bundle: string, file: string): Promise<string> {
  const entries = await entriesFor(file);
  if (entries.length === 0) return bundle;
  const end = bundle.includes(SOURCE_MAP) ? bundle.lastIndexOf(SOURCE_MAP) : bundle.length;
  return bundle.slice(0, end) + MARK + JSON.stringify(entries) + bundle.slice(end);
}

/** A bundled scenario has no file. */
async function entriesFor(file: string | undefined): Promise<readonly Entry[]> {
  if (findKnownFile(file) === undefined) return [];
  const { readKnownFile } = await import('../../harness/load/known-file.ts');
  try {
    const all = readKnownFile(file)?.warnings ?? [];
    return (file === undefined ? withBundledNames(all) : all).map((one) => [one.scenario, warningKey(one)]);
  } catch (error) {
    // The commands that use the file report its mistakes.
    if (error instanceof ConfigError) return [];
    throw error;
  }
}

export const withoutAcceptedComment = (bundle: string): string => bundle.replace(COMMENT, '');

const unaccepted = new WeakMap<Scenario, Scenario>();

function acceptingEntries(scenario: Scenario, entries: readonly Entry[]): Scenario {
  const keys = entries.flatMap(([name, key]) => (name === scenario.name ? key : []));
  if (keys.length === 0) return scenario;
  const accepted = acceptingKeys(scenario, keys);
  unaccepted.set(accepted, scenario);
  return accepted;
}

/** Returns a scenario whose runs accept the diagnostics that the bundle's comment lists for it. */
export const accepting = (scenario: Scenario, bundle: string): Scenario =>
  acceptingEntries(scenario, JSON.parse(COMMENT.exec(bundle)?.[1] ?? '[]') as readonly Entry[]);

/** Bundled scenarios have no bundle, so each thread reads the file of the working directory. */
export async function acceptingBundled(all: readonly LoadedScenario[]): Promise<readonly LoadedScenario[]> {
  const entries = await entriesFor(undefined);
  return all.map(({ scenario }) => ({ scenario: acceptingEntries(scenario, entries) }));
}

/** Returns the scenario as if there were no file of known findings. */
export function withoutAccepted(one: LoadedScenario): LoadedScenario {
  const scenario = unaccepted.get(one.scenario);
  if (scenario === undefined) return one;
  return { ...one, scenario, ...(one.bundle !== undefined && { bundle: withoutAcceptedComment(one.bundle) }) };
}
