/**
 * Builds the direct serialization graph (Adya, 1999) of the committed transactions, with session and real-time edges.
 *
 * The version order of a list is its longest read, followed by all unread appends in an unknown order. The version
 * order of a register comes from the model, if it supplies one. Otherwise a transaction that read a version and then
 * overwrote it comes after that version. A write-read edge already expresses that, so only the anti-dependencies of the
 * version's other readers are new.
 *
 * Where many transactions precede many others (readers before unread writes, or completions before later invocations),
 * an auxiliary node keeps the number of edges linear.
 */
import type { KeyHistory } from './key-history.ts';
import type { Observations } from './observations.ts';
import { nameOfValue } from './transaction.ts';
import { TypedGraph } from './typed-graph.ts';

/** The dependency graph of a history. The `topic` of each edge is an index into `keys`. */
export interface Dependencies {
  readonly graph: TypedGraph;
  readonly keys: readonly KeyHistory[];
  /** The keys that have writes at an unknown position in the version order. */
  readonly unordered: readonly string[];
  /** The lists with unread appends from several transactions, whose relative order is unknown. */
  readonly loose: readonly string[];
}

export function dependenciesOf(observations: Observations): Dependencies {
  const graph = new TypedGraph(observations.transactions.length);
  const keys = [...observations.keys.values()];
  const unordered: string[] = [];
  keys.forEach((key, topic) => {
    if (key.isGiven && unseenWriters(key, observations.committed).length > 0) unordered.push(key.name);
    if (key.kind === 'list' || key.isGiven) addOrdered(graph, key, topic, observations);
    else if (!addInferred(graph, key, topic, observations)) unordered.push(key.name);
  });
  addSessions(graph, observations);
  addRealTime(graph, observations);
  graph.seal();
  const loose = keys.filter(
    (key) => key.kind === 'list' && !key.isGiven && unseenWriters(key, observations.committed).length > 1,
  );
  return { graph, keys, unordered, loose: loose.map(({ name }) => name) };
}

/** Adds the edges for a key whose version order is known, except for a tail of unread versions. */
function addOrdered(graph: TypedGraph, key: KeyHistory, topic: number, { committed }: Observations): void {
  const { order } = key;
  const isCommitted = (writer: number | undefined): writer is number => writer !== undefined && committed[writer] === 1;
  const next = nextCommitted(key, isCommitted);
  let last = -1;
  for (let i = next[0] as number; i >= 0; i = next[i + 1] as number) {
    const writer = order[i]?.writer as number;
    if (last >= 0 && last !== writer) graph.add(last, writer, 'ww', topic, i);
    last = writer;
  }
  // An order from the model lists every installed version, so it has no tail.
  const tail = key.isGiven ? [] : unseenWriters(key, committed);
  for (const writer of tail) if (last >= 0 && last !== writer) graph.add(last, writer, 'ww', topic, -1);
  const latecomers: { transaction: number; at: number; isAbsence: boolean }[] = [];
  for (const { transaction, at, isAbsence } of key.reads) {
    const source = at > 0 ? order[at - 1]?.writer : undefined;
    if (isCommitted(source) && source !== transaction) graph.add(source, transaction, 'wr', topic, at);
    const following = next[at] as number;
    if (following < 0) latecomers.push({ transaction, at, isAbsence });
    else if (order[following]?.writer !== transaction)
      graph.add(transaction, order[following]?.writer as number, isAbsence ? 'prw' : 'rw', topic, at);
  }
  addLatecomers(graph, topic, latecomers, tail);
}

/** Returns, for each position, that of the first committed version at or after it, or -1. */
function nextCommitted({ order }: KeyHistory, isCommitted: (writer: number | undefined) => boolean): Int32Array {
  const next = new Int32Array(order.length + 1).fill(-1);
  for (let i = order.length - 1; i >= 0; i--) next[i] = isCommitted(order[i]?.writer) ? i : (next[i + 1] as number);
  return next;
}

/** Returns the committed writers whose last version appears in no read. */
function unseenWriters(key: KeyHistory, committed: Uint8Array): number[] {
  const unseen = new Set<number>();
  for (const [writer, name] of key.finalOf)
    if (committed[writer] === 1 && key.positionOfName(name) < 0) unseen.add(writer);
  return [...unseen];
}

