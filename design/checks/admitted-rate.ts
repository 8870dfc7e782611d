/** Checks what the instances of a rate limiter admit together, in true time. */
import { withPlot, type Plot } from '../../sim/check/core/plot.ts';
import { held, violated, type CheckOutcome } from '../../models/base/end-check.ts';
import type { AdjustableLimiterState } from '../../models/limiter/adjustable-limiter.ts';
import type { Admission } from '../../models/limiter/policy.ts';
import { appendTo } from '../../sim/base/collections.ts';
import { unevaluated } from '../../sim/base/diagnostics/undecided.ts';
import {
  checkOptions,
  instantText,
  parseDuration,
  parsePeriod,
  s,
  type Check,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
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
  /** The store of shared counters. A request that it admits counts at the time of its decision. */
  readonly shared?: {
    readonly store: NodeRef | readonly NodeRef[];
  };
  /** The later limits of an `adjustableLimiter`, in order of time. Each applies once an instance has it, and after 1 s at the latest. */
  readonly changes?: readonly { readonly at: Duration; readonly rate: number; readonly per: Duration }[];
  /** At most `rate` in any period `per` or, with `burst`, that many more than the rate allows in any period. */
  readonly limit: { readonly rate: number; readonly per: Duration; readonly burst?: number };
}

const OPTIONS: OptionFields<AdmittedRateOptions> = {
  name: 'the name of the check',
  limiters: 'a list of the instances of a rate limiter',
  targets: 'a list of the nodes to which they forward requests',
  keyOf: true,
  shared: true,
  changes: true,
  limit: 'a rate and its period',
};

const SHARED_OPTIONS: OptionFields<NonNullable<AdmittedRateOptions['shared']>> = {
  store: 'the node or the nodes of the store',
};

interface Limit {
  readonly rate: number;
  readonly per: Micros;
  readonly burst?: number;
}

/** The times of the admissions under one limit, by key. */
interface Period {
  readonly from: Micros;
  readonly limit: Limit;
  readonly times: Map<string, Micros[]>;
}

const periodOf = (limit: AdmittedRateOptions['limit'], from: Duration): Period => ({
  from: parseDuration(from, 'admittedRate.changes.at'),
  limit: { ...limit, per: parsePeriod(limit.per, 'admittedRate.limit.per') },
  times: new Map(),
});

/** Returns a function that removes the oldest decision of the store for an incarnation and a key, and returns its time. */
function watchDecisions(
  { shared }: AdmittedRateOptions,
  view: RunView,
): (limiter: string, life: number, key: string) => Micros | undefined {
  const decidedAt = new WeakMap<object, Micros>();
  const received = new Map<string, Micros[]>();
  for (const store of [shared?.store ?? []].flat())
    view.observe?.(store, (event, call, at, response) => {
      if (call.message !== 'admit') return;
      if (event === 'replied') {
        const { admitted, delay } = response as Admission;
        // A leaky bucket lets a request pass only after its delay.
        if (admitted) decidedAt.set(call, at + delay);
      } else if (event === 'succeeded' && decidedAt.has(call)) {
        const { key } = call.payload as { readonly key: string };
        appendTo(received, `${call.callerNode?.id} ${call.life} ${key}`, decidedAt.get(call) as Micros);
      }
    });
  return (limiter, life, key) => received.get(`${limiter} ${life} ${key}`)?.shift();
}

/** The time that a new limit may take to reach an instance. */
const PROPAGATION = s(1);

function periodAt(at: Micros, periods: readonly Period[], state: AdjustableLimiterState | undefined): Period {
  const candidates = periods.filter(
    ({ from }, i) => from <= at && at < (periods[i + 1]?.from ?? Infinity) + PROPAGATION,
  );
  return (
    candidates.findLast(({ limit }) => limit.rate === state?.rate && limit.per === state.per) ??
    (candidates.at(-1) as Period)
  );
}

