/** Which nodes are copies of one part, and what the part is called. */

/** A part's nodes, in their order. */
export interface PartNodes {
  readonly name: string;
  readonly role: string;
  readonly ids: readonly string[];
}

interface Named {
  readonly id: string;
  readonly role: string;
}

/** More boxes than this nobody reads: the smallest parts become one. */
const MOST_PARTS = 24;

/** `api` of `api.2`, `n` of `n3`. */
const stemOf = (name: string): string => name.replace(/[\s._~:-]*\d+$/, '');

/** A role can hold the node's own name: `participant-2`, `shop n1`. */
const roleOf = ({ id, role }: Named): string => stemOf(role.endsWith(` ${id}`) ? role.slice(0, -id.length - 1) : role);

/** `n` says nothing, `web` does. */
const SHORTEST_NAME = 3;

/** The parts of a system in the order of their first nodes. */
export function partsOf(nodes: readonly Named[]): readonly PartNodes[] {
  const fine = grouped(nodes, (node) => `${roleOf(node)}\n${stemOf(node.id)}`);
  const parts = fine.length > MOST_PARTS ? grouped(nodes, roleOf) : fine;
  if (parts.length <= MOST_PARTS) return parts;
  const ranked = parts.toSorted((a, b) => b.ids.length - a.ids.length);
  const rest = new Set(ranked.slice(MOST_PARTS - 1));
  const others = { name: `${rest.size} other parts`, role: 'others', ids: [...rest].flatMap(({ ids }) => ids) };
  return [...parts.filter((part) => !rest.has(part)), others];
}

function grouped(nodes: readonly Named[], keyOf: (node: Named) => string): readonly PartNodes[] {
  const groups = new Map<string, Named[]>();
  for (const node of nodes) {
    const key = keyOf(node);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [node]);
    else group.push(node);
  }
  return [...groups.values()].map((group) => {
    const first = group[0] as Named;
    const role = roleOf(first);
    const stem = stemOf(first.id);
    const isOne = group.every(({ id }) => stemOf(id) === stem);
    const name = group.length === 1 ? first.id : isOne && stem.length >= SHORTEST_NAME ? stem : role;
    return { name, role, ids: group.map(({ id }) => id) };
  });
}
