/**
 * Finds the isolation levels that a history of transactions violates.
 *
 * It follows Kingsbury and Alvaro, "Elle: inferring isolation anomalies from experimental observations", VLDB 2020.
 * Unique values, and reads that reveal earlier writes, determine the version order and hence the dependencies between
 * transactions. Each dependency cycle and each impossible read rules out one level and all stronger ones.
 *
 * A reported violation is always real. For lists, finding none proves serializability. Otherwise the version order may
 * be partly unknown, so the checker tries the possible orders (possible-orders.ts) and returns `undecided` if there are
 * too many.
 */
import { checkOptions } from '../../base/options.ts';
import type { Operation } from '../../history/operation.ts';
import type { Status, Witness } from '../core/verdict.ts';
import { cyclesOf } from './cycles.ts';
import type { Cycle } from './cycles.ts';
import { dependenciesOf } from './dependencies.ts';
import { implies, LEVELS, refutedBy, weakestOf } from './levels.ts';
import type { Level } from './levels.ts';
import { resolveNullReads } from './null-reads.ts';
import { observe, TRANSACTION_OPTIONS } from './observations.ts';
import { possibleOrders } from './possible-orders.ts';
import { minimalSubset } from './minimal-subset.ts';
import type {
  Observations,
  ObserverOptions,
  ReadAnomaly,
  ReadAnomalyName,
  TransactionOptions,
} from './observations.ts';
import { AnomalyFormatter } from './anomaly-formatter.ts';
import { transactionsOf } from './transaction.ts';
import { pairAnomalies } from './update-anomalies.ts';
import type { PairAnomaly } from './update-anomalies.ts';
import { versionOrder } from './version-choices.ts';
import { plural } from '../../base/text.ts';

/** An isolation anomaly that was found in a history. */
export interface Anomaly {
  /** The name of the anomaly, such as `G0`, `G1a`, `lost update` or `G-single-realtime`. */
  readonly name: string;
  /** The weakest isolation levels that the anomaly violates. */
  readonly refutes: readonly Level[];
  readonly witness: Witness;
}

/** The result of checking a history against an isolation level. */
export interface IsolationResult {
  /** The result for the requested isolation level. */
  readonly status: Status;
  readonly message: string;
  /** The weakest levels that the history violates. */
  readonly weakest: readonly Level[];
  /** All levels that the history violates: the weakest ones and everything stronger. */
  readonly refuted: readonly Level[];
  /** One anomaly of each kind, starting with those that violate the weakest levels. */
  readonly anomalies: readonly Anomaly[];
  /** The witness of an anomaly that violates the requested level. */
  readonly witness?: Witness;
}

const READ_REFUTES: Readonly<Record<ReadAnomalyName, Level>> = {
  'garbage read': 'read uncommitted',
  'future read': 'read uncommitted',
  'duplicate elements': 'read uncommitted',
  'incompatible order': 'read uncommitted',
  G1a: 'read committed',
  G1b: 'read committed',
  internal: 'read atomic',
};

/**
 * Checks the `txn` operations in a history against an isolation level, in the style of Elle.
 * @throws ConfigError if a transaction is malformed.
 */
export function checkTransactions(
  operations: readonly Operation[],
  level: Level,
  options: TransactionOptions = {},
): IsolationResult {
  checkOptions(options, TRANSACTION_OPTIONS, 'checkTransactions');
  return resolveNullReads(level, (nullSource) => decide(operations, level, { ...options, nullSource }));
}

function decide(operations: readonly Operation[], level: Level, options: ObserverOptions): IsolationResult {
  const transactions = transactionsOf(operations);
  const observations = observe(transactions, options);
  const known = evaluate(observations, level);
  const { result, unordered } = known;
  const isOpen = result.status === 'undecided' && unordered.length > 0;
  if (!isOpen) return result;
  const incomplete = unordered.filter((name) => observations.keys.get(name)?.isGiven);
  if (incomplete.length > 0) {
    const message = `no anomaly found, but the option versions omits committed writes to ${some(incomplete)}: list every value that was installed`;
    return { ...result, message };
  }
  const order = options.versions === undefined ? versionOrder(observations, level) : undefined;
  if (order === 'none') return inNoOrder(operations, known, level, options);
  return (
    (order && inOrder(observations, known, level, { ...options, versions: (key) => order.get(key) })) ??
    inSomeOrder(observations, known, level, options) ??
    result
  );
}

