/** Changes a parsed design: more load, slower components, and shorter runs. */
import { ConfigError, s, type Distribution, type Micros } from '../../sim/index.ts';
import type { ComponentDesign, Design, Values } from '../../design/core/design.ts';
import { peakRate, stepsOf, type RateSchedule, type RateStep } from '../../design/core/rate-schedule.ts';
import { didYouMean } from '../../design/core/suggestions.ts';
import { distributionText } from '../../design/core/uncertainty.ts';
import { distribution } from '../../design/core/value-types.ts';
import { requestCounter } from '../../design/framework/load-profile.ts';
import { WARM_UP } from '../../design/framework/site.ts';
import { ENDPOINTS } from '../../design/framework/validation.ts';
import { isBuiltIn, withType } from '../../design/language/component-types.ts';

interface ClientValues {
  readonly rate?: RateSchedule;
  readonly users?: number;
  readonly until?: Micros;
}

export const clientGroups = ({ components }: Design): readonly ComponentDesign[] =>
  components.filter(({ is }) => is === 'clients');

function withClients(design: Design, change: (values: ClientValues) => ClientValues): Design {
  const groups = new Set(clientGroups(design));
  const changed = (part: ComponentDesign): ComponentDesign => ({
    ...part,
    values: { ...part.values, ...change(part.values) },
  });
  return { ...design, components: design.components.map((part) => (groups.has(part) ? changed(part) : part)) };
}

/** Multiplies the rates of open-loop clients, and the users of closed-loop ones. */
export function withLoad(design: Design, factor: number): Design {
  const scaled = ([at, rate, change]: RateStep): RateStep => {
    if (change === undefined) return [at, rate * factor];
    return [at, rate * factor, change.kind === 'cycle' ? { ...change, min: change.min * factor } : change];
  };
  return withClients(design, ({ rate, users }) => ({
    ...(rate === undefined ? {} : { rate: stepsOf(rate).map(scaled) }),
    ...(users === undefined ? {} : { users: Math.max(1, Math.round(users * factor)) }),
  }));
}

/** Returns the time for which clients send requests. By default they stop one second before the end. */
export function loadedTime(design: Design): Micros {
  const ends = clientGroups(design).map(({ values }) => (values as ClientValues).until ?? design.run - s(1));
  return Math.max(1, Math.min(design.run, Math.max(...ends)) - WARM_UP);
}

/** Returns the highest total rate divided by the mean, if the peaks of all open-loop clients coincide. */
export function peakToMean(design: Design): number {
  let peak = 0;
  let mean = 0;
  for (const { values } of clientGroups(design)) {
    const { rate = [], until = Infinity } = values as ClientValues;
    const end = Math.min(until, WARM_UP + loadedTime(design));
    const steps = stepsOf(rate).filter(([at]) => at < end);
    peak += peakRate(steps);
    mean += (requestCounter(steps)(WARM_UP, end) * s(1)) / (end - WARM_UP);
  }
  return mean > 0 ? peak / mean : 1;
}

export const isDisturbed = ({ faults, actions = [] }: Design): boolean =>
  [...faults, ...actions].some(({ on }) => on.length > 0);

export const undisturbed = (design: Design): Design => ({
  ...design,
  faults: [],
  actions: [],
  components: design.components.map((part) => ({ ...part, actions: [] })),
});

/** Shortens the load to `length`, and compresses the rate schedules so that each rate keeps its share of the time. */
export function withLoadFor(design: Design, length: Micros): Design {
  const factor = length / loadedTime(design);
  if (factor >= 1) return design;
  const span = (us: Micros): Micros => Math.max(1, Math.round(us * factor));
  const time = (at: Micros): Micros => (at <= WARM_UP ? at : WARM_UP + span(at - WARM_UP));
  const compressed = ([at, rate, change]: RateStep): RateStep => {
    if (change === undefined) return [time(at), rate];
    if (change.kind !== 'cycle') return [time(at), rate, { ...change, lasts: span(change.lasts) }];
    return [time(at), rate, { ...change, period: span(change.period), peakAt: time(change.peakAt) }];
  };
  return withClients({ ...design, run: design.run - loadedTime(design) + length }, ({ rate, until }) => ({
    ...(rate === undefined ? {} : { rate: stepsOf(rate).map(compressed) }),
    ...(until === undefined ? {} : { until: time(Math.min(until, design.run)) }),
  }));
}

const WORK = ['service time', 'latency'];

/** Returns the component with its times multiplied, or undefined if it has none. Those of a custom one are in its code. */
function slowed(part: ComponentDesign, factor: number): ComponentDesign | undefined {
  if (!isBuiltIn(part.is)) return undefined;
  const fields = withType(part).type.fields.filter(({ name, type }) => WORK.includes(name) && type === distribution);
  const scaled = (values: Values, hasDefaults: boolean): Values =>
    Object.fromEntries(
      fields.flatMap(({ key, fallback }) => {
        const time = values[key] ?? (hasDefaults ? fallback : undefined);
        return time === undefined ? [] : [[key, distribution.parse(distributionText(time as Distribution, factor))]];
      }),
    );
  const own = scaled(part.values, true);
  if (Object.keys(own).length === 0) return undefined;
  const endpoints = Object.entries((part.values[ENDPOINTS.key] ?? {}) as Readonly<Record<string, Values>>).map(
    ([name, values]) => [name, { ...values, ...scaled(values, false) }],
  );
  const nested = endpoints.length === 0 ? {} : { [ENDPOINTS.key]: Object.fromEntries(endpoints) as Values };
  return { ...part, values: { ...part.values, ...own, ...nested } };
}

/**
 * Multiplies the service time and the latency of components and their endpoints.
 * @throws ConfigError if a component is unknown or has no such time.
 */
export function withSlower(design: Design, factors: Readonly<Record<string, number>>): Design {
  const names = design.components.filter((part) => slowed(part, 1) !== undefined).map(({ name }) => name);
  for (const name of Object.keys(factors).filter((one) => !names.includes(one))) {
    const expected = `a built-in component with a service time: ${names.join(', ') || 'the design has none'}`;
    const isKnown = design.components.some((part) => part.name === name);
    throw new ConfigError('--slower', name, `${expected}${isKnown ? '' : didYouMean(name, names)}`);
  }
  const changed = (part: ComponentDesign): ComponentDesign =>
    (Object.hasOwn(factors, part.name) ? slowed(part, factors[part.name] as number) : part) ?? part;
  return { ...design, components: design.components.map(changed) };
}
