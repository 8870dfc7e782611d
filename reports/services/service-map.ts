/** Makes the links to services on the map count requests instead of packets. */
import { countsIn } from '../base/time-bins.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { MapLink } from '../map/links.ts';
import { mapOf, type MapData } from '../map/map-data.ts';

/** Returns the map of a run. If the run did not keep all requests, the links to services count packets. */
export function mapWithServices(result: RunResult): MapData | undefined {
  const map = mapOf(result);
  const machines = new Set(result.nodes.flatMap(({ id, service }) => (service === undefined ? [] : id)));
  if (map === undefined || machines.size === 0) return map;
  const requests = result.serviceRequests?.omitted === 0 ? result.serviceRequests.requests : [];
  const isService = (part: number): boolean => map.parts[part]?.nodes.some(({ id }) => machines.has(id)) === true;
  const partOf = new Map(map.parts.flatMap(({ nodes }, part) => nodes.map(({ id }) => [id, part] as const)));
  const starts = new Map<string, number[]>();
  for (const { at, node, session } of requests) {
    const key = `${partOf.get(session.replace(/:\d+$/, ''))} ${partOf.get(node)}`;
    if (!starts.has(key)) starts.set(key, []);
    starts.get(key)?.push(at);
  }
  const links = map.links.flatMap((link): MapLink[] => {
    const own = starts.get(`${link.from} ${link.to}`);
    if (own === undefined && starts.has(`${link.to} ${link.from}`)) return [];
    if (own === undefined) return [isService(link.to) ? { unit: 'packets', ...link } : link];
    // The errors of the link stay its lost packets, because an error response is not an outage.
    return [{ ...link, sent: countsIn(map.bins, own), unit: 'requests' }];
  });
  return { ...map, links };
}
