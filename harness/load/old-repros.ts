/**
 * An exact replay belongs to the release that wrote the repro. In another release the same faults can miss the bug, so
 * a pass says something only if the user has changed the system.
 */
import { basename } from 'node:path';
import { LOCK_FILES } from '../../programs/os/base/host-paths.ts';
import { isDigest } from '../../reports/views/versions.ts';
import { canonicalJson, readParams, VERSION, type Repro } from '../../sim/index.ts';
import type { LoadedScenario } from './loaded-scenario.ts';
import { changedUses, type Uses } from './uses.ts';

export const isOldFailure = ({ status, engine }: Repro): boolean => status === 'violated' && engine !== VERSION;

/**
 * Returns whether a scenario is certainly that of a repro, apart from the files that its runs load. `given` overrides
 * parameters of the repro. The scenario object of a test has no digest, so it counts as changed.
 */
export function hasSameScenario(one: LoadedScenario, repro: Repro, given: Repro['params']): boolean {
  const { scenario, code, folder } = one;
  if (folder !== undefined || scenario.name !== repro.scenario || code !== repro.code) return false;
  const valuesOf = (params: Repro['params']): string => canonicalJson(readParams(scenario.params, params));
  return valuesOf(repro.params) === valuesOf({ ...repro.params, ...given });
}

const filesIn = (uses: Uses = {}): Uses =>
  Object.fromEntries(
    Object.entries(uses).filter(([name, value]) => isDigest(value) && !LOCK_FILES.includes(basename(name))),
  );

/** Lock files and the versions of Node and of servers are left out, because an upgrade changes them without fixing anything. */
export const hasSameFiles = (repro: Repro, uses: Uses | undefined): boolean =>
  changedUses(filesIn(repro.uses), filesIn(uses)).length === 0;
