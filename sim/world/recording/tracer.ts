/** Translates the world's events into trace rows. */
import { CanonicalWriter } from '../../base/values/json.ts';
import { isObject } from '../../base/objects.ts';
import { durationText } from '../../base/time.ts';
import type { Trace, TraceKind } from '../../trace/trace.ts';
import { EventKind } from '../event-kind.ts';
import { SHOWN } from '../event-loop.ts';
import type { Flow } from '../actors/actor.ts';
import type { FlowRun } from '../flows/flow.ts';
import type { Envelope } from '../network/network.ts';
import type { Node } from '../nodes/node.ts';
import type { Snapshots } from '../../base/values/snapshots.ts';
import type { World } from '../world.ts';
import type { CallOp, Response } from '../calls/call.ts';
import { Narrator, type Commit } from '../actors/narrator.ts';
import { snapshotsOf } from '../guards/engine-objects.ts';

export class Tracer {
  protected readonly world: World;
  readonly trace: Trace;
  private readonly phases: string[] = [];
  private lastDisk = { key: '', row: 0 };
  private readonly json = new CanonicalWriter();
  private readonly commits = new Map<string, Commit[]>();
  private readonly snapshots: Snapshots[] = [];
  /** The row in which a flow spawned each flow that has not yet started. */
  private readonly spawners = new Map<Flow<unknown>, number>();
  private readonly responseLabels = { reply: new Map<string, string>(), error: new Map<string, string>() };

  constructor(world: World, trace: Trace) {
    this.world = world;
    this.trace = trace;
  }

  narratorOf(node: Node): Narrator | undefined {
    return this.trace.isFull ? undefined : new Narrator(node, this.trace, this.commits);
  }

  protected label(kind: number, message: number, payload: unknown): string {
    if (kind === EventKind.response) {
      const response = payload as Response;
      const outcome = response.succeeded ? 'reply' : 'error';
      const { message: name } = response.call;
      let label = this.responseLabels[outcome].get(name);
      if (label === undefined) this.responseLabels[outcome].set(name, (label = `${name} ${outcome}`));
      return label;
    }
    return this.world.messages.names[message] ?? '';
  }

  private detail(from: Node, kind: number, payload: unknown): string {
    if (kind === EventKind.request) return this.text(from, (payload as CallOp).payload);
    if (kind === EventKind.response) return this.text(from, (payload as Response).value);
    return this.text(from, payload);
  }

  /** A model may pass on the payload of a custom actor, which need not be plain data. */
  private text(node: Node, given: unknown): string {
    const value = isObject(given) && SHOWN in given ? given[SHOWN] : given;
    if (!this.world.guards.hasCustomActors || node.nameOfFile !== undefined) return this.json.write(value);
    return this.json.write((this.snapshots[node.index] ??= snapshotsOf(node)).take(value));
  }

  sent(from: Node, to: Node, kind: number, message: number, payload: unknown): number {
    const { now, queue } = this.world;
    const detail = this.trace.covers(now) ? this.detail(from, kind, payload) : undefined;
    const row = this.trace.add(
      'send',
      now,
      from.index,
      to.index,
      this.label(kind, message, payload),
      queue.currentCause,
      0,
      detail,
    );
    if (kind === EventKind.request) (payload as CallOp).row = row;
    return row;
  }

  /** Records the timeout of a call, as the cause of what its caller does next. */
  timedOut(from: Node, call: CallOp): void {
    const { now, queue } = this.world;
    const { trace } = this;
    trace.flowRow = call.row;
    queue.currentCause = trace.add('timeout', now, from.index, call.to.index, call.message, queue.currentCause);
    trace.flowRow = 0;
  }

  duplicated(from: Node, to: Node, e: Envelope): void {
    this.trace.add(
      'duplicate',
      this.world.now,
      from.index,
      to.index,
      this.label(e.kind, e.message, e.payload),
      e.cause,
      e.cause,
    );
  }

