/** Reads the durable data of a Dynamo-style or Cassandra-style node, and checks that a restart recovers it. */
import { instantText, type Check, type NodeRef, type Verdict, type Witness } from '../../sim/index.ts';
import { dynamoEntries, type DynamoState, type Versioning } from '../../models/index.ts';

/** Returns the cells that would survive a crash, by key, including hints. */
export function durableCells(state: DynamoState, versioning: Versioning): ReadonlyMap<string, unknown> {
  const known = new Map<string, unknown>();
  const hints = Object.values(state.hints).map((table) => Object.entries(table));
  for (const table of [dynamoEntries(state), ...hints])
    for (const [key, { durable }] of table)
      if (durable !== null) known.set(key, known.has(key) ? versioning.merge(known.get(key), durable) : durable);
  return known;
}

/** The durable data of one incarnation of a node, as of its last change. */
interface OnDisk {
  readonly life: number;
  readonly written: number;
  readonly synced: number;
  readonly cells: ReadonlyMap<string, unknown>;
}

/**
 * Checks that a restarted node has every cell that was on its disk when it went down, or a newer one, even if the crash
 * interrupted a flush, a compaction or a log truncation. This does not hold on disks that corrupt data or ignore fsync.
 */
export function restartRecoversData(nodes: readonly NodeRef[], versioning: Versioning): Check {
  const name = 'a restart recovers all durable data';
  return {
    name,
    kind: 'always',
    promise: 'a restarted node has every cell that was on its disk, or a newer one',
    watches: () => nodes.map(({ id }) => id),
    begin(view) {
      const disks = new Map<string, OnDisk>();
      let restarts = 0;
      let witness: Witness | undefined;
      return {
        handled({ id, life, status, state: seen }) {
          if ((status !== 'up' && status !== 'paused') || witness !== undefined) return;
          const state = seen as DynamoState;
          const { written, synced } = state;
          const known = disks.get(id);
          if (known?.life === life && known.written === written && known.synced === synced) return;
          const cells = durableCells(state, versioning);
          disks.set(id, { life, written, synced, cells });
          if (known === undefined || known.life === life) return;
          restarts++;
          const key = lacking(known.cells, cells, versioning);
          if (key === undefined) return;
          const sentence = `${id} restarted at ${instantText(view.now)} without its durable value of ${key}`;
          witness = { sentence, at: view.now, operations: [], nodes: [id], facts: { key } };
        },
        finish(): Verdict {
          if (witness === undefined)
            return { check: name, kind: 'always', status: 'held', message: `${restarts} restarts` };
          return { check: name, kind: 'always', status: 'violated', message: witness.sentence, witness };
        },
      };
    },
  };
}

/** Returns the first key whose cell in `before` is missing or older in `after`. */
function lacking(
  before: ReadonlyMap<string, unknown>,
  after: ReadonlyMap<string, unknown>,
  versioning: Versioning,
): string | undefined {
  for (const [key, cell] of before) {
    const order = versioning.compare(after.get(key) ?? versioning.empty, cell);
    if (order !== 'equal' && order !== 'after') return key;
  }
  return undefined;
}