function watchAdmissions(options: AdmittedRateOptions, view: RunView): readonly Period[] {
  const { limiters, targets, keyOf, changes = [] } = options;
  const first = periodOf(options.limit, 0);
  const periods = [first, ...changes.map(({ at, rate, per }) => periodOf({ rate, per, burst: rate }, at))];
  const byId = new Map(limiters.map((limiter) => [limiter.id, limiter]));
  const takeDecision = watchDecisions(options, view);
  for (const target of targets)
    view.observe?.(target, (event, { callerNode, life, message, payload }, at) => {
      if (event !== 'sent' || message === 'health') return;
      const limiter = byId.get(callerNode?.id ?? '');
      if (limiter === undefined) return;
      const key = keyOf?.(message, payload) ?? '';
      const { times } = changes.length === 0 ? first : periodAt(at, periods, view.state(limiter));
      appendTo(times, key, takeDecision(limiter.id, life, key) ?? at);
    });
  return periods;
}

interface Peak {
  readonly key: string;
  readonly from: Micros;
  readonly to: Micros;
  readonly admitted: number;
  readonly allowed: number;
}

const NO_PEAK: Peak = { key: '', from: 0, to: 0, admitted: 0, allowed: Infinity };

/** Yields, for each admission, the interval up to it that comes closest to the limit, or else its window. */
function* intervalsOf(periods: readonly Period[], by: 'excess' | 'window'): Iterable<Peak> {
  for (const period of periods) {
    const { rate, per, burst } = period.limit;
    for (const [key, unsorted] of period.times) {
      const times = unsorted.toSorted((a, b) => a - b);
      let first = 0;
      for (const [i, to] of times.entries()) {
        const elapsed = (): Micros => to - (times[first] as Micros);
        if (burst === undefined || by === 'window') while (elapsed() >= per) first++;
        else if ((i - first) * per <= rate * elapsed()) first = i;
        const admitted = i - first + 1;
        const allowed = burst === undefined ? rate : burst + Math.floor((rate * elapsed()) / per);
        yield { key, from: to - elapsed(), to, admitted, allowed };
      }
    }
  }
}

/** Returns the interval in which the admissions exceed their limit most, or come closest to it, or else the busiest window. */
function peakOf(periods: readonly Period[], by: 'excess' | 'window'): Peak {
  const scoreOf = ({ admitted, allowed }: Peak): number => (by === 'window' ? admitted : admitted - allowed);
  let worst = NO_PEAK;
  for (const peak of intervalsOf(periods, by)) if (scoreOf(peak) > scoreOf(worst)) worst = peak;
  return worst;
}

const plotOf = (periods: readonly Period[]): Plot => ({
  title: `Admitted per ${periods[0]?.limit.burst === undefined ? 'window' : 'burst'}`,
  kind: 'levels',
  samples: Array.from(intervalsOf(periods, 'excess'), (one) => ({
    at: one.to,
    value: one.admitted,
    limit: one.allowed,
  })),
});

function describePeak({ key, from, to, admitted, allowed }: Peak): string {
  const owner = key && ` for ${key}`;
  const requests = admitted === 1 ? `1 request${owner} was` : `${admitted} requests${owner} were`;
  const when = from === to ? `at ${instantText(to)}` : `from ${instantText(from)} to ${instantText(to)}`;
  return `${requests} admitted ${when}, and ${allowed} ${allowed === 1 ? 'is' : 'are'} allowed`;
}

function outcomeOf(periods: readonly Period[]): CheckOutcome {
  const peak = peakOf(periods, 'excess');
  const { to, admitted, allowed } = peak;
  if (admitted === 0) return unevaluated('no request was admitted');
  if (admitted > allowed)
    return violated(describePeak(peak), {
      at: to,
      since: peak.from,
      operations: [],
      facts: { admitted, allowed, kind: 'limit exceeded' },
    });
  // Evenly spaced requests use none of the burst, so their busiest window is shown.
  return held(`at the peak, ${describePeak(admitted === 1 ? peakOf(periods, 'window') : peak)}`);
}

/** Checks that the instances of a rate limiter together admit no more requests for a key than a limit allows. */
export function admittedRate(options: AdmittedRateOptions): Check {
  checkOptions(options, OPTIONS, 'admittedRate');
  if (options.shared !== undefined) checkOptions(options.shared, SHARED_OPTIONS, 'admittedRate.shared');
  return {
    name: options.name,
    kind: 'history',
    promise: 'no more requests are admitted than the limit allows',
    needsHistory: false,
    begin(view) {
      const periods = watchAdmissions(options, view);
      return {
        finish: () => ({
          check: options.name,
          kind: 'history',
          ...withPlot(outcomeOf(periods), view, () => plotOf(periods)),
        }),
      };
    },
  };
}
