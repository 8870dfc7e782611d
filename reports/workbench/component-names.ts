/** Which part of the document a box of the map is. */
import type { Design, ComponentDesign } from '../../design/index.ts';
import type { MapData, MapPart } from '../map/map-data.ts';

export const partOf = ({ parts }: Design, { nodes }: MapPart): ComponentDesign | undefined =>
  parts.find((part) => nodes.some(({ id }) => id === part.name || id.startsWith(`${part.name}.`)));

/** Workers ask, too, but nobody waits for them. */
export const isUser = (design: Design, part: MapPart): boolean => partOf(design, part)?.is === 'clients';

/** What the document calls it. */
export const nameOf = (design: Design, part: MapPart): string => partOf(design, part)?.name ?? part.name;

/** Names of nodes as a reader says them: a part, when all its copies are meant. */
export function namesOf(map: MapData, nodes: readonly string[]): readonly string[] {
  const left = new Set(nodes);
  const whole = map.parts.filter(
    (part) => part.count === part.nodes.length && part.nodes.every(({ id }) => left.has(id)),
  );
  for (const { id } of whole.flatMap((part) => part.nodes)) left.delete(id);
  return [...whole.map(({ name }) => name), ...left];
}
