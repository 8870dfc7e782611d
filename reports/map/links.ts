/** What flows between the parts of a system, over time. */
import type { LinkTraffic, Traffic } from '../../sim/world/traffic.ts';
import { type Bins, sumsIn } from './bins.ts';
import type { PartNodes } from './component-names.ts';

export interface MapLink {
  /** Indices of parts; the same where copies talk among themselves. */
  readonly from: number;
  readonly to: number;
  /** Calls and messages that were sent, by bin. */
  readonly sent: readonly number[];
  /** Those that came to an end, and of these those that came to a bad one. */
  readonly ended: readonly number[];
  readonly bad: readonly number[];
  /** Calls fail, messages are lost: of whichever there are more. */
  readonly word: 'fail' | 'lost';
}

const sum = (values: readonly number[] = []): number => values.reduce((total, value) => total + value, 0);

/** In the order of parts; a node that sends to itself does not count. */
export function linksOf({ every, links }: Traffic, bins: Bins, parts: readonly PartNodes[]): readonly MapLink[] {
  const partOf = new Map(parts.flatMap(({ ids }, part) => ids.map((id) => [id, part] as const)));
  const between = new Map<number, LinkTraffic[]>();
  for (const link of links) {
    if (link.from === link.to) continue;
    const key = (partOf.get(link.from) ?? 0) * parts.length + (partOf.get(link.to) ?? 0);
    const known = between.get(key);
    if (known === undefined) between.set(key, [link]);
    else known.push(link);
  }
  return [...between]
    .toSorted(([a], [b]) => a - b)
    .map(([key, members]) => {
      const of = (...names: readonly Exclude<keyof LinkTraffic, 'from' | 'to'>[]): number[] => {
        const lists = members.flatMap((link) => names.map((name) => link[name] ?? []));
        return sumsIn(bins, every, lists);
      };
      const calls = sum(members.map((link) => sum(link.calls)));
      const messages = sum(members.map((link) => sum(link.messages)));
      const isTold = messages > calls;
      const sent = of('calls', 'messages');
      return {
        from: Math.floor(key / parts.length),
        to: key % parts.length,
        sent,
        ended: isTold ? sent : of('answered', 'refused', 'failed', 'timedOut'),
        bad: isTold ? of('lost') : of('refused', 'failed', 'timedOut'),
        word: isTold ? 'lost' : 'fail',
      };
    });
}
