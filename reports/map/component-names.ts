/** Groups nodes into components and names the components. */

/** The nodes of one component, in order. */
export interface ComponentNodes {
  readonly name: string;
  readonly role: string;
  readonly ids: readonly string[];
}

interface Named {
  readonly id: string;
  readonly role: string;
}

/** The maximum number of boxes on a map. Beyond it, the smallest components are merged into one box. */
const MOST_PARTS = 24;

/** Removes the instance number: `api.2` becomes `api`, and `n3` becomes `n`. */
const stemOf = (name: string): string => name.replace(/[\s._~:-]*\d+$/, '');

/** Returns the role without the node's own name or number, as in `participant-2` or `shop n1`. */
const roleOf = ({ id, role }: Named): string => stemOf(role.endsWith(` ${id}`) ? role.slice(0, -id.length - 1) : role);

/** A shorter stem, such as `n`, is not descriptive, so the role is used instead. */
const SHORTEST_NAME = 3;

/** Groups nodes into components, ordered by their first node. */
export function groupComponents(nodes: readonly Named[]): readonly ComponentNodes[] {
  const fine = grouped(nodes, (node) => `${roleOf(node)}\n${stemOf(node.id)}`);
  const parts = fine.length > MOST_PARTS ? grouped(nodes, roleOf) : fine;
  if (parts.length <= MOST_PARTS) return parts;
  const ranked = parts.toSorted((a, b) => b.ids.length - a.ids.length);
  const rest = new Set(ranked.slice(MOST_PARTS - 1));
  const others = { name: `${rest.size} other components`, role: 'others', ids: [...rest].flatMap(({ ids }) => ids) };
  return [...parts.filter((part) => !rest.has(part)), others];
}

function grouped(nodes: readonly Named[], keyOf: (node: Named) => string): readonly ComponentNodes[] {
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