/** Returns the result for a version order that the solver found, or undefined if the level does not hold under it. */
function inOrder(
  { transactions }: Observations,
  { unordered }: Evaluation,
  level: Level,
  options: ObserverOptions,
): IsolationResult | undefined {
  const { result } = evaluate(observe(transactions, options), level);
  return result.status === 'held' ? { ...result, message: possibleText(result, unordered) } : undefined;
}

const possibleText = ({ message }: IsolationResult, unordered: readonly string[]): string =>
  `${message}, in a possible order of the writes to ${some(unordered)}, which is not known`;

/**
 * Returns the result if no version order explains every read. The witness is a minimal set of conflicting transactions.
 */
function inNoOrder(
  operations: readonly Operation[],
  { result: known }: Evaluation,
  level: Level,
  options: ObserverOptions,
): IsolationResult {
  const part = minimalSubset(
    operations.filter(({ f }) => f === 'txn'),
    level,
    options,
  );
  const observations = observe(transactionsOf(part), options);
  const { transactions, keys } = observations;
  const refuted = refutedBy([...known.refuted, level]);
  const common = { anomalies: known.anomalies, weakest: weakestOf(refuted), refuted };
  const inPart = evaluate(observations, level);
  const reported =
    inPart.result.status === 'violated' ? inPart.result : inSomeOrder(observations, inPart, level, options);
  if (reported?.witness !== undefined) return { ...reported, ...common };
  const words = new AnomalyFormatter(transactions, [...keys.values()]);
  const sentence = `no order of these ${transactions.length} transactions explains what they read`;
  const witness = witnessOf(
    transactions.map(({ index }) => index),
    sentence,
    observations,
    words,
    { kind: 'no order' },
  );
  return { ...common, status: 'violated', message: `not ${level}: ${witness.sentence}`, witness };
}

interface Evaluation {
  readonly result: IsolationResult;
  /** The keys that have writes at an unknown position in the version order. */
  readonly unordered: readonly string[];
}

function evaluate(observations: Observations, level: Level): Evaluation {
  const { transactions, problem } = observations;
  if (problem !== undefined) {
    const result = { status: 'undecided', message: problem, weakest: [], refuted: [], anomalies: [] } as const;
    return { result, unordered: [] };
  }
  const { graph, keys, unordered, loose } = dependenciesOf(observations);
  const words = new AnomalyFormatter(transactions, keys);
  const anomalies = [
    ...firstOfEach(observations.anomalies).map((anomaly) => readAnomaly(anomaly, observations, words)),
    ...pairAnomalies(observations).map((anomaly) => pairAnomaly(anomaly, observations, words)),
    ...cyclesOf(graph).map((cycle) => cycleAnomaly(cycle, observations, words)),
  ].toSorted(
    (a, b) =>
      rankOf(a) - rankOf(b) ||
      b.refutes.length - a.refutes.length ||
      a.witness.operations.length - b.witness.operations.length,
  );
  const direct = anomalies.flatMap(({ refutes }) => refutes);
  const weakest = weakestOf(direct);
  const refuted = refutedBy(direct);
  const common = { weakest, refuted, anomalies };
  if (refuted.includes(level)) {
    const culprit = shortestOf(anomalies.filter(({ refutes }) => refutes.some((weaker) => implies(level, weaker))));
    const message = verdictText(culprit, level, weakest, refuted);
    return { result: { ...common, status: 'violated', message, witness: culprit.witness }, unordered };
  }
  const open = openText(level, refuted, unordered, loose);
  if (open !== undefined) return { result: { ...common, status: 'undecided', message: open }, unordered };
  const also = refuted.length === 0 ? '' : `; refuted: ${refuted.join(', ')}`;
  const message = `${level}: no anomaly in ${plural(transactions.length, 'transaction')} on ${plural(keys.length, 'key')}${also}`;
  return { result: { ...common, status: 'held', message }, unordered };
}

