/** What a scan for weak points does to a system: to whom, and as which faults. */
import { ms, type Micros } from '../base/time.ts';
import type { Fault } from '../faults/core/fault.ts';
import { clog, crash, diskSlow, fsyncFail, isolate, linkDelay, partition, pause, slow } from '../faults/index.ts';
import type { NemesisNode } from '../faults/nemesis/topology.ts';

export const BLOWS = ['kill', 'pause', 'slow', 'cut off'] as const;
export type BlowKind = (typeof BLOWS)[number];

/** Something that several parts depend on. */
export type SharedThing =
  /** A place; the program and configuration of all parts with one role; or what only their owner knows of, such as a certificate. */
  { readonly is: 'zone' | 'region' | 'role' | 'named'; readonly name: string } | { readonly is: 'network' | 'disks' };

/** What is done to a system. Plain data. */
export interface InjectedFault {
  readonly kind: BlowKind;
  /** The nodes that it strikes. */
  readonly nodes: readonly string[];
  /** What they have in common; absent for a part or a pair. */
  readonly shared?: SharedThing;
}

/** One blow of each kind. */
export const blowsAt = (
  nodes: readonly string[],
  shared?: SharedThing,
  kinds: readonly BlowKind[] = BLOWS,
): InjectedFault[] => kinds.map((kind) => ({ kind, nodes, ...(shared && { shared }) }));

/** At zones and regions where the world has several, at roles with several copies, at the network and at the disks. */
export function sharedBlows(parts: readonly NemesisNode[], world: readonly NemesisNode[]): InjectedFault[] {
  const groups = (is: 'zone' | 'region' | 'role', nameOf: (node: NemesisNode) => string): InjectedFault[] =>
    [...new Set(parts.map(nameOf))].flatMap((name) => {
      const nodes = parts.filter((part) => nameOf(part) === name).map(({ id }) => id);
      const isEverywhere = world.every((node) => nameOf(node) === name);
      return nodes.length < 2 || isEverywhere ? [] : blowsAt(nodes, { is, name });
    });
  // A zone's name means something within its region only.
  const hasRegions = new Set(world.map(({ region }) => region)).size > 1;
  const all = parts.map(({ id }) => id);
  if (all.length === 0) return [];
  return [
    ...groups('zone', ({ region, zone }) => (hasRegions ? `${region}/${zone}` : zone)),
    ...groups('region', ({ region }) => region),
    ...groups('role', ({ role }) => role),
    ...blowsAt(all, { is: 'network' }, ['pause', 'slow', 'cut off']),
    ...blowsAt(all, { is: 'disks' }, ['kill', 'slow']),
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
  // Those in one place still reach each other.
  if ((is === 'zone' || is === 'region') && kind === 'cut off')
    return [partition({ groups: [nodes, ['*']], ...window })];
  return nodes.map((node) => {
    if (kind === 'kill') return crash({ node, ...window });
    if (kind === 'pause') return pause({ node, ...window });
    return kind === 'slow' ? slow({ node, ...window, factor: SLOWER, delay: LATER }) : isolate({ node, ...window });
  });
}
