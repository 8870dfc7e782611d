/** Draws a consumer after its queue or log. The consumer polls, but the arrow shows the messages that it receives. */
import type { RunResult } from '../../sim/run/result.ts';
import { componentsOf } from '../base/components.ts';
import { compact, meansPerBin, totalsPerBin, type TimeBins, type Bins, type Series } from '../base/time-bins.ts';
import type { ComponentNodes } from './boxes.ts';
import type { MapLink } from './links.ts';

export interface BinnedSeries {
  readonly bins: Bins;
  readonly values: Series;
}

export interface Consumer {
  readonly shown: { readonly consumes: string; readonly lag?: BinnedSeries };
  /** The messages that it took from a log in each bin. A queue's worker has its jobs instead. */
  readonly consumed?: readonly number[];
  /** Whether it also sends requests to its source. */
  readonly callsSource: boolean;
}

/** Returns an entry for each box, which is undefined unless it consumes another box. */
export function consumersOf(
  result: RunResult,
  boxes: readonly ComponentNodes[],
  bins: TimeBins,
): readonly (Consumer | undefined)[] {
  const components = componentsOf(result);
  return boxes.map(({ name, ids }) => {
    const { consumes, waitsFor = [] } = components.find((one) => one.name === name) ?? {};
    if (consumes === undefined || !boxes.some((box) => box.name === consumes)) return undefined;
    const callsSource = waitsFor.includes(consumes);
    const counters = result.metrics.counters.filter((one) => one.name === 'consumed' && ids.includes(one.scope));
    if (counters.length === 0) return { shown: { consumes }, callsSource };
    const gauges = result.metrics.gauges.filter((one) => one.name === 'waiting' && ids.includes(one.scope));
    const lag = meansPerBin(
      bins,
      gauges.flatMap(({ series }) => series ?? []),
    ).map(compact);
    const consumed = totalsPerBin(
      bins,
      counters.flatMap(({ series }) => series ?? []),
    );
    return { shown: { consumes, lag: { bins, values: lag } }, consumed, callsSource };
  });
}

/** Replaces the polls of each consumer with a link from its source. */
export function withDeliveries(
  links: readonly MapLink[],
  parts: readonly { readonly name: string; readonly asked?: readonly number[] }[],
  consumers: readonly (Consumer | undefined)[],
): readonly MapLink[] {
  return consumers.reduce((kept, consumer, to) => {
    if (consumer === undefined) return kept;
    const from = parts.findIndex(({ name }) => name === consumer.shown.consumes);
    const sent = consumer.consumed ?? parts[to]?.asked ?? [];
    const isReplaced = (link: MapLink): boolean =>
      (link.from === from && link.to === to) || (link.from === to && link.to === from && !consumer.callsSource);
    return [...kept.filter((link) => !isReplaced(link)), { from, to, sent, ended: sent, bad: [], word: 'lost' }];
  }, links);
}
