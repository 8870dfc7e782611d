/**
 * Finds the two contradictory facts behind the common kinds of register violation. Each finding is a complete proof.
 * Any other violation is explained only by its minimal failing subset.
 */
import { casArguments, INITIAL, NOTHING } from './register-step.ts';
import type { RegisterStep, ValueNumbers } from './register-step.ts';
import { FOREVER } from './span.ts';
import type { Operation } from '../../history/operation.ts';

/** The reason why the culprit cannot have observed its value. */
export type Evidence =
  /** No operation ever wrote the value. */
  | { readonly kind: 'never-written' }
  /** Every write of the value failed, possibly later (aborted read), or was invoked after the culprit completed. */
  | { readonly kind: 'aborted-read' | 'read-before-write'; readonly writer: Operation }
  /**
   * The value was written once, and another compare-and-set replaced it, either before the culprit or in addition to
   * it.
   */
  | { readonly kind: 'lost-cas'; readonly cas: RegisterStep }
  /**
   * The value had been overwritten. `newer` shows a different value and completed before the culprit started. `last`
   * shows that same value (it is usually the same step) and started after `older` completed, which proves that the
   * culprit's value came first. `older` is undefined for the initial value. `all` means that `older` is the last of
   * several writes of the value.
   */
  | {
      readonly kind: 'stale-read' | 'new-old-inversion';
      readonly newer: RegisterStep;
      readonly last: RegisterStep;
      readonly older: RegisterStep | undefined;
      readonly all: boolean;
    };

/**
 * Looks for evidence against `culprit` in the shortest failing prefix. `operations` is the register's whole history.
 */
export function evidenceAgainst(
  culprit: RegisterStep,
  prefix: readonly RegisterStep[],
  operations: readonly Operation[],
  values: ValueNumbers,
): Evidence | undefined {
  if (culprit.kind === 'mismatch') return undefined;
  const writers = prefix.filter((step) => step.to === culprit.from && step.source.id !== culprit.source.id);
  if (writers.length === 0 && culprit.from !== INITIAL) return unwritten(culprit, operations, values);
  const once = writers.length === (culprit.from === INITIAL ? 0 : 1);
  return (once ? replaced(culprit, prefix) : undefined) ?? overwritten(culprit, prefix, writers, once);
}

/** Returns the ids of the operations on which the evidence depends, including the culprit. */
export function provingIds(culprit: RegisterStep, evidence: Evidence): number[] {
  const ids = new Set([culprit.source.id]);
  if (evidence.kind === 'lost-cas') ids.add(evidence.cas.source.id);
  if (evidence.kind === 'stale-read' || evidence.kind === 'new-old-inversion') {
    for (const step of [evidence.newer, evidence.last, evidence.older]) {
      if (step?.required === true && !(step === evidence.older && evidence.all)) ids.add(step.source.id);
    }
  }
  return [...ids];
}

function unwritten(culprit: RegisterStep, operations: readonly Operation[], values: ValueNumbers): Evidence {
  let writer: Operation | undefined;
  for (const operation of operations) {
    if (writtenBy(operation, values) !== culprit.from || operation.id === culprit.source.id) continue;
    if (writer === undefined || (operation.outcome === 'fail' && writer.outcome !== 'fail')) writer = operation;
  }
  if (writer === undefined) return { kind: 'never-written' };
  return {
    kind: writer.outcome === 'fail' && writer.invoked < culprit.ret ? 'aborted-read' : 'read-before-write',
    writer,
  };
}

function writtenBy(operation: Operation, values: ValueNumbers): number {
  if (operation.f === 'write') return values.of(operation.input);
  if (operation.f !== 'cas') return NOTHING;
  const [from, to] = casArguments(operation);
  return values.of(from) === values.of(to) ? NOTHING : values.of(to);
}

/** Finds a compare-and-set that permanently replaced the culprit's value. */
function replaced(culprit: RegisterStep, prefix: readonly RegisterStep[]): Evidence | undefined {
  for (const cas of prefix) {
    if (cas.kind !== 'cas' || !cas.required || cas.from !== culprit.from || cas.source.id === culprit.source.id)
      continue;
    if (culprit.kind === 'cas' || cas.ret < culprit.call) return { kind: 'lost-cas', cas };
  }
  return undefined;
}

function overwritten(
  culprit: RegisterStep,
  prefix: readonly RegisterStep[],
  writers: readonly RegisterStep[],
  once: boolean,
): Evidence | undefined {
  const others = prefix.filter((step) => step.source.id !== culprit.source.id && step.kind !== 'mismatch');
  const older = once ? firstSignOf(culprit.from, others) : lastToEnd(writers);
  const end = older?.ret ?? (culprit.from === INITIAL && once ? -1 : FOREVER);
  if (end === FOREVER) return undefined;
  const all = !once;
  let best: RegisterStep | undefined;
  for (const step of others) {
    if (!step.required || step.ret > culprit.call || step.call < end || !refutes(step, culprit.from)) continue;
    if (
      best === undefined ||
      preference(step) > preference(best) ||
      (preference(step) === preference(best) && step.ret > best.ret)
    ) {
      best = step;
    }
  }
  if (best !== undefined) return { kind: kindOf(best), newer: best, last: best, older, all };
  return split(culprit, others, end, older, all);
}

/**
 * Finds evidence in two steps on another value that was written once: one completed before the culprit, and the other
 * started after the culprit's value appeared.
 */
function split(
  culprit: RegisterStep,
  others: readonly RegisterStep[],
  end: number,
  older: RegisterStep | undefined,
  all: boolean,
): Evidence | undefined {
  const writersOf = new Map<number, number>();
  for (const step of others) if (step.to !== NOTHING) writersOf.set(step.to, (writersOf.get(step.to) ?? 0) + 1);
  const elsewhere = others.filter((step) => !shows(step, culprit.from));
  for (const last of elsewhere) {
    if (last.call < end) continue;
    for (const value of last.required ? [last.to, last.from] : [last.to]) {
      if (value === NOTHING || writersOf.get(value) !== (value === INITIAL ? undefined : 1)) continue;
      const newer = firstSignOf(value, elsewhere);
      if (newer !== undefined && newer.ret < culprit.call) return { kind: kindOf(newer), newer, last, older, all };
    }
  }
  return undefined;
}

/** Returns the earliest completed required step that wrote or observed the value. */
function firstSignOf(value: number, steps: readonly RegisterStep[]): RegisterStep | undefined {
  let first: RegisterStep | undefined;
  for (const step of steps) {
    if (step.required && shows(step, value) && (first === undefined || step.ret < first.ret)) first = step;
  }
  return first;
}

/** Returns whether the register held a different value just after the step took effect. */
const refutes = (step: RegisterStep, value: number): boolean => (step.to === NOTHING ? step.from : step.to) !== value;

const shows = (step: RegisterStep, value: number): boolean => step.to === value || step.from === value;

function lastToEnd(steps: readonly RegisterStep[]): RegisterStep | undefined {
  let last: RegisterStep | undefined;
  for (const step of steps) if (last === undefined || step.ret > last.ret) last = step;
  return last;
}

/** Ranks steps as evidence: a write is clearer than a compare-and-set, which is clearer than a read. */
const preference = (step: RegisterStep): number => (step.kind === 'write' ? 2 : step.kind === 'cas' ? 1 : 0);

const kindOf = (newer: RegisterStep): 'stale-read' | 'new-old-inversion' =>
  newer.kind === 'read' ? 'new-old-inversion' : 'stale-read';
