/** The `clients` component: an open-loop load generator. */
import { s } from '../../sim/index.ts';
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import { client } from '../../models/client/client.ts';
import { steps } from '../../models/client/rate-shape.ts';
import { requestMix } from '../../models/client/request-mix.ts';
import { openLoop } from '../../models/client/workload.ts';
import type { Design } from '../core/design.ts';
import { field, givenValue, valueOf } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { FOREVER, forever, isDisabled, never, noLimit, unlimited } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { count, peakRate, percent, period, rateSteps, type RateSteps } from '../core/value-types.ts';
import {
  attemptPolicies,
  backoffOf,
  CALL_CACHE,
  CALL_OPTIONS,
  CALL_TIMEOUT,
  onlyCall,
  RETRIES,
  routingTo,
} from '../framework/calls.ts';
import type { Component, ComponentType, Usage } from '../framework/component-type.ts';
import { sendsCommands } from '../framework/routes.ts';
import { asNode, refsOf, WARM_UP } from '../framework/site.ts';
import { pathTo, problemIf } from '../framework/validation.ts';

const NO_REQUESTS: RateSteps = [
  [0, 0],
  [1, 0],
];

const RATE = field(
  'rate',
  rateSteps,
  'The request rate. Clients keep to it whether or not they get responses (open loop).',
  {
    isRequired: true,
    synonyms: ['rps', 'qps'],
    keywords: never(NO_REQUESTS),
    limit: upTo<RateSteps>(10_000_000, '/s', peakRate),
  },
);
const UNTIL = field('until', period, 'The time of the last request.', {
  absent: '1s before the end',
  keywords: { ...noLimit(FOREVER), ...forever(FOREVER) },
});
const READS = field('reads', percent, 'The percentage of requests that are reads. The others are writes.', {
  default: '100%',
  synonyms: ['read ratio'],
});
const KEYS = field('keys', count, 'The number of distinct keys. Some keys are requested much more often than others.', {
  default: '100',
  keywords: unlimited(LIMITS.freeCount),
  limit: upTo(LIMITS.freeCount),
});

export const CLIENTS: ComponentType = {
  ...term('clients', { synonyms: ['client', 'users', 'load generator'] }),
  description:
    'A group of users who send requests to one component. They start at 1s, when the other components are ready.',
  fields: [RATE, UNTIL, READS, KEYS],
  calls: { count: 'exactly one', options: CALL_OPTIONS.filter((option) => option !== CALL_CACHE) },
  notCallable: 'clients only send requests',
  clients: { readShare: (component) => valueOf(component, READS) },
  isScopeOf: ['writes', 'reads', 'messages', 'payments', 'effects'],
  usage: requestCounts,
  validate: (component, design) =>
    problemIf(
      design.valuesOf(component, UNTIL).some((until) => until <= WARM_UP),
      pathTo(component, UNTIL),
      'clients start at 1s, so they would send nothing; use a later time',
    ),
  build(component, site) {
    const use = site.use({ client, openLoop, requestMix, steps });
    const call = onlyCall(component);
    const rate = valueOf(component, RATE);
    const policies = attemptPolicies(call, site);
    return asNode({
      actor: use.client<ComponentProtocol>({
        ...use.requestMix({
          keys: valueOf(component, KEYS),
          skew: 0.9,
          reads: valueOf(component, READS),
          sideEffects: sendsCommands(component, site.components),
        }),
        target: refsOf<ComponentProtocol>(site, call.to),
        timeout: valueOf(call, CALL_TIMEOUT),
        ...routingTo(call, site),
        ...(valueOf(call, RETRIES) === 0 ? {} : { retry: backoffOf(call, site) }),
        ...(policies.length === 0 ? {} : { policies }),
        workload: use.openLoop({
          from: WARM_UP,
          rate: rate.length === 1 ? peakRate(rate) : use.steps(rate),
          until: valueOf(component, UNTIL) ?? Math.max(WARM_UP + 1, site.duration - s(1)),
        }),
      }),
    });
  },
};

/** Estimates the number of requests in a run, including those that traffic spikes add. */
function requestCounts(component: Component, { run, faults }: Design): readonly Usage[] {
  const rates = givenValue(component, RATE);
  if (rates === undefined) return [];
  const usage = (path: string, amount: number): Usage => ({
    quantity: 'requests (rate × duration)',
    limit: LIMITS.requests,
    path,
    amount,
  });
  const end = Math.min(run, valueOf(component, UNTIL) ?? run - s(1));
  const between = (from: number, until: number): number =>
    rates.reduce((sum, [at, rate], i) => {
      const begin = Math.max(rates.length === 1 ? 0 : at, from, WARM_UP);
      return sum + (rate * Math.max(0, Math.min(rates[i + 1]?.[0] ?? end, until, end) - begin)) / s(1);
    }, 0);
  const spikes = faults.flatMap((fault, i) => {
    const { at, by, for: lasts = run } = fault.values as Partial<Record<'at' | 'by' | 'for', number>>;
    const applies = fault.kind === 'traffic-spike' && !isDisabled(fault) && fault.on.includes(component.name);
    return applies && at !== undefined && by !== undefined ? [{ i, at, until: at + lasts, by }] : [];
  });
  // Overlapping spikes multiply, so the run is split at the start and end of every spike.
  const cuts = [...new Set(spikes.flatMap(({ at, until }) => [at, until]))].toSorted((a, b) => a - b);
  const extra = cuts.slice(1).flatMap((until, k) => {
    const from = cuts[k] as number;
    const active = spikes.filter((spike) => spike.at <= from && until <= spike.until);
    const multiplier = active.reduce((product, { by }) => product * by, 1);
    const usual = between(from, until);
    return multiplier > 1 && usual > 0 ? [usage(`faults.${active.at(-1)?.i}.by`, usual * (multiplier - 1))] : [];
  });
  return [usage(pathTo(component, RATE), between(0, end)), ...extra];
}
