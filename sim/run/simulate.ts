/**
 * One simulation: it builds the world, plays the faults and the events, and evaluates the checks.
 *
 * Invariants:
 * 1. The result depends only on the plan. Each simulation builds its own world, and cleans it up even after an error.
 * 2. Every check has begun before the first node boots, so none misses an event.
 * 3. A check holds only if the run has reached its end. After an exception, it is violated or undecided.
 * 4. A result or an error leaves this file with its secrets masked.
 */
import { declaredLength, runLength } from '../base/run-seed.ts';
import { ConfigError } from '../base/errors.ts';
import { guarded } from '../base/guarded.ts';
import { oneOf } from '../base/one-of.ts';
import type { Micros } from '../base/time.ts';
import { assertionsIn } from '../check/core/assertions.ts';
import { CheckRunner, type RunSpan } from '../check/core/check-runner.ts';
import { applicableChecks, checksUnder, skippedChecks } from '../check/core/applicability.ts';
import type { Check, FaultlessRun } from '../check/core/check.ts';
import { unobservedIn } from '../check/core/default-checks.ts';
import { notEvaluated, withDefaultFields } from '../check/core/not-evaluated.ts';
import type { Verdict } from '../check/core/verdict.ts';
import { validateChecks } from '../check/core/validation.ts';
import { applyVerdictRules } from './verdict-rules.ts';
import { faultOutcome } from './outcomes.ts';
import { steadyStateRules } from '../check/steady-state/steady-state.ts';
import { runsInSearch } from './audit.ts';
import { Injector } from '../faults/inject/injector.ts';
import { healedAt, recoveryFrom, schedule, type FaultSchedule } from '../faults/core/schedule.ts';
import { limitsFrom, type Limits } from '../kernel/limits.ts';
import { injectable, isStatedByStep, type Resolved } from './resolve-steps.ts';
import { RequiredRecovery } from './required-recovery.ts';
import { HistoryReaders } from './history-readers.ts';
import { readParams } from './params.ts';
import type { RunResult } from './result.ts';
import { evidenceGaps } from './evidence-gaps.ts';
import { hasListedFaults, originOf } from './own-faults.ts';
import type { Scenario } from './scenario.ts';
import { Trace } from '../trace/trace.ts';
import type { World } from '../world/world.ts';
import { varyTiming, worldOf } from './world-of.ts';
import { DirectedRun } from '../world/directed/directed-run.ts';
import { watchGenerators } from '../random/generator-watcher.ts';
import { withActorWarnings } from './warnings.ts';
import { keepAborted } from './aborted-run.ts';
import { beginActionLog, type ActionLog } from './lasting-state.ts';
import { hangGuardOf } from './hangs/hang-guard.ts';
import { conclude, statusOf, type Finished } from './conclude.ts';
import type { Fault } from '../faults/core/fault.ts';
import { baselineRun, reviewed, rerunOf, type Run } from './rerun.ts';
import type { RunOptions } from './run-options.ts';
import { confirmResult } from './continuation.ts';
import { play } from './play.ts';

export interface Plan {
  readonly scenario: Scenario;
  readonly options: RunOptions;
  /** The times of the faults that wait for a step. */
  readonly resolved?: Resolved;
  /** Set if operations that are pending at the end are known to hang, so that a longer run must describe them. */
  readonly hasHang?: true;
}

export interface Simulation {
  readonly plan: Plan;
  readonly world: World;
  /** Absent if the history was missed, if the faults are only `stated`, or if the run `hasHang`. */
  readonly result?: RunResult;
  /** The faults, if some of them wait for a step and the plan has not resolved them. No event has been handled then. */
  readonly stated?: FaultSchedule;
  readonly hasHang?: true;
  /** Set by a run with async nodes that may be repeated to find lasting state. */
  readonly log?: ActionLog | undefined;
}

/** `run` makes the further runs that checks ask for. It is a parameter, because it calls this function. */
export function simulate(plan: Plan, run: Run): Simulation {
  const { scenario, options } = plan;
  const { seed, record = false, history = 'keep' } = options;
  if (typeof seed !== 'string' || seed === '') throw new ConfigError('seed', seed, 'a non-empty string');
  oneOf(history, ['keep', 'auto'], 'history');
  const limits = limitsFrom({ ...scenario.limits, ...options.limits });
  const params = readParams(scenario.params, options.params);
  const { end, duration } = guarded('duration', () => runLength(seed, scenario.duration(params)));
  const trace = record === false ? undefined : new Trace(record === true ? {} : record);
  const world = worldOf(options, trace, limits);
  const directed = options.director && new DirectedRun(world, options.director);
  const setup: Setup = { params, end, duration, limits, trace, directed, run };
  try {
    const simulation = watchGenerators(directed?.draws, () => buildAndPlay(plan, world, setup));
    simulation.log?.end(world);
    if (!world.mayContinue) return simulation;
    const guard = hangGuardOf(world, { scenario, seed, params, limits });
    return confirmResult(world, limits, guard) ? simulation : { plan, world, hasHang: true };
  } catch (error) {
    if (world.history.isMissed) return { plan, world };
    throw world.mask?.(error) ?? error;
  } finally {
    for (const cleanUp of world.cleanUps.splice(0).reverse()) cleanUp();
  }
}

