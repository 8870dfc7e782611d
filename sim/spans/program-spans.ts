/**
 * Collects the spans of Node programs from the requests and responses that their connections carry.
 *
 * The steps of a program do not show its asynchronous context, so the parent of a call is inferred. It is certain if the
 * machine has only one request or operation in progress and makes no calls in the background.
 */
import type { Node } from '../world/nodes/node.ts';
import { StepWatcher, type Action, type StepCall } from '../world/recording/steps.ts';
import type { World } from '../world/world.ts';
import type { RunSpan, SpanList } from './run-span.ts';

interface Exchange {
  readonly call: RunSpan;
  readonly connection: StepCall['connection'];
  request?: RunSpan;
}

/** The activity of one machine. */
interface Machine {
  /** Its requests and operations in progress, oldest first, each with the exchange that it handles. */
  readonly open: Map<RunSpan, Exchange | undefined>;
  /** The spans that the current event has started or resumed. It holds undefined for a call without a parent. */
  readonly woken: (RunSpan | undefined)[];
}

/** Bounds the search for a parent on an overloaded machine. */
const MAX_CANDIDATES = 64;

export class ProgramSpans extends StepWatcher {
  private readonly run: World;
  private readonly spans: SpanList;
  private readonly exchanges = new Map<StepCall, Exchange>();
  private readonly machines = new Map<string, Machine>();
  private readonly active: Machine[] = [];
  /** The latest call that each request or operation has made. */
  private readonly latest = new WeakMap<RunSpan, Exchange>();

  constructor(world: World, spans: SpanList) {
    super(world, () => undefined);
    this.run = world;
    this.spans = spans;
  }

  // The span tracer sees the messages of all other nodes.
  override note(): void {}
  override touch(): void {}
  override sent(): void {}
  override received(): void {}

  override flush(): void {
    while (this.active.length > 0) (this.active.pop() as Machine).woken.length = 0;
  }

  override report(node: Node, { verb, name, peer, call, body }: Action): void {
    if (call === undefined || peer === undefined) return;
    const { now } = this.run;
    if (verb === 'sends') {
      const parent = this.parentOn(node.id);
      const span = Object.assign(this.spans.begin('call', parent, node.id, name, now), { peer: peer.id });
      const exchange = { call: span, connection: call.connection };
      if (parent?.type === 'operation' && !this.latest.has(parent)) parent.name = name;
      if (parent !== undefined) this.latest.set(parent, exchange);
      this.exchanges.set(call, exchange);
      return;
    }
    const exchange = this.exchanges.get(call);
    if (exchange === undefined) return;
    const { call: span, request } = exchange;
    if (verb === 'receives') {
      exchange.request = Object.assign(this.spans.begin('request', span, node.id, name, now), { peer: peer.id });
      this.started(exchange.request, exchange);
    } else if (verb === 'resumes') {
      Object.assign(span, { end: now, error: request?.error, status: request?.status });
      this.wake(node.id, this.spans.all[span.parent]);
      if (request?.end !== undefined) this.exchanges.delete(call);
    } else if (request !== undefined) {
      const status = /^HTTP\/1\.\d (\d{3})/.exec(String(body))?.[1];
      request.end = now;
      request.status = status === undefined ? undefined : Number(status);
      if (verb === 'rejects') request.error = { code: status ?? 'error', message: 'error response' };
      this.machineOf(node.id).open.delete(request);
    }
  }

  /** Makes a request or operation a possible parent of its machine's calls. */
  started(span: RunSpan, exchange?: Exchange): void {
    this.machineOf(span.node).open.set(span, exchange);
    this.wake(span.node, span);
  }

  /** Ends the spans that got no response before their connection was closed. */
  finish(): void {
    for (const { call, request, connection } of this.exchanges.values()) {
      const closedAt = connection?.closedAt;
      if (closedAt === undefined) continue;
      for (const span of [call, request]) {
        if (span === undefined || span.end !== undefined) continue;
        span.end = Math.max(span.start, closedAt);
        span.error = { code: 'closed', message: 'the connection was closed' };
      }
    }
  }

  /** Prefers a span that this event has woken, and then the oldest one that is not waiting for a call. */
  private parentOn(node: string): RunSpan | undefined {
    const { open, woken } = this.machineOf(node);
    const candidates = woken.filter((span) => span !== undefined && this.isOpen(span, open)) as RunSpan[];
    if (candidates.length === 0 && woken.includes(undefined)) return undefined;
    const isWoken = candidates.length > 0;
    for (const span of isWoken ? [] : open.keys()) {
      if (!this.isOpen(span, open)) open.delete(span);
      else if (candidates.push(span) >= MAX_CANDIDATES) break;
    }
    return candidates.find((span) => !this.isWaiting(span)) ?? candidates.at(-1);
  }

  private isOpen(span: RunSpan, open: Machine['open']): boolean {
    if (span.operation !== undefined) return this.run.history.operations[span.operation]?.outcome === 'pending';
    return open.has(span) && open.get(span)?.connection?.closedAt === undefined;
  }

  private isWaiting(span: RunSpan): boolean {
    const exchange = this.latest.get(span);
    return exchange !== undefined && exchange.call.end === undefined && exchange.connection?.closedAt === undefined;
  }

  private wake(node: string, span: RunSpan | undefined): void {
    const machine = this.machineOf(node);
    if (machine.woken.push(span) === 1) this.active.push(machine);
  }

  private machineOf(node: string): Machine {
    return this.machines.getOrInsertComputed(node, () => ({ open: new Map(), woken: [] }));
  }
}
