/** Finds the symptoms of overload that no single event shows: queues that grow, and calls that multiply. */
import { sum } from '../../sim/base/collections.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { LinkTraffic } from '../../sim/world/metrics/traffic.ts';
import { isQueue } from '../facts/queue-gauge.ts';
import { possessive } from '../base/possessive.ts';
import { counted, grouped, length } from '../base/quantity.ts';
import { awaitedBy, componentOf } from '../facts/awaited-component.ts';

export interface Symptom {
  readonly at: Micros;
  readonly node: string;
  readonly text: string;
}

/** Formats a queue's name: `cpu.queue` of `database` becomes `database's CPU queue`. */
const queueName = (result: RunResult, scope: string, name: string): string => {
  // A resource for calls starts with the name of their first target, as in `links.1… pool`.
  const [, callee, rest = name] = /^([^\s…]+)…? (.+)$/.exec(name) ?? [];
  const kind = rest
    .replace(/^cpu\b/, 'CPU')
    .replace(/^waiting$/, 'backlog')
    .replaceAll(/[._-]/g, ' ');
  const words = callee === undefined ? kind : `${componentOf(result, callee)} ${kind}`;
  return scope === '' ? `the ${words}` : `${possessive(scope)} ${words}`;
};

/** Queues shorter than this are not reported. */
const LEAST = 10;

/**
 * Returns the longest queue of each component, the longest first, with the time after `since` at which it passed twice
 * its earlier maximum. The time is the end of that bucket.
 */
export function growingQueues(result: RunResult, since: Micros): Symptom[] {
  const grown = result.metrics.gauges.flatMap(({ scope, name, max: peak, series }) => {
    if (series === undefined || !isQueue(name)) return [];
    const { bucketUs, max } = series;
    const start = Math.floor(since / bucketUs);
    const before = Math.max(0, ...max.slice(0, start));
    const mark = Math.max(LEAST, Math.ceil(before * 2));
    if (peak < mark * 2) return [];
    const bucket = max.findIndex((level, i) => i >= start && level >= mark);
    if (bucket < 0) return [];
    const drains = series.values.some((level, i) => i > max.indexOf(peak) && level < mark / 2);
    const text = `${queueName(result, scope, name)} exceeds ${grouped(mark)}, peaks at ${grouped(peak)}${drains ? '' : ' and has not drained when the run ends'}`;
    return [{ at: Math.min(result.engine.reached, (bucket + 1) * bucketUs), node: scope, text, peak }];
  });
  return onePerComponent(
    result,
    grown.toSorted((a, b) => b.peak - a.peak),
  );
}

/** Keeps the first symptom of each component. */
function onePerComponent(result: RunResult, symptoms: readonly Symptom[]): Symptom[] {
  return [...Map.groupBy(symptoms, ({ node }) => componentOf(result, node)).values()].map((same) => {
    const { at, node, text } = same[0] as Symptom;
    const others = new Set(same.map((other) => other.node)).size - 1;
    return { at, node, text: others === 0 ? text : `${text}. Likewise for ${counted(others, 'other instance')}` };
  });
}

/** Returns the limited resources, such as threads or connections, that had room before `since` and were then used up. */
export function exhaustedResources(result: RunResult, since: Micros): Symptom[] {
  const { gauges } = result.metrics;
  const sizes = new Map(gauges.map(({ scope, name, max }) => [`${scope} ${name}`, max]));
  const full = gauges.flatMap(({ scope, name, capacity: stated, series }) => {
    // A pool has its size in a gauge of its own.
    const capacity =
      stated ?? (name.endsWith('.busy') ? sizes.get(`${scope} ${name.replace(/busy$/, 'size')}`) : undefined);
    if (series === undefined || capacity === undefined || capacity === 0 || isQueue(name)) return [];
    const { bucketUs, values } = series;
    const isFull = (level: number | undefined): boolean => (level ?? 0) >= capacity * 0.95;
    const first = values.findIndex((level, i) => isFull(level) && isFull(values[i + 1]) && isFull(values[i + 2]));
    if (first < 0 || first < Math.floor(since / bucketUs)) return [];
    const what = name.replace(/\.(?:busy|used)$/, '');
    const usage = capacity === 1 ? 'fully used' : `all ${grouped(capacity)} in use`;
    const text = `${queueName(result, scope, what)}: ${usage}, for ${length(values.filter(isFull).length * bucketUs)} in total`;
    const awaited = what === 'cpu' ? undefined : awaitedBy(result, scope, (first + 1) * bucketUs, capacity / 2);
    const reason = awaited === undefined ? '' : `, while its requests wait for ${awaited}`;
    return [{ at: Math.max(since, first * bucketUs), node: scope, text: text + reason }];
  });
  return onePerComponent(
    result,
    full.toSorted((a, b) => a.at - b.at),
  );
}

