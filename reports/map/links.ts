/** Aggregates the traffic between components over time. */
import { totalsPerBin, type Bins, type TimeBins } from '../base/time-bins.ts';
import { appendTo } from '../../sim/base/collections.ts';
import type { LinkTraffic, Traffic } from '../../sim/world/metrics/traffic.ts';
import { isControlRole } from '../base/components.ts';
import type { ComponentNodes } from './boxes.ts';

/** The part of a link's calls that goes to one instance, in the bins of the link. */
export interface LinkBranch extends Pick<MapLink, 'sent' | 'ended' | 'bad'> {
  readonly id: string;
}

export interface MapLink {
  /** The indices of the two components. They are equal for traffic between instances of one component. */
  readonly from: number;
  readonly to: number;
  /** The number of calls and messages sent in each bin. */
  readonly sent: readonly number[];
  /** The number that finished in each bin. `bad` counts those that failed or were lost. */
  readonly ended: readonly number[];
  readonly bad: readonly number[];
  /** The dashboard's bins, if the counts use those instead of the map's. They are then read without smoothing. */
  readonly bins?: TimeBins;
  /** `fail` if the link carries mostly calls, and `lost` if it carries mostly messages. */
  readonly word: 'fail' | 'lost';
  /** The calls to each instance, if the callee has several and the caller sends it requests. */
  readonly branches?: readonly LinkBranch[];
  /** What a link to or from a program counts. One request takes several packets. */
  readonly unit?: 'packets' | 'requests';
}

type Count = Exclude<keyof LinkTraffic, 'from' | 'to'>;

const FAILURES = ['refused', 'failed', 'timedOut'] as const;
const MAX_BRANCHES = 48;

const sum = (values: readonly number[] = []): number => values.reduce((total, value) => total + value, 0);

/** Returns the links in component order. It ignores messages from a node to itself, and nodes outside `parts`. */
export function linksOf({ every, links }: Traffic, bins: Bins, parts: readonly ComponentNodes[]): readonly MapLink[] {
  const partOf = new Map(parts.flatMap(({ ids }, part) => ids.map((id) => [id, part] as const)));
  const between = new Map<number, LinkTraffic[]>();
  for (const link of links) {
    const from = partOf.get(link.from);
    const to = partOf.get(link.to);
    if (link.from === link.to || from === undefined || to === undefined) continue;
    const key = from * parts.length + to;
    appendTo(between, key, link);
  }
  return [...between]
    .toSorted(([a], [b]) => a - b)
    .map(([key, members]) => {
      const of = (some: readonly LinkTraffic[], ...names: readonly Count[]): readonly number[] => {
        const lists = some.flatMap((link) => names.map((name) => link[name] ?? []));
        const sources = lists.map((values) => ({ bucketUs: every, values }));
        return totalsPerBin({ ...bins, end: bins.count * bins.width }, sources);
      };
      const calls = sum(members.map((link) => sum(link.calls)));
      const messages = sum(members.map((link) => sum(link.messages)));
      const isReported = messages > calls;
      const countsOf = (some: readonly LinkTraffic[]): Omit<LinkBranch, 'id'> => {
        const sent = of(some, 'calls', 'messages');
        if (isReported) return { sent, ended: sent, bad: of(some, 'lost') };
        return { sent, ended: of(some, 'answered', ...FAILURES), bad: of(some, ...FAILURES) };
      };
      const from = Math.floor(key / parts.length);
      const to = key % parts.length;
      const isPackets = isReported && [from, to].some((part) => parts[part]?.role === 'program');
      const { ids } = parts[to] as ComponentNodes;
      const isLoad = !isReported && from !== to && !isControlRole(parts[from]?.role ?? '');
      const branched = isLoad && ids.length > 1 && ids.length <= MAX_BRANCHES ? ids : [];
      const branches = branched.map((id) => ({ id, ...countsOf(members.filter((link) => link.to === id)) }));
      return {
        from,
        to,
        ...countsOf(members),
        ...(branches.length > 0 && { branches }),
        word: isReported ? 'lost' : 'fail',
        ...(isPackets ? { unit: 'packets' } : {}),
      };
    });
}

interface Sender {
  readonly role: string;
  readonly asked?: readonly number[];
  readonly good?: readonly number[];
  readonly open?: readonly number[];
}

/** Replaces the packets between a load generator and its target with its requests, if it has only one target. */
export function withRequests(links: readonly MapLink[], parts: readonly Sender[]): readonly MapLink[] {
  const hasOneTarget = (part: number): boolean =>
    parts[part]?.role === 'client' &&
    parts[part].asked !== undefined &&
    links.filter(({ from }) => from === part).length === 1;
  return links.flatMap((link): MapLink[] => {
    if (link.unit !== 'packets') return [link];
    if (!hasOneTarget(link.from)) return hasOneTarget(link.to) ? [] : [link];
    const { asked = [], good = [], open = [] } = parts[link.from] as Sender;
    const ended = asked.map((count, i) => count - (open[i] ?? 0));
    const bad = ended.map((count, i) => count - (good[i] ?? 0));
    return [{ ...link, sent: asked, ended, bad, word: 'fail', unit: 'requests' }];
  });
}
