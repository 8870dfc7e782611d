/** The checks of the workloads. They read only the operations that driver.ts records. */
import { unevaluated } from '../../sim/base/diagnostics/undecided.ts';
import {
  clientNodeOf,
  instantText,
  type Check,
  type Micros,
  type Operation,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import { NO_GRANT, type Plan } from './plan.ts';

type Outcome = Omit<Verdict, 'check' | 'kind'>;

export const held = (message: string): Outcome => ({ status: 'held', message });
export const violated = (sentence: string, at: Micros, operations: readonly Operation[]): Outcome => ({
  status: 'violated',
  message: sentence,
  witness: { sentence, at, operations: operations.slice(0, 5).map(({ id }) => id) },
});

export const check = (name: string, evaluate: (view: RunView) => Outcome, kind: Check['kind'] = 'history'): Check => ({
  name,
  kind,
  promise: name,
  begin: (view) => ({ finish: () => ({ check: name, kind, ...evaluate(view) }) }),
});

/** A liveness check, which can be violated only if the system had the whole drain to recover. */
const afterDrain = (name: string, plan: Plan, evaluate: (view: RunView) => Outcome): Check =>
  check(
    name,
    (view) => {
      if (view.operations.length === 0) return unevaluated('the adapter was never called');
      const outcome = evaluate(view);
      const isDrained = (view.healedAt ?? Infinity) <= plan.loadUntil && view.end >= plan.end;
      if (isDrained || outcome.status !== 'violated') return outcome;
      return unevaluated(`${outcome.message}, but the run had no full drain without faults`);
    },
    'eventually',
  );

export const named = ({ operations }: RunView, f: string): Operation[] => operations.filter((one) => one.f === f);
export const isOk = ({ outcome }: Operation): boolean => outcome === 'ok';
const on =
  (nodes: readonly string[]) =>
  (one: Operation): boolean =>
    nodes.includes(clientNodeOf(one));

/** Checks that each function succeeds after the drain, on some machine of each group. */
export const succeedAgain = (plan: Plan, functions: readonly string[], groups: readonly (readonly string[])[]): Check =>
  afterDrain('operations succeed after the drain', plan, (view) => {
    for (const f of functions)
      for (const group of groups) {
        const calls = named(view, f).filter(on(group));
        if (calls.some((one) => isOk(one) && one.completedAt >= plan.finalFrom)) continue;
        const last = view.operations.filter(on(group)).findLast((one) => !isOk(one));
        const why =
          last === undefined
            ? ''
            : `; the ${last.f} at ${instantText(last.invokedAt)} ${last.outcome === 'pending' ? 'never returned' : `ended with: ${last.error}`}`;
        return violated(
          `no ${f} of ${group.join(' or ')} succeeded after ${instantText(plan.finalFrom)}${why}`,
          view.end,
          last ? [last] : [],
        );
      }
    return held(`${functions.join(' and ')} succeeded after ${instantText(plan.finalFrom)}`);
  });

/** A flow of unique values from the operation `send` to the operation `receive`. */
interface Flow {
  readonly noun: string;
  readonly verb: string;
  readonly send: string;
  readonly receive: string;
  /** Each value is meant for one machine of each group. */
  readonly groups: readonly (readonly string[])[];
}

const receivedBy = (view: RunView, { receive }: Flow, group: readonly string[]): Operation[] =>
  named(view, receive).filter(isOk).filter(on(group));

const valuesOf = (operations: readonly Operation[]): Set<unknown> => new Set(operations.map(({ input }) => input));

function noneLost(view: RunView, flow: Flow, plan: Plan): Outcome {
  const { noun, verb, send, groups } = flow;
  const accepted = named(view, send).filter((one) => isOk(one) && one.completedAt < plan.finalFrom);
  if (accepted.length === 0) return unevaluated(`no ${send} succeeded before the end of the drain`);
  for (const group of groups) {
    const received = valuesOf(receivedBy(view, flow, group));
    const lost = accepted.filter(({ input }) => !received.has(input));
    const [first] = lost;
    if (first === undefined) continue;
    const what = `${noun} ${String(first.input)} was accepted at ${instantText(first.completedAt)}, and was not ${verb} on ${group.join(' or ')}`;
    return violated(
      `${what} by ${instantText(view.end)} (${lost.length} of ${accepted.length} missing)`,
      first.completedAt,
      lost,
    );
  }
  return held(`${accepted.length} accepted before the end of the drain, none missing`);
}

function flowsAgain(view: RunView, flow: Flow, plan: Plan): Outcome {
  const { noun, verb, send, groups } = flow;
  const sent = named(view, send).filter((one) => isOk(one) && one.invokedAt >= plan.finalFrom);
  if (sent.length === 0) return unevaluated(`no ${send} succeeded after the drain`);
  const values = valuesOf(sent);
  const idle = groups.find((group) => !receivedBy(view, flow, group).some(({ input }) => values.has(input)));
  const what = `of the ${noun}s accepted after ${instantText(plan.finalFrom)}`;
  return idle
    ? violated(`none ${what} was ${verb} on ${idle.join(' or ')}`, view.end, sent)
    : held(`at least one ${what} was ${verb}`);
}

function noneUnexpected(view: RunView, { noun, verb, send, receive }: Flow): Outcome {
  const sent = new Map(named(view, send).map((one) => [one.input, one]));
  const received = named(view, receive);
  for (const one of received) {
    const cause = sent.get(one.input);
    if (cause !== undefined && cause.outcome !== 'fail' && cause.invoked < one.invoked) continue;
    const why = cause?.outcome === 'fail' ? `its ${send} failed` : `no earlier ${send} had that value`;
    return violated(
      `${clientNodeOf(one)} got ${noun} ${JSON.stringify(one.input)}, but ${why}`,
      one.invokedAt,
      cause ? [cause, one] : [one],
    );
  }
  return received.length === 0 ? unevaluated(`no ${noun} was ${verb}`) : held(`${received.length} delivered`);
}

function noneTwice(view: RunView, flow: Flow): Outcome {
  const { noun, verb, groups } = flow;
  let count = 0;
  for (const group of groups) {
    const seen = new Map<unknown, Operation>();
    for (const one of receivedBy(view, flow, group)) {
      const first = seen.get(one.input);
      if (first !== undefined)
        return violated(
          `${noun} ${String(one.input)} was ${verb} ${placeOf(first)}, and again ${placeOf(one)}`,
          one.completedAt,
          [first, one],
        );
      seen.set(one.input, one);
    }
    count += seen.size;
  }
  return count === 0 ? unevaluated(`no ${noun} was ${verb}`) : held(`${count} ${verb}, none twice`);
}

const placeOf = (one: Operation): string => `on ${clientNodeOf(one)} at ${instantText(one.invokedAt)}`;

export function deliveryChecks(plan: Plan, flow: Flow): Check[] {
  const { noun, verb } = flow;
  const guarantees = (delivery: Plan['delivery']): boolean => [delivery, 'exactly-once'].includes(plan.delivery);
  return [
    ...(guarantees('at-least-once')
      ? [afterDrain(`every accepted ${noun} is ${verb}`, plan, (view) => noneLost(view, flow, plan))]
      : []),
    ...(guarantees('at-most-once') ? [check(`no ${noun} is ${verb} twice`, (view) => noneTwice(view, flow))] : []),
    check(`no unexpected ${noun} is ${verb}`, (view) => noneUnexpected(view, flow)),
    afterDrain(`${noun}s are ${verb} after the drain`, plan, (view) => flowsAgain(view, flow, plan)),
  ];
}

function overlap(first: Operation, second: Operation, lateRelease: Operation | undefined): Outcome {
  const releases = lateRelease !== undefined && lateRelease.invoked > first.invoked ? [lateRelease] : [];
  const clauses = [
    `the lock was acquired ${placeOf(first)}, and ${placeOf(second)} while it was still held`,
    ...releases.map((one) => `in between, ${clientNodeOf(one)} called release after its own lease had ended`),
    ...(second.input === NO_GRANT ? [`${NO_GRANT}, which counts as a grant (return false to refuse)`] : []),
  ];
  return violated(clauses.join('; '), second.invokedAt, [first, ...releases, second]);
}

/** The driver starts several attempts at once only for some adapters, so a verdict says whether it did. */
function attemptsClause(operations: readonly Operation[]): string {
  const starts = operations.filter(({ f }) => f === 'acquire').map((one) => `${clientNodeOf(one)} ${one.invokedAt}`);
  return new Set(starts).size < starts.length
    ? 'machines also made several attempts at once'
    : 'each machine made one attempt at a time (several need grants that differ, and a release that takes one)';
}

/** Unlike a linearizable mutex, this allows a lock to pass on without a release, when its holder dies or its lease ends. */
export const mutualExclusion = ({ lease }: Plan): Check =>
  check('at most one client holds the lock', ({ operations }) => {
    const expiries = new Map<string, Micros>();
    let last: { readonly hold: Operation; readonly until: Micros } | undefined;
    let count = 0;
    let lateRelease: Operation | undefined;
    const hasTokens = operations.some(({ f, input }) => f === 'hold' && input !== NO_GRANT);
    for (const one of operations) {
      if (one.f === 'release' && one.invokedAt > (expiries.get(clientNodeOf(one)) ?? Infinity)) lateRelease = one;
      if (one.f === 'acquire') expiries.set(clientNodeOf(one), one.invokedAt + lease);
      if (one.f !== 'hold' || (hasTokens && one.input === NO_GRANT)) continue;
      const until = Math.min(one.completedAt, expiries.get(clientNodeOf(one)) ?? Infinity);
      if (until <= one.invokedAt) continue;
      if (last !== undefined && one.invokedAt < last.until) return overlap(last.hold, one, lateRelease);
      last = { hold: one, until };
      count++;
    }
    if (expiries.size < 2) return unevaluated('fewer than two clients called acquire');
    return count === 0
      ? unevaluated('no client held the lock')
      : held(`no overlap among the critical sections (${count}); ${attemptsClause(operations)}`);
  });
