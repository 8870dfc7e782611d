/** The checks of a class that shares the results of a fake between calls: a result is fresh, or is not computed twice. */
import { plural } from '../base/text.ts';
import { durationText, type Micros } from '../base/time.ts';
import type { Call, Calls } from './calls.ts';
import type { Dependency, Use } from './dependency.ts';
import type { Journal } from './journal.ts';
import { ROUNDING } from './limits.ts';
import { identityOf, partsOf } from './values.ts';
import { KEYS } from './workload.ts';

/** The class may change a key or have none, so a use is unrelated only if its first argument is another generated key. */
const mayConcern = ({ readsKey, plan }: Call, { key }: Use): boolean =>
  !readsKey || key === plan.key || !KEYS.some((one) => one === key);

/** Checks that each successful call of the actions has waited for a use that began after the call. */
export function checkFresh(journal: Journal, calls: Calls, dependency: Dependency, actions: readonly string[]): void {
  const { name } = dependency;
  const subject = actions.join(' or ');
  const guarantee = journal.guarantee(`each ${subject} gets a fresh result of ${name}`);
  guarantee.missing = `no ${subject} succeeded`;
  const succeeded: Use[] = [];
  let count = 0;
  dependency.observers.push({ ended: (use) => void (use.hasFailed || succeeded.push(use)) });
  calls.onSettle.push((call) => {
    if (call.outcome !== 'ok' || call.isCancelled || !actions.includes(call.plan.action.name)) return;
    count++;
    guarantee.observed ??= () => plural(count, 'call');
    const parts = partsOf(call.result);
    const returned = succeeded.filter(({ result }) => parts.includes(result));
    const candidates = returned.length > 0 ? returned : succeeded.filter((use) => mayConcern(call, use));
    // Spans are numbered in the order of their start.
    if (candidates.some(({ span }) => span > call.span)) return;
    const [old] = returned;
    const sentence =
      old === undefined
        ? `${call.label} succeeds, although no ${name} that started after it has succeeded`
        : `${call.label} gets the result of ${journal.labelOf(old.span)}, which had started before it was called`;
    guarantee.violate({ kind: 'old result', sentence, span: call.span, operations: [call.operation] });
  });
}

export interface Caching {
  /** The time for which a result is kept. */
  readonly period: Micros;
  /** The actions that discard results. */
  readonly until: readonly string[];
}

/**
 * Checks that no use starts while the class has a result for its arguments. A class may discard a result that comes after a
 * timeout or a cancellation, so it has one only if a call that was waiting for it has succeeded.
 */
export function checkCached(journal: Journal, calls: Calls, dependency: Dependency, { period, until }: Caching): void {
  const { name } = dependency;
  const guarantee = journal.guarantee(`${name} does not run again for a cached result`);
  guarantee.missing = `no call succeeded with a result of ${name}`;
  const awaited = new Map<Call, Use[]>();
  const cached = new Map<string, Use>();
  const discards = ({ plan }: Call): boolean => until.includes(plan.action.name);
  const isValid = (use: Use): boolean =>
    journal.now - use.startedAt < period - ROUNDING &&
    ![...calls.all.values()].some((call) => discards(call) && call.ended >= use.began && mayConcern(call, use));
  dependency.observers.push({
    started({ args, span }) {
      const earlier = cached.get(identityOf(args));
      const age = journal.now - (earlier?.endedAt ?? Infinity);
      // A class may take a few microtasks to store a result.
      if (earlier === undefined || age <= 0 || !isValid(earlier)) return;
      const sentence = `${journal.labelOf(span)} starts, although ${journal.labelOf(earlier.span)} succeeded ${durationText(age)} earlier`;
      const advice = 'If results expire or are invalidated, state that as in cached: { for: …, until: … }';
      const isStated = period < Infinity || until.length > 0;
      guarantee.violate({ kind: 'computed twice', sentence, span, ...(!isStated && { advice }) });
    },
    ended(use) {
      if (use.hasFailed) return;
      for (const call of calls.overdue) if (mayConcern(call, use)) awaited.getOrInsert(call, []).push(use);
    },
  });
  calls.onSettle.push((call) => {
    const uses = awaited.get(call) ?? [];
    awaited.delete(call);
    if (call.outcome !== 'ok' || call.isCancelled) return;
    const parts = partsOf(call.result);
    // If the call returns something else, only a use for its own key, or for none, is known to be its own.
    const isOwn = ({ key, result }: Use): boolean =>
      parts.includes(result) || key === (call.readsKey ? call.plan.key : undefined);
    for (const use of uses.filter(isOwn)) {
      cached.set(identityOf(use.args), use);
      guarantee.observed ??= () => `results for ${plural(cached.size, 'key')}`;
    }
  });
}
