/**
 * Collects spans while a world runs. It takes the place of the tracer, but stores no rows and no states.
 *
 * Like the context of a tracing library, the current span belongs to a flow and not to an event. A flow keeps it while
 * it waits, and passes it to the flows that it starts.
 */
import type { Operation } from '../history/operation.ts';
import { Trace, type TraceKind } from '../trace/trace.ts';
import type { Flow } from '../world/actors/actor.ts';
import type { CallOp, Response } from '../world/calls/call.ts';
import { CallError } from '../world/calls/call-error.ts';
import type { CallEvent, ObservedCall } from '../world/calls/call-observer.ts';
import { EventKind } from '../world/event-kind.ts';
import type { FlowRun } from '../world/flows/flow.ts';
import type { Envelope } from '../world/network/network.ts';
import type { Node } from '../world/nodes/node.ts';
import { Tracer } from '../world/recording/tracer.ts';
import type { World } from '../world/world.ts';
import { describeRequest, publishedId } from './payloads.ts';
import { ProgramSpans } from './program-spans.ts';
import { SpanList, type RunSpan } from './run-span.ts';

/** The parent of new spans. Nothing is collected under `hidden`. */
type Parent = RunSpan | 'hidden' | undefined;

/** The context of a flow or of a step. */
interface Scope {
  parent: Parent;
  /** The span of the operation that it has invoked last. */
  invoked?: RunSpan;
  /** The name of the timer that it handles. Its span begins with the first message. */
  timer?: string;
}

interface OpenCall {
  readonly span: RunSpan;
  /** The requests without a response. There are several if the network has duplicated the call. */
  readonly requests: RunSpan[];
  isAnswered: boolean;
}

/** Returns whether nodes with this role hold messages for consumers. Like a managed broker, they have no spans. */
const isQueue = (role: string): boolean => role === 'broker' || role === 'publisher' || role === 'source';

const errorOf = (failure: unknown): RunSpan['error'] =>
  failure instanceof CallError ? { code: failure.code, message: failure.message } : { code: 'error', message: '' };

export class SpanTracer extends Tracer {
  readonly spans = new SpanList();
  readonly programs: ProgramSpans;
  private rows = 0;
  private scope: Scope = { parent: undefined };
  private readonly scopes = new WeakMap<Flow<unknown>, Scope>();
  private readonly calls = new WeakMap<ObservedCall, OpenCall>();
  /** The one-way messages, by the row of their send. */
  private readonly messages = new Map<number, RunSpan>();
  /** The first span that published each message, by its id alone and by queue and id. */
  private readonly producers = new Map<string, RunSpan>();
  /** The calls and requests that a crash of each node would end. */
  private readonly open = new Map<string, Set<RunSpan>>();
  private readonly observed = new Set<Node>();
  private response: Response | undefined = undefined;

  constructor(world: World) {
    super(world, new Trace({ maxRows: 0 }));
    this.programs = new ProgramSpans(world, this.spans);
  }

  override advance(flow: FlowRun): void {
    const outer = this.scope;
    let scope = this.scopes.get(flow.generator);
    if (scope === undefined) this.scopes.set(flow.generator, (scope = { parent: this.parent() }));
    this.scope = scope;
    flow.proceed();
    this.scope = outer;
  }

  override spawned(flow: Flow<unknown>): void {
    this.scopes.set(flow, { parent: this.parent() });
  }

  override sent(from: Node, to: Node, kind: number, message: number, payload: unknown): number {
    const row = ++this.rows;
    const parent = this.parent();
    // The messages of a program are TCP segments.
    if (kind === EventKind.response || parent === 'hidden' || from.nameOfFile !== undefined) return row;
    const isCall = kind === EventKind.request;
    const label = this.label(kind, message, payload);
    const body = isCall ? (payload as CallOp).payload : payload;
    const messageId = isQueue(to.role) ? publishedId(label, body) : undefined;
    // Polls and acknowledgements are part of consuming.
    if (isQueue(to.role) && messageId === undefined && parent === undefined) return row;
    const { name, verb } = describeRequest(label, body);
    const span = this.spans.begin(isCall ? 'call' : 'message', parent ?? this.timerSpan(from), from.id, name, this.now);
    span.peer = to.id;
    span.row = row;
    span.verb = verb;
    span.isToQueue = isQueue(to.role);
    if (messageId !== undefined) this.published(span, messageId);
    if (isCall) this.called(payload as CallOp, span);
    else this.messages.set(row, span);
    const above = this.spans.all[span.parent];
    // An operation does not know its endpoint.
    if (above?.type === 'operation' && above.producer === undefined && name !== verb && above.index === span.index - 1)
      above.name = name;
    return row;
  }

  override delivered(to: Node, _from: number, kind: number, _message: number, payload: unknown, cause: number): number {
    const row = ++this.rows;
    this.response = kind === EventKind.response ? (payload as Response) : undefined;
    const call = kind === EventKind.request ? this.calls.get(payload as CallOp) : undefined;
    const message = kind === EventKind.message ? this.messages.get(cause) : undefined;
    if (message !== undefined) this.arrived(message, undefined);
    if (call === undefined || isQueue(to.role)) {
      this.scope = { parent: isQueue(to.role) ? 'hidden' : (message ?? 'hidden') };
      return row;
    }
    const span = this.spans.begin('request', call.span, to.id, call.span.name, this.now);
    span.peer = call.span.node;
    span.row = row;
    call.requests.push(span);
    this.openOn(to.id).add(span);
    this.scope = { parent: span };
    return row;
  }

