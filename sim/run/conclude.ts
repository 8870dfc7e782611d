/** Builds the result of a run whose checks have their verdicts. */
import { keepCost } from '../base/run-cost.ts';
import type { Diagnostic } from '../base/diagnostics/diagnostic.ts';
import { guarded } from '../base/guarded.ts';
import type { Micros } from '../base/time.ts';
import { asWarning } from '../base/diagnostics/warning.ts';
import { exerciseIn, routeWarningsIn } from '../check/core/default-checks.ts';
import type { CheckRunner } from '../check/core/check-runner.ts';
import type { Check } from '../check/core/check.ts';
import type { Verdict } from '../check/core/verdict.ts';
import { nodeOutcome, printedBy } from './outcomes.ts';
import type { Audit } from './audit.ts';
import { listComponents } from './components.ts';
import { compareExpectation } from './expectation-outcome.ts';
import type { Injector } from '../faults/inject/injector.ts';
import { scheduleJson, type FaultSchedule } from '../faults/core/schedule.ts';
import type { EngineStatistics } from '../kernel/engine.ts';
import type { RequiredRecovery } from './required-recovery.ts';
import type { HistoryReaders } from './history-readers.ts';
import { judge, withoutDoubtfulViolations } from './judge.ts';
import { RESULT_SCHEMA_VERSION, type FaultOutcome, type RunResult } from './result.ts';
import { lessonOf } from './scenario-labels.ts';
import { holds, type Scenario } from './scenario.ts';
import { sessionsIn } from './session-summary.ts';
import { connectionsDueAt } from './slow-connections.ts';
import { digestOf, finalFieldsOf } from './digest-of.ts';
import type { Trace } from '../trace/trace.ts';
import { VERSION } from './version.ts';
import { assertConserved } from '../world/conservation.ts';
import { measureNodeMetrics } from '../world/metrics/node-metrics.ts';
import type { World } from '../world/world.ts';
import type { ChosenOrder } from '../world/directed/director.ts';
import { scenarioWarnings, warningsOf } from './warnings.ts';
import { wordingOf } from '../world/actors/narrator.ts';
import type { RunOptions } from './run-options.ts';

export interface Finished {
  readonly params: Readonly<Record<string, unknown>>;
  readonly planned: FaultSchedule;
  readonly declared: readonly Check[];
  readonly faults: readonly FaultOutcome[];
  readonly injector: Injector;
  readonly healed: Micros | undefined;
  readonly recovery: RequiredRecovery;
  readonly readers: HistoryReaders;
  readonly board: CheckRunner;
  readonly isBaseline: boolean;
  readonly hasOwnFaults: () => boolean;
  /** Set if an exception has interrupted the last event, so that states can be inconsistent. */
  readonly isAborted?: boolean;
  readonly notApplicable: NonNullable<RunResult['notApplicable']>;
  readonly verdicts: readonly Verdict[];
  /** What the evaluation of the checks has noticed. */
  readonly diagnostics?: readonly Diagnostic[];
  readonly engine: EngineStatistics;
  readonly audits?: readonly ReturnType<Audit['begin']>[];
  readonly order?: ChosenOrder | undefined;
  readonly trace?: Trace | undefined;
}

export function conclude(scenario: Scenario, world: World, options: RunOptions, run: Finished): RunResult {
  const { params, planned, faults, injector, healed, verdicts, engine, trace } = run;
  const { sent, duplicated, delivered, dropped, inFlight } = world.network;
  keepCost(world, engine);
  injector.sightings.lookAround();
  if (!run.isAborted) measureNodeMetrics(world);
  const measured = world.metrics.toJSON();
  if (!run.isAborted) assertConserved(world, measured);
  const findings = guarded('audits', () => run.audits?.map((finish) => finish(verdicts)) ?? []);
  const ledger = findings.flatMap((one) => one.ledger ?? []);
  const staleness = findings.flatMap((one) => one.staleness ?? []);
  const defaults = findings.flatMap((one) => one.defaults ?? []);
  const diagnostics = [
    ...guarded('warnings', () => scenarioWarnings(scenario, params)),
    ...(run.isAborted ? [] : warningsOf(world)),
    ...(run.diagnostics ?? []),
    ...(run.board.steadyState?.warnings(verdicts) ?? []),
    ...findings.flatMap(({ warnings = [] }) => warnings.map(asWarning)),
  ];
  const judgement = judge(verdicts, diagnostics, world);
  const judged = run.isAborted ? run : { ...run, verdicts: withoutDoubtfulViolations(judgement.verdicts) };
  return {
    schemaVersion: RESULT_SCHEMA_VERSION,
    version: VERSION,
    scenario: scenario.name,
    question: scenario.question,
    ...lessonOf(scenario, run.hasOwnFaults),
    ...(scenario.needs && { needs: scenario.needs }),
    params,
    durations: Object.keys(scenario.params).filter((name) => scenario.params[name]?.kind === 'duration'),
    seed: options.seed,
    ...replayFields(world, options, run),
    schedule: scheduleJson(planned),
    faults,
    ...(healed === undefined ? {} : { healedAt: healed }),
    ...connectionFields(world, run),
    ...answerOf(scenario, world, judged),
    ...(ledger.length === 0 ? {} : { ledger }),
    ...(staleness.length > 0 && { staleness }),
    ...(defaults.length > 0 && { defaults }),
    nodes: world.nodes.map(nodeOutcome),
    components: listComponents(world.nodes),
    phases: injector.sightings.all,
    ...run.readers.fields,
    ...printedBy(world),
    ...sessionsIn(world),
    diagnostics: judgement.warnings,
    ...defaultCheckFields(world),
    metrics: measured,
    network: { sent, duplicated, delivered, dropped, inFlight },
    engine,
    ...(world.traffic === undefined ? {} : { traffic: world.traffic.toJSON() }),
    ...(trace && { trace: traceDataOf(trace, world, engine) }),
    ...(world.guards.listsState && { finalFields: finalFieldsOf(world) }),
    digest: world.isScreening ? '' : run.isAborted ? world.digest.hex() : digestOf(world),
  };
}