/** Explains why the result is undecided, or returns undefined if it does not depend on an unknown version order. */
function openText(
  level: Level,
  refuted: readonly Level[],
  unordered: readonly string[],
  loose: readonly string[],
): string | undefined {
  if (unordered.length > 0)
    return `no anomaly found, but the order of the writes to ${some(unordered)} is not known, and there are too many orders to try: make transactions read a key before they write it, check fewer transactions at a time, or set the option versions`;
  const counterpart = SERIALIZABLE_COUNTERPART[level];
  if (counterpart === undefined || !refuted.includes(counterpart) || loose.length === 0) return undefined;
  return `not ${counterpart}; whether ${level} holds depends on the order of the last appends to ${some(loose)}, which no transaction read: read every key at the end`;
}

/** Tries every possible version order. Returns undefined if there are too many to reach a result. */
function inSomeOrder(
  observations: Observations,
  { result: known, unordered }: Evaluation,
  level: Level,
  options: ObserverOptions,
): IsolationResult | undefined {
  const { transactions } = observations;
  const { orders, trials } = possibleOrders(observations, unordered);
  let tried = 0;
  let first: IsolationResult | undefined;
  const shown = new Map<number, boolean>();
  for (const order of orders) {
    if (tried++ === trials) return undefined;
    const versions = (key: string): readonly unknown[] | undefined => order.get(key) ?? options.versions?.(key);
    const { result } = evaluate(observe(transactions, { ...options, versions }), level);
    if (result.status === 'undecided')
      return { ...known, message: `in a possible order of the writes to ${some(unordered)}: ${result.message}` };
    if (result.status === 'held') {
      return { ...result, message: possibleText(result, unordered) };
    }
    first ??= result;
    for (const id of result.witness?.operations ?? [])
      shown.set(id, shown.get(id) === true || result.witness?.mandatory?.includes(id) === true);
  }
  if (first?.witness === undefined) {
    const message = `${level} depends on the order of the writes to ${some(unordered)}, which cannot be inferred because transactions read and overwrote each other's values in a cycle: set the option versions, or check read committed to see the cycle`;
    return { ...known, message };
  }
  // Different orders can fail for different reasons, so the proof is the union of all witnesses.
  const operations = [...shown.keys()].sort((a, b) => a - b);
  const mandatory = operations.filter((id) => shown.get(id));
  const witness = { ...first.witness, operations, mandatory };
  const every = tried === 1 ? 'the only possible order' : `each of the ${tried} possible orders`;
  const message = `${first.message}. The order of the writes to ${some(unordered)} is not known: this assumes their completion order, and ${every} shows an anomaly`;
  const refuted = refutedBy([...known.refuted, level]);
  return { ...first, message, witness, anomalies: known.anomalies, weakest: weakestOf(refuted), refuted };
}

/**
 * The serializable level that corresponds to each snapshot level. If it holds, some order of the unread versions
 * satisfies the snapshot level too.
 */
const SERIALIZABLE_COUNTERPART: Readonly<Partial<Record<Level, Level>>> = {
  'snapshot isolation': 'serializable',
  'strong session snapshot isolation': 'strong session serializable',
  'strong snapshot isolation': 'strict serializable',
};

const some = (names: readonly string[]): string =>
  names.length > 5 ? `${names.slice(0, 5).join(', ')} and ${names.length - 5} more keys` : names.join(', ');

/** Returns the first anomaly among those that involve the fewest transactions. */
const shortestOf = (anomalies: readonly Anomaly[]): Anomaly =>
  anomalies.reduce((best, one) => (one.witness.operations.length < best.witness.operations.length ? one : best));