interface Setup {
  readonly params: Readonly<Record<string, unknown>>;
  readonly end: Micros;
  /** The length of the workload. */
  readonly duration: Micros;
  readonly limits: Limits;
  readonly trace: Trace | undefined;
  readonly directed: DirectedRun | undefined;
  readonly run: Run;
}

/** An observer would see the events after the end. */
const mayContinue = ({ hasHang, options }: Plan, { steps, guards }: World): boolean =>
  !hasHang && options.reruns !== false && steps === undefined && guards.asyncObserver === undefined;

function buildAndPlay(plan: Plan, world: World, setup: Setup): Simulation {
  const { scenario, options, resolved: known } = plan;
  const { params, end, duration, limits, trace, directed, run } = setup;
  const { redraw } = options;

  // Build the world.
  world.freedoms.duration = declaredLength(options.seed, end);
  const built = guarded('build', () => scenario.build({ world, params, duration }));
  const context = { ...(built as object), params, duration };

  // Plan the faults. Those that wait for a step need a pilot run first.
  const ownFaults = (): readonly Fault[] => guarded('faults', () => scenario.faults(context));
  const planned = known?.faults ?? schedule(options.faults ?? ownFaults());
  if (known === undefined && planned.some(isStatedByStep)) return { plan, world, stated: planned };
  const isInspected = trace !== undefined || options.director !== undefined;
  world.mayContinue = !isInspected && mayContinue(plan, world) && planned.every(({ at }) => at < end);
  // A director serves only one run.
  const log = directed === undefined ? beginActionLog(scenario, world, planned.length > 0) : undefined;
  const origin = originOf(planned, options, ownFaults);
  const injector = new Injector(world, injectable(planned));
  const healed = healedAt(planned, end);

  // Begin the checks and the audits.
  const given = guarded('checks', () => scenario.checks(context));
  const declared = validateChecks(given, `scenario ${scenario.name}: checks`);
  const recovery = new RequiredRecovery(scenario, world, checksUnder(declared, world.conditions), healed, end);
  const checks = applicableChecks(recovery.checks, planned.length > 0);
  const steady = guarded('steadyState', () => scenario.steadyState?.(context));
  varyTiming(world, options, declared);
  const isComplete = !world.isScreening && world.skippedReruns === undefined;
  const isAsStated = isComplete && (planned.length === 0 || origin.hasOwnFaults());
  const rules = steadyStateRules(steady, isAsStated ? world.exceptions : undefined);
  const board = new CheckRunner(world, spanOf(planned, end, options.owedFrom), checks, rules);
  const audits = guarded('audits', () =>
    (scenario.audits?.(context) ?? [])
      .filter((audit) => !world.isScreening || runsInSearch(audit))
      .map((audit) => audit.begin(board.view)),
  );
  const readers = new HistoryReaders(world, board.view);
  const isHistoryRead = isInspected || checks.some(({ needsHistory }) => needsHistory !== false);
  if (options.history === 'auto' && !isHistoryRead) world.history.allowDropping();

  // Play the events.
  if (redraw !== undefined) world.at(redraw.at, { fire: () => world.redraw(redraw.salt) });
  world.finalChecks = board;
  const withholds = options.operations !== undefined;
  const guard = hangGuardOf(world, { scenario, seed: options.seed, params, limits });
  const { engine, thrown } = play(world, injector, { end, limits, directed, withholds, guard });

  // Evaluate the run, or the part of it before an exception.
  const order = directed?.order;
  const played = { params, planned, injector, healed, recovery, readers, ...origin, engine, order, trace };
  const ended = { ...played, audits, declared, checks, board, known, run };
  if (thrown === undefined) return { plan, world, log, result: evaluate(scenario, world, options, ended) };
  // A mistake can be the cause of the exception.
  world.guards.rejectMistakes();
  if (!world.isScreening)
    keepAborted(thrown, scenario, world, (own) => evaluateAborted(scenario, world, options, ended, own));
  throw thrown;
}

/** A run that has handled its last event. */
interface Ended extends Omit<Finished, 'faults' | 'verdicts' | 'notApplicable'> {
  readonly checks: readonly Check[];
  readonly known?: Resolved | undefined;
  readonly run: Run;
}

