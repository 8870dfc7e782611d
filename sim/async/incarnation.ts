/** One life of an async node, from its boot to its crash: its API, and the handling of its messages. */
import { SimulationError } from '../base/errors.ts';
import { hint } from '../base/nearest.ts';
import { isObject } from '../base/objects.ts';
import { isPlainRecord } from '../base/values/kinds.ts';
import { ms, NEVER, type Duration, type Micros } from '../base/time.ts';
import type { Flow, NodeRef } from '../world/actors/actor.ts';
import { DEFAULT_SIZE_BYTES } from '../world/calls/call.ts';
import { CallError } from '../world/calls/call-error.ts';
import { createCall, duration } from '../world/calls/create-call.ts';
import { EventKind } from '../world/event-kind.ts';
import { asyncTraitsOf } from '../world/event-loop.ts';
import { returnedRejection } from '../world/guards/actor-guard.ts';
import type { Node } from '../world/nodes/node.ts';
import { Op } from '../world/flows/op.ts';
import { withoutStores } from './async-context.ts';
import { ConnectionSegment } from './connection-end.ts';
import { Connections } from './connections.ts';
import { toCallError } from './errors.ts';
import type { AsyncNode, Connection, WebServer } from './node-api.ts';
import { NodeLoop } from './node-loop.ts';
import { Operations } from './operations.ts';
import { copyData } from './payloads.ts';
import { ShownState } from './shown-state.ts';
import { NEVER_SETTLES, storageOf } from './storage.ts';
import type { Turns } from './turns.ts';

const CALL_TIMEOUT = ms(500);

type Handler = (body: unknown, from: string) => unknown;
type Listener = ((message: string, body: unknown, from: string) => unknown) | Readonly<Record<string, Handler>>;

/** An operation that other code settles. */
class Pending extends Op<unknown> {
  protected override start(): void {}
}

export function checkFunction(value: unknown, name: string): void {
  if (typeof value !== 'function') throw new TypeError(`${name} must be a function, and is ${String(value)}`);
  if (isGenerator(value)) throw new TypeError(`${name} is a generator function, whose body would never run: use async`);
}

export const isGenerator = (value: unknown): boolean =>
  typeof value === 'function' && String(Reflect.get(value, Symbol.toStringTag)).endsWith('GeneratorFunction');

function checkListener(listener: Listener, name: string): void {
  if (!isObject(listener)) return checkFunction(listener, name);
  for (const [message, handler] of Object.entries(listener))
    if (isGenerator(handler)) checkFunction(handler, `the handler of ${message}`);
}

/** No run lasts for half of the longest possible time, and the sum with the present must not overflow. */
const timeoutOf = (given: Duration, field: string): Micros => Math.min(duration(given, field), NEVER / 2);

export class Incarnation {
  readonly loop: NodeLoop;
  readonly connections: Connections;
  private readonly node: Node;
  private listener: Listener | undefined = undefined;
  /** Runs a handler with the stores that `listen` had. */
  private inContext = withoutStores;
  private listenSite: Error | undefined = undefined;
  /** The messages that wait for `listen`. */
  private readonly waiting: Pending[] = [];

  constructor(node: Node, turns: Turns) {
    this.node = node;
    this.loop = node.eventLoop = new NodeLoop(node, turns);
    this.connections = new Connections(this.loop);
  }

  /** The functions need no `this`, so a class can be given `{ request: node.call }`. */
  api(peers: readonly string[]): AsyncNode {
    const { loop, node } = this;
    const operations = new Operations(loop);
    const api = {
      id: node.id,
      peers,
      send: this.send.bind(this),
      call: this.call.bind(this),
      listen: this.listen.bind(this),
      connect: this.connect.bind(this),
      accept: (handler: (connection: Connection) => unknown): void => {
        loop.check(checkFunction, handler, 'the handler of node.accept');
        if (loop.admits('accepts connections')) this.connections.accept(handler);
      },
      serve: (server: WebServer): void => loop.web?.serve(server),
      storage: storageOf(loop),
      show(state: () => unknown): void {
        loop.check(checkFunction, state, 'the argument of node.show');
        loop.shown = new ShownState(loop, state);
        node.world.guards.asyncObserver?.shown?.(node);
      },
      operation: operations.run.bind(operations),
    };
    // A class may keep these objects in its fields, which reports show.
    for (const part of [api, api.storage]) Object.defineProperty(part, 'toJSON', { value: () => undefined });
    return api as AsyncNode;
  }

  /** A class could take the exception for a failure of the network, so a wrong name also fails the run. */
  private target(to: string | NodeRef, method: string): Node {
    const { nodes } = this.node.world;
    const found = isObject(to) ? nodes[to.index] : this.node.world.find(to);
    if (found !== undefined) return found;
    const names = nodes.map(({ id }) => id);
    const advice = hint(String(to), names) || `: there are ${names.slice(0, 10).join(', ')}`;
    return this.loop.reject(`node.${method} has the unknown node ${String(to)}${advice}`);
  }

  private messageName(message: string, method: string): string {
    if (typeof message === 'string' && message !== '') return message;
    return this.loop.reject(`node.${method} expects a node, the name of a message and then its body`);
  }

