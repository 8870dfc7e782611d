/** Reads the nodes of replicated stores. */
import { dynamoSettings, type DynamoOptions } from '../../models/dynamo/dynamo-settings.ts';
import { ownersOf, type DynamoState } from '../../models/dynamo/dynamo-state.ts';
import { latestValue } from '../../models/dynamo/generic-requests.ts';
import { lastIndex, lastTerm } from '../../models/raft/raft-log.ts';
import type { RaftState } from '../../models/raft/raft-state.ts';
import type { ReplicaState } from '../../models/replication/replica-state.ts';
import { appliedIndex } from '../../models/replication/standby.ts';
import { knownCell, ownEntries } from '../../models/storage/cell-tables.ts';
import type { NodeRef, RunView } from '../../sim/index.ts';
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
    if (2 * logs.length <= nodes.length) return undefined;
    return latest?.entries.flatMap(({ content }) =>
      content.kind === 'command' && 'value' in content.command
        ? [[content.command.key, content.command.value] as const]
        : [],
    );
  };

/**
 * Reads the value of each key, or of one, that the nodes of a Dynamo-style store converge on. The result is undefined while a
 * write quorum is down.
 */
export function quorumValues(
  options: DynamoOptions,
): (view: RunView, key?: string) => ReadonlyMap<string, unknown> | undefined {
  const settings = dynamoSettings(options);
  const { versioning, writeQuorum } = settings;
  return (view, only) => {
    const states = options.nodes.flatMap((node) => view.state<DynamoState>(node) ?? []);
    const down = options.nodes.filter((node) => view.state(node) === undefined);
    if (down.length >= writeQuorum && down.some((node) => view.node(node).status !== 'gone')) return undefined;
    const cells = new Map<string, unknown>();
    for (const state of states) {
      const keys =
        only === undefined ? [...ownEntries(state).keys(), ...Object.values(state.hints).flatMap(Object.keys)] : [only];
      for (const key of keys)
        cells.set(key, versioning.merge(cells.get(key) ?? versioning.empty, knownCell(state, key, settings)));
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
