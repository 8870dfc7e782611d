/**
 * Checks that a leaderless store keeps concurrent writes.
 *
 * A write has *seen* the value that its request has read. It has also seen a write that had its response before it
 * arrived, and that one of its replicas held by its end. Its replicas are those that it reached before it ended.
 * A write is *discarded* if another has won, and no write has seen it. Two writes are therefore
 * concurrent if they overlap, or if a partition keeps the first from the replicas of the second.
 *
 * A store with siblings reads before each write, so there a write has seen only what it or its request has read.
 */
import { eventPlot, withPlot } from '../../sim/check/core/plot.ts';
import { held, violated, type CheckOutcome } from '../../models/base/end-check.ts';
import { REPLICATION, type KeyedCell, type PutRequest } from '../../models/dynamo/dynamo-protocol.ts';
import {
  DYNAMO_OPTIONS,
  dynamoSettings,
  type DynamoOptions,
  type DynamoSettings,
} from '../../models/dynamo/dynamo-settings.ts';
import type { Written } from '../../models/dynamo/generic-requests.ts';
import { knownCell } from '../../models/storage/cell-tables.ts';
import { unevaluated } from '../../sim/base/diagnostics/undecided.ts';
import {
  checkOptions,
  instantText,
  type CallEvent,
  type Check,
  type Micros,
  type ObservedCall,
  type OptionFields,
  type RunView,
} from '../../sim/index.ts';
import { requestOf } from '../observation/received-calls.ts';
import { tablesReader } from '../observation/replica-readers.ts';

/** The options of `concurrentWrites`. */
export interface ConcurrentWritesOptions {
  /** The name of the check. */
  readonly name: string;
  /** The options of a Dynamo-style store. */
  readonly store: DynamoOptions;
}

/** A write with all its attempts. */
interface Write {
  readonly key: string;
  readonly value: unknown;
  readonly coordinator: string;
  readonly arrivedAt: Micros;
  /** The nodes to which it has been replicated. */
  readonly reached: Set<string>;
  repliedAt?: Micros;
  isAcknowledged?: true;
  isSeen?: true;
  /** The first write that was found in its place. */
  rival?: { readonly write: Write; readonly at: Micros };
  hadSibling?: true;
  /** In a store with siblings, the last merged cell that held it. */
  heldIn?: unknown;
}

interface KeyHistory {
  readonly writes: Map<string, Write>;
  /** The writes that have no rival, and have a response or are among the siblings. */
  readonly current: Set<Write>;
  /** The merged cell of all nodes at the last sample. */
  cell: unknown;
}

/** The cell of one key on each node. */
type Cells = ReadonlyMap<string, unknown>;

interface Attempt {
  readonly write: Write;
  readonly before: Cells;
}

class Conflicts {
  private readonly view: RunView;
  private readonly settings: DynamoSettings;
  private readonly tablesOf: ReturnType<typeof tablesReader>;
  private readonly keys = new Map<string, KeyHistory>();
  private readonly open = new Map<ObservedCall, Attempt>();

  constructor(view: RunView, settings: DynamoSettings) {
    this.view = view;
    this.settings = settings;
    this.tablesOf = tablesReader(settings);
  }

  observe(event: CallEvent, call: ObservedCall): void {
    if (event === 'arrived') return this.arrived(call);
    if (event === 'replied' && call.message === 'coordinate' && this.settings.versioning.keepsConcurrent) {
      // The coordinator can lose its disk before the request has its response.
      const { key } = call.payload as PutRequest;
      if (this.keys.has(key)) this.sample(key);
    }
    const attempt = this.open.get(call);
    if (attempt === undefined) return;
    const { write } = attempt;
    if (event === 'replied') {
      write.repliedAt ??= this.view.now;
      this.keys.get(write.key)?.current.add(write);
      this.markSeen(attempt);
    }
    if (event === 'succeeded') write.isAcknowledged = true;
    if (event === 'succeeded' || event === 'failed' || event === 'cancelled') {
      this.markSeen(attempt);
      this.open.delete(call);
    }
  }

  markRead(key: string, json: string): void {
    const write = this.keys.get(key)?.writes.get(json);
    if (write !== undefined) write.isSeen = true;
  }

  /** Returns the acknowledged writes. Call it when the run has ended. */
  close(): readonly Write[] {
    for (const attempt of this.open.values()) this.markSeen(attempt);
    return [...this.keys].flatMap(([key, { writes }]) => {
      const survivors = this.writesIn(key, this.merged(this.sample(key).values()));
      // A retry can bring back a write that had lost.
      for (const write of survivors) delete write.rival;
      return [...writes.values()].filter(({ isAcknowledged }) => isAcknowledged);
    });
  }

  private arrived(call: ObservedCall): void {
    if (call.message === REPLICATION) {
      const { key, cell } = call.payload as KeyedCell;
      for (const write of this.writesIn(key, cell)) write.reached.add(call.to.id);
    }
    const request = requestOf(call);
    if (request === undefined || request.op === 'read') return;
    const { operation, key = operation, value = operation } = request;
    if (key === undefined) return;
    const { empty: cell } = this.settings.versioning;
    const { writes } = this.keys.getOrInsertComputed(key, (): KeyHistory => ({
      writes: new Map(),
      current: new Set(),
      cell,
    }));
    const write = writes.getOrInsertComputed(JSON.stringify(value), (): Write => ({
      key,
      value,
      coordinator: call.to.id,
      arrivedAt: this.view.now,
      reached: new Set(),
    }));
    this.markRead(key, JSON.stringify(request.previous));
    this.open.set(call, { write, before: this.sample(key) });
  }

