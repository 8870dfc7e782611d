/** Merges the components of a map into one box for each tier or region. */
import { graphOf } from './frame.ts';
import { layersOf } from './layout.ts';
import type { MapLink } from './links.ts';
import type { MapData, MapPart } from './map-data.ts';

export type Grouping = 'tier' | 'region';

/** Returns the group of each component. Its tier is the length of the longest chain of calls that leads to it. */
function groupsOf(map: MapData, grouping: Grouping): readonly string[] {
  if (grouping === 'region') return map.parts.map(({ regions = [] }) => regions.toSorted().join(' + '));
  const { boxes, arrows } = graphOf(map);
  return layersOf(boxes, arrows).map((layer) => (layer === 0 ? 'sources' : `tier ${layer}`));
}

const added = (a: readonly number[] = [], b: readonly number[] = []): number[] =>
  Array.from({ length: Math.max(a.length, b.length) }, (_, i) => (a[i] ?? 0) + (b[i] ?? 0));

/** Returns the map with merged boxes. A group that is in `expanded`, or that has one component, is not merged. */
export function groupedMap(map: MapData, grouping: Grouping, expanded: ReadonlySet<string>): MapData {
  const groups = groupsOf(map, grouping);
  const parts: MapPart[] = [];
  const boxes = new Map<string, number>();
  const boxOf = map.parts.map((part, i) => {
    const group = groups[i] as string;
    const members = map.parts.filter((_, other) => groups[other] === group);
    const name = `${group} (${members.length})`;
    if (members.length === 1 || expanded.has(name)) return parts.push(part) - 1;
    if (!boxes.has(group)) boxes.set(group, parts.push(mergedPart(name, grouping, members)) - 1);
    return boxes.get(group) as number;
  });
  const links = new Map<string, MapLink>();
  for (const link of map.links) {
    const from = boxOf[link.from] as number;
    const to = boxOf[link.to] as number;
    const known = links.get(`${from} ${to}`);
    const sum = (series: 'sent' | 'ended' | 'bad'): number[] => added(known?.[series], link[series]);
    links.set(`${from} ${to}`, { ...link, from, to, sent: sum('sent'), ended: sum('ended'), bad: sum('bad') });
  }
  return { ...map, parts, links: [...links.values()], ungrouped: map };
}

function mergedPart(name: string, role: string, members: readonly MapPart[]): MapPart {
  const total = (series: 'asked' | 'good' | 'open'): number[] =>
    members.reduce((sum: number[], member) => added(sum, member[series]), []);
  return {
    name,
    role,
    count: members.reduce((sum, { count }) => sum + count, 0),
    nodes: members.flatMap(({ nodes }) => nodes),
    members,
    ...(members.some(({ asked }) => asked !== undefined)
      ? { asked: total('asked'), good: total('good'), open: total('open') }
      : {}),
  };
}
