/** Delivers messages, requests and responses to nodes. */
import { NEVER, type Micros } from '../../base/time.ts';
import type { Flow } from '../actors/actor.ts';
import { refuseConnection } from '../connections/broken-connection.ts';
import type { CallOp, Response } from '../calls/call.ts';
import { CallError, reject } from '../calls/call-error.ts';
import type { CompiledActor, FlowHandler, HandlerStep } from '../actors/compiled-actor.ts';
import { ConnectingCall } from '../calls/connecting-call.ts';
import type { Context } from '../actors/context.ts';
import { WorkOp } from '../nodes/cpu.ts';
import { EventKind } from '../event-kind.ts';
import { Segment } from '../event-loop.ts';
import { FlowRun, type FlowEnd } from '../flows/flow.ts';
import { Op } from '../flows/op.ts';
import type { Envelope } from './network.ts';
import type { Node } from '../nodes/node.ts';
import type { LogPosition } from '../recording/logs.ts';
import { NOT_PROMPT } from '../nodes/node-columns.ts';
import { unhandledMessage } from '../actors/unhandled-message.ts';
import type { World } from '../world.ts';

/** The value of an event's field `c` once a slow node has already delayed the message. */
const DELAYED = -0x8000_0000;

/** Handles the popped event, which is a message that arrives at node `index`. */
export function arrive(world: World, index: number): void {
  const { queue, network } = world;
  const { kind, a, payload } = queue;
  if (network.mayIntercept && queue.c !== DELAYED && isIntercepted(world, index)) return;
  if (world.hasConnectingCalls && isAbandoned(world, world.nodes[index] as Node)) return;
  const isPrompt = ((world.columns.marks[index] as number) & NOT_PROMPT) === 0;
  if (!isPrompt && isHeldUp(world, world.nodes[index] as Node)) return;
  network.delivered++;
  if (world.steps !== undefined) world.steps.received();
  if (world.trace !== undefined) {
    const node = world.nodes[index] as Node;
    queue.currentCause = world.trace.delivered(node, queue.b, kind, a, payload, queue.cause);
  }
  if (kind === EventKind.response) {
    const { call, succeeded, value } = payload as Response;
    // A response to an earlier incarnation of the caller is ignored.
    if (call.life === (world.nodes[index] as Node).life) call.answered(succeeded, value);
  } else {
    const isCharged = !isPrompt && (world.nodes[index] as Node).perMessage !== undefined;
    world.sender = queue.b;
    if (isCharged) chargeAndHandle(world, world.nodes[index] as Node, kind, a, payload);
    else handle(world, index, kind, a, payload);
    world.sender = -1;
  }
  if (world.hasDeferred) world.drain();
}

function isIntercepted({ queue, network, nodes }: World, index: number): boolean {
  const { kind, a, b, c, payload, cause } = queue;
  return network.intercept(nodes[b] as Node, nodes[index] as Node, kind, a, c, payload, cause);
}

/** Drops a request whose caller has given up connecting. */
function isAbandoned(world: World, node: Node): boolean {
  const { kind, payload } = world.queue;
  if (kind !== EventKind.request || !(payload instanceof ConnectingCall) || payload.connect(node)) return false;
  drop(world, node, 'connect timeout');
  return true;
}

function drop(world: World, node: Node, why: string): void {
  const { kind, a, b, c, payload, cause } = world.queue;
  world.network.dropped++;
  world.traffic?.lost(b, node.index, kind, payload);
  const envelope: Envelope = { kind, message: a, payload, sizeBytes: 0, index: c, cause };
  world.trace?.dropped(world.nodes[b] as Node, node, envelope, why);
}

/**
 * Returns true if the message cannot be handled now: the node is down (it is lost), paused (it is held) or slow (it is
 * delayed).
 */
function isHeldUp(world: World, node: Node): boolean {
  const { queue } = world;
  const { kind, a, b, c, payload, cause } = queue;
  if (node.status === 'paused') {
    world.hold(node);
    return true;
  }
  if (node.status !== 'up') {
    drop(world, node, node.status);
    if (kind === EventKind.request) refuseConnection(world, payload as CallOp, node);
    else if (payload instanceof Segment) payload.refused();
    return true;
  }
  if (node.sluggish.length === 0 || c === DELAYED) return false;
  let delay = 0;
  const sender = world.nodes[b] as Node;
  for (const slow of node.sluggish) {
    delay += slow.delay.sample(slow.drawsFor(sender).at(c));
    slow.effect.count++;
  }
  const before = queue.currentCause;
  queue.currentCause = cause;
  queue.push(Math.min(NEVER - 1, world.now + delay), kind, node.index, a, b, DELAYED, payload);
  queue.currentCause = before;
  return true;
}

function chargeAndHandle(world: World, node: Node, kind: number, message: number, payload: unknown): void {
  const cost = node.perMessage?.sample(node.random) ?? 0;
  const caller = kind === EventKind.request ? (payload as CallOp) : undefined;
  const end: FlowEnd = {
    caller,
    flowEnded: (succeeded, value) => {
      if (!succeeded && caller !== undefined) world.respond(caller, false, value);
    },
  };
  const handler = (): void => handle(world, node.index, kind, message, payload);
  new FlowRun(node, afterWork(cost, handler), end).advance();
}

function* afterWork(cost: Micros, act: () => void): Flow<void> {
  yield* new WorkOp(cost);
  act();
}

