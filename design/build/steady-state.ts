/** Describes the load and the releases of a design, so that a run can tell whether it has reached a steady state. */
import { HORIZON, s, type ExpectedRollout, type Micros, type SteadyStateOptions } from '../../sim/internal.ts';
import { loadSteps, UNTIL } from '../components/clients.ts';
import { isBoundedQueue } from '../components/queue.ts';
import { RELEASE, releaseOf, releaseStartupTime } from '../components/release.ts';
import type { Design } from '../core/design.ts';
import { givenValue, isSet, valueOf } from '../core/field.ts';
import { endOf, type RateStep } from '../core/rate-schedule.ts';
import { FOREVER } from '../core/special-values.ts';
import { ACTION_AT, undoStep } from '../framework/actions.ts';
import { CALL_TIMEOUT, isOptionalCall } from '../framework/calls.ts';
import { nonEmpty } from '../framework/component-checks.ts';
import type { Component } from '../framework/component-type.ts';
import { AUTOSCALE } from '../framework/lifecycle-fields.ts';
import { DRAIN, STARTUP_TIME } from '../framework/lifecycle-fields.ts';
import { defined, refOf, WARM_UP, type Topology } from '../framework/site.ts';
import { INSTANCES } from '../framework/standard-fields.ts';
import { formatParam } from '../language/field-address.ts';
import { recoveryLimitOf } from '../language/recovery-target.ts';
import { disturbancesOf } from './disturbances.ts';

/** The time that an instance takes to start by default, which also covers the pauses of a rollout. */
const REPLACEMENT = s(1);

/** A release whose instances never become ready is in its final state from the start. */
function rolloutsTo(server: Component, topology: Topology): ExpectedRollout | [] {
  const release = releaseOf(server, topology.components.values());
  if (release === undefined) return [];
  const at = release.values['at'] as Micros;
  const startup = releaseStartupTime(release) ?? givenValue(server, STARTUP_TIME) ?? 0;
  if (at >= FOREVER || startup >= FOREVER) return [];
  const perInstance = REPLACEMENT + startup + (givenValue(server, DRAIN) ?? 0);
  return { node: refOf(topology, release.name), at, perInstance, instances: valueOf(server, INSTANCES) };
}

/** The keys of the fields of components, endpoints and faults that make requests fail at random. */
const CHANCES: readonly string[] = ['error rate', 'errors', 'probability'];

const hasChance = (values: object): boolean =>
  Object.entries(values).some(([key, value]: [string, unknown]) =>
    typeof value === 'object' && value !== null ? hasChance(value) : CHANCES.includes(key) && value !== 0,
  );

/** Returns whether a component can change under a constant load after the run: it scales in, uses up a reserve, or its entries expire. */
function drifts(one: Component, run: Micros): boolean {
  const ttl = one.type.cacheTtl?.(one) ?? 0;
  const expiresLate = ttl > (3 * run) / 4 && ttl < HORIZON * run;
  return expiresLate || one.type.hasReserve?.(one) === true || (isSet(one, AUTOSCALE) && !isSet(one, DRAIN));
}

/** Returns the first time at which a cycle or a ramp reaches its rate. */
function peakOf(step: RateStep): Micros {
  const [from, , change] = step;
  if (change?.kind !== 'cycle') return change?.kind === 'ramp' ? endOf(step) : from;
  const { peakAt, period } = change;
  return peakAt - period * Math.floor((peakAt - from) / period);
}

/** Returns the `until` of the client groups that stop last. */
export function untilParamsOf({ run }: Design, { components }: Topology): readonly string[] {
  const stopOf = (one: Component): Micros => one.type.clients?.stopsAt(one, run) ?? 0;
  const all = [...components.values()];
  const last = Math.max(...all.map(stopOf));
  const stated = all.filter((one) => one.type.clients !== undefined && isSet(one, UNTIL) && stopOf(one) === last);
  return last >= run ? [] : stated.map(({ name }) => formatParam({ part: name }, UNTIL.name));
}

export function steadyStateOf(design: Design, topology: Topology): SteadyStateOptions {
  const { run, faults } = design;
  const within = recoveryLimitOf(design, 'within');
  const all = [...topology.components.values()];
  const clients = all.filter(({ type }) => type.clients !== undefined);
  const stops = clients.map((one) => one.type.clients?.stopsAt(one, run) as Micros);
  const until = Math.min(run, clients.length === 0 ? run : Math.max(...stops));
  const steps = clients.flatMap(loadSteps).filter(([at]) => at < until);
  // A ramp that ends late leaves too little of a constant load to judge.
  const isLateRamp = (step: RateStep): boolean => step[2]?.kind === 'ramp' && endOf(step) > (3 * until) / 4;
  const cycles = steps.flatMap(([, , change]) => (change?.kind === 'cycle' ? change.period : []));
  const peaks = clients
    .filter((one) => !isSet(one, UNTIL))
    .flatMap(loadSteps)
    .flatMap((step) => (step[0] < until && peakOf(step) > until ? peakOf(step) : []));
  const changes = [
    ...stops,
    ...steps.flatMap((step) => (isLateRamp(step) ? step[0] : [step[0], endOf(step)])),
    ...all.filter(({ type }) => type === RELEASE).map(({ values }) => values['at'] as Micros),
    ...all
      .flatMap(({ actions = [] }) => actions)
      .flatMap((action) => {
        const at = valueOf(action, ACTION_AT);
        return [at, at + (undoStep(action, { label: '', orders: [] })[0]?.after ?? 0)];
      }),
  ];
  const timeout = Math.max(0, ...clients.flatMap(({ calls }) => calls.map((call) => valueOf(call, CALL_TIMEOUT))));
  const windows = all.flatMap((one) => one.type.window?.(one) ?? []);
  const awaited = new Set(clients);
  for (const { calls } of awaited)
    for (const call of calls) if (!isOptionalCall(call)) awaited.add(topology.components.get(call.to) as Component);
  return {
    from: Math.max(WARM_UP, ...changes.filter((at) => at < until)),
    until,
    ...defined({
      recovery:
        within === undefined ? undefined : { within, ...nonEmpty({ disturbances: disturbancesOf(topology, run) }) },
      maxOutage: recoveryLimitOf(design, 'outage'),
      ramps: steps.some(isLateRamp) || undefined,
      window: windows.length === 0 ? undefined : Math.max(...windows),
      cycle: cycles.length === 0 ? undefined : Math.max(...cycles),
      peakAt: peaks.length === 0 ? undefined : Math.max(...peaks),
      drifts: all.some((one) => drifts(one, run)) || undefined,
      failsByChance: [...all, ...faults].some(({ values }) => hasChance(values)) ? undefined : false,
      timeout: timeout > 0 && timeout < FOREVER ? timeout : undefined,
    }),
    ...nonEmpty({
      boundedQueues: [...awaited].filter(isBoundedQueue).map(({ name }) => refOf(topology, name)),
      rollouts: all.flatMap((server) => rolloutsTo(server, topology)),
    }),
  };
}
