/** The `clients` component: an open-loop or closed-loop load generator. */
import { compile, ms, s, type Distribution, type Micros } from '../../sim/index.ts';
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import { client } from '../../models/client/client.ts';
import { requestMix } from '../../models/client/request-mix.ts';
import { closedLoop, openLoop, type Workload } from '../../models/client/workload.ts';
import type { Design } from '../core/design.ts';
import { field, givenValue, isSet, valueOf } from '../core/field.ts';
import { LIMITS, REQUESTS, upTo } from '../core/limits.ts';
import {
  endOf,
  isSpike,
  MAX_RATE,
  peakRate,
  rateSchedule,
  stepsOf,
  type RateSchedule,
  type RateStep,
} from '../core/rate-schedule.ts';
import { ABSENT, FOREVER, forever, isDisabled, never, noLimit, none } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { count, distribution, period } from '../core/value-types.ts';
import { hasExpectedRejections } from '../framework/expected-rejections.ts';
import { hashesUsers } from '../framework/backend-choice.ts';
import { CALL_CACHE, CLIENT_CALL_OPTIONS, clientCallOptions, onlyCall, routingTo } from '../framework/calls.ts';
import type { Component, ComponentType, Usage } from '../framework/component-type.ts';
import { rateOption, requestCounter } from '../framework/load-profile.ts';
import { priorityWarnings } from '../framework/priorities.ts';
import {
  endpointProblems,
  READS,
  REQUEST_FIELDS,
  requestedEndpoints,
  requestMixOptions,
} from '../framework/request-fields.ts';
import { PRIMARY_AFTER_WRITE } from '../framework/replication.ts';
import { asNode, refsOf, WARM_UP, type Site } from '../framework/site.ts';
import { SERVICE_TIME } from '../framework/standard-fields.ts';
import { pathTo, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';
import { limitsUsers } from './rate-limiter.ts';

const NO_REQUESTS: RateSchedule = [
  [0, 0],
  [1, 0],
];

const MAX_USERS = 100_000;
/** Without it, a user whose requests fail immediately would send requests forever without time passing. */
const MIN_THINK_TIME = ms(1);
const ROUND_TRIP = 500;

const RATE = field(
  'rate',
  rateSchedule,
  'The mean request rate, with Poisson arrivals. Clients keep to it whether or not they get responses (open loop). A map is a daily cycle, which can also be a step.',
  {
    absent: 'required without `users`',
    synonyms: ['rps', 'qps'],
    keywords: never(NO_REQUESTS),
    limit: upTo<RateSchedule>(MAX_RATE, '/s', peakRate),
  },
);
const USERS = field(
  'users',
  count,
  'The number of users, instead of a `rate`. Each waits for its response before it sends another request (closed loop), like a virtual user in k6.',
  { absent: 'none', synonyms: ['virtual users', 'vus'], keywords: none(ABSENT), limit: upTo(MAX_USERS) },
);
const THINK_TIME = field(
  'think time',
  distribution,
  'The time from a response to the next request of the same user. It is at least 1ms on average.',
  { default: 'exponential 1s', synonyms: ['think'] },
);
export const UNTIL = field('until', period, 'The time of the last request.', {
  absent: '1s before the end',
  keywords: { ...noLimit(FOREVER), ...forever(FOREVER) },
});

export const CLIENTS: ComponentType = {
  ...term('clients', { synonyms: ['client', 'users', 'load generator'] }),
  description:
    'A group of users who send requests to one component. They start at 1s, when the other components are ready.',
  fields: [RATE, USERS, THINK_TIME, UNTIL, ...REQUEST_FIELDS],
  calls: { count: 'exactly one', options: CLIENT_CALL_OPTIONS },
  notCallable: 'clients only send requests',
  clients: {
    readShare: (component) => valueOf(component, READS),
    specifiesReads: (component) => (givenValue(component, READS) ?? 0) > 0,
    isClosedLoop: (component) => isSet(component, USERS),
    stopsAt,
    endpoints: requestedEndpoints,
  },
  schedule: (component) =>
    loadSteps(component)
      .filter(([at]) => at > 0)
      .map(([at, , change]) => ({ field: RATE, at, label: `the ${change?.kind ?? 'step'}` })),
  disturbances: (component) =>
    loadSteps(component)
      .filter(isSpike)
      .map((spike) => ({ at: spike[0], until: endOf(spike) })),
  isScopeOf: ['writes', 'reads', 'messages', 'payments', 'effects'],
  usage: (component, design) => [
    ...requestCounts(component, design),
    { quantity: 'users', limit: MAX_USERS, path: pathTo(component, USERS), amount: valueOf(component, USERS) ?? 0 },
  ],
  validate: (component, design) => [
    ...loadProblems(component, design),
    ...endpointProblems(component, design),
    ...priorityWarnings(component, design),
    ...problemIf(
      design.valuesOf(component, UNTIL).some((until) => until <= WARM_UP),
      pathTo(component, UNTIL),
      'clients start at 1s, so they would send nothing; use a later time',
    ),
  ],
  build(component, site) {
    const use = site.use({ client, requestMix });
    const call = onlyCall(component);
    const callee = site.components.get(call.to) as Component;
    const namesUsers =
      isSet(component, USERS) && [...site.components.values()].some((one) => hashesUsers(one) || limitsUsers(one));
    return asNode({
      actor: use.client<ComponentProtocol>({
        ...use.requestMix({
          ...requestMixOptions(component, site),
          ...(namesUsers && { users: 'workload' }),
          ...([...site.components.values()].some((one) => isSet(one, PRIMARY_AFTER_WRITE)) && {
            remembersWrites: true,
          }),
          ...(hasExpectedRejections(site) && { marksDeclinedReads: true }),
        }),
        target: callee.type.locator?.<ComponentProtocol>(callee, site) ?? refsOf<ComponentProtocol>(site, call.to),
        ...routingTo(call, site),
        ...clientCallOptions(call, site),
        workload: workloadOf(component, site),
      }),
    });
  },
};

/** Returns the steps of a client group's rate. A closed loop has none. */
export const loadSteps = (component: Component): readonly RateStep[] => stepsOf(valueOf(component, RATE) ?? []);

function stopsAt(component: Component, end: Micros): Micros {
  return valueOf(component, UNTIL) ?? Math.max(WARM_UP + 1, end - s(1));
}

function thinkTimeOf(component: Component): Distribution {
  const think = valueOf(component, THINK_TIME);
  return compile(think).mean < MIN_THINK_TIME ? { kind: 'constant', value: MIN_THINK_TIME } : think;
}

function workloadOf(component: Component, site: Site): Workload {
  const use = site.use({ closedLoop, openLoop });
  const users = valueOf(component, USERS);
  const until = stopsAt(component, site.duration);
  if (users !== undefined)
    return use.closedLoop({ from: WARM_UP, users, think: thinkTimeOf(component), stagger: true, until });
  return use.openLoop({ from: WARM_UP, rate: rateOption(loadSteps(component), site.use), until });
}

function loadProblems(component: Component, design: Validation): readonly Inconsistency[] {
  if ([RATE, USERS].some((one) => design.isUnparsed(component, one))) return [];
  const rate = valueOf(component, RATE);
  const hasUsers = isSet(component, USERS);
  return [
    ...problemIf(
      rate === undefined && !hasUsers,
      pathTo(component),
      '`rate` is missing; expected a rate such as 250/s, or a number of `users` who wait for their responses',
    ),
    ...problemIf(
      hasUsers && peakRate(rate ?? []) > 0,
      pathTo(component, USERS),
      '`users` (closed loop) and `rate` (open loop) exclude each other; remove one',
    ),
    ...problemIf(
      isSet(component, THINK_TIME) && design.valuesOf(component, USERS).length === 0,
      pathTo(component, THINK_TIME),
      'only closed-loop clients have a think time; replace `rate` with `users`',
    ),
    ...problemIf(
      rate !== undefined && stepsOf(rate).length === 0,
      pathTo(component, RATE),
      'a cycle needs a `min`, and a `max` that is above 0 and not below `min`',
    ),
  ];
}

/** Estimates the response time of an idle system, along the first call of each component. */
function idleResponseTime({ calls }: Component, { components }: Design): Micros {
  const passed = new Set<string>();
  let time = 0;
  for (let [call] = calls; call !== undefined && !passed.has(call.to) && !isSet(call, CALL_CACHE);) {
    const { to } = call;
    const callee = components.find(({ name }) => name === to);
    const work = callee && givenValue(callee, SERVICE_TIME);
    passed.add(to);
    time += ROUND_TRIP + (work === undefined ? 0 : compile(work).mean);
    call = callee?.calls[0];
  }
  return time;
}

/** A closed loop sends the most requests when the system is idle. */
function expectedSteps(component: Component, design: Design): readonly RateStep[] {
  const users = valueOf(component, USERS);
  if (users === undefined) return loadSteps(component);
  return [[0, (users * s(1)) / (compile(thinkTimeOf(component)).mean + idleResponseTime(component, design))]];
}

/** Estimates the number of requests in a run, including those that traffic spikes add. */
function requestCounts(component: Component, design: Design): readonly Usage[] {
  const { run, faults } = design;
  const usage = (path: string, amount: number): Usage => ({
    quantity: REQUESTS,
    limit: LIMITS.requests,
    path,
    amount,
  });
  const end = Math.min(run, valueOf(component, UNTIL) ?? run - s(1));
  const counter = requestCounter(expectedSteps(component, design));
  const between = (from: number, until: number): number => counter(Math.max(from, WARM_UP), Math.min(until, end));
  const spikes = faults.flatMap((fault, i) => {
    const {
      at = 'after' in fault.values ? WARM_UP : undefined,
      by,
      for: lasts = run,
    } = fault.values as Partial<Record<'at' | 'by' | 'for', number>>;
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
  return [usage(pathTo(component, isSet(component, USERS) ? USERS : RATE), between(0, end)), ...extra];
}
