/**
 * Checks that replicas converge.
 *
 * Eventual consistency (Vogels, 2009): once no updates are in flight and no fault is active, all replicas reach the
 * same state. If the state is a collection, it must contain every element that was acknowledged and not removed since.
 * It must not contain an element whose add failed, that was never added, or that was removed and not added again.
 * Operations with an unknown outcome may or may not be visible.
 *
 * Strong eventual consistency (Shapiro, Preguiça, Baquero and Zawirski, "Conflict-free replicated data types", SSS
 * 2011): two replicas that have received the same set of updates are in the same state, at any time.
 */
import { ConfigError } from '../../base/errors.ts';
import { plural, truncate } from '../../base/text.ts';
import { instantText, type Micros } from '../../base/time.ts';
import { undecided } from '../../base/diagnostics/undecided.ts';
import type { Operation } from '../../history/operation.ts';
import { comparableJson, valueText } from '../../base/values/comparable.ts';
import { firstValueDifference } from '../core/value-difference.ts';
import type { Witness } from '../core/verdict.ts';
import type { ConsistencyResult } from './consistency-witness.ts';
import { operationWithInterval } from './format-operation.ts';

/** The final state of one replica. */
export interface ReplicaState {
  /** The replica's name, such as the id of its node. */
  readonly replica: string;
  /** The replica's state, as plain data. The order of object keys, Sets and Maps is ignored. */
  readonly state: unknown;
}

/** Relates the elements of a replicated collection to the operations that add and remove them. */
export interface Elements {
  /** Returns the elements that a replica's state contains. */
  readonly of: (state: unknown) => Iterable<unknown>;
  /**
   * The name of the operation that adds its input to the collection.
   * @defaultValue `'add'`
   */
  readonly add?: string;
  /**
   * The name of the operation that removes its input from the collection.
   * @defaultValue `'remove'`
   */
  readonly remove?: string;
}

/**
 * Checks that the given replica states are equal and, with `elements`, that they match the history. `at` is the time at
 * which the states were read, after the system became quiescent.
 */
export function checkConvergence(
  states: readonly ReplicaState[],
  operations: readonly Operation[],
  at: Micros,
  elements?: Elements,
): ConsistencyResult {
  if (states.length === 0)
    return { ...undecided('state-unreadable', 'no replica was left to compare at the end of the run'), steps: 0 };
  for (const [i, one] of states.entries()) checkReplicaState(one, `converges: states[${i}]`);
  if (states.every(({ state }) => state === undefined))
    return {
      status: 'undecided',
      message: 'the state of every replica is undefined, so nothing was compared',
      steps: 0,
    };
  const groups = [...Map.groupBy(states, ({ state }) => comparableJson(state))];
  if (groups.length > 1) {
    const difference = differenceText(states.map(({ replica, state }) => [replica, comparableJson(state)]));
    const sentence = `${difference}: ${groups.length} different states remained at ${instantText(at)}, after the system became quiescent`;
    const nodes = groups.map(([, replicas]) => (replicas[0] as ReplicaState).replica);
    const witness = {
      sentence,
      at,
      operations: [],
      nodes,
      facts: {
        kind: 'diverged',
        states: Object.fromEntries(states.map(({ replica, state }) => [replica, truncate(comparableJson(state), 80)])),
      },
    };
    return { status: 'violated', message: sentence, steps: 0, witness };
  }
  const agreed = plural(states.length, 'replica agrees', 'replicas agree');
  if (elements === undefined) return { status: 'held', message: agreed, steps: 0 };
  const audit = account(elements.of((states[0] as ReplicaState).state), operations, elements);
  const message = `${agreed}; ${audit.acknowledged} acknowledged, ${audit.indeterminate} indeterminate (${audit.indeterminatePresent} present), ${audit.failed} failed, ${audit.present} present`;
  if (audit.wrong === undefined) return { status: 'held', message, steps: 0 };
  const { sentence, operations: ids } = audit.wrong;
  const witness: Witness = {
    sentence,
    at,
    operations: ids,
    mandatory: ids,
    nodes: states.map(({ replica }) => replica),
    facts: { ...audit, wrong: audit.wrong.kind },
  };
  return { status: 'violated', message: `${sentence}; ${message}`, steps: 0, witness };
}

function checkReplicaState(given: ReplicaState, where: string): void {
  const example = '{ replica: node.id, state }';
  if (typeof given !== 'object' || given === null) throw new ConfigError(where, given, `an object such as ${example}`);
  if (given.replica === '' || !['string', 'number'].includes(typeof given.replica))
    throw new ConfigError(`${where}.replica`, given.replica, `the name of the replica, as in ${example}`);
}

const joined = (items: readonly string[], last: string): string =>
  items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')}${last}${items.at(-1)}`;