  held(from: Node, to: Node, e: Envelope): void {
    this.trace.add(
      'hold',
      this.world.now,
      from.index,
      to.index,
      this.label(e.kind, e.message, e.payload),
      e.cause,
      e.cause,
    );
  }

  /** Records a lost message on its destination node. `why` is partition, loss, reset or crashed. */
  dropped(from: Node, to: Node, e: Envelope, why: string): void {
    const label = this.label(e.kind, e.message, e.payload);
    this.trace.add('drop', this.world.now, to.index, from.index, label, e.cause, e.cause, why);
  }

  delivered(to: Node, from: number, kind: number, message: number, payload: unknown, cause: number): number {
    return this.trace.add('deliver', this.world.now, to.index, from, this.label(kind, message, payload), cause, cause);
  }

  /** Runs a flow until its next wait. Its rows are linked, whichever events resume it. */
  advance(flow: FlowRun): void {
    const { trace, spawners } = this;
    const outer = trace.flowRow;
    if (flow.row === 0 && spawners.size > 0) {
      flow.row = spawners.get(flow.generator) ?? 0;
      spawners.delete(flow.generator);
    }
    trace.flowRow = flow.row || outer || this.world.queue.currentCause;
    try {
      flow.proceed();
    } finally {
      this.world.recorder?.observe(flow.node);
    }
    flow.row = trace.flowRow;
    trace.flowRow = outer;
  }

  /** Called when a handler has asked for a background flow. */
  spawned(flow: Flow<unknown>): void {
    if (this.trace.flowRow > 0) this.spawners.set(flow, this.trace.flowRow);
  }

  /** Records an event of a single node. */
  at(kind: TraceKind, node: Node | undefined, label: string, cause: number, detail?: string): number {
    return this.trace.add(kind, this.world.now, node?.index ?? -1, -1, label, cause, 0, detail);
  }

  /** Notes the first reading of a user's node that each clock fault has changed. The row's detail is the fault's id. */
  readWrongClock(node: Node): void {
    const { now, queue, guards } = this.world;
    const skew = Math.round((node.clock.wallReading - now) / 1_000) * 1_000;
    const effect = node.clock.wallEffects.find(({ isNoted }) => isNoted !== true);
    if (effect === undefined || skew === 0 || node.guard === undefined || guards.isObserving) return;
    effect.isNoted = true;
    const text = `reads its wall clock, which is ${durationText(Math.abs(skew))} ${skew < 0 ? 'behind' : 'ahead'}`;
    this.at('note', node, text, queue.currentCause, effect.id);
  }

  /** Records a write. For a custom actor, the row also says what was written. */
  written(
    node: Node,
    { file, op, value, length }: { file: string; op: string; value?: unknown; length?: number },
  ): void {
    const isShown = node.guard !== undefined && this.trace.covers(this.world.now);
    // The record of an async node's storage describes its change itself.
    const change = node.eventLoop !== undefined && op === 'append' ? value : { op, value, length };
    this.disk('write', node, file, isShown ? this.text(node, change) : undefined);
  }

  /** Records a write to a file, or the end of its fsync. Consecutive writes to one file share a row, unless their details differ. */
  disk(kind: 'write' | 'sync', node: Node, file: string, detail?: string): void {
    const { now, queue } = this.world;
    const name = node.nameOfFile?.(file, true) ?? file;
    const key = `${now} ${node.index} ${kind} ${name} ${detail}`;
    if (this.lastDisk.row === this.trace.rows && this.lastDisk.key === key) return;
    this.lastDisk = { key, row: this.at(kind, node, name, queue.currentCause, detail) };
  }

  /** Adds a row if the node's phase has changed since the last call. */
  phase(node: Node, cause: number): void {
    const phase = node.phase;
    if (this.phases[node.index] === phase) return;
    this.phases[node.index] = phase;
    this.at('phase', node, phase, cause);
  }
}
