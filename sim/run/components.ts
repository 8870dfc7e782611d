/**
 * Lists the components of a run. Designs, programs and services declare theirs with the node option `component`. This is
 * the only place that derives one from a node's name: for actors without that option, and for results of earlier releases.
 */
import type { NodeComponent } from '../world/nodes/node-component.ts';

/** A component of the simulated system, or a client group. Every node belongs to exactly one. */
export interface RunComponent {
  /** The name, which is unique in the run. */
  readonly name: string;
  /** The component type of a YAML design, such as `load balancer`, or the product of a service. Otherwise the role. */
  readonly type: string;
  /** The role of its nodes. */
  readonly role: string;
  /** The names of its nodes: instances, replicas, shards, and the spares that autoscaling can start. */
  readonly instances: readonly string[];
  /** The declared endpoints that it serves or, for a client group, requests. */
  readonly endpoints: readonly string[];
  /** The component that this one is a part of: `db` for `db.operator`. */
  readonly owner?: string;
  /** The components whose responses it waits for. Absent if its nodes do not declare them. */
  readonly waitsFor?: readonly string[];
  /** The queue, log or stream that it consumes, if its nodes declare one. */
  readonly consumes?: string;
  /** Set if its nodes declare no component, and are grouped only because they have one role and names such as `n1` and `n2`. */
  readonly inferred?: true;
}

interface NamedNode {
  readonly id: string;
  readonly role: string;
  readonly service?: string | undefined;
  readonly component?: NodeComponent | undefined;
}

interface Group {
  readonly first: NamedNode;
  readonly stated: NodeComponent | undefined;
  readonly instances: string[];
}

/** Returns the components in the order of their first nodes. */
export function listComponents(nodes: readonly NamedNode[]): readonly RunComponent[] {
  const groups = new Map<string, Group>();
  // Where instances are named like `api.1`, the servers `auth1` and `auth2` are separate components.
  const hasInstances = nodes.some(({ id, component }) => component === undefined && INSTANCE.test(id));
  for (const node of nodes) {
    const stated = node.component ?? byConvention(node, hasInstances);
    const key = node.component?.name ?? `${roleOf(node)}\n${stated?.name ?? `\n${stemOf(node.id)}`}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { first: node, stated, instances: [node.id] });
    else group.instances.push(node.id);
  }
  const taken = new Set(nodes.flatMap(({ component }) => component?.name ?? []));
  return [...groups.values()].map((group) => {
    const component = describe(group);
    const isTaken = group.first.component === undefined && taken.has(component.name);
    taken.add(component.name);
    return isTaken ? { ...component, name: `${component.name} (${group.first.id})` } : component;
  });
}

/** A shorter stem, such as `n`, is not descriptive, so the role names the component. */
const SHORTEST_NAME = 3;

function describe({ first, stated, instances }: Group): RunComponent {
  const role = roleOf(first);
  if (stated !== undefined) {
    const { name, type = role, endpoints = [], owner, waitsFor, consumes } = stated;
    return {
      name,
      type,
      role,
      instances,
      endpoints,
      ...(owner === undefined ? {} : { owner }),
      ...(waitsFor && { waitsFor }),
      ...(consumes === undefined ? {} : { consumes }),
    };
  }
  const common = { type: role, role, instances, endpoints: [] };
  if (instances.length === 1) return { name: first.id, ...common };
  const stem = stemOf(first.id);
  return { name: stem.length >= SHORTEST_NAME ? stem : role, ...common, inferred: true };
}

const INSTANCE = /(?<=.)\.\d+$/;
const SHARDED_ROLES: ReadonlySet<string> = new Set(['store', 'replica', 'shard', 'program']);

/** Reads names of the forms that designs and programs use: `api.2`, the shard `db-1`, and the part `db.operator`. */
function byConvention({ id, role, service }: NamedNode, hasInstances: boolean): NodeComponent | undefined {
  if (service !== undefined) return id === service ? { name: id } : { name: stemOf(id), owner: service };
  const group = id.replace(INSTANCE, '');
  const [, owner] = /^([^.]+)\.[a-z]+$/.exec(group) ?? [];
  if (owner !== undefined) return { name: group, owner };
  const name = SHARDED_ROLES.has(role) ? group.replace(/(?<=.)-\d+$/, '') : group;
  return name !== id || (hasInstances && role === 'server') ? { name } : undefined;
}

const stemOf = (name: string): string => name.replace(/[\s._~:-]*\d+$/, '');

/** Returns the role without the node's own name or number, as in `participant-2` or `shop n1`. */
function roleOf({ id, role, service, component }: NamedNode): string {
  const shared = role.endsWith(` ${id}`) ? role.slice(0, -id.length - 1) : role;
  return (service ?? component) === undefined ? stemOf(shared) : shared;
}
