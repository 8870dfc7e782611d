/** Reads the nodes of replicated stores. */
import { DYNAMO_OPTIONS, dynamoSettings, type DynamoOptions } from '../../models/dynamo/dynamo-settings.ts';
import { ownersOf, type DynamoState } from '../../models/dynamo/dynamo-state.ts';
import { latestValue } from '../../models/dynamo/generic-requests.ts';
import { lastIndex, lastTerm } from '../../models/raft/raft-log.ts';
import type { RaftState } from '../../models/raft/raft-state.ts';
import type { ReplicaState } from '../../models/replication/replica-state.ts';
import { appliedIndex } from '../../models/replication/standby.ts';
import type { CellContext, CellSettings, Tables } from '../../models/storage/cell-state.ts';
import { knownCell, ownEntries } from '../../models/storage/cell-tables.ts';
import { recoveredTables } from '../../models/storage/commit-log.ts';
import { checkOptions, type DiskView, type NodeRef, type RunView } from '../../sim/index.ts';
import { rowsInLog } from './state-readers.ts';

export type ReplicationKind = 'primary' | 'raft';

/** A node of a group with one leader. */
interface LogReplica {
  readonly term: number;
  readonly leads: boolean;
  /** The length of its log, and of the committed part. */
  readonly length: number;
  readonly committed: number;
}

export function logReplicaOf(kind: ReplicationKind, state: unknown): LogReplica {
  if (kind === 'primary') {
    const { term, role, log, commit } = state as ReplicaState;
    return { term, leads: role === 'primary', length: log.length, committed: commit };
  }
  const { term, role, log, commitIndex } = state as RaftState;
  return { term, leads: role === 'leader', length: lastIndex(log), committed: commitIndex };
}

/** Reads every key and value in the log of a Raft group that takes no snapshots. The most up-to-date log of a majority has all committed ones. */
export const raftLog =
  (nodes: readonly NodeRef[]) =>
  (view: RunView): readonly (readonly [string, unknown])[] | undefined => {
    const logs = nodes.flatMap((node) => view.state<RaftState>(node)?.log ?? []);
    const [latest] = logs.sort((a, b) => lastTerm(b) - lastTerm(a) || lastIndex(b) - lastIndex(a));
    const survivors = nodes.filter((node) => view.node(node).status !== 'gone');
    if (2 * logs.length <= nodes.length && logs.length < survivors.length) return undefined;
    return latest?.entries.flatMap(({ content }) =>
      content.kind === 'command' && 'value' in content.command
        ? [[content.command.key, content.command.value] as const]
        : [],
    );
  };

/** Lets the recovery code read a disk without changing it. */
const READ_ONLY = { disk: { truncate: () => undefined }, count: () => undefined } as unknown as CellContext;

/** Returns a function that reads the tables of a node of a ring: from its disk if it is down, and none if it is destroyed. */
export function tablesReader(settings: CellSettings): (view: RunView, node: NodeRef) => Tables | undefined {
  const recovered = new WeakMap<DiskView, { readonly version: string; readonly tables: Tables }>();
  return (view, node) => {
    const state = view.state<DynamoState>(node);
    if (state !== undefined) return state;
    const { disk, life, status } = view.node(node);
    if (disk === undefined || status === 'gone') return undefined;
    // A fault can damage the disk of a node that is down, so it is read again at the end.
    const version = `${life} ${view.now >= view.end}`;
    if (recovered.get(disk)?.version !== version)
      recovered.set(disk, { version, tables: recoveredTables(disk, settings, READ_ONLY) });
    return recovered.get(disk)?.tables;
  };
}

const keysIn = (tables: Tables): readonly string[] => [
  ...ownEntries(tables).keys(),
  ...Object.values(tables.hints).flatMap(Object.keys),
];

/** Merges the cells of several nodes, for all keys or for one. */
function cellsIn(nodes: readonly Tables[], settings: CellSettings, only?: string): ReadonlyMap<string, unknown> {
  const { versioning } = settings;
  const cells = new Map<string, unknown>();
  for (const tables of nodes)
    for (const key of only === undefined ? keysIn(tables) : [only])
      cells.set(key, versioning.merge(cells.get(key) ?? versioning.empty, knownCell(tables, key, settings)));
  return cells;
}

/**
 * Reads the value of each key, or of one, that the nodes of a Dynamo-style store converge on. That includes the disks of
 * nodes that are down. The result is undefined while all nodes are down, or if the run ends with a value that only a
 * write quorum of stopped nodes has.
 */
export function quorumValues(
  options: DynamoOptions,
): (view: RunView, key?: string) => ReadonlyMap<string, unknown> | undefined {
  checkOptions(options, DYNAMO_OPTIONS, 'quorumValues');
  const settings = dynamoSettings(options);
  const { versioning, writeQuorum } = settings;
  const tablesOf = tablesReader(settings);
  return (view, only) => {
    const states = options.nodes.flatMap((node) => view.state<DynamoState>(node) ?? []);
    const [running] = states;
    if (running === undefined) return undefined;
    const stopped = options.nodes.filter((node) => view.state(node) === undefined);
    const disks = stopped.flatMap((node) => tablesOf(view, node) ?? []);
    const cells = cellsIn([...states, ...disks], settings, only);
    if (view.now >= view.end && disks.length > 0) {
      const readable = cellsIn(states, settings, only);
      for (const [key, cell] of cells) {
        if (versioning.compare(readable.get(key) ?? versioning.empty, cell) === 'equal') continue;
        const owners = ownersOf(key, running, settings);
        if (stopped.filter(({ id }) => owners.includes(id)).length >= writeQuorum) return undefined;
      }
    }
    return new Map([...cells].map(([key, cell]) => [key, latestValue(versioning.read(cell))]));
  };
}

/** The data of one replica. */
export interface ReplicaContents {
  readonly values: ReadonlyMap<string, unknown>;
  readonly owns: (key: string) => boolean;
}

/** Returns a function that reads the state of a node. A Dynamo-style store is described by its options. */
export function contentsReader(
  store: ReplicationKind | DynamoOptions,
): (state: unknown, node: string) => ReplicaContents {
  const owns = (): boolean => true;
  if (store === 'raft')
    return (state) => ({ values: new Map(Object.entries((state as RaftState).machine.values)), owns });
  if (store === 'primary')
    return (state) => ({
      values: new Map(rowsInLog((state as ReplicaState).log.slice(0, appliedIndex(state as ReplicaState)))),
      owns,
    });
  const settings = dynamoSettings(store);
  return (state, node) => ({
    values: new Map(
      [...ownEntries(state as DynamoState)].map(([key, { cell }]) => [
        key,
        latestValue(settings.versioning.read(cell)),
      ]),
    ),
    owns: (key) => ownersOf(key, state as DynamoState, settings).includes(node),
  });
}
