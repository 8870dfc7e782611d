/** Checks what the instances of a rate limiter admit together, in true time. */
import { held, violated, type CheckOutcome } from '../../models/base/end-check.ts';
import type { Admission } from '../../models/limiter/policy.ts';
import { appendTo } from '../../sim/base/collections.ts';
import { unevaluated } from '../../sim/base/undecided.ts';
import {
  instantText,
  parsePeriod,
  type Check,
  type Duration,
  type Micros,
  type NodeRef,
  type RunView,
} from '../../sim/index.ts';

/** The options of `admittedRate`. */
export interface AdmittedRateOptions {
  /** The name of the check. */
  readonly name: string;
  /** The instances. */
  readonly limiters: readonly NodeRef[];
  /** The nodes to which they forward requests. */
  readonly targets: readonly NodeRef[];
  /** Returns the key that a request is counted under. */
  readonly keyOf?: (message: string, payload: unknown) => string;
  /** The store of shared counters, whose decisions count instead of the forwarded requests. */
  readonly shared?: { readonly store: NodeRef; readonly failsOpen: boolean };
  /** At most `rate` in any period `per` or, with `burst`, that many more than the rate allows in any period. */
  readonly limit: { readonly rate: number; readonly per: Duration; readonly burst?: number };
}

function watchAdmissions(
  { limiters, targets, keyOf, shared }: AdmittedRateOptions,
  view: RunView,
): ReadonlyMap<string, readonly Micros[]> {
  const times = new Map<string, Micros[]>();
  const counted = new WeakSet<object>();
  for (const node of shared === undefined ? targets : [shared.store])
    view.observe?.(node, (event, call, at, response) => {
      const { callerNode, message, payload } = call;
      if (message === 'health' || counted.has(call) || !limiters.some(({ id }) => id === callerNode?.id)) return;
      if (shared === undefined) {
        if (event === 'sent') appendTo(times, keyOf?.(message, payload) ?? '', at);
        return;
      }
      // A leaky bucket lets a request pass only after its delay.
      const { admitted, delay = 0 }: Partial<Admission> =
        event === 'replied' ? (response as Admission) : { admitted: event === 'failed' && shared.failsOpen };
      if (admitted || event === 'failed') counted.add(call);
      if (admitted) appendTo(times, (payload as { readonly key: string }).key, at + delay);
    });
  return times;
}

function outcomeOf(
  admissions: ReadonlyMap<string, readonly Micros[]>,
  limit: AdmittedRateOptions['limit'],
): CheckOutcome {
  const { rate, burst } = limit;
  const per = parsePeriod(limit.per, 'admittedRate.limit.per');
  let worst = { key: '', from: 0, to: 0, admitted: 0, allowed: Infinity };
  for (const [key, unsorted] of admissions) {
    const times = unsorted.toSorted((a, b) => a - b);
    let first = 0;
    for (const [i, to] of times.entries()) {
      const elapsed = (): Micros => to - (times[first] as Micros);
      if (burst === undefined) while (elapsed() >= per) first++;
      else if ((i - first) * per <= rate * elapsed()) first = i;
      const admitted = i - first + 1;
      const allowed = burst === undefined ? rate : burst + Math.floor((rate * elapsed()) / per);
      if (admitted - allowed > worst.admitted - worst.allowed)
        worst = { key, from: to - elapsed(), to, admitted, allowed };
    }
  }
  const { key, from, to, admitted, allowed } = worst;
  if (admitted === 0) return unevaluated('no request was admitted');
  const sentence = `${admitted} requests${key && ` for ${key}`} were admitted from ${instantText(from)} to ${instantText(to)}, and ${allowed} are allowed`;
  return admitted > allowed
    ? violated(sentence, {
        at: to,
        operations: [],
        facts: { admitted, allowed, kind: 'limit exceeded' },
      })
    : held(`at the peak, ${sentence}`);
}

/** Checks that the instances of a rate limiter together admit no more requests for a key than a limit allows. */
export const admittedRate = (options: AdmittedRateOptions): Check => ({
  name: options.name,
  kind: 'history',
  promise: 'no more requests are admitted than the limit allows',
  needsHistory: false,
  begin(view) {
    const admissions = watchAdmissions(options, view);
    return { finish: () => ({ check: options.name, kind: 'history', ...outcomeOf(admissions, options.limit) }) };
  },
});
