/**
 * Stores the entries of orrery.known.yaml that accept the warning `host-async` as a comment in the scenario's bundle, so that
 * every thread and every machine of a search gets them.
 */
import { ConfigError, type Scenario } from '../../sim/internal.ts';
import { findKnownFile } from '../../harness/load/known-path.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { acceptingCallbacks, acceptsCallback } from '../../harness/load/accepted-callbacks.ts';

type Entry = readonly [scenario: string, subject: string];

const MARK = '\n//# orreryAccepted=';
const SOURCE_MAP = '\n//# sourceMappingURL=';
const COMMENT = /\n\/\/# orreryAccepted=(.*)/;

/** Adds the comment for the scenario in `file`. */
export async function withAcceptedComment(bundle: string, file: string): Promise<string> {
  const end = bundle.lastIndexOf(SOURCE_MAP);
  const entries = end < 0 || findKnownFile(file) === undefined ? [] : await entriesFor(file);
  return entries.length === 0 ? bundle : bundle.slice(0, end) + MARK + JSON.stringify(entries) + bundle.slice(end);
}

async function entriesFor(file: string): Promise<readonly Entry[]> {
  const { readKnownFile } = await import('../../harness/load/known-file.ts');
  try {
    const all = readKnownFile(file)?.warnings ?? [];
    return all.filter(acceptsCallback).map((one) => [one.scenario, one.subject]);
  } catch (error) {
    // The commands that use the file report its mistakes.
    if (error instanceof ConfigError) return [];
    throw error;
  }
}

export const withoutAcceptedComment = (bundle: string): string => bundle.replace(COMMENT, '');

const unaccepted = new WeakMap<Scenario, Scenario>();

/** Returns a scenario whose runs accept the callbacks that the bundle's comment lists for it. */
export function accepting(scenario: Scenario, bundle: string): Scenario {
  const entries = JSON.parse(COMMENT.exec(bundle)?.[1] ?? '[]') as readonly Entry[];
  const subjects = entries.flatMap(([name, subject]) => (name === scenario.name ? subject : []));
  if (subjects.length === 0) return scenario;
  const accepted = acceptingCallbacks(scenario, subjects);
  unaccepted.set(accepted, scenario);
  return accepted;
}

/** Returns the scenario as if there were no file of known findings. */
export function withoutAccepted(one: LoadedScenario): LoadedScenario {
  const scenario = unaccepted.get(one.scenario);
  return scenario === undefined ? one : { ...one, scenario, bundle: withoutAcceptedComment(one.bundle ?? '') };
}
