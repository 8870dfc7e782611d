/** Keeps a copy of a replica's rows up to date, at a cost that depends on its recent writes and not on its size. */
import type { DynamoState } from '../../models/dynamo/dynamo-state.ts';
import type { RaftState } from '../../models/raft/raft-state.ts';
import type { ReplicaState } from '../../models/replication/replica-state.ts';
import { appliedIndex } from '../../models/replication/standby.ts';
import { entryOf, OWN } from '../../models/storage/cell-tables.ts';
import { keysWrittenAfter } from '../../models/storage/written-keys.ts';
import type { NodeRef } from '../../sim/index.ts';
import { rowText } from '../ledger/table-history.ts';
import type { ReplicaContents, ReplicationKind } from '../observation/replica-readers.ts';

/** A position in the changes of one incarnation of a node. */
interface Cursor {
  /** Returns a state that has only the keys that were written since, or undefined if any key may have changed. */
  changesIn(state: unknown): unknown;
}

function logCursor(earlier: ReplicaState): Cursor {
  const applied = appliedIndex(earlier);
  const term = earlier.log[applied - 1]?.term;
  return {
    changesIn(state: ReplicaState) {
      const isTruncated = appliedIndex(state) < applied || state.log[applied - 1]?.term !== term;
      return isTruncated ? undefined : { log: state.log.slice(applied, appliedIndex(state)) };
    },
  };
}

const raftCursor = ({ appliedIndex: applied }: RaftState): Cursor => ({
  changesIn({ log: { base, entries }, machine, appliedIndex: end }: RaftState) {
    if (applied < base.index) return undefined;
    const keys = entries
      .slice(applied - base.index, end - base.index)
      .flatMap(({ content }) => (content.kind === 'command' ? content.command.key : []));
    return { machine: { values: Object.fromEntries(keys.map((key) => [key, machine.values[key]])) } };
  },
});

function ringCursor({ ring, written, sorted }: DynamoState, node: NodeRef): Cursor {
  const known = new Set(sorted.map(({ serial }) => serial));
  const isNew = (cell: { readonly record: number } | null | undefined): boolean => (cell?.record ?? 0) > written;
  return {
    changesIn(state: DynamoState) {
      const changed = keysWrittenAfter(written, node, state);
      if (state.ring !== ring || changed === undefined) return undefined;
      const flushed = state.sorted
        .filter(({ serial }) => !known.has(serial))
        .flatMap(({ keys, values }) => keys.filter((_, i) => isNew(values[i])));
      const recent = changed.filter((key) => isNew(state.cells[key]));
      const cells = [...flushed, ...recent].map((key) => [key, entryOf(state, OWN, key)]).filter(([, entry]) => entry);
      return { ...state, cells: Object.fromEntries(cells), sorted: [], deleted: {} };
    },
  };
}

const CURSORS = { primary: logCursor, raft: raftCursor, ring: ringCursor };

export class ReplicaCopy {
  readonly id: string;
  /** The text of each row, by key. */
  readonly rows = new Map<string, string>();
  /** A node that is down owns no key. */
  owns: ReplicaContents['owns'] = () => false;
  private readonly node: NodeRef;
  private readonly kind: ReplicationKind | 'ring';
  private readonly read: (state: unknown, node: string) => ReplicaContents;
  private cursor: Cursor | undefined;
  private life = 0;

  constructor(node: NodeRef, kind: ReplicaCopy['kind'], read: ReplicaCopy['read']) {
    this.id = node.id;
    this.node = node;
    this.kind = kind;
    this.read = read;
  }

  /** Reads the node's state, which is undefined while it is down. Returns the changed keys, or undefined for all keys. */
  refresh(state: unknown, life: number): Iterable<string> | undefined {
    const { cursor } = this;
    if (state === undefined) {
      this.cursor = undefined;
      this.owns = () => false;
      return cursor === undefined ? [] : undefined;
    }
    const changes = life === this.life ? cursor?.changesIn(state) : undefined;
    const { values, owns } = this.read(changes ?? state, this.id);
    if (changes === undefined) this.rows.clear();
    for (const [key, value] of values) this.rows.set(key, rowText(key, value));
    this.owns = owns;
    this.life = life;
    this.cursor = CURSORS[this.kind](state as never, this.node);
    return changes === undefined ? undefined : values.keys();
  }
}