/** Runs the handler of a message or request. */
function handle(world: World, index: number, kind: number, message: number, payload: unknown): void {
  const { columns } = world;
  const call = kind === EventKind.request ? (payload as CallOp) : undefined;
  if (call !== undefined && ((columns.marks[index] as number) & NOT_PROMPT) !== 0) {
    const node = world.nodes[index] as Node;
    if (node.isBrownedOut()) {
      world.respond(call, false, reject('unavailable', `${node.id} is browned out`));
      return;
    }
    call.spoilt = hasInjectedError(world, node, message);
  }
  if (call !== undefined) world.logs?.got(call);
  call?.to.callObserver?.('arrived', call, world.now);
  call?.to.connections?.reuse(call);
  let body = call === undefined ? payload : call.payload;
  const receiver = world.guards.hasCustomActors ? world.nodes[index] : undefined;
  if (receiver?.guard !== undefined) {
    receiver.guard.received[message] = true;
    // A duplicate has the same payload as its original, which a custom actor may have changed.
    if (world.network.duplicated > 0) body = world.guards.copyFor(receiver, body);
  }
  const { steps, flows } = columns.actors[index] as CompiledActor;
  const step = steps[message];
  if (step !== undefined) {
    runStep(world, index, step, body, call);
    return;
  }
  const node = world.nodes[index] as Node;
  const own = flows[message] ?? optionalFlow(world, node, message);
  const builtIn = own === undefined ? builtInHandler(world.messages.names[message]) : undefined;
  if (builtIn !== undefined) {
    steps[message] = builtIn;
    runStep(world, index, builtIn, body, call);
    return;
  }
  const flow: FlowHandler | undefined = own ?? forwarder(world, node, message);
  if (flow === undefined && world.messages.names[message] === 'health') {
    runStep(world, index, alive, body, call);
    return;
  }
  if (flow === undefined)
    throw unhandledMessage(world, node, world.messages.names[message] as string, call?.callerNode);
  new FlowRun(node, flow(body, node.ctx), call).advance();
}

/**
 * Looks up an optional flow. Its message gets a number only when it is first sent, because the numbers are part of the
 * digest.
 */
function optionalFlow(world: World, node: Node, message: number): FlowHandler | undefined {
  const { optionalFlows, flows } = node.actor;
  const name = world.messages.names[message] as string;
  return Object.hasOwn(optionalFlows, name) ? (flows[message] = optionalFlows[name]) : undefined;
}

/** A process without a health endpoint passes a health check as long as it responds, as with a TCP check. */
const alive: HandlerStep = () => ({ ok: true });
const measured: HandlerStep = (_state, _request, ctx) => ctx.measured;
const written: HandlerStep = (_state, read, ctx) => ctx.written(read as LogPosition);

/**
 * Returns the built-in handler for `/metrics` or `/logs`. Every process serves these, and a proxy does not forward
 * them.
 */
const builtInHandler = (message: string | undefined): HandlerStep | undefined =>
  message === '/metrics' ? measured : message === '/logs' ? written : undefined;

/** Returns a proxy's flow for a message, and stores it for the next such message. */
function forwarder(world: World, node: Node, message: number): FlowHandler | undefined {
  const { forward } = node.actor.spec;
  const name = world.messages.names[message] as string;
  if (forward === undefined) return undefined;
  // V8 would allocate a function literal in the assignment in the old generation, where it keeps a finished world alive.
  const flow: FlowHandler = (payload, ctx) => forward(name, payload, ctx);
  return (node.actor.flows[message] = flow);
}

/** Decides whether a bad version fails this request. Control messages never fail, so the node looks healthy. */
function hasInjectedError({ messages }: World, { release, actor }: Node, message: number): boolean {
  if (release.errorInjections.length === 0) return false;
  const name = messages.names[message] as string;
  return builtInHandler(name) === undefined && !actor.controlMessages.includes(name) && release.injectsError();
}

function runStep(world: World, index: number, step: HandlerStep, body: unknown, call: CallOp | undefined): void {
  const { columns } = world;
  const ctx = columns.contexts[index] as Context<unknown>;
  let reply: unknown;
  try {
    if (world.recorder === undefined) {
      world.inStep = true;
      reply = callStep(step, columns.states[index], body, ctx, call);
    } else {
      reply = world.step(world.nodes[index] as Node, (state) => callStep(step, state, body, ctx, call));
    }
  } catch (failure) {
    world.inStep = false;
    if (!(failure instanceof CallError)) throw failure;
    if (call !== undefined) world.respond(call, false, failure);
    return;
  }
  world.inStep = false;
  // Most replies are plain data or undefined.
  if (reply !== undefined && reply instanceof Op)
    new FlowRun(world.nodes[index] as Node, waitFor(reply), call).advance();
  else if (call !== undefined) world.respond(call, true, reply);
}

/** Calls a step, and copies its reply if the actor is custom. */
function callStep(
  step: HandlerStep,
  state: unknown,
  body: unknown,
  ctx: Context<unknown>,
  call: CallOp | undefined,
): unknown {
  const guard = call?.to.guard;
  if (call === undefined || guard === undefined) return step(state, body, ctx);
  try {
    const reply = step(state, body, ctx);
    return reply instanceof Op ? reply : guard.result(call.to, call.message, reply);
  } catch (failure) {
    throw failure instanceof CallError ? guard.reply(call.to, call.message, failure) : failure;
  }
}

/** Wraps a reply that waits for an operation, such as an fsync, in a flow. */
function* waitFor(op: Op<unknown>): Flow<unknown> {
  return yield* op;
}
