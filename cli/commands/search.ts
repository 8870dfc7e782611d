/** `orrery search`: generates fault schedules to find failures, and shrinks each failure. */
import { dirname, join } from 'node:path';
import { printable } from '../../explain/base/printable.ts';
import { ruleOf } from '../../sim/base/diagnostics/diagnostic.ts';
import { reviewWarnings, type Warning, type WarningPolicy } from '../../sim/base/diagnostics/warning.ts';
import { ConfigError, readParams, type Finding } from '../../sim/index.ts';
import { scenarioWarnings } from '../../sim/run/warnings.ts';
import { durationText, ms } from '../../sim/base/time.ts';
import { asValidated } from '../../programs/os/base/validated.ts';
import { counted } from '../../explain/base/quantity.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { checkWritable } from '../../harness/host/files.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import { sourceFor } from '../../harness/load/source-fields.ts';
import { settingOf } from '../search/base/search-task.ts';
import { checkSample } from '../search/coordinator/determinism-guard.ts';
import { handleSignals } from '../search/coordinator/interruptible.ts';
import { withProgress } from '../search/coordinator/progress.ts';
import { withoutAccepted } from '../load/accepted-comment.ts';
import { warningPolicyOf } from '../search/files/warning-policy.ts';
import { publishEarly } from '../search/output/publish.ts';
import { deliverSearch, searchReporters, type Outputs } from '../search/output/report-search.ts';
import { nameIn, type SearchFile, type DeterminismReport } from '../../harness/search/search-file.ts';
import { readCheckpoint, resumeIfCutOff, writeCheckpoint, type Checkpoint } from '../search/files/checkpoint.ts';
import { earlyReporter } from '../search/output/early-report.ts';
import { codeOf } from '../search/base/code-digest.ts';
import type { Code } from '../../harness/search/shard-record.ts';
import { identifyCode } from '../search/coordinator/identify-code.ts';
import { knownFileText } from '../../reports/search/known-texts.ts';
import {
  canExperiment,
  DEFAULT_SCHEDULES,
  nothingToRun,
  planAround,
  planOf,
  schedulesFrom,
  searchName,
  skipsExperiments,
  lacksTargets,
  isExercise,
  rejectExercise,
  searchesWorkload,
} from '../../harness/search/plan-search.ts';
import { readSavedRepros } from '../../harness/search/saved-repros.ts';
import { MAX_WARNINGS } from '../../harness/search/run-observer.ts';
import { shareOf, type SavedRepro, type SearchPlan } from '../../harness/search/search-plan.ts';
import { runsPrograms, type LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { SearchRun, type Observer } from '../search/coordinator/search-run.ts';
import { ResultFiles, runCommand, type KeptFinding } from '../../harness/search/result-files.ts';
import type { Terminal } from '../host/terminal.ts';
import { SearchPool } from '../search/coordinator/search-pool.ts';
import { rejectOrderOptions } from '../args/parse-order.ts';
import type { SearchArguments } from '../args/search-options.ts';
import { measureTolerances, rejectOtherSearches } from './search-tolerances.ts';
import { searchEventOrders } from './search-orders.ts';
import { parseWallTime } from '../../harness/host/parse-values.ts';
import { oneScenario } from '../args/one-scenario.ts';
import { printSearchCaveats } from '../experiment/scenario-warnings.ts';
import type { PlanWithWorkers } from '../search/base/workers.ts';
import { AROUND_REPRO, lastFailure, retryFailure } from '../search/watch/last-failure.ts';
import { CALLER } from '../host/caller.ts';
import { optionName } from '../../harness/host/option-names.ts';
import { searchFileOf, type SearchEnd } from '../../harness/search/search-results.ts';

interface Arguments extends SearchArguments, Pick<Outputs, 'reporters' | 'onEnd'> {
  /** Set if the scenario is known to fail. A search that finds nothing then reports nothing, and runs this instead. */
  readonly insteadOfPass?: () => Promise<ExitCode>;
}

export async function searchScenario(
  options: SearchArguments,
  terminal: Terminal,
  reporters = searchReporters(options),
): Promise<ExitCode> {
  if (options.tolerances) rejectOtherSearches(options);
  if (options.from !== undefined) rejectOtherSources(options);
  // These searches have no checkpoint.
  const isShort = options.from !== undefined || CALLER.isForTest;
  const args: Arguments = { ...options, ...CALLER, reporters, ...(isShort && { resume: undefined }) };
  if (args.order !== undefined && args.fleet)
    throw new Exit(ExitCode.usage, '--fleet cannot be combined with --order: an order search runs on one machine');
  if (args.resume && args.order !== undefined)
    throw new Exit(
      ExitCode.usage,
      '--resume cannot be combined with --order: an order search has no checkpoint. Repeat it with more --runs or another --seed',
    );
  if (args.resume && args.seed === undefined)
    throw new Exit(ExitCode.usage, '--resume needs the --seed of the earlier search, which is in its first line');
  if (args.order !== undefined) return searchEventOrders(args, args.order, terminal, reporters);
  rejectOrderOptions(args);
  if (schedulesFrom(args) === 0 && skipsExperiments(args))
    throw nothingToRun(args, `${scheduleOptions(args).join(' and ')} skip them`);
  const found = await oneScenario(args.scenario);
  return searchLoaded(args.known === false ? withoutAccepted(found) : found, args, terminal);
}

const scheduleOptions = (args: Arguments): string[] => ['profile', 'strategy'].map((name) => optionName(args, name));

export async function searchLoaded(one: LoadedScenario, args: Arguments, terminal: Terminal): Promise<ExitCode> {
  const given = parseParamArguments(args.param ?? []);
  const params = readParams(one.scenario.params, given);
  const limit = parseWallTime('--timeout', args.timeout);
  const { compose } = one;
  if (args.tolerances && (compose || runsPrograms(one)))
    throw new Exit(
      ExitCode.usage,
      `--tolerances works for actors, async nodes and designs, but ${one.scenario.name} runs programs. Search it without the flag`,
    );
  if (args.tolerances) rejectExercise(one.scenario, '--tolerances', true);
  if (compose) terminal.err((await import('../compose/read-plan.ts')).planText(compose));
  const first = new SearchPool(settingOf(one, { seed: one.scenario.seed, params }), 1);
  try {
    // Planning builds the user's world on this thread, which has no watchdog.
    const isBuilt = one.bundle !== undefined && (await first.build(limit));
    const scenario = isBuilt && runsPrograms(one) ? asValidated(one.scenario) : one.scenario;
    const loaded = { one: { ...one, scenario }, params, limit };
    if (args.tolerances) return await measureTolerances(args, loaded, first, terminal);
    const last =
      args.watchedSince === undefined || args.from ? undefined : lastFailure(one, args, args.watchedSince, terminal);
    if (last !== undefined) return await searchAfterRetry(last, loaded, first, args, terminal);
    const from = args.from && readSavedRepros(args, loaded.one, given, terminal.err);
    const plan = from ? planAround(from, args, loaded) : planOf(args, loaded);
    if (skipsExperiments(args) && canExperiment(scenario, params))
      terminal.err(
        `experiments (races, partial writes, stale caches) are skipped with ${scheduleOptions(args).join(' or ')}`,
      );
    const explored =
      runsPrograms(one) &&
      (from === undefined || plan.hasExperiments === true) &&
      (await (await import('../search/coordinator/first-run.ts')).runFirst(plan, first, args.out, terminal));
    if (args.fleet) await first.end();
    const workersFor: PlanWithWorkers['workersFor'] = (setting) => new SearchPool(setting, plan.jobs, first);
    const exitCode = await searchFaults({ ...plan, ...explored, workersFor }, args, terminal);
    return exitCode ?? (await (args.insteadOfPass as () => Promise<ExitCode>)());
  } finally {
    await first.end();
  }
}

/** The search loads the scenario again, so that its result is that of a command without `--watch`. */
async function searchAfterRetry(
  last: SavedRepro,
  loaded: Pick<SearchPlan, 'one' | 'limit'>,
  built: SearchPool,
  args: Arguments,
  terminal: Terminal,
): Promise<ExitCode> {
  const stillFails = await retryFailure(last, loaded, built, args, terminal);
  if (args.superseded?.aborted) return ExitCode.interrupted;
  const plain = { ...args, watchedSince: undefined };
  const around = { ...plain, ...AROUND_REPRO, from: [last.path] };
  const insteadOfPass = (): Promise<ExitCode> => {
    terminal.err('these schedules have not failed, so the search returns to the last failure and its neighbours');
    return searchLoaded(loaded.one, around, terminal);
  };
  return searchLoaded(loaded.one, { ...plain, ...(stillFails && { insteadOfPass }) }, terminal);
}

/** @throws Exit if an option would choose other schedules, or distribute them. */
function rejectOtherSources({ order, profile, strategy, shard, fleet, resume }: SearchArguments): void {
  const given = { order, profile, strategy, shard: shard !== '1/1', fleet, resume };
  const [name] = Object.entries(given).find(([, value]) => value) ?? [];
  if (name !== undefined)
    throw new Exit(
      ExitCode.usage,
      `--${name} cannot be combined with --from, which is a short search on one machine with the repros' faults`,
    );
}

/** Returns undefined if `insteadOfPass` applies. */
async function searchFaults(
  given: PlanWithWorkers,
  args: Arguments,
  terminal: Terminal,
): Promise<ExitCode | undefined> {
  checkWritable(args.out, optionName(args, 'out'));
  const { pages, verbose, reporters, onEnd } = args;
  const path = join(args.out, fileName(given));
  const earlier = args.resume ? readCheckpoint(`${path}.checkpoint`, given) : undefined;
  const local = earlier === undefined ? given : extended(given, earlier, args);
  terminal.err(openingLine(local, args));
  if (earlier !== undefined) terminal.err(`resuming after ${counted(earlier.schedules, 'schedule')}`);
  const policy = await warningPolicyOf(local.one, args);
  printSearchCaveats(local.one.scenario, local.params, policy, terminal);
  const code = args.fleet || local.shard.of > 1 ? await identifyCode(local.one, local, local.limit) : undefined;
  const workersFor = args.fleet && code ? await fleetFor({ ...local, code }, args.jobs, terminal) : given.workersFor;
  const plan = { ...local, code, workersFor };
  const files = new ResultFiles(`${path}.search.json`, plan.one);
  const soFar = (): SearchFile => fileOf(search, plan, args.out, { isOver: false });
  const ownCode = code ?? codeOf(plan.one);
  const checkpoint = (file: SearchFile): void => {
    if (args.resume !== undefined) writeCheckpoint(`${path}.checkpoint`, file, search.state, ownCode, files.reports);
  };
  const notices = [...scenarioWarnings(plan.one.scenario, readParams(plan.one.scenario.params, plan.params))];
  const observer: Observer = {
    keep: () =>
      tryToSave(terminal, () => {
        const file = soFar();
        files.write(file);
        checkpoint(file);
      }),
    warn: warningPrinter(notices, policy, terminal),
    ...announcer(plan, { files, soFar, pages, verbose, warm: () => warmWorkers(search, plan) }, terminal),
  };
  const search: SearchRun = new SearchRun(plan, observer);
  const overrun = args.isForTest ? undefined : watchOverrun(search, plan, terminal);
  let restoreSignals: (() => void) | undefined;
  try {
    if (lacksTargets(plan, search.subject))
      throw new Exit(ExitCode.nothingMatched, `no fault in the profile ${namesOf(plan)} applies to ${args.scenario}`);
    if (earlier !== undefined) await search.resume(earlier);
    const resumed = earlier ?? (args.fleet ? await resumeIfCutOff(`${path}.checkpoint`, search, terminal) : undefined);
    Object.assign(files.reports, resumed?.reports);
    restoreSignals = handleSignals(search, terminal, args.superseded);
    const { determinism, broken } = await searchThrough(search, args, terminal);
    if (args.superseded?.aborted) return ExitCode.interrupted;
    const isOver = broken === undefined && !search.interrupted;
    if (isOver && args.insteadOfPass && search.summary.findings.length === 0) return undefined;
    const warm = broken === undefined ? warmWorkers(search, plan) : undefined;
    // Release the workers first, so that other searches can use them while the reports are written.
    if (warm === undefined) await search.end();
    const file = fileOf(search, plan, args.out, { determinism, isOver });
    if (broken === undefined) tryToSave(terminal, () => checkpoint(file));
    printEarlyEnd(search, plan, args, terminal);
    if (search.interrupted && file.findings.length > 0) terminal.err('the repros are saved; writing their reports');
    if (broken !== undefined && file.schedules + file.findings.length === 0) throw broken.error;
    const outputs = { files, warm, notices, policy, one: plan.one, pages, reporters, verbose, onEnd };
    const exitCode = await deliverSearch(file, outputs, terminal);
    if (broken !== undefined) throw broken.error;
    return search.interrupted ? ExitCode.interrupted : exitCode;
  } finally {
    restoreSignals?.();
    clearInterval(overrun);
    await search.end();
  }
}

interface Progress extends Pick<Outputs, 'files' | 'pages' | 'verbose'> {
  readonly soFar: () => SearchFile;
  readonly warm: () => Outputs['warm'];
}

/** Returns the part of the observer that reports failures while the search runs. */
function announcer(
  plan: SearchPlan,
  { files, pages, verbose = false, soFar, warm }: Progress,
  terminal: Terminal,
): Omit<Observer, 'warn' | 'keep'> {
  const { one } = plan;
  const save = (finding: Finding): KeptFinding => saveRepro(finding, soFar(), plan, files);
  const note = earlyReporter(terminal, verbose, (finding) => save(finding).replayCommand);
  return {
    expect: (failure) => files.reserve(searchName(plan), failure),
    note,
    async prove(finding) {
      note(finding);
      const workers = warm();
      if (workers !== undefined) await publishEarly(save(finding), files, { one, kind: pages }, workers);
    },
    lose: ({ index, seed, message }) =>
      terminal.err(`${one.scenario.name}, schedule ${index} (seed ${seed}): ${message}`),
  };
}

/**
 * Local workers have compiled the code and started the servers, which this thread would have to repeat. A recorded run of
 * models is known to end, and may take longer than the timeout of a plain one.
 */
const warmWorkers = ({ workers: pool }: SearchRun, { one, limit }: SearchPlan): Outputs['warm'] =>
  pool instanceof SearchPool ? { pool, limit: runsPrograms(one) ? limit : Infinity } : undefined;

/**
 * Returns the plan for a resumed search. If the default number of schedules has run, it adds that many again. A search that
 * has stopped early or at its limit of events continues to its end.
 */
function extended(plan: SearchPlan, earlier: Checkpoint, args: Arguments): SearchPlan {
  const { schedules: done, parts, unexamined, stoppedEarly } = earlier;
  let { schedules } = plan;
  const wasInterrupted = parts[0]?.interrupted === true;
  const isUnfinished =
    wasInterrupted || (stoppedEarly !== true && (done < schedules || earlier.violated + earlier.broke === 0));
  const stopsEarly = plan.stopsEarly === true && earlier.stopsEarly === true && isUnfinished;
  const least = wasInterrupted || unexamined > 0 ? done : done + 1;
  if (args.schedules === undefined) while (shareOf(plan.shard, schedules) < least) schedules += DEFAULT_SCHEDULES;
  const maxEvents = wasInterrupted && earlier.events < (plan.maxEvents ?? 0) ? plan.maxEvents : undefined;
  if (shareOf(plan.shard, schedules) >= done)
    return {
      ...plan,
      schedules,
      maxEvents,
      stopsEarly,
      countsEvents: (stopsEarly || plan.isTimed) && plan.countsEvents,
    };
  throw new ConfigError('--schedules', schedules, `a total that includes the ${done} schedules that have run`);
}

/** Prints why the search has left work undone, and how to continue it. */
function printEarlyEnd(
  search: SearchRun,
  plan: SearchPlan,
  { resume, superseded }: Arguments,
  { err }: Terminal,
): void {
  const { tally, planned, findings } = search.coordinator;
  const hasRest = tally.schedules < planned || findings.unexamined > 0;
  const isOutOfTime = search.isOutOfTime && hasRest;
  if (resume === undefined || !(search.interrupted || isOutOfTime || search.experiments.isOutOfTime)) return;
  const reached = isOutOfTime ? 'reached' : 'the experiments used up their share of';
  const reason = search.interrupted ? '' : `${reached} the ${timeLimitText(plan)} (--time); `;
  err(
    `${reason}to continue, repeat the command with --seed ${quoted(plan.seed)} --resume${superseded ? ' instead of --watch' : ''}`,
  );
}

const OVERRUN_POLL_MS = 250;

/** Prints a notice once shrinking has outlasted the time limit. */
function watchOverrun(search: SearchRun, plan: SearchPlan, { err }: Terminal): NodeJS.Timeout {
  const timer = setInterval(() => {
    if (!search.isOutOfTime || (search.progress.shrinking ?? 0) === 0) return;
    clearInterval(timer);
    const most = counted(2 * plan.minimiseRuns, 'run');
    const budget = `up to about ${most} per failure (twice --budget${plan.followsCost ? '; more if runs are cheap' : ''})`;
    err(
      `the ${timeLimitText(plan)} (--time) does not stop shrinking, which takes ${budget}; Ctrl-C keeps the smallest example so far`,
    );
  }, OVERRUN_POLL_MS);
  return timer;
}

const timeLimitText = ({ time = 0 }: SearchPlan): string =>
  `time limit ${time % 60_000 === 0 ? `${time / 60_000}m` : durationText(ms(time))}`;

/** Writes a repro. If that fails, the replay command has the unshrunk faults inline. */
function saveRepro(finding: Finding, file: SearchFile, { one }: SearchPlan, files: ResultFiles): KeptFinding {
  const repro = finding.repro && { ...finding.repro, ...sourceFor(one, dirname(files.path)) };
  try {
    return files.announce({ ...finding, ...(repro && { repro }) }, file);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const faults = JSON.stringify(finding.broken ? finding.schedule : finding.drawn);
    return {
      finding,
      base: files.reserve(nameIn(file), finding),
      replayCommand: runCommand(finding, faults, one, file),
    };
  }
}

/** Returns a function that prints each new warning at once, and adds it to `notices` for the reports. */
function warningPrinter(notices: Warning[], policy: WarningPolicy, { err }: Terminal): (warning: Warning) => void {
  const most = notices.length + MAX_WARNINGS;
  return ({ code, subject, message }) => {
    const isAdvice = ruleOf(code).severity === 'advice';
    if ((isAdvice && notices.length >= most) || notices.some((one) => one.message === message)) return;
    notices.push({ code, subject, message });
    if (isAdvice && reviewWarnings(notices.slice(-1), policy).warnings.length > 0)
      err(printable(`warning: ${message}`));
  };
}

/** Opens the fleet. Its code is loaded on demand. */
async function fleetFor(
  { one, code, limit }: SearchPlan & { readonly code: Code },
  most = Infinity,
  { err }: Terminal,
): Promise<PlanWithWorkers['workersFor']> {
  const { openFleet } = await import('../fleet/open-fleet.ts');
  return openFleet({ one, code, limit, most, notify: err });
}

/** A failed write is only a warning here; the final write reports it as an error. */
function tryToSave(terminal: Terminal, save: () => void): void {
  try {
    save();
  } catch (error) {
    terminal.err(`warning: could not save intermediate results: ${(error as Error).message}`);
  }
}

interface Outcome {
  readonly determinism?: DeterminismReport | undefined;
  /** The error that ended the search early. Earlier findings are still valid. */
  readonly broken?: { readonly error: unknown };
}

async function searchThrough(search: SearchRun, args: SearchArguments, terminal: Terminal): Promise<Outcome> {
  try {
    const determinism = await withProgress(search, terminal, args, async () => {
      await search.run();
      if (!args.checkDeterminism || search.interrupted) return undefined;
      terminal.err('repeating some of the schedules in a fresh worker');
      const report = await checkSample(search);
      for (const one of report?.reached ?? [])
        terminal.err(
          `warning: a program accesses the host outside the simulation, and no event waits for the result: ${one}`,
        );
      return report;
    });
    return { determinism };
  } catch (error) {
    return { broken: { error } };
  }
}

const namesOf = ({ profiles }: SearchPlan): string => profiles.map(({ name }) => name).join(', ');

function openingLine(plan: SearchPlan, { fleet, verbose }: SearchArguments): string {
  const { one, seed, strategy, schedules, shard, jobs, known, from } = plan;
  const parts = [
    `seed ${seed}`,
    one.scenario.name,
    ...(!verbose || searchesWorkload(plan) || from ? [] : [namesOf(plan)]),
    ...(from ? [`around ${counted(from.length, 'repro')}`] : []),
    ...(!verbose || from || isExercise(one.scenario) ? [] : [`strategy ${strategy}`]),
    ...(schedules === Infinity
      ? []
      : [`${plan.stopsEarly ? 'up to ' : ''}${schedules} ${schedules === 1 ? 'schedule' : 'schedules'}`]),
    ...(plan.time === undefined ? [] : [timeLimitText(plan)]),
    ...(shard.of === 1 ? [] : [`shard ${shard.number}/${shard.of}`]),
    ...(known === undefined ? [] : [knownFileText(known)]),
    ...(fleet ? ['fleet'] : []),
    ...(verbose && !fleet ? [`${jobs} ${jobs === 1 ? 'worker' : 'workers'}`] : []),
  ];
  return parts.join(' · ');
}

/** Returns the base file name. The shards of a search share its name, with a suffix for each shard. */
function fileName(plan: SearchPlan): string {
  const { number, of } = plan.shard;
  return `${searchName(plan)}${of === 1 ? '' : `-${number}of${of}`}`;
}

const fileOf = (
  { summary, coordinator, record, isExhausted, usedFiles }: SearchRun,
  plan: SearchPlan,
  folder: string,
  end: Pick<SearchEnd, 'determinism' | 'isOver'>,
): SearchFile =>
  searchFileOf(
    { ...end, summary, record, isExhausted, uses: usedFiles, unexamined: coordinator.findings.unexamined },
    plan,
    folder,
  );
