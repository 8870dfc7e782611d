/**
 * Executes steps in a recorded run, and adds their patches to the trace. The steps of models go through immer. A custom
 * actor gets its real state, as in any other run, and snapshots of that state are compared.
 *
 * It also enforces rules for the models of the library, whose payloads are not copied. A payload must not contain a draft
 * (a part of the state). It is frozen when sent, which catches handlers that mutate a received message.
 *
 * A light recording does neither. It has the same rows, and only lists the changes of each step.
 */
import { isPlainRecord } from '../../base/values/kinds.ts';
import { byName } from '../../base/by-name.ts';
import { enableMapSet, enablePatches, isDraft, produceWithPatches, setAutoFreeze, type Patch } from 'immer';
import { copyOf } from '../../base/values/copy-of.ts';
import { SimulationError } from '../../base/errors.ts';
import type { EventQueue } from '../../kernel/event-queue.ts';
import { addChanges, type StateChange } from '../../trace/state-changes.ts';
import { patchesBetween } from '../../trace/state-patches.ts';
import type { StatePatch, Trace } from '../../trace/trace.ts';
import { CallError } from '../calls/call-error.ts';
import type { Node } from '../nodes/node.ts';
import { ObservedState } from './observed-state.ts';
import { OperationWithheld } from '../clients/operation-limits.ts';
import { WriteTracker } from './write-tracker.ts';

enablePatches();
enableMapSet();
setAutoFreeze(false);

const NOTHING: readonly Patch[] = [];
const DEEPEST = 100;

export class RecordedPath {
  private readonly trace: Trace;
  private readonly tracker: WriteTracker | undefined;
  private readonly observed: ObservedState[] = [];
  /** The last boot of each node, with the state that it has replaced. */
  private readonly boots: { readonly row: number; readonly lost: unknown }[] = [];
  /** The state of each node when recording started. */
  readonly initial = byName<unknown>();

  constructor(trace: Trace) {
    this.trace = trace;
    this.tracker = trace.isLight ? new WriteTracker() : undefined;
  }

  /** Starts recording, with the current states as the base for patches. */
  open(nodes: readonly Node[]): void {
    for (const node of nodes) {
      const shown = this.observedOf(node)?.refresh();
      if (this.tracker === undefined) this.initial[node.id] = node.guard ? shown : copyOf(node.state);
    }
  }

  /** Stops recording. Steps mutate states in place again, so the states must share nothing with the trace. */
  close(nodes: readonly Node[]): void {
    if (this.tracker !== undefined) return;
    for (const node of nodes) if (node.guard === undefined) node.state = copyOf(node.state);
  }

  /**
   * Runs a recipe on the node's state. A rejection (CallError) keeps the changes made before it, as in an unrecorded
   * run.
   */
  step<R>(node: Node, queue: Pick<EventQueue, 'now' | 'currentCause'>, recipe: (state: unknown) => R): R {
    const row = this.rowOf(node, queue);
    if (node.guard !== undefined) {
      try {
        return recipe(node.state);
      } finally {
        if (row > 0) this.observe(node, row);
      }
    }
    const { tracker } = this;
    if (tracker === undefined) return this.produce(node, row, recipe);
    if (hasOnlyBookkeeping(node)) return recipe(node.state);
    try {
      return recipe(tracker.view(node.state, undefined, undefined));
    } finally {
      this.trace.addChanges(row, tracker.finish());
    }
  }

  /** Records what a custom actor has changed since the last call. A flow can do so outside a step, and then has no row. */
  observe(node: Node, given?: number): void {
    const observed = this.observedOf(node);
    if (observed === undefined || node.eventLoop?.isIdle === true) return;
    const before = observed.shown;
    const after = observed.afterStep();
    if (Object.is(before, after)) return;
    const row = given ?? this.rowOf(node, node.world.queue);
    if (this.tracker === undefined) this.trace.change(row, [...patchesBetween(before, after)]);
    const boot = node.eventLoop?.isLoading === true ? this.boots[node.index] : undefined;
    if (boot === undefined) return this.compare(node, row, before, after);
    // A boot and its loading are one change, so a durable field does not seem lost.
    this.trace.extendBoot(boot.row, row);
    this.compare(node, boot.row, boot.lost ?? {}, after);
  }