const rankOf = ({ refutes }: Anomaly): number => Math.min(...refutes.map((level) => LEVELS.indexOf(level)));

function verdictText(
  { name, witness }: Anomaly,
  level: Level,
  weakest: readonly Level[],
  refuted: readonly Level[],
): string {
  const left = LEVELS.filter((other) => !refuted.includes(other));
  const standing = left.length === 0 ? 'no level holds' : `not refuted: ${left.join(', ')}`;
  return `not ${level}: ${name}: ${witness.sentence}. Weakest level refuted: ${weakest.join(', ')}; ${standing}`;
}

function firstOfEach(anomalies: readonly ReadAnomaly[]): ReadAnomaly[] {
  const first = new Map<string, ReadAnomaly>();
  for (const anomaly of anomalies) {
    const known = first.get(anomaly.name);
    const refutesMore = anomaly.isMisplaced === true && known?.isMisplaced !== true;
    if (known === undefined || refutesMore) first.set(anomaly.name, anomaly);
  }
  return [...first.values()];
}

function witnessOf(
  indexes: readonly number[],
  sentence: string,
  { transactions }: Observations,
  words: AnomalyFormatter,
  facts: Readonly<Record<string, unknown>>,
): Witness {
  const distinct = [...new Set(indexes)].toSorted((a, b) => a - b);
  const ops = distinct.flatMap((index) => transactions[index]?.op ?? []);
  return {
    sentence: `${sentence}. ${distinct.map((index) => words.introduction(index)).join('; ')}`,
    at: ops.reduce((latest, op) => (op.outcome === 'ok' ? Math.max(latest, op.completedAt) : latest), 0),
    operations: ops.map(({ id }) => id),
    mandatory: ops.filter(({ outcome }) => outcome === 'ok').map(({ id }) => id),
    facts,
  };
}

function readAnomaly(anomaly: ReadAnomaly, observations: Observations, words: AnomalyFormatter): Anomaly {
  const { name, key, reader, other, value } = anomaly;
  const witness = witnessOf(
    other === undefined ? [reader] : [reader, other],
    words.read(anomaly),
    observations,
    words,
    { kind: name, key, value },
  );
  // A transaction's own appends out of place mean a dirty write or reordered writes. No level allows either.
  return { name, refutes: [anomaly.isMisplaced === true ? 'read uncommitted' : READ_REFUTES[name]], witness };
}

function pairAnomaly(anomaly: PairAnomaly, observations: Observations, words: AnomalyFormatter): Anomaly {
  const { name, key, first, second } = anomaly;
  const witness = witnessOf([first, second], words.pair(anomaly), observations, words, { kind: name, key });
  return {
    name,
    refutes: name === 'lost update' ? ['repeatable read', 'snapshot isolation'] : ['read atomic'],
    witness,
  };
}

function cycleAnomaly(cycle: Cycle, observations: Observations, words: AnomalyFormatter): Anomaly {
  const name = `${cycle.name}${cycle.order}`;
  const edges = cycle.edges.map((edge) => words.edge(edge));
  const witness = witnessOf(
    cycle.edges.map(({ from }) => from),
    words.cycle(cycle),
    observations,
    words,
    { kind: name },
  );
  return { name, refutes: refutesOf(cycle), witness: { ...witness, edges } };
}

function refutesOf({ name, order, hasPredicate }: Cycle): readonly Level[] {
  const isStrong = name === 'G2-item' || name === 'G2';
  if (order === '-session') return [isStrong ? 'strong session serializable' : 'strong session snapshot isolation'];
  if (order === '-realtime') return [isStrong ? 'strict serializable' : 'strong snapshot isolation'];
  if (name === 'G0') return ['read uncommitted'];
  if (name === 'G1c') return ['read committed'];
  if (isStrong) return hasPredicate ? ['serializable'] : ['repeatable read'];
  return hasPredicate ? ['snapshot isolation'] : ['repeatable read', 'snapshot isolation'];
}