  override dropped(_from: Node, _to: Node, { kind, cause }: Envelope, why: string): void {
    this.rows++;
    const span = kind === EventKind.message ? this.messages.get(cause) : undefined;
    if (span !== undefined) this.arrived(span, { code: 'dropped', message: `dropped: ${why}` });
  }

  override duplicated(): void {
    this.rows++;
  }

  override timedOut(): void {
    this.rows++;
  }

  override held(): void {
    this.rows++;
  }

  override at(kind: TraceKind, node: Node | undefined, label: string): number {
    if (kind === 'timer') this.scope = { parent: undefined, timer: label };
    else if (kind === 'boot' || kind === 'fault-begin' || kind === 'fault-end') this.scope = { parent: undefined };
    else if (kind === 'invoke') this.invoked(node as Node);
    else if (kind === 'crash') this.crashed(node as Node);
    return ++this.rows;
  }

  private get now(): number {
    return this.world.now;
  }

  private parent(): Parent {
    const { invoked, parent } = this.scope;
    const isPending = invoked && this.world.history.operations[invoked.operation as number]?.outcome === 'pending';
    return isPending === true ? invoked : parent;
  }

  private timerSpan(node: Node): RunSpan | undefined {
    const { scope } = this;
    if (scope.timer === undefined) return undefined;
    const span = this.spans.begin('timer', undefined, node.id, scope.timer, this.now);
    span.end = this.now;
    return (scope.parent = span);
  }

  private invoked(node: Node): void {
    const { id, f, key, input } = this.world.history.operations.at(-1) as Operation;
    const isJob = f === 'process' && typeof input === 'string';
    const producer = isJob ? this.producerOf(input, key) : undefined;
    const span = this.spans.begin('operation', undefined, node.id, f, this.now);
    span.operation = id;
    if (producer !== undefined) {
      span.producer = producer.index;
      span.messageId = producer.messageId;
    }
    if (node.nameOfFile === undefined) this.scope.invoked = span;
    else this.programs.started(span);
  }

  /** A queue without deduplication adds a suffix to the id that the producer has sent. */
  private producerOf(id: string, queue: string | undefined): RunSpan | undefined {
    const keys = [id, id.replace(/\/\d+$/, '')].flatMap((one) => [`${queue}\n${one}`, one]);
    return keys.map((key) => this.producers.get(key)).find((span) => span !== undefined);
  }

  private published(span: RunSpan, id: string): void {
    span.messageId = id;
    for (const key of [id, `${span.peer}\n${id}`]) {
      // A retry replaces an attempt that has failed.
      const earlier = this.producers.get(key);
      if (earlier === undefined || earlier.error !== undefined || earlier.peer !== span.peer)
        this.producers.set(key, span);
    }
  }

  private called(call: CallOp, span: RunSpan): void {
    this.calls.set(call, { span, requests: [], isAnswered: false });
    this.openOn(span.node).add(span);
    const { to } = call;
    if (this.observed.has(to)) return;
    this.observed.add(to);
    const earlier = to.callObserver;
    to.callObserver = (event, observed, at, failure) => {
      earlier?.(event, observed, at, failure);
      this.observe(event, observed, failure);
    };
  }

  private observe(event: CallEvent, observed: ObservedCall, failure: unknown): void {
    const call = this.calls.get(observed);
    if (call === undefined) return;
    if (event === 'replied' || event === 'rejected') {
      call.isAnswered = true;
      const request = call.requests.shift();
      if (request === undefined) return;
      const isError = event === 'rejected' || (observed as CallOp).spoilt;
      request.hasResponse = true;
      this.end(request, isError ? errorOf(failure) : undefined);
    } else if (event === 'succeeded' || event === 'failed') {
      // A reset also arrives as a response, but the callee has not sent it.
      call.span.hasResponse = call.isAnswered && this.response?.call === observed && this.response.value === failure;
      this.end(call.span, event === 'failed' ? errorOf(failure) : undefined);
    } else if (event === 'cancelled') {
      call.span.isCancelled = true;
      this.end(call.span, undefined);
    }
  }

  /** Ends the span of a message with its first delivery or loss. */
  private arrived(message: RunSpan, error: RunSpan['error']): void {
    if (message.end !== undefined) return;
    message.end = this.now;
    message.error = error;
    const parent = this.spans.all[message.parent];
    if (parent?.type === 'timer') parent.end = this.now;
  }

  private crashed({ id }: Node): void {
    for (const span of this.openOn(id)) this.end(span, { code: 'crashed', message: `${id} crashed` });
  }

  private end(span: RunSpan, error: RunSpan['error']): void {
    if (!this.openOn(span.node).delete(span)) return;
    span.end = this.now;
    span.error = error;
  }

  private openOn(node: string): Set<RunSpan> {
    return this.open.getOrInsertComputed(node, () => new Set());
  }
}
