/** Compares a run with the repro that it comes from. A pass alone need not show a fix. */
import { printable } from '../../explain/base/printable.ts';
import { unmetPrecondition } from '../../sim/check/core/not-evaluated.ts';
import type { Repro, RunResult } from '../../sim/index.ts';
import { matchesRoute, type RouteSummary } from '../../sim/run/session-summary.ts';
import { EXPERIMENT_CHECKS } from '../../sim/world/clients/experiment.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { hasSameFiles, hasSameScenario, isOldFailure } from '../../harness/load/old-repros.ts';
import type { RunEntry } from '../../reports/index.ts';
import { oldReproWarning, unchangedCodeText } from '../../reports/model/old-repros.ts';
import type { KeptRepro } from './kept-repro.ts';
import { changedUses } from '../../harness/load/uses.ts';

const NO_SUCH_ROUTE = [404, 405, 410, 501];

function missedRoutes({ sessions = [] }: RunResult, { exercised, sequences = [] }: Repro): string[] {
  const routes = sessions.flatMap((load) => load.routes);
  const isNeeded = ({ route, status = 0, isWrite }: RouteSummary): boolean => {
    const isReplayed = sequences.some((one) => (one.steps.length === 0 ? isWrite : matchesRoute(route, one.route)));
    if (exercised === undefined) return isReplayed;
    // A fix may reject the request that crashed the program, but its route must still exist.
    return exercised.routes.includes(route) || (isReplayed && NO_SUCH_ROUTE.includes(status));
  };
  const failing = routes.filter((one) => one.sent > 0 && one.succeeded === 0 && isNeeded(one));
  const absent = (exercised?.routes ?? []).filter((name) => routes.every(({ route }) => route !== name));
  return [
    ...failing.map(({ route, reason }) => `${route} never succeeded (${reason})`),
    ...absent.map((route) => `${route} was not sent`),
  ];
}

/** If the repro does not say which faults had an effect, at least one must have. */
function missedFaults({ faults }: RunResult, { exercised }: Repro): string[] {
  const idle = faults.filter(({ effects }) => effects === 0);
  return idle
    .filter(({ id }) => exercised?.faults.includes(id) ?? idle.length === faults.length)
    .map(({ id, text }) => `fault ${id} (${text}) had no effect`);
}

function undecided(result: RunResult, message: string): RunResult {
  const verdict = unmetPrecondition('the repro', 'still applies', 'stale-repro', message);
  return {
    ...result,
    status: 'undecided',
    verdicts: [verdict, ...result.verdicts],
    expectation: { ...result.expectation, met: false, why: `undecided: ${verdict.check}` },
  };
}

/** Makes a passing run of programs undecided if it has missed what the failure did. An experiment checks that itself. */
export function undecidedIfStale(result: RunResult, repro: Repro): RunResult {
  if (result.status !== 'held' || repro.status !== 'violated' || repro.experiment !== undefined) return result;
  if (repro.uses === undefined) return result;
  const missed = [...missedRoutes(result, repro), ...missedFaults(result, repro)];
  if (missed.length === 0) return result;
  const advice = 'Search again, and replace or delete the repro';
  return undecided(result, `${missed.join('; ')}, so this run does not show that the bug is fixed. ${advice}`);
}

/** Returns the flag of the search that can find a repro's failure again. Only a plain search plans new experiments. */
function searchFlagFor({ order, experiment, violated }: Repro): '--order' | '--from' | undefined {
  if (order !== undefined) return '--order';
  const needsExperiment = Object.values(EXPERIMENT_CHECKS).some((check) => violated.includes(check));
  return needsExperiment && experiment === undefined ? undefined : '--from';
}

/**
 * Returns the result of a run that has the faults of a repro, and overrides its parameters with `given`. If the repro
 * is from another release, a pass needs changed code and a search of its neighbours.
 */
export function comparedWithRepro(
  run: RunResult,
  one: LoadedScenario,
  { path, repro, neighboursHold }: KeptRepro,
  given: Repro['params'] = {},
): Pick<RunEntry, 'result' | 'needsNeighbours'> {
  if (run.status !== 'held' || !isOldFailure(repro)) return { result: undecidedIfStale(run, repro) };
  if (hasSameScenario(one, repro, given) && hasSameFiles(repro, run.uses))
    return { result: undecided(run, unchangedCodeText(path, repro.engine)) };
  if (neighboursHold)
    return { result: { ...run, diagnostics: [...run.diagnostics, oldReproWarning(path, repro.engine)] } };
  const flag = searchFlagFor(repro);
  const advice = flag === undefined ? 'Search again' : `Search again with ${flag}`;
  const result = undecided(run, `Orrery ${repro.engine} wrote ${path}, so its pass alone shows no fix. ${advice}`);
  return flag === '--from' ? { result, needsNeighbours: true } : { result };
}

/** Another release may bundle or parse the same files differently, so its digest of the code proves no change. */
function codeChange(repro: Repro, code: string | undefined, { digest, version }: RunResult): string[] {
  if (repro.code === undefined || code === undefined || repro.code === code) return [];
  const change = 'the scenario’s code has changed since the repro was written';
  if (repro.engine === version) return [change];
  return digest === repro.digest ? [] : [printable(`${change}, or Orrery ${repro.engine} read it differently`)];
}

/** Returns the lines that say what has changed since a repro was written. `code` is the digest of the scenario. */
export function changeLines(repro: Repro, code: string | undefined, result: RunResult): string[] {
  const changed = changedUses(repro.uses, result.uses);
  return [
    ...codeChange(repro, code, result),
    ...(changed.length > 0 ? [printable(`changed since the repro was written: ${changed.join(', ')}`)] : []),
  ];
}
