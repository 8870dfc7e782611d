/** Draws the map of a design without running it. */
import { consumedBy } from '../../../design/framework/routes.ts';
import type { Design } from '../../../design/core/design.ts';
import { withType } from '../../../design/language/component-types.ts';
import { nodesOf } from '../../../design/language/topology.ts';
import type { MapLink } from '../../map/links.ts';
import type { MapData, MapPart } from '../../map/map-data.ts';

/** Returns a map with the components and their calls, but no traffic. */
export function sketchOf({ components, run }: Design): MapData {
  const names = components.map(({ name }) => name);
  const links = components.flatMap((part, from) => {
    const references = withType(part).type.fields.filter(({ refersTo }) => refersTo !== undefined);
    const caches = part.calls.flatMap(({ values }) => Object.values(values));
    const named = [...part.calls.map(({ to }) => to), ...caches, ...references.map(({ key }) => part.values[key])];
    const source = consumedBy(withType(part));
    return names.flatMap((name, to): MapLink[] => {
      const ends = name === source ? { from: to, to: from } : { from, to };
      return named.includes(name) ? [{ ...ends, sent: [], ended: [], bad: [], word: 'fail' }] : [];
    });
  });
  const boxes = components.map((part): MapPart => ({
    name: part.name,
    role: withType(part).type.name,
    count: nodesOf(part).length,
    nodes: [],
  }));
  return { end: run, bins: { width: run, count: 1 }, parts: boxes, links, faults: [], opening: 0 };
}