/** A rate has risen if it is this many times its earlier level, over a window with at least `LEAST_CALLS` calls. */
const RISE = 1.7;
const LEAST_CALLS = 30;
const WINDOWS = 24;

/** Returns the components whose calls rose after `since`, the steepest first. Calls per client request show retries. */
export function risingCalls(result: RunResult, since: Micros): Symptom[] {
  const { traffic, operations, engine } = result;
  if (traffic === undefined) return [];
  const { every } = traffic;
  const intervals = Math.ceil(engine.reached / every);
  const width = Math.ceil(intervals / WINDOWS);
  const start = Math.max(width, Math.floor(since / every));
  const requests = Array.from({ length: intervals + 1 }, () => 0);
  for (const { invokedAt } of operations) (requests[Math.floor(invokedAt / every)] as number)++;
  // The idle time before the first request says nothing about the usual rates.
  const begin = Math.max(
    0,
    requests.slice(0, start).findIndex((count) => count > 0),
  );
  const mean = (counts: readonly number[], from: number, to: number): number =>
    sum(counts.slice(from, to)) / (to - from);
  const rate = (count: number): string => `${grouped(Math.round((count * 1e6) / every))}/s`;
  const rises = [...Map.groupBy(traffic.links, ({ from, to }) => `${componentOf(result, from)} to ${to}`)].flatMap(
    ([link, links]) => {
      const calls = requests.map((_, i) => sum(links.map((one) => one.calls?.[i] ?? 0)));
      const before = mean(calls, begin, start);
      const levels = calls.map((_, i) =>
        i < start ? 0 : Math.min(mean(calls, i, i + width), mean(calls, i + width, i + 2 * width)),
      );
      const peak = Math.max(...levels);
      // A rare call, such as a name lookup, can multiply without adding load.
      if (
        before * WINDOWS < mean(requests, begin, start) ||
        before === 0 ||
        peak < before * RISE ||
        peak * width < LEAST_CALLS
      )
        return [];
      const first = calls.findIndex((count, i) => Math.min(count, levels[i] as number) >= before * RISE);
      const top = levels.indexOf(peak);
      const onset = first < 0 ? top : first;
      // A short burst around the end of the faults is the system catching up.
      const isBrief = levels.filter((level) => level >= before * RISE).length < 4 * width;
      if (isBrief && result.healedAt && first * every > (since + result.healedAt) / 2) return [];
      // A backlog that drains only makes up for the calls that were missing before it.
      const end = levels.findLastIndex((level) => level >= before * RISE) + 2 * width;
      const excessFrom = (from: number): number => sum(calls.slice(from, end).map((count) => count - before));
      if (excessFrom(start) < excessFrom(onset) / 2) return [];
      const usual = before / mean(requests, begin, start);
      const highest = peak / mean(requests, top, top + width);
      const ratio = Number.isFinite(highest) && highest >= Math.max(1.3, usual * RISE);
      const each = ratio ? `: from ${usual.toFixed(1)} to ${highest.toFixed(1)} for each client request` : '';
      const text = `Calls from ${link} rise from ${rate(before)} to ${rate(peak)}${each}`;
      const at = Math.max(since, onset * every);
      return [{ at, node: (links[0] as LinkTraffic).to, text, rise: peak / before }];
    },
  );
  return onePerComponent(
    result,
    rises.toSorted((a, b) => b.rise - a.rise),
  );
}