/** Adds edges from every reader of the last known version to every writer of an unread version. */
function addLatecomers(
  graph: TypedGraph,
  topic: number,
  readers: readonly { transaction: number; at: number; isAbsence: boolean }[],
  tail: readonly number[],
): void {
  if (tail.length === 0) return;
  const writers = new Set(tail);
  const hubs = new Map<string, number>();
  for (const { transaction, at, isAbsence } of readers) {
    const kind = isAbsence ? 'prw' : 'rw';
    if (writers.has(transaction) || tail.length === 1) {
      for (const writer of tail) if (writer !== transaction) graph.add(transaction, writer, kind, topic, at);
      continue;
    }
    let hub = hubs.get(kind);
    if (hub === undefined) {
      hubs.set(kind, (hub = graph.auxiliary()));
      for (const writer of tail) graph.add(hub, writer, 'link', topic, at);
    }
    graph.add(transaction, hub, kind, topic, at);
  }
}

/** Adds the edges for a register whose version order is not given. Returns whether the inferred order is complete. */
function addInferred(graph: TypedGraph, key: KeyHistory, topic: number, { committed }: Observations): boolean {
  const all = [...new Set(key.writers.values())].filter((writer) => committed[writer] === 1);
  const overwriters = Map.groupBy(
    all.filter((writer) => key.overwrote.has(writer)),
    (writer) => nameOfVersion(key.overwrote.get(writer)),
  );
  const blind = all.filter((writer) => !key.overwrote.has(writer)).length;
  const firsts = blind + (overwriters.get(INITIAL)?.length ?? 0);
  const isComplete = firsts <= 1 && [...overwriters.values()].every((others) => others.length === 1);
  const hubs = new Map<string, number>();
  for (const { transaction, value, isAbsence } of key.reads) {
    const source = value === undefined ? undefined : key.writerOf(value);
    if (source !== undefined && source !== transaction && committed[source] === 1)
      graph.add(source, transaction, 'wr', topic, -1);
    const kind = isAbsence ? 'prw' : 'rw';
    const after = value === undefined ? all : (overwriters.get(nameOfVersion(value)) ?? []);
    if (after.length <= 4 || after.includes(transaction)) {
      for (const writer of after) if (writer !== transaction) graph.add(transaction, writer, kind, topic, -1);
      continue;
    }
    const name = `${kind} ${typeof value} ${String(nameOfVersion(value))}`;
    let hub = hubs.get(name);
    if (hub === undefined) {
      hubs.set(name, (hub = graph.auxiliary()));
      for (const writer of after) graph.add(hub, writer, 'link', topic, -1);
    }
    graph.add(transaction, hub, kind, topic, -1);
  }
  return isComplete;
}

const INITIAL = 'the initial version';
const nameOfVersion = (value: unknown): unknown => (value === undefined ? INITIAL : nameOfValue(value));

function addSessions(graph: TypedGraph, { transactions, committed }: Observations): void {
  const last = new Map<string, number>();
  for (const { op, index, outcome } of transactions) {
    if (committed[index] !== 1) continue;
    const before = last.get(op.client);
    if (before !== undefined) graph.add(before, index, 'so');
    // A transaction with an unknown outcome may have taken effect after its client's next transaction.
    if (outcome === 'ok') last.set(op.client, index);
  }
}

/**
 * Adds real-time edges by sweeping the events. An invocation that follows completions gets a barrier node, which all
 * earlier completions lead to.
 */
function addRealTime(graph: TypedGraph, { transactions, committed }: Observations): void {
  const events: { readonly at: number; readonly index: number; readonly isEnd: boolean }[] = [];
  for (const { op, index, outcome } of transactions) {
    if (committed[index] !== 1) continue;
    events.push({ at: op.invoked, index, isEnd: false });
    if (outcome === 'ok') events.push({ at: op.completed, index, isEnd: true });
  }
  events.sort((a, b) => a.at - b.at);
  let barrier = -1;
  let ended: number[] = [];
  for (const { index, isEnd } of events) {
    if (isEnd) {
      ended.push(index);
      continue;
    }
    if (ended.length > 0) {
      const next = graph.auxiliary();
      if (barrier >= 0) graph.add(barrier, next, 'link');
      for (const before of ended) graph.add(before, next, 'rt');
      barrier = next;
      ended = [];
    }
    if (barrier >= 0) graph.add(barrier, index, 'link');
  }
}
