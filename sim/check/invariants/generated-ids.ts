/**
 * Checks properties of id generators beyond uniqueness, which `uniqueIds` and `timestampOracle` cover.
 *
 * Ids increase with time up to a bound (k-sortable, as in Twitter's Snowflake, 2010). The ids of one generator increase
 * strictly, their fields stay in range, and no two generators share a worker number.
 *
 * The check reads the history. An id is created between the invocation and the completion of its operation, so an
 * operation that completed before another was invoked has the older id. It takes O(n log n).
 */
import { clientText } from '../../history/client-groups.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { durationText, instantText, parseDuration, type Duration, type Micros } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';
import type { Check, RunView } from '../core/check.ts';
import { notEvaluated } from '../core/not-evaluated.ts';
import { noneNamed } from '../core/operation-names.ts';
import type { Verdict, Witness } from '../core/verdict.ts';
import { comparableText } from '../../base/values/comparable.ts';

/** The decoded fields of an id. */
export interface IdFields {
  /** The value of each field, with its inclusive range. */
  readonly fields: Readonly<Record<string, readonly [value: number, least: number, most: number]>>;
  /** The worker number of the generator that created the id, if it has one. */
  readonly generator?: number;
}

export interface GeneratedIdsOptions {
  /**
   * The name of the operation that returns an id.
   * @defaultValue `'generate'`
   */
  readonly f?: string;
  /**
   * Compares two ids, and returns a negative number if `a` sorts before `b`.
   * @defaultValue Numbers and bigints compare numerically, and other values as strings.
   */
  readonly compare?: (a: unknown, b: unknown) => number;
  /**
   * An id created at least this long after another must sort after it.
   * @defaultValue Order over time is not checked.
   */
  readonly sortedWithin?: Duration;
  /**
   * Whether the ids from each node must increase strictly.
   * @defaultValue `false`
   */
  readonly monotonicPerNode?: boolean;
  /**
   * Decodes an id, to check that its fields are in range and that each generator has its own worker number.
   * @defaultValue Fields are not checked.
   */
  readonly layout?: (id: unknown) => IdFields;
  /**
   * The title of the check.
   * @defaultValue `'ids are in order and well-formed'`
   */
  readonly name?: string;
}

const GENERATED_IDS_OPTIONS: OptionFields<GeneratedIdsOptions> = {
  f: true,
  compare: true,
  sortedWithin: true,
  monotonicPerNode: 'true or false',
  layout: true,
  name: true,
};

const byValue = (a: unknown, b: unknown): number => {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  if (typeof a === 'bigint' && typeof b === 'bigint') return Number(a - b);
  const x = comparableText(a);
  const y = comparableText(b);
  return x < y ? -1 : x > y ? 1 : 0;
};

interface Fault {
  readonly sentence: string;
  readonly operations: readonly Operation[];
  readonly facts: Readonly<Record<string, unknown>>;
}

/**
 * Checks that generated ids, such as Snowflake ids, are ordered by time, have all fields in range, and come from
 * generators with distinct worker numbers.
 */
export function generatedIds(options: GeneratedIdsOptions = {}): Check {
  checkOptions(options, GENERATED_IDS_OPTIONS, 'generatedIds');
  const { f = 'generate', name = 'ids are in order and well-formed', compare = byValue, layout } = options;
  const within =
    options.sortedWithin === undefined ? undefined : parseDuration(options.sortedWithin, 'generatedIds.sortedWithin');
  const faultIn = (made: readonly Operation[]): Fault | undefined =>
    (layout === undefined ? undefined : malformed(made, layout)) ??
    (within === undefined ? undefined : outOfOrder(made, compare, within, '')) ??
    (options.monotonicPerNode === true ? outOfNodeOrder(made, compare) : undefined);
  const verdict = (view: RunView): Verdict => {
    const base = { check: name, kind: 'history' } as const;
    const made = view.operations.filter((op) => op.f === f && op.outcome === 'ok' && op.output !== undefined);
    const fault = faultIn(made);
    if (made.length === 0)
      return notEvaluated(
        { name, kind: 'history' },
        noneNamed(f, 'f', view.operations, ({ output }) => output !== undefined),
      );
    if (fault === undefined) return { ...base, status: 'held', message: `${made.length} ids` };
    const operations = fault.operations.map(({ id }) => id);
    const { sentence, facts } = fault;
    const at = fault.operations.at(-1)?.completedAt ?? view.end;
    const nodes = [...new Set(fault.operations.flatMap(({ node }) => (node === undefined ? [] : [node])))];
    const witness: Witness = { sentence, at, operations, mandatory: operations, nodes, facts };
    return { ...base, status: 'violated', message: sentence, witness };
  };
  return {
    name,
    kind: 'history',
    promise: 'ids sort by creation time, their fields are in range, and no two generators share a worker number',
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

/**
 * Finds an id that does not sort after an older one. It sweeps by invocation and tracks the greatest id that completed
 * at least `within` earlier.
 */
function outOfOrder(
  made: readonly Operation[],
  compare: (a: unknown, b: unknown) => number,
  within: Micros,
  where: string,
): Fault | undefined {
  const byEnd = made.toSorted((a, b) => a.completed - b.completed);
  const byBegin = made.toSorted((a, b) => a.invoked - b.invoked);
  let next = 0;
  let greatest: Operation | undefined;
  for (const later of byBegin) {
    for (; next < byEnd.length; next++) {
      const earlier = byEnd[next] as Operation;
      if (earlier.completed > later.invoked || earlier.completedAt + within > later.invokedAt) break;
      if (greatest === undefined || compare(earlier.output, greatest.output) > 0) greatest = earlier;
    }
    if (greatest === undefined || compare(greatest.output, later.output) < 0) continue;
    const apart = durationText(later.invokedAt - greatest.completedAt);
    return {
      sentence: `${clientText(later)} was given ${comparableText(later.output)}${where}, which does not sort after ${comparableText(greatest.output)}, given to ${clientText(greatest)} ${apart} before this request (at ${instantText(greatest.completedAt)})`,
      operations: [greatest, later],
      facts: { earlier: greatest.output, later: later.output, within },
    };
  }
  return undefined;
}

function outOfNodeOrder(made: readonly Operation[], compare: (a: unknown, b: unknown) => number): Fault | undefined {
  for (const [node, own] of Map.groupBy(made, (op) => op.node)) {
    if (node === undefined) continue;
    const fault = outOfOrder(own, compare, 0, ` by ${node}`);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

function malformed(made: readonly Operation[], layout: (id: unknown) => IdFields): Fault | undefined {
  const users = new Map<number, Operation>();
  for (const op of made) {
    const { fields, generator } = layout(op.output);
    for (const [field, [value, least, most]] of Object.entries(fields)) {
      if (Number.isSafeInteger(value) && value >= least && value <= most) continue;
      return {
        sentence: `${comparableText(op.output)}, given to ${clientText(op)}, has ${field} ${value}, outside the range ${least} to ${most}`,
        operations: [op],
        facts: { id: op.output, field, value, least, most },
      };
    }
    if (generator === undefined || op.node === undefined) continue;
    const user = users.get(generator);
    if (user === undefined) users.set(generator, op);
    else if (user.node !== op.node) {
      return {
        sentence: `${user.node} and ${op.node} both create ids as generator ${generator}: ${comparableText(user.output)} and ${comparableText(op.output)}`,
        operations: [user, op],
        facts: { generator },
      };
    }
  }
  return undefined;
}