/** Formats the first difference, such as: `total` is 40 on n1 and n3, and 41 on n2. */
function differenceText(states: readonly (readonly [replica: string, json: string])[]): string {
  const { path, texts } = firstValueDifference(states.map(([, json]) => json));
  const rows = states.map(([replica], i) => ({ replica, text: texts[i] }));
  const parts = [...Map.groupBy(rows, ({ text }) => text)].map(([text, same]) => {
    const names = same.map(({ replica }) => replica);
    return `${text} on ${joined(names, ' and ')}`;
  });
  return `${path === '' ? 'the state' : `\`${path}\``} is ${joined(parts, ', and ')}`;
}

interface Audit {
  readonly acknowledged: number;
  readonly indeterminate: number;
  readonly indeterminatePresent: number;
  readonly failed: number;
  readonly present: number;
  readonly wrong?: {
    readonly kind: 'lost' | 'resurrected' | 'failed' | 'from-nowhere';
    readonly sentence: string;
    readonly operations: readonly number[];
  };
}

function account(
  held: Iterable<unknown>,
  operations: readonly Operation[],
  { add = 'add', remove = 'remove' }: Elements,
): Audit {
  const present = new Map<string, unknown>();
  for (const element of held) present.set(comparableJson(element), element);
  const adds = Map.groupBy(
    operations.filter((op) => op.f === add),
    (op) => comparableJson(op.input),
  );
  const removes = Map.groupBy(
    operations.filter((op) => op.f === remove && op.outcome !== 'fail'),
    (op) => comparableJson(op.input),
  );
  let wrong: Audit['wrong'];
  const counts = { acknowledged: 0, indeterminate: 0, indeterminatePresent: 0, failed: 0, present: present.size };
  for (const [name, added] of adds) {
    const isPresent = present.has(name);
    const may = added.filter((op) => op.outcome !== 'fail');
    const removed = removes.get(name) ?? [];
    const kept = may.find((op) => op.outcome === 'ok' && removed.every((r) => r.completed < op.invoked));
    const gone = removed.find((op) => op.outcome === 'ok' && may.every((a) => a.completed < op.invoked));
    if (may.some((op) => op.outcome === 'ok')) counts.acknowledged++;
    else if (may.length === 0) counts.failed++;
    else {
      counts.indeterminate++;
      if (isPresent) counts.indeterminatePresent++;
    }
    if (!isPresent && kept !== undefined)
      wrong ??= {
        kind: 'lost',
        sentence: `${operationWithInterval(kept)} was acknowledged but is missing`,
        operations: [kept.id],
      };
    if (!isPresent) continue;
    const failed = added[0] as Operation;
    if (may.length === 0)
      wrong ??= {
        kind: 'failed',
        sentence: `${operationWithInterval(failed)} failed but is present`,
        operations: [failed.id],
      };
    else if (gone !== undefined)
      wrong ??= {
        kind: 'resurrected',
        sentence: `${valueText(gone.input)} is present although ${operationWithInterval(gone)} was acknowledged, after every ${add} of it had completed`,
        operations: [(may[0] as Operation).id, gone.id],
      };
  }
  for (const [name, element] of present)
    if (!adds.has(name))
      wrong ??= {
        kind: 'from-nowhere',
        sentence: `${valueText(element)} is present but no client added it`,
        operations: [],
      };
  return wrong === undefined ? counts : { ...counts, wrong };
}

/** A sample of one replica at one instant. */
export interface DeliveredState {
  readonly replica: string;
  readonly at: Micros;
  /**
   * The set of delivered updates, as a string that is equal for equal sets: for example, sorted ids or their digest.
   */
  readonly delivered: string;
  /** The state, as a string that is equal for equal states. */
  readonly state: string;
}

/** Collects samples of replicas and detects two that have received the same updates but differ in state. */
export class StrongConvergence {
  private readonly seen = new Map<string, DeliveredState>();
  private samples = 0;
  private witness: Witness | undefined;

  note(sample: DeliveredState): void {
    this.samples++;
    const first = this.seen.get(sample.delivered);
    if (first === undefined) this.seen.set(sample.delivered, sample);
    else if (first.state !== sample.state) this.witness ??= differing(first, sample);
  }

  result(): ConsistencyResult {
    if (this.witness !== undefined)
      return { status: 'violated', message: this.witness.sentence, steps: 0, witness: this.witness };
    return {
      status: 'held',
      message: `same deliveries, same state: ${plural(this.seen.size, 'set')} of updates in ${plural(this.samples, 'sample')}`,
      steps: 0,
    };
  }
}

/**
 * Checks strong eventual consistency on a list of samples: replicas that have received the same updates must be in the
 * same state.
 */
export function checkStrongConvergence(samples: Iterable<DeliveredState>): ConsistencyResult {
  const watch = new StrongConvergence();
  for (const sample of samples) watch.note(sample);
  return watch.result();
}

function differing(first: DeliveredState, second: DeliveredState): Witness {
  const who =
    first.replica === second.replica
      ? `${second.replica} changed its state without a delivery`
      : `${first.replica} and ${second.replica} had been delivered the same updates and differed`;
  const { path, texts } = firstValueDifference([first.state, second.state]);
  const sentence = `${who}: ${path && `\`${path}\` was `}${texts[0]} at ${instantText(first.at)}, ${texts[1]} at ${instantText(second.at)}, both after ${truncate(first.delivered, 80)}`;
  return {
    sentence,
    at: second.at,
    operations: [],
    nodes: [...new Set([first.replica, second.replica])],
    facts: { kind: 'same-deliveries-different-state', delivered: truncate(first.delivered, 80) },
  };
}
