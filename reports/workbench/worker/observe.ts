/** Runs a design and converts the result to the data that the workbench shows. */
import { latencyStart, run, type Fault, type Operation, type RunResult, type Scenario } from '../../../sim/index.ts';
import type { Design } from '../../../design/index.ts';
import { dashboardOf } from '../../dashboard/dashboard-data.ts';
import type { Bins } from '../../map/bins.ts';
import { componentsOf } from '../../base/components.ts';
import { boxesOf } from '../../map/boxes.ts';
import { mapOf, type MapData, type MapPart } from '../../map/map-data.ts';
import { withUnits } from '../../base/quantity.ts';
import { hostOf } from '../../analysis/steps.ts';
import type { CheckResult, Latency, Outcome } from '../messages.ts';
import { isUser } from '../component-names.ts';
import { Ejections } from './balancers.ts';
import { PROGRESS, progressCheck } from './progress.ts';
import type { Choice } from './variants.ts';

/** Runs one variant. Errors from `run` propagate. */
export function outcomeOf(
  scenario: Scenario,
  design: Design,
  { title, params }: Choice,
  report: (fraction: number) => void,
): Outcome {
  const balancers = design.parts.filter(({ is }) => is === 'balancer').map(({ name }) => name);
  const ejections = new Ejections(balancers);
  const observers = [ejections.check, progressCheck(report)];
  const watched: Scenario = { ...scenario, checks: (built) => [...scenario.checks(built), ...observers] };
  const result = run(watched, { seed: scenario.seed, params, traffic: { latency: true } });
  const components = boxesOf(componentsOf(result).filter(({ owner }) => owner === undefined));
  const map = mapOf(result, components);
  if (map === undefined)
    throw new Error('the design has only one component; add a second one for it to communicate with');
  const users = usersIn(map, design);
  const theirs = new Set(users.flatMap((i) => components[i]?.ids ?? []));
  return {
    title,
    seed: result.seed,
    digest: result.digest,
    map: withEjections(map, ejections),
    dashboard: dashboardOf(result, { components }),
    users,
    latency: latencyOf(
      result.operations.filter(({ client }) => theirs.has(hostOf(client))),
      map.bins,
    ),
    promises: promisesOf(result),
    isExpected: result.expectation.met,
  };
}

const promisesOf = ({ verdicts, expectation }: RunResult): readonly CheckResult[] =>
  verdicts
    .filter((verdict) => !Ejections.isOwn(verdict) && verdict.check !== PROGRESS)
    .map(({ check, status, message, witness }) => ({
      check,
      status,
      measured: withUnits(message),
      isExpected: (status === 'violated') === (expectation.checks?.includes(check) ?? false),
      ...(status === 'violated' && witness?.at !== undefined ? { from: witness.at } : {}),
    }));

const withEjections = (map: MapData, ejections: Ejections): MapData => ({
  ...map,
  parts: map.parts.map((part) => ({
    ...part,
    nodes: part.nodes.map((node) => {
      const ejected = ejections.of(node.id);
      return ejected === undefined ? node : { ...node, ejected };
    }),
  })),
});

/** Returns the indices of the client components. If there are none, returns those that run operations of their own. */
function usersIn({ parts }: MapData, design: Design): readonly number[] {
  const asking = parts.flatMap((part, i) => (part.asked === undefined ? [] : [i]));
  const users = asking.filter((i) => isUser(design, parts[i] as MapPart));
  return users.length === 0 ? asking : users;
}

/** Computes the p50 latency of the successful operations in each bin. */
function latencyOf(operations: readonly Operation[], { width, count }: Bins): Latency {
  const took = Array.from({ length: count }, (): number[] => []);
  for (const operation of operations) {
    const { outcome, completedAt } = operation;
    if (outcome === 'ok') took[Math.floor(completedAt / width)]?.push(completedAt - latencyStart(operation));
  }
  for (const all of took) all.sort((a, b) => a - b);
  return { p50: took.map((all) => all[Math.floor(all.length / 2)] ?? null) };
}

/** Returns the checks that are violated in a run with only these faults. */
export function violatedChecks(scenario: Scenario, faults: readonly Fault[]): readonly CheckResult[] {
  const result = run(scenario, { seed: scenario.seed, faults });
  return promisesOf(result).filter(({ status }) => status === 'violated');
}