  private send(to: string | NodeRef, message: string, body?: unknown): void {
    if (!this.loop.admitsEffect(`sends ${message}`, body)) return;
    const { world, index: from } = this.node;
    const { index } = this.target(to, 'send');
    const number = world.messages.of(this.messageName(message, 'send'));
    const copy = copyData(this.loop, body, 'the message', message);
    world.traffic?.sent(from, index);
    world.network.send(from, index, EventKind.message, number, copy, DEFAULT_SIZE_BYTES);
  }

  private call(
    to: string | NodeRef,
    message: string,
    body?: unknown,
    timeout: Duration = CALL_TIMEOUT,
  ): Promise<unknown> {
    const { loop } = this;
    if (!loop.admitsEffect(`calls ${message}`, body)) return NEVER_SETTLES();
    const { ref } = this.target(to, 'call');
    const copy = copyData(loop, body, 'the message', this.messageName(message, 'call'));
    const options = { timeout: loop.check(timeoutOf, timeout ?? CALL_TIMEOUT, 'the timeout of node.call') };
    return loop.wait(createCall(this.node, ref, message, copy, options));
  }

  private connect(to: string | NodeRef): Promise<Connection> {
    if (!this.loop.admits('connects', to)) return NEVER_SETTLES();
    const peer = this.target(to, 'connect');
    if (asyncTraitsOf(peer) === undefined)
      this.loop.reject(`node.connect needs an async node: use node.call for ${peer.id}`);
    return this.connections.connect(peer);
  }

  private listen(listener: Listener): void {
    this.loop.check(checkListener, listener, 'the handler of node.listen');
    if (!this.loop.admits('listens')) return;
    this.listener = listener;
    // The functions of a class instance need not be meant as handlers.
    if (isObject(listener) && isPlainRecord(listener))
      for (const [message, handler] of Object.entries(listener))
        if (typeof handler === 'function') this.node.guard?.listened.add(message);
    this.inContext = this.loop.turns.contexts.capture();
    this.listenSite = this.loop.site();
    for (const gate of this.waiting.splice(0)) this.node.world.later(this.node, () => gate.succeed(undefined));
  }

  /** Handles a message, and returns its reply. It is a flow, so that a crash resets the call. */
  *receive(message: string, body: unknown): Flow<unknown> {
    const { loop, node } = this;
    const { world } = node;
    if (body instanceof ConnectionSegment) return loop.run(() => this.connections.receive(body));
    const sender = world.nodes[world.sender] as Node;
    const isRequest = world.queue.kind === EventKind.request;
    const served = loop.web?.handlerOf(body) ?? this.healthOf(message, sender);
    if (served === undefined && this.listener === undefined) {
      const gate = new Pending();
      this.waiting.push(gate);
      yield* gate;
    }
    const handler: Handler = served ?? this.handlerOf(message, sender);
    const reply = new Pending();
    const answer = (value: unknown): void => {
      if (!loop.admits(`replies to ${message}`, value)) return;
      if (served !== undefined) return world.later(node, () => reply.succeed(value));
      if (isRequest && value instanceof CallError && !(value instanceof Error))
        loop.noteMisuse(`reply to ${message}`, returnedRejection(node.role, message), this.listenSite);
      // The sender of a one-way message gets no reply.
      const copy = isRequest ? copyData(loop, value, 'the reply to', message, this.listenSite) : undefined;
      world.later(node, () => reply.succeed(copy));
    };
    const fail = (error: unknown): void => {
      const isReply = error instanceof CallError && !(error.kind === 'disk' && loop.storageErrors.explain(error));
      if (isReply) world.later(node, () => reply.fail(toCallError(error)));
      else loop.escaped(error);
    };
    world.guards.asyncObserver?.resumed?.(node, this.listenSite);
    const handle = (): void => void new Promise((resolve) => resolve(handler(body, sender.id))).then(answer, fail);
    loop.run(() => this.inContext(handle));
    return yield* reply;
  }

  /** A node that only serves the web passes the health checks of the library's models too. */
  private healthOf(message: string, sender: Node): Handler | undefined {
    const isCheck = message === 'health' && sender.guard === undefined;
    return isCheck && this.listener === undefined && this.loop.web?.isServing ? () => ({ ok: true }) : undefined;
  }

  private handlerOf(message: string, sender: Node): Handler {
    const listener = this.listener as Listener;
    const own = typeof listener === 'object' && !(message in Object.prototype) ? listener[message] : undefined;
    this.node.world.guards.asyncObserver?.handles?.(this.node, own ?? listener);
    if (typeof own === 'function') return own.bind(listener);
    // As with an actor, a node that responds passes the health checks of the library's models.
    if (message === 'health' && sender.guard === undefined) return () => ({ ok: true });
    if (typeof listener === 'function') return (body, from) => listener(message, body, from);
    const text = `${this.node.id} (${this.node.role}) has no handler for message ${message} from ${sender.id}`;
    throw new SimulationError('handler', `${text}. Add it to node.listen${hint(message, Object.keys(listener))}`);
  }
}
