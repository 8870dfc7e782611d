/** Gives the map the intervals and series of the charts, so that the headline, the map and the legends agree. */
import { sum } from '../../../sim/base/collections.ts';
import type { Durations, LinkLatency, TrafficLatency } from '../../../sim/world/metrics/traffic-latency.ts';
import { totalsPerBin } from '../../base/time-bins.ts';
import type { DashboardData } from '../../dashboard/dashboard-data.ts';
import { isRequest } from '../../dashboard/incoming-calls.ts';
import type { ComponentNodes } from '../../map/boxes.ts';
import type { LinkBranch, MapLink } from '../../map/links.ts';
import type { MapData } from '../../map/map-data.ts';

const countsOf = (intervals: readonly Durations[]): readonly number[] =>
  intervals.map((durations) => sum(durations.map(([, calls]) => calls)));

export function withChartedRates(
  map: MapData,
  { bins, clients, components }: DashboardData,
  boxes: readonly ComponentNodes[],
  latency: TrafficLatency,
): MapData {
  const parts = map.parts.map((part) => {
    const own = components.find(({ name }) => name === part.name);
    const requests = clients.findLast(({ name }) => name === part.name)?.requests ?? (own?.isWorker && own.requests);
    const lag = own?.lag;
    const hitRate = part.hitRate && own?.hitRate;
    return {
      ...part,
      ...(requests && { charted: { ...requests, bins } }),
      ...(lag && { lag: { bins, values: lag } }),
      ...(hitRate && { hitRate: { bins, values: hitRate } }),
    };
  });
  const boxOf = new Map(boxes.flatMap(({ ids }, box) => ids.map((id) => [id, box] as const)));
  const calls = Map.groupBy(latency.links, ({ from, to }) => `${boxOf.get(from)} ${boxOf.get(to)}`);
  const rebinned = (values: readonly number[]): readonly number[] =>
    totalsPerBin(bins, [{ bucketUs: map.bins.width, values }]);
  const links = map.links.map((link): MapLink => {
    const { from, to, word, sent, ended, bad } = link;
    // Messages and internal traffic are in no chart, so only their intervals change.
    if (word === 'lost' || from === to)
      return { ...link, bins, sent: rebinned(sent), ended: rebinned(ended), bad: rebinned(bad) };
    const requests =
      calls.get(`${from} ${to}`)?.filter(({ message }) => isRequest(message, boxes[to]?.role ?? '')) ?? [];
    const timed = (some: readonly LinkLatency[]): Omit<LinkBranch, 'id'> => {
      const total = (lists: (one: LinkLatency) => readonly (readonly number[])[]): readonly number[] =>
        totalsPerBin(
          bins,
          some.flatMap(lists).map((values) => ({ bucketUs: latency.every, values })),
        );
      return {
        sent: total(({ started }) => [started]),
        ended: total(({ succeeded, failed }) => [countsOf(succeeded), countsOf(failed)]),
        bad: total(({ failed }) => [countsOf(failed)]),
      };
    };
    const branches = link.branches?.map(({ id }) => ({ id, ...timed(requests.filter((one) => one.to === id)) }));
    return { ...link, bins, ...timed(requests), ...(branches && { branches }) };
  });
  return { ...map, parts, links };
}