  private observedOf(node: Node): ObservedState | undefined {
    return node.guard && (this.observed[node.index] ??= new ObservedState(node));
  }

  private produce<R>(node: Node, row: number, recipe: (state: unknown) => R): R {
    let result: R | undefined;
    let refusal: CallError | OperationWithheld | undefined;
    const base = node.state;
    let patches: readonly Patch[] = NOTHING;
    const run = (state: unknown): void => {
      try {
        result = recipe(state);
        // Check now, while drafts can still be distinguished from plain data.
        rejectDrafts(result, `the reply of ${node.id}`);
      } catch (error) {
        if (!(error instanceof CallError || error instanceof OperationWithheld)) throw error;
        refusal = error;
      }
    };
    if (typeof base !== 'object' || base === null) {
      run(base);
    } else {
      const [next, changes] = produceWithPatches(base, (draft: unknown) => run(draft));
      node.state = next;
      patches = changes;
    }
    if (patches.length > 0) {
      this.trace.change(row, patches.map(copyPatch));
      this.compare(node, row, base, node.state);
    }
    if (refusal !== undefined) throw refusal;
    return result as R;
  }

  /**
   * Returns the trace row of the current event. A flow that resumes after a wait has only the old row that scheduled
   * it, so it gets a new row for the current time.
   */
  private rowOf(node: Node, queue: Pick<EventQueue, 'now' | 'currentCause'>): number {
    const row = queue.currentCause;
    if (row > 0 && this.trace.timeOf(row) === queue.now && this.trace.nodeOf(row) === node.index) return row;
    queue.currentCause = this.trace.add('wake', queue.now, node.index, -1, '', row);
    return queue.currentCause;
  }

  private compare(node: Node, row: number, before: unknown, after: unknown): void {
    if (hasOnlyBookkeeping(node)) return;
    const changes: StateChange[] = [];
    addChanges(changes, [], before, after);
    this.trace.addChanges(row, changes);
  }

  /** Records that the whole state was replaced at boot. `lost` is the state of the previous incarnation, if any. */
  replaced(node: Node, row: number, lost: unknown): void {
    const observed = this.observedOf(node);
    const before = observed ? observed.shown : lost;
    const after = observed ? observed.refresh() : node.state;
    if (this.tracker === undefined) this.trace.change(row, [{ op: 'replace', path: [], value: copyOf(after) }]);
    if (before !== undefined) this.compare(node, row, before, after);
    this.boots[node.index] = { row, lost: before };
  }

  /** Checks and freezes a payload before it is sent. */
  seal(payload: unknown, node: string, message: string): void {
    if (this.tracker !== undefined) return;
    rejectDrafts(payload, `${node} sends ${message}: the payload`);
    deepFreeze(payload, 0);
  }
}

/** The state of an open-loop client, or of the machine of a program, changes with every request and explains nothing. */
const hasOnlyBookkeeping = (node: Node): boolean =>
  node.actor.spec.waiting !== undefined || node.nameOfFile !== undefined;

const copyPatch = (patch: Patch): StatePatch => ({
  op: patch.op,
  path: patch.path,
  value: copyOf<unknown>(patch.value),
});

function rejectDrafts(value: unknown, what: string): void {
  if (hasDrafts(value, 0))
    throw new SimulationError('aliasing', `${what} contains a part of the state: copy it first with copyOf`);
}

function hasDrafts(value: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null || depth > 20) return false;
  if (isDraft(value)) return true;
  if (Object.isFrozen(value)) return false;
  if (Array.isArray(value) || value instanceof Map || value instanceof Set) {
    for (const item of value.values()) if (hasDrafts(item, depth + 1)) return true;
  } else if (isPlainRecord(value)) {
    for (const key of Object.keys(value)) if (hasDrafts(value[key], depth + 1)) return true;
  }
  return false;
}

function deepFreeze(value: unknown, depth: number): void {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return;
  if (depth > DEEPEST) {
    throw new SimulationError(
      'plain-data',
      `payloads must be plain data: found a cycle, or more than ${DEEPEST} levels of nesting`,
    );
  }
  if (Array.isArray(value)) for (const item of value) deepFreeze(item, depth + 1);
  else if (isPlainRecord(value))
    for (const key of Object.keys(value)) deepFreeze((value as Record<string, unknown>)[key], depth + 1);
  else return;
  Object.freeze(value);
}
