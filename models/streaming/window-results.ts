/** A batch computation of window results over all events, which serves as the reference for stream processors. */
import type { Aggregate } from './keyed-windows.ts';
import type { TimedEvent } from './timed-event.ts';
import { windowsAt, type TimeWindow, type Windowing } from './windowing.ts';

/** The aggregate of one key in one window. */
export interface WindowResult extends TimeWindow {
  readonly key: string;
  readonly value: number;
}

/**
 * Computes the result of every non-empty window, ordered by key and start time. `counts` can exclude an event from one
 * of its windows, for example because it arrived too late. Takes O(n log n) time for n events.
 */
export function windowResults(
  { windowing, aggregate }: { readonly windowing: Windowing; readonly aggregate: Aggregate },
  events: Iterable<TimedEvent>,
  counts: (event: TimedEvent, window: TimeWindow) => boolean = () => true,
): WindowResult[] {
  const byKey = new Map<string, { start: number; end: number; value: number }[]>();
  for (const event of events)
    for (const window of windowsAt(windowing, event.time)) {
      if (!counts(event, window)) continue;
      const parts = byKey.get(event.key) ?? [];
      if (parts.length === 0) byKey.set(event.key, parts);
      parts.push({ ...window, value: event.value });
    }
  const results: WindowResult[] = [];
  for (const key of [...byKey.keys()].toSorted()) {
    const parts = (byKey.get(key) ?? []).toSorted((a, b) => a.start - b.start);
    for (let i = 0; i < parts.length;) {
      const { start } = parts[i] as TimeWindow;
      let { end } = parts[i] as TimeWindow;
      const values: number[] = [];
      for (let part = parts[i]; part !== undefined; part = parts[++i]) {
        if (windowing.merges ? part.start >= end : part.start !== start) break;
        end = part.end;
        values.push(part.value);
      }
      results.push({ key, start, end, value: total(aggregate, values) });
    }
  }
  return results;
}

function total(aggregate: Aggregate, values: readonly number[]): number {
  if (aggregate === 'count') return values.length;
  if (aggregate === 'sum') return values.reduce((sum, value) => sum + value, 0);
  const sorted = values.toSorted((a, b) => a - b);
  return sorted.at(aggregate === 'min' ? 0 : -1) as number;
}
