/** Detects a queue that grows far beyond its earlier length, which is a sign of self-sustaining overload. */
import type { Micros } from '../../sim/base/time.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { grouped } from '../base/quantity.ts';

export interface QueueGrowth {
  readonly at: Micros;
  readonly node: string;
  readonly text: string;
}

/** Returns true if the gauge's name suggests a queue length. */
export const isQueue = (name: string): boolean =>
  /queue|backlog|pending|depth|inflight|in-flight|waiting/i.test(name) && !/\.(?:busy|idle|size)$/.test(name);

/** Formats a queue's name: `cpu.queue` of `database` becomes `database's CPU queue`. */
const queueName = (scope: string, name: string): string => {
  const words = name.replace(/^cpu\./, 'CPU ').replaceAll(/[._-]/g, ' ');
  return scope === '' ? `the ${words}` : `${scope}'s ${words}`;
};

/** Queues shorter than this are not reported. */
const LEAST = 10;

/**
 * Finds the queue with the highest peak and the time after `since` at which it passed a threshold. The threshold is the
 * power of ten one order of magnitude below the peak, and must be at least twice the earlier maximum. The time is
 * accurate to one bucket. Returns undefined if no queue qualifies.
 */
export function queueGrowth({ metrics }: RunResult, since: Micros): QueueGrowth | undefined {
  const grown = metrics.gauges.flatMap(({ scope, name, max: peak, series }) => {
    if (series === undefined || !isQueue(name)) return [];
    const { bucketUs, max } = series;
    const start = Math.floor(since / bucketUs);
    const before = Math.max(0, ...max.slice(0, start));
    const mark = 10 ** Math.max(0, String(Math.floor(peak)).length - 2);
    if (mark < LEAST || mark < before * 2) return [];
    const bucket = max.findIndex((level, i) => i >= start && level >= mark);
    if (bucket < 0) return [];
    const drained = series.values.findIndex((level, i) => i > bucket && level < mark / 10);
    return [{ scope, name, peak, mark, at: Math.max(since, bucket * bucketUs), drains: drained >= 0 }];
  });
  const most = grown.toSorted((a, b) => b.peak - a.peak)[0];
  if (most === undefined) return undefined;
  const { scope, name, mark, at, drains, peak } = most;
  const end = drains ? ` and peaks at ${grouped(peak)}` : ' and does not drain';
  return { at, node: scope, text: `${queueName(scope, name)} exceeds ${grouped(mark)}${end}` };
}
