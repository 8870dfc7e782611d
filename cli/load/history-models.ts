/**
 * The consistency models for recorded histories. They are loaded on demand by name, or inferred from the operations.
 */
import type { LinearizabilityResult } from '../../sim/check/linearizability/per-object.ts';
import { ConfigError } from '../../sim/base/errors.ts';
import { nearest } from '../../sim/base/nearest.ts';
import type * as Specifications from '../../sim/check/specification.ts';
import type { Specification } from '../../sim/check/specification.ts';
import type { Witness } from '../../sim/check/core/verdict.ts';
import type { HistoryFormat } from '../../sim/history/read/history-format.ts';
import type { Operation } from '../../sim/history/operation.ts';

export interface Settings {
  readonly budget?: number;
  /** The initial value. If absent, the model's default applies. */
  readonly initial?: unknown;
}

export interface HistoryVerdict extends Omit<LinearizabilityResult, 'witness'> {
  readonly witness?: Witness;
}

export interface HistoryModel {
  /** The names of the operations that the model defines. */
  readonly operations: readonly string[];
  decide(operations: readonly Operation[]): HistoryVerdict;
}

function withInitial<T>(
  { initial, ...rest }: Settings,
  fits: (value: unknown) => value is T,
  expected: string,
): { initial?: T; budget?: number } {
  if (initial === undefined) return rest;
  if (!fits(initial)) throw new ConfigError('--initial', initial, expected);
  return { ...rest, initial };
}

const isNumber = (value: unknown): value is number => Number.isSafeInteger(value);
const isList = (value: unknown): value is readonly unknown[] => Array.isArray(value);
const isSequence = (value: unknown): value is string | readonly unknown[] =>
  typeof value === 'string' || Array.isArray(value);

function withoutInitial({ initial, ...rest }: Settings): { budget?: number } {
  if (initial !== undefined) throw new ConfigError('--initial', initial, 'a model that has an initial value');
  return rest;
}

/**
 * The data types that are checked for linearizability. A failed compare-and-set counts as an observation if its error
 * is `precondition-failed`.
 */
const OBJECTS: Readonly<Record<string, (of: typeof Specifications, settings: Settings) => Specification>> = {
  register: (of, settings) => of.register(settings),
  'append-store': (of, settings) => of.appendStore(withInitial(settings, isSequence, 'a string or a list')),
  counter: (of, settings) => of.counter(withInitial(settings, isNumber, 'an integer')),
  'grow-only-set': (of, settings) => of.growOnlySet(withInitial(settings, isList, 'a list of elements')),
  'element-set': (of, settings) => of.elementSet(withoutInitial(settings)),
  'fifo-queue': (of, settings) => of.fifoQueue(withoutInitial(settings)),
  mutex: (of, settings) => of.mutex(withoutInitial(settings)),
  'owned-lock': (of, settings) => of.ownedLock(withoutInitial(settings)),
  'fenced-lock': (of, settings) => (withoutInitial(settings), of.fencedLock()),
  'unique-ids': (of, settings) => (withoutInitial(settings), of.uniqueIds()),
  'timestamp-oracle': (of, settings) => (withoutInitial(settings), of.timestampOracle()),
};

/** The weaker register models, mapped to their names in sim/check/consistency. */
const CAUSAL = { causal: 'causal', 'causal-plus': 'causal+', 'causal-memory': 'causal memory', pram: 'pram' } as const;
const GUARANTEES = ['read-your-writes', 'monotonic-reads', 'monotonic-writes', 'writes-follow-reads'] as const;

/** The transaction isolation levels. */
const ISOLATION = [
  'read-uncommitted',
  'read-committed',
  'read-atomic',
  'repeatable-read',
  'snapshot-isolation',
  'serializable',
  'strong-session-snapshot-isolation',
  'strong-session-serializable',
  'strong-snapshot-isolation',
  'strict-serializable',
] as const;

const OBJECT_NAMES = Object.keys(OBJECTS);
export const MODEL_NAMES: readonly string[] = [
  ...OBJECT_NAMES,
  'sequential',
  ...Object.keys(CAUSAL),
  ...GUARANTEES,
  ...ISOLATION,
];

/** Returns whether a model uses only the order within each client's session, and never real time. */
export const isSessionModel = (model: string): boolean =>
  !OBJECT_NAMES.includes(model) && !ISOLATION.some((level) => level === model);

/** Returns the initial value that a model assumes, as JSON, or undefined if it has none. */
export function assumedInitial(model: string): string | undefined {
  const own = { 'append-store': '""', counter: '0', 'grow-only-set': '[]' }[model];
  const isOfRegisters = ['register', 'sequential', ...ISOLATION].includes(model) || Object.hasOwn(CAUSAL, model);
  return own ?? (isOfRegisters ? 'null' : undefined);
}

/** @throws ConfigError if no model has this name. */
export function verifyModelName(name: string): void {
  if (MODEL_NAMES.includes(name)) return;
  const meant = nearest(name, MODEL_NAMES);
  const hint = meant === undefined ? '' : `; did you mean ${meant}?`;
  throw new ConfigError('--model', name, `one of ${MODEL_NAMES.join(', ')}${hint}`);
}

/**
 * Loads the model `name`, which must be in MODEL_NAMES.
 * @throws ConfigError if a setting does not apply to it.
 */
export async function historyModel(name: string, settings: Settings): Promise<HistoryModel> {
  const object = OBJECTS[name];
  if (object !== undefined) return object(await import('../../sim/check/specification.ts'), settings);
  const level = ISOLATION.find((known) => known === name);
  return level === undefined ? sessionModel(name, settings) : isolationModel(level, settings);
}

