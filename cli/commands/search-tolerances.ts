/** `orrery search --tolerances`: measures the clock skew, drift, pause and message delay at which a check fails. */
import { join } from 'node:path';
import { counted } from '../../explain/base/quantity.ts';
import { checkWritable } from '../../harness/host/files.ts';
import { requireInteger } from '../../harness/host/parse-values.ts';
import { planOf, searchName } from '../../harness/search/plan-search.ts';
import { ResultFiles } from '../../harness/search/result-files.ts';
import type { SearchFile } from '../../harness/search/search-file.ts';
import type { SearchPlan } from '../../harness/search/search-plan.ts';
import { searchFileOf } from '../../harness/search/search-results.ts';
import { distinctWarnings } from '../../sim/base/diagnostics/warning.ts';
import { unlessInvalid } from '../../sim/base/errors.ts';
import { scenarioWarnings } from '../../sim/run/warnings.ts';
import { spacesOf } from '../../sim/search/repros/neighbourhood.ts';
import { subjectOf } from '../../sim/search/results/tally.ts';
import { ToleranceSearch } from '../../sim/search/tolerances.ts';
import type { SearchArguments } from '../args/search-options.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import type { Terminal } from '../host/terminal.ts';
import { exitIfLost } from '../host/lost-runs.ts';
import { knownSetting, settingOf } from '../search/base/search-task.ts';
import { handleSignals } from '../search/coordinator/interruptible.ts';
import { withProgress } from '../search/coordinator/progress.ts';
import { SearchPool } from '../search/coordinator/search-pool.ts';
import { ToleranceRun } from '../search/coordinator/tolerance-run.ts';
import { warningPolicyOf } from '../search/files/warning-policy.ts';
import { deliverSearch, type Outputs } from '../search/output/report-search.ts';

const DEFAULT_SCHEDULES = 200;
/** The default of `--budget`. It keeps shrinking cheaper than one search. */
const DEFAULT_BUDGET = 60;

/** @throws Exit if an option would have no effect on the measurement. */
export function rejectOtherSearches(args: SearchArguments): void {
  const given: readonly (readonly [option: string, isGiven: unknown, reason: string])[] = [
    ['order', args.order, 'the measurement searches fault schedules'],
    ['from', args.from, 'the measurement generates its own schedules'],
    ['strategy', args.strategy, 'the measurement uses the default strategy'],
    ['shard', args.shard !== '1/1', 'each of its searches depends on the previous one'],
    ['fleet', args.fleet, 'the measurement runs on one machine'],
    ['resume', args.resume, 'the measurement has no checkpoint'],
    ['time', args.time !== undefined, 'use --schedules to set the size of each search'],
    ['bail', args.bail, 'each of its searches already stops at the first failure'],
    ['futures', args.futures !== 0, 'use it in an ordinary search'],
    ['check-determinism', args.checkDeterminism, 'use it in an ordinary search'],
  ];
  for (const [option, isGiven, reason] of given)
    if (isGiven) throw new Exit(ExitCode.usage, `--${option} cannot be combined with --tolerances: ${reason}`);
  requireInteger('--schedules', args.schedules ?? DEFAULT_SCHEDULES);
}

/** `built` has the thread that has built the scenario. */
export async function measureTolerances(
  args: SearchArguments & Pick<Outputs, 'reporters'>,
  loaded: Pick<SearchPlan, 'one' | 'params' | 'limit'>,
  built: SearchPool,
  terminal: Terminal,
): Promise<ExitCode> {
  const { out, pages, reporters, verbose, schedules = DEFAULT_SCHEDULES, budget = DEFAULT_BUDGET } = args;
  const plan = planOf({ ...args, schedules, budget }, loaded);
  const { one, seed, params, profiles, strategy, jobs, known, limit } = plan;
  const { scenario } = one;
  const subject = subjectOf(scenario, seed, params, profiles, strategy);
  const policy = await warningPolicyOf(one, args);
  checkWritable(out, '--out');
  const size = `${counted(schedules, 'schedule')} per search`;
  terminal.err(
    [`seed ${seed}`, scenario.name, 'tolerances', size, ...(verbose ? [counted(jobs, 'worker')] : [])].join(' · '),
  );
  const names = profiles.map(({ name }) => name);
  const setting = settingOf(one, { seed, params, profiles: names, strategy, ...knownSetting(known) });
  const pool = new SearchPool(setting, jobs, built);
  let restoreSignals: (() => void) | undefined;
  try {
    const readers = await pool.wallReaders(() => limit);
    const space = spacesOf(scenario, { seed, params, profiles, strategy }).spaceAt(0);
    const search = new ToleranceSearch(space, { ...plan, subject, readsWallClock: readers.nodes.length > 0 });
    const run = new ToleranceRun(search, pool, limit);
    restoreSignals = handleSignals(run, terminal, args.superseded);
    const name = `${searchName(plan)}-tolerances`;
    const files = new ResultFiles(join(out, `${name}.search.json`), one);
    const soFar = (isOver: boolean): SearchFile => ({
      ...searchFileOf({ summary: search.summary, isOver, isExhausted: true, unexamined: 0 }, plan, out),
      name,
    });
    // If a file cannot be written, the last attempt reports that, after the results.
    const measure = (): Promise<void> => run.run(() => unlessInvalid(() => files.write(soFar(false))));
    const broken = await withProgress(run, terminal, args, measure).catch((error: unknown) => ({ error }));
    if (broken && search.tally.schedules === 0) throw broken.error;
    const notices = distinctWarnings([...scenarioWarnings(scenario, params), ...run.warnings]);
    const outputs = { files, one, pages, policy, notices, reporters, verbose, warm: { pool, limit: Infinity } };
    const exitCode = await deliverSearch(soFar(!broken && !run.interrupted), outputs, terminal);
    if (broken) throw broken.error;
    return run.interrupted ? ExitCode.interrupted : exitCode;
  } catch (error) {
    throw exitIfLost(error, scenario.name);
  } finally {
    restoreSignals?.();
    await pool.end();
  }
}
