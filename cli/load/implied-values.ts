/** What a history implies about its values: an object that began with 0 would seem to have made it up, and so would one that says "1" for 1. */
import { canonicalJson } from '../../sim/base/json.ts';
import type { Operation } from '../../sim/history/operation.ts';

const READS = ['read', 'get'];

export interface ImpliedInitial {
  readonly value: unknown;
  /** It was read before any update; else it is only what nobody wrote. */
  readonly isCertain: boolean;
}

/** Undefined when no value is implied, or several are. */
export function impliedInitial(recorded: readonly Operation[]): ImpliedInitial | undefined {
  const operations = stepsOfAll(recorded);
  const early = theOnly(observedBeforeUpdates(operations));
  if (early !== undefined) return { value: early.value, isCertain: true };
  const written = new Set(operations.flatMap(writtenBy).map(canonicalJson));
  const unwritten = theOnly(operations.flatMap(observedBy).filter((value) => !written.has(canonicalJson(value))));
  return unwritten === undefined ? undefined : { value: unwritten.value, isCertain: false };
}

/** A value that was read as text and written as a number, or the other way round: these are two values, and most likely were meant to be one. */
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

/** What a transaction did to registers, as operations of theirs. */
function stepsOf(operation: Operation): Operation[] {
  const { input, output } = operation;
  return ((output ?? input) as [f: string, key: unknown, value: unknown][]).flatMap(([f, key, value]): Operation[] => {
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

/** null is what is assumed anyhow. */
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