async function sessionModel(name: string, { budget, ...initial }: Settings): Promise<HistoryModel> {
  const operations = ['read', 'write', 'cas'];
  const guarantee = GUARANTEES.find((known) => known === name);
  if (guarantee !== undefined) {
    const { checkGuarantee } = await import('../../sim/check/consistency/check-guarantee.ts');
    const promised = spaced(guarantee);
    return { operations, decide: (history) => checkGuarantee(history, promised, initial) };
  }
  const { checkCausal, checkSequential } = await import('../../sim/check/consistency/check-sessions.ts');
  if (name === 'sequential') {
    const options = budget === undefined ? initial : { ...initial, budget };
    return { operations, decide: (history) => checkSequential(history, options) };
  }
  const model = CAUSAL[name as keyof typeof CAUSAL];
  return { operations, decide: (history) => checkCausal(history, model, initial) };
}

async function isolationModel(name: (typeof ISOLATION)[number], settings: Settings): Promise<HistoryModel> {
  const { initial } = settings;
  const options = initial === undefined ? {} : { initial };
  const { checkTransactions } = await import('../../sim/check/transactions/check-transactions.ts');
  const level = spaced(name);
  const decide = (history: readonly Operation[]): HistoryVerdict => {
    const { weakest, refuted, anomalies, witness, ...rest } = checkTransactions(history, level, options);
    const facts = { ...witness?.facts, weakest, refuted, anomalies: anomalies.map((anomaly) => anomaly.name) };
    return { ...rest, steps: 0, ...(witness === undefined ? {} : { witness: { ...witness, facts } }) };
  };
  return {
    operations: ['txn'],
    decide(history) {
      // Transactions with different keys belong to independent databases.
      const parts = [...Map.groupBy(history, ({ key }) => key)].map(([key, part]) => ({ ...decide(part), key }));
      const [first] = parts;
      if (first === undefined || parts.length === 1) return first ?? decide(history);
      const match = parts.find(({ status }) => status === 'violated') ?? parts.find(({ status }) => status !== 'held');
      if (match !== undefined) return { ...match, message: `key ${match.key}: ${match.message}` };
      return { status: 'held', steps: 0, message: `${level}: no anomaly in any of ${parts.length} databases` };
    },
  };
}

type Spaced<T extends string> = T extends `${infer A}-${infer B}` ? `${A} ${Spaced<B>}` : T;
const spaced = <T extends string>(name: T): Spaced<T> => name.replaceAll('-', ' ') as Spaced<T>;

/** The default model of each format. It applies unless the history has operations that the model lacks. */
const MODEL_OF: Partial<Record<HistoryFormat, string>> = { etcd: 'register', kv: 'append-store' };

/** Maps key-value operation names to register operation names. */
const SYNONYMS = new Map([
  ['get', 'read'],
  ['put', 'write'],
]);

/** Renames the operations to the names that the model uses. */
export function normaliseOperations(
  { operations: known }: HistoryModel,
  operations: readonly Operation[],
): readonly Operation[] {
  if (operations.every(({ f }) => known.includes(f) || !SYNONYMS.has(f))) return operations;
  return operations.map((operation) => {
    const f = SYNONYMS.get(operation.f);
    return known.includes(operation.f) || f === undefined || !known.includes(f) ? operation : { ...operation, f };
  });
}

/**
 * The rules for inferring a model: at least one operation is in `any`, which is unique to the model, and all are in
 * `all`.
 */
const INFERENCE_RULES: readonly {
  readonly model: string;
  readonly any: readonly string[];
  readonly all: readonly string[];
}[] = [
  { model: 'register', any: ['write', 'cas', 'put'], all: ['read', 'write', 'cas', 'get', 'put'] },
  { model: 'append-store', any: ['append'], all: ['append', 'read', 'get', 'write', 'put'] },
  { model: 'element-set', any: ['remove', 'contains'], all: ['add', 'remove', 'contains'] },
  { model: 'fifo-queue', any: ['enqueue', 'dequeue'], all: ['enqueue', 'dequeue'] },
  { model: 'fenced-lock', any: ['use'], all: ['acquire', 'use'] },
  { model: 'unique-ids', any: ['generate'], all: ['generate'] },
  { model: 'timestamp-oracle', any: ['timestamp'], all: ['timestamp'] },
  // Choose the strongest level, as for data types. The verdict lists the weaker levels that are not refuted.
  { model: 'strict-serializable', any: ['txn'], all: ['txn'] },
];

/**
 * Infers the data type from the operations and returns its strongest model.
 * @throws ConfigError if the operations are ambiguous.
 */
export function inferredModel(format: HistoryFormat, operations: readonly Operation[], file: string): string {
  const names = [...new Set(operations.map(({ f }) => f))];
  const known = MODEL_OF[format];
  const allowed = INFERENCE_RULES.find(({ model }) => model === known)?.all ?? [];
  if (known !== undefined && names.every((f) => allowed.includes(f))) return known;
  const match = INFERENCE_RULES.find(
    ({ any, all }) => names.some((f) => any.includes(f)) && names.every((f) => all.includes(f)),
  );
  const found = match?.model ?? additive(names, operations) ?? known;
  if (found !== undefined) return found;
  throw new ConfigError(
    `${file}: --model`,
    undefined,
    `one of ${MODEL_NAMES.join(', ')}; it cannot be inferred from the operations ${names.slice(0, 8).join(', ')}`,
  );
}

/** `add` and `read` indicate a counter if reads return numbers, and a set if they return lists. */
function additive(names: readonly string[], operations: readonly Operation[]): string | undefined {
  if (!names.includes('add') || !names.every((f) => f === 'add' || f === 'read')) return undefined;
  const read = operations.find(({ f, output }) => f === 'read' && output !== undefined && output !== null);
  if (isList(read?.output)) return 'grow-only-set';
  return isNumber(read?.output) ? 'counter' : undefined;
}
