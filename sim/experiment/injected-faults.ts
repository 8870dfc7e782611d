/** The faults that a weak-point scan injects, and the nodes that they target. */
import { ms, type Micros } from '../base/time.ts';
import type { Fault } from '../faults/core/fault.ts';
import { clog, crash, diskSlow, fsyncFail, isolate, linkDelay, partition, pause, slow } from '../faults/index.ts';
import type { NemesisNode } from '../faults/nemesis/topology.ts';

/** The kinds of fault that a weak-point scan injects. */
export const INJECTED_FAULT_KINDS = ['kill', 'pause', 'slow', 'cut off'] as const;
/** A kind of fault that a weak-point scan injects. */
export type InjectedFaultKind = (typeof INJECTED_FAULT_KINDS)[number];

/** A resource that several components depend on. */
export type SharedResource =
  /**
   * A zone, a region, the code and configuration of all nodes with one role, a managed service, or a user-declared
   * dependency such as a certificate.
   */
  | { readonly is: 'zone' | 'region' | 'role' | 'service' | 'named'; readonly name: string }
  | { readonly is: 'network' | 'disks' };

/** A fault that a weak-point scan injects, as plain data. */
export interface InjectedFault {
  readonly kind: InjectedFaultKind;
  /** The nodes that the fault targets. */
  readonly nodes: readonly string[];
  /** The resource that the nodes share. It is absent for a single component or a pair. */
  readonly shared?: SharedResource;
}

/** Returns one fault of each kind for these nodes. */
export const faultsAt = (
  nodes: readonly string[],
  shared?: SharedResource,
  kinds: readonly InjectedFaultKind[] = INJECTED_FAULT_KINDS,
): InjectedFault[] => kinds.map((kind) => ({ kind, nodes, ...(shared && { shared }) }));

/**
 * Returns the faults of shared resources: each zone and region if there are several, each role with several instances,
 * the network and the disks.
 */
export function sharedResourceFaults(parts: readonly NemesisNode[], world: readonly NemesisNode[]): InjectedFault[] {
  const groups = (is: 'zone' | 'region' | 'role', nameOf: (node: NemesisNode) => string): InjectedFault[] =>
    [...new Set(parts.map(nameOf))].flatMap((name) => {
      const nodes = parts.filter((part) => nameOf(part) === name).map(({ id }) => id);
      const isEverywhere = world.every((node) => nameOf(node) === name);
      return nodes.length < 2 || isEverywhere ? [] : faultsAt(nodes, { is, name });
    });
  // A zone's name is unique only within its region.
  const hasRegions = new Set(world.map(({ region }) => region)).size > 1;
  const all = parts.map(({ id }) => id);
  if (all.length === 0) return [];
  return [
    ...groups('zone', ({ region, zone }) => (hasRegions ? `${region}/${zone}` : zone)),
    ...groups('region', ({ region }) => region),
    ...groups('role', ({ role }) => role),
    // A managed service does not crash, but a late response can make its callers repeat an effect.
    ...world.flatMap(({ id, isManaged }) => (isManaged ? faultsAt([id], { is: 'service', name: id }, ['pause']) : [])),
    ...faultsAt(all, { is: 'network' }, ['pause', 'slow', 'cut off']),
    ...faultsAt(all, { is: 'disks' }, ['kill', 'slow']),
  ];
}

const SLOWER = 5;
const LATER = ms(20);

export function faultsOf(
  { kind, nodes, shared }: InjectedFault,
  window: { readonly at: Micros; readonly for: Micros },
): Fault[] {
  const is = shared?.is;
  if (is === 'disks')
    return nodes.map((node) =>
      kind === 'slow' ? diskSlow({ node, ...window, factor: SLOWER }) : fsyncFail({ node, ...window }),
    );
  if (is === 'network' && kind === 'pause') return [clog({ nodes, ...window })];
  if (is === 'network' && kind === 'slow') return [linkDelay({ from: '*', to: '*', ...window, extra: LATER })];
  // Nodes in the same zone or region can still reach each other.
  if ((is === 'zone' || is === 'region') && kind === 'cut off')
    return [partition({ groups: [nodes, ['*']], ...window })];
  return nodes.map((node) => {
    if (kind === 'kill') return crash({ node, ...window });
    if (kind === 'pause') return pause({ node, ...window });
    return kind === 'slow' ? slow({ node, ...window, factor: SLOWER, delay: LATER }) : isolate({ node, ...window });
  });
}