function traceDataOf(
  trace: Trace,
  { nodes, initialStates }: World,
  { reached }: EngineStatistics,
): NonNullable<RunResult['trace']> {
  const ids = nodes.map(({ id }) => id);
  return {
    ...trace.toData(ids, initialStates, reached),
    customNodes: nodes.flatMap(({ id, guard }) => (guard === undefined ? [] : id)),
    wordings: nodes.map(wordingOf),
  };
}

function connectionFields(world: World, { healed, verdicts }: Finished): Partial<RunResult> {
  const backoff = healed !== undefined && statusOf(verdicts) === 'violated' && world.network.backoffs.lastAt(healed);
  const { afterCrashes, reconnects, usesWeb } = world.network.dead;
  const { taken } = world.freedoms;
  const dueAt = usesWeb ? connectionsDueAt(world) : 0;
  return {
    ...(world.network.variedTiming && { hasVariedTiming: true }),
    ...(backoff && { backoff }),
    ...(taken.length > 0 && statusOf(verdicts) === 'violated' && { freedoms: [...taken] }),
    ...(afterCrashes.length > 0 && { deadConnections: afterCrashes.map((one) => ({ ...one })) }),
    ...(reconnects.size > 0 && { reconnects: Array.from(reconnects.values(), (one) => ({ ...one })) }),
    ...(dueAt > 0 && { connectionsDueAt: dueAt }),
  };
}

function defaultCheckFields(world: World): Pick<RunResult, 'routeWarnings' | 'exercise'> {
  const routeWarnings = routeWarningsIn(world);
  const exercise = exerciseIn(world);
  return { ...(routeWarnings.length > 0 && { routeWarnings }), ...(exercise && { exercise }) };
}

/** Returns the options that a replay needs, where they differ from the defaults. */
function replayFields(world: World, options: RunOptions, { healed, order }: Finished): Partial<RunResult> {
  const { noise, operations, owedFrom } = options;
  return {
    ...(typeof world.sequences === 'object' && { sequences: world.sequences }),
    ...(world.sequences === 'explore' && { explored: world.explored }),
    ...(noise === 'nominal' ? { noise } : {}),
    ...(operations === undefined ? {} : { limited: operations }),
    ...(world.withholding?.hasLeaked && { hasLeakedOperation: true }),
    ...(owedFrom === undefined || owedFrom === healed ? {} : { owedFrom }),
    ...(order === undefined ? {} : { order }),
  };
}

/** Returns the fields of a result that say what the checks found and whether the scenario expected it. */
function answerOf(
  scenario: Scenario,
  world: World,
  { params, verdicts, readers, isBaseline, isAborted, notApplicable }: Finished,
): Pick<RunResult, 'recovery' | 'baseline' | 'notApplicable' | 'status' | 'verdicts' | 'expectation'> {
  // A search classifies a missed SLO by its recovery.
  const missesSlo = verdicts.some(({ kind, status }) => kind === 'slo' && status === 'violated');
  const recoveries = isAborted || (world.isScreening && !missesSlo) ? [] : readers.recoveries();
  const expected = isBaseline || isAborted ? holds() : guarded('expect', () => scenario.expect(params));
  // A run of an exercise knows only the checks that it has reached.
  const isOpen = expected.kind === 'violates' && scenario.needs?.report === 'exercise';
  const skipped = isOpen ? expected.checks.map((check) => ({ check })) : notApplicable;
  return {
    ...(recoveries.length === 0 ? {} : { recovery: recoveries }),
    ...(isBaseline ? { baseline: true } : {}),
    ...(notApplicable.length === 0 ? {} : { notApplicable }),
    status: statusOf(verdicts),
    verdicts,
    expectation: compareExpectation(expected, isAborted ? verdicts.slice(0, 1) : verdicts, skipped),
  };
}

/** Returns `violated` if any check is violated, otherwise `undecided` if any is undecided, otherwise `held`. */
export const statusOf = (verdicts: readonly Verdict[]): RunResult['status'] =>
  (['violated', 'undecided'] as const).find((status) => verdicts.some((one) => one.status === status)) ?? 'held';