  private markSeen({ write, before }: Attempt): void {
    const { key, reached, arrivedAt } = write;
    const cells = this.sample(key);
    if (this.settings.versioning.keepsConcurrent) return;
    const nodes = [...cells.keys()];
    const holders = nodes.filter((node) => reached.has(node) || this.writesIn(key, cells.get(node)).includes(write));
    // A write that has left no trace may have been applied anywhere.
    const replicas = holders.length > 0 ? holders : nodes;
    const read = this.writesIn(key, this.merged(replicas.map((node) => before.get(node))));
    const earlier = this.writesIn(key, this.merged(before.values())).filter((other) =>
      replicas.some((node) => other.reached.has(node)),
    );
    for (const other of [...read, ...earlier]) if ((other.repliedAt ?? Infinity) < arrivedAt) other.isSeen = true;
  }

  /** Reads a key on all nodes, and records the rivals of its writes. */
  private sample(key: string): Cells {
    const { view, settings } = this;
    const { versioning } = settings;
    const cells = new Map<string, unknown>();
    for (const node of Object.values(settings.nodes)) {
      const tables = this.tablesOf(view, node);
      cells.set(node.id, tables === undefined ? versioning.empty : knownCell(tables, key, settings));
    }
    const history = this.keys.get(key) as KeyHistory;
    const cell = this.merged(cells.values());
    // A write that was lost with a disk has not lost a conflict.
    if (versioning.compare(cell, history.cell) === 'before') history.current.clear();
    history.cell = cell;
    const winners = this.writesIn(key, cell);
    for (const write of versioning.keepsConcurrent ? winners : []) {
      write.heldIn = cell;
      if (winners.some((other) => other !== write)) write.hadSibling = true;
      history.current.add(write);
    }
    for (const write of history.current) {
      const rival = winners.at(-1);
      if (rival === undefined || winners.includes(write)) continue;
      const isLostWithDisk = this.writesIn(key, versioning.merge(cell, write.heldIn ?? cell)).includes(write);
      if (!isLostWithDisk) write.rival ??= { write: rival, at: view.now };
      history.current.delete(write);
    }
    return cells;
  }

  private merged(cells: Iterable<unknown>): unknown {
    const { versioning } = this.settings;
    return [...cells].reduce((one, other) => versioning.merge(one, other), versioning.empty);
  }

  private writesIn(key: string, cell: unknown): readonly Write[] {
    const values = this.settings.versioning.read(cell).values as readonly Written[];
    return values.flatMap(({ value }) => this.keys.get(key)?.writes.get(JSON.stringify(value)) ?? []);
  }
}

const describe = ({ key, value, coordinator, arrivedAt }: Write): string =>
  `${key} = ${String(value)} (through ${coordinator} at ${instantText(arrivedAt)})`;

function outcomeOf(writes: readonly Write[], keepsConcurrent: boolean, view: RunView): CheckOutcome {
  if (writes.length === 0) return unevaluated('no write was acknowledged');
  const conflicts = writes
    .filter(({ rival, isSeen }) => rival !== undefined && isSeen !== true)
    .sort((a, b) => Number(a.rival?.at) - Number(b.rival?.at));
  const [first] = conflicts;
  const kept = writes.filter(({ hadSibling }) => hadSibling).length;
  if (first === undefined && kept > 0)
    return held(`the store kept ${kept} of ${writes.length} acknowledged writes as siblings, and discarded none`);
  if (first?.rival === undefined) return held(`none of ${writes.length} acknowledged writes was in a conflict`);
  const { write: rival, at } = first.rival;
  const share = `${conflicts.length} of ${writes.length} acknowledged writes`;
  const loss = `discarded ${share}, first ${describe(first)} for ${describe(rival)}, which had not seen it`;
  const outcome = violated(
    keepsConcurrent ? `the store ${loss}` : `last write wins ${loss}; \`conflicts: version vectors\` keeps both`,
    { at, operations: [], nodes: [...new Set([first.coordinator, rival.coordinator])], facts: { kind: 'discarded' } },
  );
  const times = conflicts.flatMap((write) => write.rival?.at ?? []);
  return withPlot(outcome, view, () => eventPlot('Discarded writes', times));
}

const OPTIONS: OptionFields<ConcurrentWritesOptions> = { name: 'a name', store: 'the options of a Dynamo-style store' };

/** Checks that no acknowledged write is discarded in favour of a write that had not seen it. */
export function concurrentWrites(options: ConcurrentWritesOptions): Check {
  const { name, store } = checkOptions(options, OPTIONS, 'concurrentWrites');
  checkOptions(store, DYNAMO_OPTIONS, 'concurrentWrites.store');
  const settings = dynamoSettings(store);
  return {
    name,
    kind: 'history',
    promise: 'no acknowledged write is discarded in favour of a write that had not seen it',
    begin(view) {
      const conflicts = new Conflicts(view, settings);
      for (const node of store.nodes) {
        view.observe?.(node, (event, call) => conflicts.observe(event, call));
        view.observeMessages?.(node, (_read, json, _type, key = '') => conflicts.markRead(key, json));
      }
      return {
        finish: () => ({
          check: name,
          kind: 'history',
          ...outcomeOf(conflicts.close(), settings.versioning.keepsConcurrent, view),
        }),
      };
    },
  };
}
