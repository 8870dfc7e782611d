/**
 * The determinism check: runs one trial twice and compares the runs event by event.
 *
 * Any difference means that something leaks in from outside the simulation: module state that survives between runs,
 * the host's clock or randomness, or the iteration order of an unordered structure. The first differing event shows
 * where to look. Use a fresh worker for the second run to expose leaks that a long-running process hides.
 */
import { SimulationError } from '../../base/errors.ts';
import { canonicalJson } from '../../base/values/json.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { RunResult } from '../../run/result.ts';
import { orAborted } from '../../run/aborted-run.ts';
import { run } from '../../run/run.ts';
import type { RunOptions } from '../../run/run-options.ts';
import { listingState } from '../../run/digest-of.ts';
import { stateFields, type StateField } from '../../trace/state-fields.ts';
import type { TraceData } from '../../trace/trace.ts';
import { optionsOf, type Trial } from './trial.ts';

/** A readable description of a trace event. */
export interface EventText {
  /** The virtual time, in µs. */
  readonly at: number;
  /** The event's kind, label, nodes and details. */
  readonly text: string;
}

/** The first difference between two runs. */
export type Divergence = {
  /** The first field of a node's state that differs, with both values: `n1.nextId is 4 in one run and 9 in the other`. */
  readonly field?: string;
} & (
  | {
      readonly kind: 'event';
      /** The event's position in both traces, counted from 1. */
      readonly row: number;
      /** The event in each run. It is absent if that run had already ended. */
      readonly first?: EventText;
      readonly second?: EventText;
    }
  /** The traces agree but the results do not. `part` is the first field of the results that differs. */
  | { readonly kind: 'outcome'; readonly part: string; readonly first: string; readonly second: string }
);

/**
 * Returns the first difference between two runs, or undefined if they are identical. To locate an event, record both
 * with the same trace options.
 */
export function firstDivergence(first: RunResult, second: RunResult): Divergence | undefined {
  const event =
    first.trace === undefined || second.trace === undefined ? undefined : divergentEvent(first.trace, second.trace);
  const divergence = event ?? divergentOutcome(first, second);
  if (divergence === undefined) return undefined;
  const field =
    divergentField(changedFields(first.trace), changedFields(second.trace)) ??
    divergentField(first.finalFields ?? [], second.finalFields ?? []);
  return field === undefined ? divergence : { ...divergence, field };
}

/** Returns the values that the steps of a recorded run have put into states, in order. */
function* changedFields(trace: TraceData | undefined): Generator<StateField> {
  for (const [row, patches] of Object.entries(trace?.patches ?? {})) {
    const node = trace?.nodes[trace.node[Number(row) - 1] as number];
    for (const { path, value } of patches) yield* stateFields([node, ...path].join('.'), value);
  }
}

function divergentField(first: Iterable<StateField>, second: Iterable<StateField>): string | undefined {
  const others = second[Symbol.iterator]();
  for (const [path, value] of first) {
    const other = others.next().value as StateField | undefined;
    if (other?.[0] !== path) return `${path} is ${value} in only one run`;
    if (other[1] !== value) return `${path} is ${value} in one run and ${other[1]} in the other`;
  }
  const extra = others.next().value as StateField | undefined;
  return extra && `${extra[0]} is ${extra[1]} in only one run`;
}

/**
 * Checks that a trial is deterministic by running it twice with a trace and twice without. Returns the first
 * difference, if any.
 */
export function checkDeterminism(scenario: Scenario, trial: Trial): Divergence | undefined {
  const once = (record: boolean): RunResult => run(listingState(scenario), { ...optionsOf(trial), record });
  return firstDivergence(once(true), once(true)) ?? firstDivergence(once(false), once(false));
}

/** Repeats a run twice, and returns the `field` of their divergence. A run that ends with an exception counts up to there. */
export function divergentFieldOf(scenario: Scenario, options: RunOptions): string | undefined {
  const once = (): RunResult => orAborted(() => run(listingState(scenario), { ...options, record: true }));
  try {
    return firstDivergence(once(), once())?.field;
  } catch (error) {
    if (error instanceof SimulationError) return undefined;
    throw error;
  }
}

const rowsOf = ({ at }: TraceData): number => at.length;

function divergentEvent(a: TraceData, b: TraceData): Divergence | undefined {
  const most = Math.max(rowsOf(a), rowsOf(b));
  for (let i = 0; i < most; i++) {
    const first = eventText(a, i);
    const second = eventText(b, i);
    if (first?.at === second?.at && first?.text === second?.text) continue;
    return {
      kind: 'event',
      row: i + 1,
      ...(first === undefined ? {} : { first }),
      ...(second === undefined ? {} : { second }),
    };
  }
  return undefined;
}

function eventText(trace: TraceData, i: number): EventText | undefined {
  const at = trace.at[i];
  if (at === undefined) return undefined;
  const name = (index: number | undefined): string => trace.nodes[index ?? -1] ?? '';
  const node = name(trace.node[i]);
  const peer = name(trace.peer[i]);
  const patches = trace.patches[i + 1];
  const words = [
    trace.kinds[trace.kind[i] as number] as string,
    trace.strings[trace.label[i] as number] as string,
    peer === '' ? node : `${node} (${peer})`,
    trace.detail[i + 1] ?? '',
    patches === undefined ? '' : canonicalJson(patches),
    trace.cause[i] === 0 ? '' : `cause ${trace.cause[i]}`,
  ];
  return { at, text: words.filter((word) => word !== '').join(' ') };
}

function divergentOutcome(a: RunResult, b: RunResult): Divergence | undefined {
  const parts: readonly (keyof RunResult)[] = [
    'engine',
    'network',
    'operations',
    'verdicts',
    'metrics',
    'nodes',
    'digest',
  ];
  for (const part of parts) {
    const first = JSON.stringify(a[part]);
    const second = JSON.stringify(b[part]);
    if (first !== second) return { kind: 'outcome', part, ...around(first ?? '', second ?? '') };
  }
  return undefined;
}

const CONTEXT = 60;

/** Returns the parts of two strings around their first difference. */
function around(a: string, b: string): { first: string; second: string } {
  let i = 0;
  while (i < a.length && a[i] === b[i]) i++;
  const from = Math.max(0, i - CONTEXT);
  return { first: a.slice(from, i + CONTEXT), second: b.slice(from, i + CONTEXT) };
}
