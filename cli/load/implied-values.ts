/**
 * Detects two causes of false violations in a history: an undeclared initial value, such as 0, and a type mismatch,
 * such as reading "1" after writing 1.
 */
import { canonicalJson } from '../../sim/base/values/json.ts';
import { transactionSteps, type Operation } from '../../sim/history/operation.ts';

const READS = ['read', 'get'];

export interface ImpliedInitial {
  readonly value: unknown;
  /** True if the value was read before any update. False if it is merely a value that was never written. */
  readonly isCertain: boolean;
}

/** Returns the initial value that the reads imply, or undefined if they imply none or several. */
export function impliedInitial(recorded: readonly Operation[]): ImpliedInitial | undefined {
  const operations = stepsOfAll(recorded);
  const early = theOnly(observedBeforeUpdates(operations));
  if (early !== undefined) return { value: early.value, isCertain: true };
  const written = new Set(operations.flatMap(writtenBy).map(canonicalJson));
  const unwritten = theOnly(operations.flatMap(observedBy).filter((value) => !written.has(canonicalJson(value))));
  return unwritten === undefined ? undefined : { value: unwritten.value, isCertain: false };
}

/**
 * Finds a value that was written as a number and read as a string, or the reverse. They are different values, but were
 * probably meant to be equal.
 */
export function retypedValue(
  recorded: readonly Operation[],
): { readonly read: unknown; readonly written: unknown } | undefined {
  const operations = stepsOfAll(recorded);
  const written = operations.flatMap(writtenBy).filter(isScalar);
  const names = new Set(written.map(canonicalJson));
  const byText = new Map(written.map((value) => [String(value), value]));
  const read = operations
    .flatMap(observedBy)
    .find((value) => isScalar(value) && !names.has(canonicalJson(value)) && byText.has(String(value)));
  return read === undefined ? undefined : { read, written: byText.get(String(read)) };
}

const isScalar = (value: unknown): boolean => typeof value === 'string' || typeof value === 'number';

const stepsOfAll = (operations: readonly Operation[]): Operation[] =>
  operations.flatMap((operation) => (operation.f === 'txn' ? stepsOf(operation) : [operation]));

/** Returns a transaction's reads and writes as register operations. */
function stepsOf(operation: Operation): Operation[] {
  return transactionSteps(operation).flatMap(([f, key, value]): Operation[] => {
    const common = { ...operation, key: `${operation.key} ${key}` };
    if (f === 'w') return [{ ...common, f: 'write', input: value, output: undefined }];
    return f === 'r' && !Array.isArray(value) ? [{ ...common, f: 'read', input: undefined, output: value }] : [];
  });
}

function observedBeforeUpdates(operations: readonly Operation[]): unknown[] {
  const firstUpdate = new Map<string, number>();
  for (const { f, key, outcome, invoked } of operations)
    if (!READS.includes(f) && outcome !== 'fail')
      firstUpdate.set(key, Math.min(firstUpdate.get(key) ?? Infinity, invoked));
  return operations
    .filter(({ f, key, completed }) => READS.includes(f) && completed < (firstUpdate.get(key) ?? Infinity))
    .flatMap(observedBy);
}

/** Returns the values that an operation observed. It omits null, which is the default initial value. */
function observedBy({ f, input, output, outcome }: Operation): unknown[] {
  if (outcome !== 'ok') return [];
  const value = READS.includes(f) ? output : f === 'cas' && Array.isArray(input) ? input[0] : undefined;
  return value === undefined || value === null ? [] : [value];
}

const writtenBy = ({ f, input }: Operation): unknown[] =>
  READS.includes(f) ? [] : f === 'cas' && Array.isArray(input) ? [input[1]] : [input];

function theOnly(values: readonly unknown[]): { readonly value: unknown } | undefined {
  const names = new Set(values.map(canonicalJson));
  return names.size === 1 ? { value: values[0] } : undefined;
}
