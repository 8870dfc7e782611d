/**
 * Runs a scenario once without faults before its search. A load that explores finds its request sequences in this run,
 * and a wrong set-up of a Compose project is reported at once and is not a finding.
 */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { preparedRowTexts } from '../../../sim/base/prepared-row.ts';
import { printable } from '../../../explain/base/printable.ts';
import { counted } from '../../../explain/base/quantity.ts';
import { truncatedList } from '../../../reports/search/brief-lists.ts';
import { sessionLines, sessionsHeadline } from '../../../reports/summary/sessions.ts';
import { isSetUpGap } from '../../../sim/check/core/set-up-problems.ts';
import { resolveLimits } from '../../../sim/faults/nemesis/limits.ts';
import { ConfigError, nemesisOf } from '../../../sim/index.ts';
import type { SessionSummary } from '../../../sim/run/session-summary.ts';
import { NO_COVERAGE } from '../../../sim/search/coverage/coverage.ts';
import { carrying } from '../../../sim/world/clients/request-sequence.ts';
import { nextStepLine, setUpProblemsOf, type FirstRun } from '../../compose/next-step.ts';
import { Exit, ExitCode } from '../../host/exit-codes.ts';
import { checkWritable, readText, writeAtomically } from '../../../harness/host/files.ts';
import type { Terminal } from '../../host/terminal.ts';
import { LostWorker } from '../../../harness/threads/watchdog.ts';
import type { SearchPlan } from '../../../harness/search/search-plan.ts';
import type { SearchPool } from './search-pool.ts';
import type { Baseline } from '../base/search-task.ts';
import { savedExploration, saveExploration, type Exploration } from '../files/exploration-file.ts';
import { isEdited, parseSequenceFile, sequenceFileText } from '../files/sequence-file.ts';
import { CALLER } from '../../host/caller.ts';
import { optionName } from '../../../harness/host/option-names.ts';

/** An exploration sends the requests of many schedules, so it may take this many times as long as one. */
const PATIENCE = 10;

/** Returns the lines to print. @throws Exit if the run of a Compose project reached nothing that a search could test. */
function reportOf(run: FirstRun, { one }: SearchPlan): string[] {
  const { verdicts, sessions = [], diagnostics } = run;
  const next = one.compose && nextStepLine(one.compose, run, dirname(one.file ?? ''));
  const problems = setUpProblemsOf(run).map(({ message }) => message);
  // If every request gets a server error, the set-up is the likely cause.
  const hasFinding = verdicts.some(
    ({ status, witness }) => status === 'violated' && witness?.facts?.['kind'] !== 'server error',
  );
  const isTested = hasFinding || sessions.some(({ mostReached }) => mostReached > 0);
  // The user decides from this line whether to wait for the search or to improve the load first.
  const headlines = isTested ? sessions.map((load) => printable(`Without faults, ${sessionsHeadline(load)}`)) : [];
  if (next === undefined) return headlines;
  if (problems.length === 0 || isTested) return [...headlines, next];
  const requests = sessionLines(sessions.filter((load) => load.sessions > 0));
  const lines = [
    ...problems,
    ...[...verdicts.filter(isSetUpGap), ...diagnostics].map(({ message }) => message),
    ...requests,
  ].map((line) => `  ${printable(line)}`);
  throw new Exit(
    ExitCode.undecided,
    ['nothing was searched, because the project does not work without faults', ...lines, next].join('\n'),
  );
}

/** Drops the advice on how to reach a route for which the user has written a sequence. */
function withoutFollowedAdvice(run: FirstRun, ownRoutes: readonly string[]): FirstRun {
  const { sessions = [], verdicts } = run;
  const isFollowed = (blocker: SessionSummary['blocker']): boolean =>
    ownRoutes.some((route) => route === blocker?.route);
  const isUnblocked = sessions.some(({ blocker }) => isFollowed(blocker));
  return {
    ...run,
    sessions: sessions.map(({ blocker, ...load }) => ({
      ...load,
      advice: load.advice.filter((text) => text !== blocker?.advice || !isFollowed(blocker)),
    })),
    verdicts: verdicts.filter(({ reason }) => !isUnblocked || reason !== 'only-errors'),
  };
}

function explorationOf(run: FirstRun, plan: SearchPlan): Exploration {
  const { seed } = plan.one.scenario;
  const gaps = run.verdicts
    .filter(isSetUpGap)
    .map(({ type, scope = '', message }) => ({ code: type, subject: scope, message }));
  const problems = [...(run.routeWarnings ?? []), ...gaps];
  const routeWarnings = problems.map((one) => ({ ...one, index: 0, isExplored: true as const, seed }));
  return {
    text: sequenceFileText(run.explored ?? []),
    discovered: run.explored?.[0]?.discovered,
    lines: reportOf(run, plan),
    coverage: { ...(run.sessions && { sessions: run.sessions }), ...(problems.length > 0 && { routeWarnings }) },
  };
}

