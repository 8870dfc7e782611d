/** Chooses the boxes of a map: one for each component, unless there are too many. */
import type { RunComponent } from '../../sim/run/components.ts';
import { isController } from '../base/components.ts';

/** The nodes of one component, in order. */
export interface ComponentNodes {
  readonly name: string;
  readonly role: string;
  /**
   * The label for the kind of component.
   * @defaultValue The role.
   */
  readonly type?: string;
  readonly ids: readonly string[];
}

/** The maximum number of boxes on a map. Beyond it, the smallest components are merged into one box. */
const MAX_BOXES = 100;
/** With more components than this, a system without servers or programs gets one box for each role. */
const MAX_PEERS = 24;

/** Returns boxes with unique names. Controllers and the node that applies operator actions are left out. */
export function boxesOf(components: readonly RunComponent[]): readonly ComponentNodes[] {
  const all = components
    .filter((one) => !isController(one) && one.role !== 'runbook')
    .map(({ name, role, type, instances }) => ({ name, role, type, ids: instances }));
  const hasTiers = all.some(({ role, type }) => role === 'server' || role === 'program' || type !== role);
  const boxes = all.length > (hasTiers ? MAX_BOXES : MAX_PEERS) ? byRole(all) : all;
  if (boxes.length <= MAX_BOXES) return boxes;
  const rest = new Set(boxes.toSorted((a, b) => b.ids.length - a.ids.length).slice(MAX_BOXES - 1));
  const others = { name: `${rest.size} other components`, role: 'others', ids: [...rest].flatMap(({ ids }) => ids) };
  return [...boxes.filter((box) => !rest.has(box)), others];
}

function byRole(boxes: readonly ComponentNodes[]): readonly ComponentNodes[] {
  const roles = new Map(boxes.map(({ role }) => [role, [] as ComponentNodes[]]));
  for (const box of boxes) roles.get(box.role)?.push(box);
  const taken = new Set([...roles.values()].flatMap((same) => (same.length === 1 ? same : [])).map(({ name }) => name));
  return [...roles].flatMap(([role, same]) =>
    same.length === 1
      ? same
      : { name: taken.has(role) ? `${role} (${same.length})` : role, role, ids: same.flatMap(({ ids }) => ids) },
  );
}
