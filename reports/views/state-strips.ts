/**
 * Builds timelines of named states. States come from actors (`ctx.mark('breaker', 'open')`) or are inferred from the
 * counters of admission gates such as rate limiters. Each 1/500 of the run shows the most severe state that occurred in
 * it.
 */
import type { Micros } from '../../sim/base/time.ts';
import type { MetricsJson } from '../../sim/metrics/metrics.ts';
import { length } from '../../explain/base/quantity.ts';

/**
 * The severity of a state: `calm` is normal operation, `bad` rejects or isolates something, and `wary` is in between.
 */
export type Severity = 'calm' | 'wary' | 'bad' | 'other';

export interface StripSpan {
  readonly from: Micros;
  readonly to: Micros;
  readonly state: string;
}

export interface StateStrip {
  /** The label, such as `n1 breaker`. */
  readonly name: string;
  readonly spans: readonly StripSpan[];
  /** The fraction of time spent in each state, largest first. */
  readonly shares: readonly { readonly state: string; readonly share: number }[];
  /** A note on the resolution, or an empty string if the timeline is exact. */
  readonly remark: string;
}

export interface StateStrips {
  readonly strips: readonly StateStrip[];
  readonly omitted: number;
}

const MAX_STRIPS = 12;
const COLUMNS = 500;
/** The approximate number of buckets into which a gate's counters are aggregated. */
const GATE_BUCKETS = 100;

const HEALTHY_STATES =
  /^(closed|passing|admitting|up|healthy|normal|full|running|serving|steady|ok|idle|in-step|connected)$/i;
const WARNING_STATES =
  /^(half-?open|limiting|refusing|probing|suspect|lining up|queueing|slow-?start|draining|warming|recovering|degraded|trial)$/i;
const BAD = /^(open|failing.*|shedding|rejecting|tripped|down|ejected|isolated|overloaded|unhealthy|forced-open)$/i;

export const severityOf = (state: string): Severity =>
  HEALTHY_STATES.test(state) ? 'calm' : WARNING_STATES.test(state) ? 'wary' : BAD.test(state) ? 'bad' : 'other';

const SEVERITY_ORDER: readonly Severity[] = ['calm', 'other', 'wary', 'bad'];
const rank = (state: string): number => SEVERITY_ORDER.indexOf(severityOf(state));

/** The counters of a rate limiter and the state that each implies, most severe first. */
const LIMITER: readonly Counted[] = [
  ['failed-open', 'failing open'],
  ['failed-closed', 'failing closed'],
  ['limited', 'limiting'],
  ['enqueued', 'queueing'],
  ['admitted', 'passing'],
];
type Counted = readonly [counter: string, state: string];

/** Matches the counter `refused`, optionally with the name of a policy: `shedder refused`. */
const REFUSED = /^(?:(.+) )?refused$/;

export function stateStrips(metrics: MetricsJson, end: Micros): StateStrips {
  const marked = (metrics.marks ?? []).map(({ scope, name, changes, grain = 0 }) => {
    const spans = changes.map(([from, state], i) => ({ from, to: changes[i + 1]?.[0] ?? end, state }));
    return stripOf(
      scope === '' ? name : `${scope} ${name}`,
      spans,
      end,
      grain === 0 ? '' : `states shorter than ${length(grain)} omitted`,
    );
  });
  const strips = [...marked, ...gateStrips(metrics, end)].filter(({ spans }) => spans.length > 0);
  const activityOf = ({ shares }: StateStrip): number => Math.max(...shares.map(({ state }) => rank(state)));
  const ranked = strips.toSorted((a, b) => activityOf(b) - activityOf(a));
  const kept = new Set(ranked.slice(0, MAX_STRIPS));
  return { strips: strips.filter((strip) => kept.has(strip)), omitted: strips.length - kept.size };
}

type Counters = MetricsJson['counters'];

/** Infers the states of gates from their counters, because gates do not mark their states. */
function gateStrips({ counters, marks = [] }: MetricsJson, end: Micros): StateStrip[] {
  const counting = counters.filter(({ series }) => series !== undefined);
  const limiters = counting.filter(({ name }) => name === 'admitted');
  const strips = limiters.map(({ scope }) => gateStrip(`${scope} gate`, scope, LIMITER, counting, 'idle', end));
  const refusing = counting.flatMap(({ scope, name }) => {
    const policy = REFUSED.exec(name)?.[1];
    const isMarked = marks.some((mark) => mark.scope === scope && mark.name === policy);
    if (!REFUSED.test(name) || isMarked) return [];
    const label = policy === undefined ? scope : `${scope} ${policy}`;
    return [gateStrip(label, scope, [[name, 'refusing']], counting, 'passing', end)];
  });
  return [...strips, ...refusing];
}

/** `otherwise` is the state for buckets in which none of the counters increased. */
function gateStrip(
  label: string,
  scope: string,
  counted: readonly Counted[],
  counters: Counters,
  otherwise: string,
  end: Micros,
): StateStrip {
  const own = counted.flatMap(([name, state]) => {
    const series = counters.find((one) => one.scope === scope && one.name === name)?.series;
    return series === undefined ? [] : [{ state, series }];
  });
  const widest = Math.max(...own.map(({ series }) => series.bucketUs));
  const width = widest * Math.max(1, Math.round(end / GATE_BUCKETS / widest));
  const spans: StripSpan[] = [];
  for (let from = 0; from < end; from += width) {
    const busy = own.find(({ series: { values, bucketUs } }) => {
      const part = values.slice(Math.round(from / bucketUs), Math.round((from + width) / bucketUs));
      return part.some((count) => count > 0);
    });
    spans.push({ from, to: Math.min(end, from + width), state: busy?.state ?? otherwise });
  }
  return stripOf(label, spans, end, `resolution ${length(width)}`);
}

function stripOf(name: string, exact: readonly StripSpan[], end: Micros, remark: string): StateStrip {
  const times = new Map<string, number>();
  for (const { from, to, state } of exact) times.set(state, (times.get(state) ?? 0) + to - from);
  const all = Math.max(
    1,
    [...times.values()].reduce((sum, time) => sum + time, 0),
  );
  const shares = [...times].map(([state, time]) => ({ state, share: time / all })).sort((a, b) => b.share - a.share);
  return { name, spans: drawn(exact, end), shares, remark };
}

/** Snaps spans to whole columns and merges adjacent spans that have the same state. */
function drawn(exact: readonly StripSpan[], end: Micros): StripSpan[] {
  const column = Math.max(1, end / COLUMNS);
  const mostSevere: (string | undefined)[] = [];
  for (const { from, to, state } of exact) {
    const last = Math.min(COLUMNS - 1, Math.ceil(to / column) - 1);
    for (let i = Math.floor(from / column); i <= Math.max(last, Math.floor(from / column)); i++) {
      const other = mostSevere[i];
      if (other === undefined || rank(state) > rank(other)) mostSevere[i] = state;
    }
  }
  const spans: StripSpan[] = [];
  for (let i = 0; i < Math.min(COLUMNS, mostSevere.length); i++) {
    const state = mostSevere[i];
    const before = spans.at(-1);
    const to = Math.round((i + 1) * column);
    if (state === undefined) continue;
    if (before?.state === state && before.to === Math.round(i * column)) spans[spans.length - 1] = { ...before, to };
    else spans.push({ from: Math.round(i * column), to, state });
  }
  return spans;
}