/** @throws Exit if the run has not ended at `deadline`, which is a value of `performance.now()`. */
async function baselineOf(pool: SearchPool, limit: number, deadline = Infinity): Promise<Baseline> {
  const isLate = (): boolean => performance.now() >= deadline;
  try {
    return await pool.baseline(() => (isLate() ? 0 : limit), deadline - performance.now());
  } catch (error) {
    if (error instanceof LostWorker && isLate())
      throw new Exit(
        ExitCode.undecided,
        `no write was tested, because the exploration used up the time limit. Raise ${optionName(CALLER, 'time')}, or exclude operations from the load`,
      );
    // The search itself reports a run that is slow or hangs.
    if (error instanceof LostWorker) return {};
    throw error;
  }
}

/**
 * Returns what the search needs from the first run. `out` is the folder of its results.
 * @throws Exit if the run reached nothing that a search could test.
 */
export async function runFirst(
  plan: SearchPlan,
  pool: SearchPool,
  out: string,
  { err }: Terminal,
): Promise<Pick<SearchPlan, 'sequences' | 'explored' | 'timeSpent'>> {
  const { one, params, limit, time = Infinity } = plan;
  const { topology, limits } = nemesisOf(one.scenario, params);
  const loads = topology.nodes.filter(({ explores }) => explores).map(({ id }) => id);
  if (loads.length === 0) {
    const { run } = one.compose ? await baselineOf(pool, limit) : {};
    for (const line of run ? reportOf(run, plan) : []) err(line);
    return {};
  }
  checkWritable(out, optionName(CALLER, 'out'));
  const name = `${one.scenario.name}.sequences.yaml`;
  const committed = join(dirname(one.file ?? ''), name);
  const path = existsSync(committed) ? committed : join(out, name);
  const recordPath = join(out, `${one.scenario.name}.exploration`);
  const text = existsSync(path) ? readText(path, 'file of sequences') : undefined;
  const isUsers = text !== undefined && (isEdited(text) || resolve(path) !== resolve(out, name));
  const own = isUsers ? parseSequenceFile(text, path, loads) : [];
  if (own.length === 0 && isUsers)
    throw new ConfigError(path, text, 'at least one sequence; delete the file to explore again');
  const ownRoutes = own.map(({ route }) => route);
  const began = performance.now();
  let exploration = text === undefined ? undefined : savedExploration(recordPath, { one, params, ownRoutes });
  const isReused = exploration !== undefined;
  if (exploration === undefined) {
    const baseline = await baselineOf(pool, PATIENCE * limit, began + time);
    exploration = baseline.run && explorationOf(withoutFollowedAdvice(baseline.run, ownRoutes), plan);
    if (baseline.isCutShort === true)
      err(
        `The exploration has used its share of the time limit. Raise ${optionName(CALLER, 'time')} to reach more writes`,
      );
    else if (exploration !== undefined) saveExploration(recordPath, { one, params, ownRoutes }, exploration, baseline);
  }
  if (exploration !== undefined && !isUsers && (!isReused || text !== exploration.text))
    writeAtomically(path, exploration.text);
  const timeSpent = performance.now() - began;
  for (const line of exploration?.lines ?? []) err(printable(line));
  const added = parseSequenceFile(exploration?.text ?? '', recordPath, loads).filter(
    ({ route }) => !ownRoutes.includes(route),
  );
  const found = carrying(exploration, [...own, ...added]);
  if (found.length === 0) return { timeSpent };
  const origin = isUsers ? 'your' : isReused ? 'the saved' : 'the';
  err(printable(`Replaying ${origin} ${counted(own.length || added.length, 'request sequence')} in ${path}`));
  const withRows = found.filter((sequence) => preparedRowTexts({ sequences: sequence }).length > 0);
  if (withRows.length > 0)
    err(printable(`These need prepared rows: ${truncatedList(withRows.map(({ route }) => route))}`));
  if (isUsers && added.length > 0)
    err(
      printable(`Also testing the operations that the file lacks: ${truncatedList(added.map(({ route }) => route))}`),
    );
  const { begin: from, heal: until } = resolveLimits(limits, topology, false);
  return {
    timeSpent,
    sequences: found.map((sequence) => ({ ...sequence, from, until })),
    explored: { ...NO_COVERAGE, ...exploration?.coverage },
  };
}