/** Finishes the checks of a run, and returns its result. */
export function evaluate(scenario: Scenario, world: World, options: RunOptions, ended: Ended): RunResult {
  const { planned, injector, recovery, readers, isBaseline, engine, declared, checks, board, known, run } = ended;

  // Finish the checks.
  world.history.close();
  world.guards.host?.end();
  const requests = readers.totals();
  const faults = planned.map((fault) => faultOutcome(fault, injector, world, known?.timings.get(fault.id)));
  const withoutFaults = (): FaultlessRun | undefined => baselineRun(scenario, options, planned.length > 0, run);
  const evaluated = board.finish(faults, withoutFaults);
  const asserted = assertionsIn(world);

  // Apply the rules that can change a verdict. Some of them repeat the run.
  const finished = { scenario, params: ended.params, checks, faults: planned, end: engine.reached };
  const rerun = rerunOf({ ...finished, healedAt: board.view.healedAt }, options, run);
  const isListed = hasListedFaults(scenario, options, ended.hasOwnFaults);
  const { verdicts, applicable } = applyVerdictRules(evaluated, {
    world,
    board,
    declared,
    checks,
    recovery,
    params: ended.params,
    requests,
    events: engine.events,
    isBaseline,
    firstFaultAt: planned[0]?.at,
    lateFaults: planned.filter(({ at, after }) => at >= engine.reached && after === undefined).map(({ id }) => id),
    missedSteps: known?.missed,
    assertions: asserted.verdicts,
    withoutFaults,
    isListed,
    review: (given) => (isListed ? given : reviewed(given, finished, { world, view: board.view, readers }, rerun)),
    rerun,
    allowsReruns: options.reruns !== false,
  });
  if (world.nodes.length === 0 && verdicts.length > 0 && statusOf(verdicts) === 'held') {
    const expected = 'a call of world.node or asyncNodes, because the checks have nothing to observe';
    throw new ConfigError(`scenario ${scenario.name}: build`, 'a world without nodes', expected);
  }

  // Find the gaps in the evidence of a pass.
  const notApplicable = [...skippedChecks(declared, applicable), ...asserted.unmet, ...unobservedIn(world)];
  // Only a search has a review. Its own run examines the fields for all its schedules.
  const examines = options.reruns !== false && (isListed || scenario.review === undefined);
  const listed = applicableChecks(declared, planned.length > 0);
  const evidence = { world, view: board.view, declared: listed, planned, faults, isListed };
  const diagnostics = [
    ...evidenceGaps({ ...evidence, rerun: examines ? rerun : undefined }, verdicts),
    ...recovery.diagnostics(verdicts, { ...evidence, readers, rerun }),
  ];

  // Assemble the result.
  const concluded = { ...ended, faults, notApplicable, verdicts, diagnostics };
  const result = conclude(scenario, world, options, concluded);
  const warned = withActorWarnings(result, world);
  if (world.isScreening && showsNoText(warned)) return warned;
  return world.mask?.(warned) ?? warned;
}

/** A search takes only counts from such a result. */
const showsNoText = ({ status, diagnostics, actorWarnings, sessions, routeWarnings }: RunResult): boolean =>
  status === 'held' && diagnostics.length === 0 && (actorWarnings ?? sessions ?? routeWarnings) === undefined;

export function spanOf(planned: FaultSchedule, end: Micros, owedFrom?: Micros): RunSpan {
  const healed = healedAt(planned, end);
  return {
    end,
    healedAt: healed === undefined ? undefined : (owedFrom ?? healed),
    recoveryFrom: recoveryFrom(planned, end),
    firstFaultAt: planned[0]?.at,
    faults: planned.map((fault) => ({ at: fault.at, until: fault.at + (fault.for ?? end), fault })),
  };
}

/** Returns the result of a run that an exception has ended. No check can hold for a part of a run. */
function evaluateAborted(scenario: Scenario, world: World, options: RunOptions, ended: Ended, own: Verdict): RunResult {
  const { planned, injector, checks, board, known } = ended;
  world.history.close();
  const violated = board.violationsSoFar();
  const others = checks.map(({ name, id = name, kind }) => {
    const open = notEvaluated({ name, kind }, 'an exception ended the run', 'inconclusive');
    return withDefaultFields({ ...(violated.find(({ check }) => check === name) ?? open), id });
  });
  const faults = planned.map((fault) => faultOutcome(fault, injector, world, known?.timings.get(fault.id)));
  const aborted = { faults, verdicts: [own, ...others], notApplicable: [], audits: [], isAborted: true };
  // An aborted run has no audits.
  return conclude(scenario, world, options, { ...ended, ...aborted });
}
