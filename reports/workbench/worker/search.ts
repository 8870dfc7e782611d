/**
 * Runs the library's fault search and shrinker on a design. A finding must fail again when its faults are written into
 * the design, so every run keeps the design's seed, load and nodes, and has only faults that YAML can state.
 */
import { isAboutWork, onePerSubject } from '../../../sim/base/diagnostics/warning.ts';
import {
  parseFault,
  run,
  schedule,
  type Fault,
  type NemesisLimits,
  type NemesisProfile,
  type RunResult,
  type Scenario,
} from '../../../sim/index.ts';
import { conditionsOf, withExtension } from '../../../sim/base/run-seed.ts';
import { Coordinator } from '../../../sim/search/coordinator.ts';
import { outcomeFrom, type SearchOutcome } from '../../../sim/search/coverage/outcome.ts';
import { searchAgain } from '../../../sim/search/shrinking/second-search.ts';
import { withoutExtensionEffects } from '../../../sim/search/trials/extension-effects.ts';
import { TrialRuns } from '../../../sim/search/trials/trial-runs.ts';
import { minimiseFaultsOnly } from '../../../sim/search/shrinking/minimise.ts';
import { SearchSpace } from '../../../sim/search/strategies/search.ts';
import { failuresOf, optionsOf, type Trial } from '../../../sim/search/trials/trial.ts';
import { componentsOf, controlNodes } from '../../base/components.ts';
import { withUnits } from '../../../explain/base/quantity.ts';
import { unusedNodes } from '../../map/map-nodes.ts';
import { warningText } from '../../model/warning-sections.ts';
import type { FoundFault, WorkerMessage } from '../messages.ts';

type Found = NonNullable<Extract<WorkerMessage, { kind: 'hunted' }>['found']>;

const RANDOM_FAULTS: NemesisProfile = {
  name: 'accidents',
  doc: 'nodes crash, pause, slow down and are isolated',
  families: ['crash', 'pause', 'slow', 'partition'],
  swarm: true,
  maxFaults: 4,
  severity: 3,
  unrestricted: false,
};
const KINDS = ['crash', 'pause', 'slow', 'isolate'] as const;
const SHRINKING_RUNS = 60;

class DesignSearch extends SearchSpace {
  override seedAt(index: number): string {
    return withExtension(this.options.seed, this.extensionAt(index));
  }
}

/** Converts a fault to its YAML form. There, `slow` has either a factor or a delay. */
function written(fault: Fault): readonly FoundFault[] {
  if (!('node' in fault) || fault.for === undefined) return [];
  const common = { kind: fault.kind, on: fault.node, at: fault.at, for: fault.for };
  if (fault.kind !== 'slow') return [common];
  return fault.factor === undefined ? [] : [{ ...common, by: `${fault.factor}x` }];
}

const faultOf = ({ kind, on, at, for: lasts, by }: FoundFault): Fault =>
  parseFault({ kind, node: on, at, for: lasts, ...(by === undefined ? {} : { factor: Number.parseFloat(by) }) }, '');

const asWritten = (trial: Trial): Trial => ({ ...trial, faults: schedule(trial.faults.flatMap(written).map(faultOf)) });

/** Besides the design's own limits, spares clients, whose failure reveals no flaw in the design, the control plane, and instances that never start. */
function withLimits(scenario: Scenario, baseline: RunResult): Scenario {
  const control = controlNodes(baseline);
  const exempt = componentsOf(baseline).flatMap(({ type, owner, instances }) =>
    instances.filter((id) => type === 'clients' || (owner !== undefined && control.has(id))),
  );
  const spare = [...exempt, ...unusedNodes(baseline)];
  const narrowed = (declared: NemesisLimits): NemesisLimits => ({
    ...declared,
    kinds: KINDS,
    spare: [...new Set([...spare, ...(declared.spare ?? [])])],
  });
  const { nemesis } = scenario;
  return { ...scenario, nemesis: { ...nemesis, limits: (built) => narrowed(nemesis.limits(built)) } };
}

/** Shrinks the faults of a failure, in the form in which YAML states them. `stop` is called before each run. */
function shrunk(search: SearchSpace, outcome: SearchOutcome, property: string, stop: () => boolean): Found {
  const { scenario } = search;
  const trial = search.trialOf(outcome);
  const storm = search.stormAt(outcome.index);
  const runs = new TrialRuns(scenario);
  const options = { property, budget: SHRINKING_RUNS, stop };
  const again = storm && searchAgain(runs, storm, trial, { ...options, keepsSeed: true });
  const smallest =
    (again && minimiseFaultsOnly(scenario, asWritten(again), options)) ?? minimiseFaultsOnly(scenario, trial, options);
  const { message = '' } = (smallest ?? runs.of(trial)).result?.verdicts.find(({ check }) => check === property) ?? {};
  const { faults, seed } = smallest?.trial ?? trial;
  return {
    faults: faults.flatMap(written),
    ...(seed !== scenario.seed && { seed }),
    promise: property,
    measured: withUnits(message),
  };
}

/** Tries up to `most` schedules, and shrinks the first that violates a check which is not violated without faults. */
export function searchFaults(design: Scenario, most: number, report: (message: WorkerMessage) => void): void {
  const seed = conditionsOf(design.seed).base;
  const baseline = run(design, { seed, faults: [] });
  const brokenAnyway = failuresOf({ result: baseline }, false);
  const canFail = baseline.verdicts.length + (baseline.notApplicable?.length ?? 0) > brokenAnyway.length;
  const scenario = withLimits(design, baseline);
  const search = new DesignSearch(scenario, { seed, profile: RANDOM_FAULTS, freeze: false });
  const harms = [...baseline.diagnostics];
  let runs = 1;
  const countRun = (breaks?: string): false => {
    report({ kind: 'hunting', runs: ++runs, of: most, ...(breaks !== undefined && { breaks }) });
    return false;
  };
  const outcomeAt = (index: number): SearchOutcome => {
    const trial = asWritten(search.trial(index));
    if (trial.faults.length === 0) return { ...outcomeFrom(index, trial, { result: baseline }, false), violated: [] };
    countRun();
    const result = run(scenario, optionsOf(trial));
    harms.push(...result.diagnostics);
    const ignored = search.stormAt(index) === undefined ? brokenAnyway : [...brokenAnyway, ...search.objectives];
    const outcome = outcomeFrom(index, trial, withoutExtensionEffects(scenario, trial, { result }), false);
    return { ...outcome, violated: outcome.violated.filter((check) => !ignored.includes(check)) };
  };
  const { nodes } = search.nemesis.topology;
  const coordinator = new Coordinator({ nodes, count: canFail ? most - 1 : 0, bail: true, minimised: true });
  let task = coordinator.next();
  let last: SearchOutcome | undefined;
  for (; typeof task === 'number'; task = coordinator.next()) coordinator.addBatch([(last = outcomeAt(task))]);
  const property = task?.property;
  const found = last && property !== undefined && shrunk(search, last, property, () => countRun(property));
  const warnings = onePerSubject(harms.filter(isAboutWork)).map(warningText);
  report({ kind: 'hunted', runs, brokenAnyway, warnings, ...(found && { found }) });
}
