/** The jobs that `sweep`, `capacity`, `compare` and `weak-points` give to run threads. */
import {
  baselineRun,
  capacity,
  compareDesigns,
  faultImpact,
  singleFaults,
  stabilitySweep,
  type BaselineRun,
  type Capacity,
  type CapacityOptions,
  type Comparison,
  type FaultImpact,
  type InjectedFault,
  type Probe,
  type ReplicationOptions,
  type StabilityMap,
  type SweepOptions,
  type SweepPoint,
  type WeakPointsOptions,
} from '../../sim/index.ts';
import type { JobContext } from '../host/job-context.ts';
import { simulate } from '../host/simulate.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { loadWorkerScenario, type ScenarioSource } from '../load/worker-scenario.ts';
import { withSlos } from './objectives.ts';

type Params = Readonly<Record<string, unknown>>;

/** Exhausts an experiment, and reports each of its steps. */
function collect<Step, Answer>(
  experiment: Iterator<Step, Answer>,
  onStep: (step: Step, count: number) => void,
): { readonly steps: readonly Step[]; readonly answer: Answer } {
  const steps: Step[] = [];
  for (;;) {
    const next = experiment.next();
    if (next.done === true) return { steps, answer: next.value };
    onStep(next.value, steps.push(next.value));
  }
}

export const runSweep = (
  { scenario }: LoadedScenario,
  { options, count }: { readonly options: SweepOptions; readonly count: number },
  { progress }: JobContext,
): Promise<{ readonly steps: readonly SweepPoint[]; readonly answer: StabilityMap | undefined }> =>
  simulate(() => collect(stabilitySweep(scenario, options), (_, done) => progress?.(`  ${done} of ${count}`)));

/** `slos` has the `--slo` flags. The checks that they add to the scenario cannot cross threads. */
export const searchCapacity = (
  { scenario }: LoadedScenario,
  { options, slos }: { readonly options: CapacityOptions; readonly slos: readonly string[] },
  { progress }: JobContext,
): Promise<{ readonly steps: readonly Probe[]; readonly answer: Capacity }> =>
  simulate(() =>
    collect(capacity(withSlos(scenario, options.params ?? {}, slos).scenario, options), ({ load, value = load, met }) =>
      progress?.(`  ${options.load} ${value}: ${met ? 'met' : 'missed'}`),
    ),
  );

interface ComparisonPlan {
  readonly second: ScenarioSource;
  readonly params: readonly [first: Params, second: Params];
  readonly options: ReplicationOptions;
}

export async function runComparison(
  { scenario }: LoadedScenario,
  { second, params, options }: ComparisonPlan,
  { watch }: JobContext,
): Promise<Comparison> {
  const other = await loadWorkerScenario(second);
  return simulate(() =>
    compareDesigns({ scenario, params: params[0] }, { scenario: watch?.(other) ?? other, params: params[1] }, options),
  );
}

export const runBaseline = (
  { scenario }: LoadedScenario,
  { options }: { readonly options: WeakPointsOptions },
): Promise<{ readonly baseline: BaselineRun; readonly faults: readonly InjectedFault[] }> =>
  simulate(() => {
    const baseline = baselineRun(scenario, options);
    return { baseline, faults: singleFaults(scenario, baseline) };
  });

export const injectFault = (
  { scenario }: LoadedScenario,
  { fault, baseline }: { readonly fault: InjectedFault; readonly baseline: BaselineRun },
): Promise<FaultImpact> => simulate(() => faultImpact(scenario, fault, baseline));
