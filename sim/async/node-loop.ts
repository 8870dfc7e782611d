/**
 * The event loop of one incarnation. Each event of the node is one turn: a callback, and then all its ticks and promise jobs.
 * No other code runs in between, so all code in a turn belongs to the node.
 *
 * Only the node's timers and operations hold the functions that settle its promises. A crash drops them, so no continuation and
 * no `finally` block can run.
 */
import { SetUpError } from '../base/errors.ts';
import { oneLine } from '../base/text.ts';
import type { Micros } from '../base/time.ts';
import { SleepOp } from '../world/calls/call.ts';
import { CallError } from '../world/calls/call-error.ts';
import { EventKind } from '../world/event-kind.ts';
import { asyncTraitsOf, EXERCISE_FILE_FORM, type EventLoop } from '../world/event-loop.ts';
import type { Node } from '../world/nodes/node.ts';
import { Op } from '../world/flows/op.ts';
import type { SimulatedHost } from '../world/host/simulated-host.ts';
import { currentLoop, setCurrentLoop } from './current-loop.ts';
import { isRemovedOperation, toError, unhandled, Refusal } from './errors.ts';
import { builtIn, drain } from './host-process.ts';
import type { WebServer } from './node-api.ts';
import { NodeProcess } from './node-process.ts';
import { ioError } from './real-work.ts';
import { SHOW_REMEDY, type ShownState } from './shown-state.ts';
import { StorageErrors } from './storage-errors.ts';
import type { Turns } from './turns.ts';

/** The time of the shortest job in the thread pool. */
const MIN_WORK: Micros = 10;

/** V8 allocates a function literal that is assigned to a field in the old generation, where it keeps a finished world alive. */
const NO_CONNECTIONS = (): number => 0;

/** Waits in true time. A pause holds it, and the node's clock does not affect it. */
export class Delay extends Op<void> {
  private readonly length: Micros;

  constructor(length: Micros) {
    super();
    this.length = length;
  }

  protected override start({ world, index }: Node): void {
    world.queue.push(world.now + this.length, EventKind.wake, index, 0, 0, 0, this);
  }

  override wake(): void {
    this.succeed(undefined);
  }
}

/** The web APIs of one incarnation, which are in sim/web/. */
export interface WebApis {
  readonly isServing: boolean;
  readonly isBrowser: boolean;
  serve(server: WebServer): void;
  /** `real` is Node's function, and `self` the receiver of the call. */
  fetch(args: unknown[], real: (...args: unknown[]) => unknown, self: unknown): Promise<unknown>;
  /** Returns the handler of a message, if it is an HTTP request that a model has passed on. */
  handlerOf(body: unknown): (() => Promise<unknown>) | undefined;
  /**
   * Call it when an operation starts. The returned predicate is true for the error of a `fetch`, provided that every request
   * since then has failed before it left the node. The operation has then certainly had no effect on a server.
   */
  watchEffects(): (error: unknown) => boolean;
}

export class NodeLoop implements EventLoop {
  readonly node: Node;
  readonly host: SimulatedHost;
  readonly turns: Turns;
  readonly process = new NodeProcess(this);
  shown: ShownState | undefined = undefined;
  /** An exercise has none. */
  web: WebApis | undefined = undefined;
  /** The number of its messages and writes so far. */
  effects = 0;
  resetConnections: EventLoop['resetConnections'] = NO_CONNECTIONS;
  onKill: EventLoop['onKill'] = undefined;
  readonly storageErrors = new StorageErrors(this);
  isLoading = true;
  isIdle = false;
  /**
   * Whether the node has done more than load its state, so that `isLoading` ends with this turn. A read from storage counts as
   * loading, and so does a write before `node.show`. Any other use of its API does not.
   */
  private hasStarted = false;
  private readonly life: number;
  private isShowing = false;
  private failure: { readonly error: unknown } | undefined = undefined;

  constructor(node: Node, turns: Turns) {
    this.node = node;
    this.life = node.life;
    this.host = node.world.guards.host as SimulatedHost;
    this.turns = turns;
  }

  /** False from the first instant of the crash, while the engine still gives up the node's messages. */
  get isAlive(): boolean {
    return this.node.life === this.life && !this.process.hasExited;
  }

  get hasFailed(): boolean {
    return this.failure !== undefined;
  }

  /** Runs a callback of the node in a turn, unless the incarnation has ended. */
  run(callback: () => void): void {
    if (this.isAlive) this.host.runOn(this.node, callback);
  }

  turn(callback: () => void): void {
    // An operation can settle as soon as it starts.
    if (currentLoop() === this) return callback();
    this.isLoading &&= !this.hasStarted && !(this.node.world.queue.payload instanceof SleepOp);
    this.isIdle = false;
    setCurrentLoop(this);
    try {
      this.turns.contexts.run(this.runTurn, this, callback);
    } finally {
      setCurrentLoop(undefined);
    }
    this.node.world.recorder?.observe(this.node);
    this.isIdle = true;
    if (this.failure !== undefined) throw this.failure.error;
  }

  private runTurn(callback: () => void): void {
    try {
      callback();
    } catch (error) {
      this.process.uncaught(error);
    }
    drain();
    if (this.shown !== undefined && this.failure === undefined && this.isAlive) this.show(this.shown);
    const escaped = this.turns.realWork.pending(this);
    if (escaped !== undefined) this.fail(escaped);
  }

  private show(shown: ShownState): void {
    this.isShowing = true;
    try {
      this.node.state = shown.read();
    } catch (error) {
      this.fail(error);
      // The promises of the function must not settle in another node's turn.
      drain();
    }
    this.isShowing = false;
  }

  /** Ends the run after this turn. The engine would take a `CallError` for the failure of one flow. */
  fail(error: unknown): void {
    if (isRemovedOperation(error) || this.process.hasExited) return;
    this.failure ??= { error: error instanceof CallError ? unhandled(error) : error };
  }

  /** Handles an error that the node's code has not caught. One of its storage crashes the node, and any other fails the run. */
  escaped(error: unknown, failure: unknown = error): void {
    if (this.storageErrors.explain(error)) this.process.crash(`its code does not catch ${oneLine(String(error))}`);
    else this.fail(failure);
  }

  /** Throws for a wrong use of the API. The run fails even if the node catches the error. */
  reject(text: string): never {
    const error = new TypeError(text);
    this.fail(error);
    throw error;
  }

  /** Throws for a feature that Orrery does not simulate. It ends the run even if the node catches the error. */
  refuse(text: string): never {
    const error = new Refusal(text, this.host.site());
    this.fail(error);
    throw error;
  }

  /** Validates an argument of the API. The run fails even if the node catches the error. */
  check<T, R>(validate: (value: T, field: string) => R, value: T, field: string): R {
    try {
      return validate(value, field);
    } catch (error) {
      this.fail(error);
      throw error;
    }
  }

  /** Notes a use of the API that cannot mean anything. It is an error in the scenario, which the run throws at its end. */
  noteMisuse(what: string, text: string, site: Error | undefined): void {
    this.node.world.guards.noteMisuse(this.node, what, text, site);
  }

  resourceCreated(type: string, resource: object): void {
    this.turns.realWork.created(this, type, resource);
  }

  rejectIo(name: string, remedy?: string): Error {
    const error = ioError(this, name, this.host.site(), remedy);
    this.fail(error);
    return error;
  }

  /**
   * Returns whether the node may use its API now, and notes the use. After the run, the code that real I/O has left behind may
   * not. Neither may another node, which fails the run.
   */
  admits(action: string, data?: unknown, isOfLoading = false): boolean {
    const { node } = this;
    this.hasStarted ||= !isOfLoading;
    const current = currentLoop();
    if (this.isShowing)
      this.fail(new SetUpError(`node.show of ${node.id}`, "a function that uses the node's API", SHOW_REMEDY));
    else if (current === this) node.world.guards.asyncObserver?.acted?.(node, action, data);
    else if (current !== undefined) current.fail(sharedMemory(node, current.node));
    else if (!this.host.hasEnded && !node.world.queue.isClosed) throw outsideTurn(node);
    return current === this && !this.isShowing && !this.process.hasExited;
  }

  /** Like `admits`, for a message or a write. */
  admitsEffect(action: string, data?: unknown): boolean {
    this.effects++;
    this.node.world.guards.probe?.acted(this.node, action, data);
    return this.admits(action, data);
  }

  /** Calls `done` in a turn after `cost` µs, as the thread pool does. */
  afterWork(cost: number, done: () => void): void {
    const bound = builtIn('node:async_hooks').AsyncResource.bind(done);
    this.begin(new Delay(Math.max(MIN_WORK, Math.round(cost))), () => bound());
  }

  /** Returns the stack, if the run needs source lines. Taking it for every operation would be slow. */
  site(): Error | undefined {
    return this.node.world.guards.traces > 0 ? this.host.site() : undefined;
  }

  /** Starts an operation, and calls `settled` in a turn when it ends. In a trace, that turn continues the present one. */
  begin<T>(op: Op<T>, settled: (site: Error | undefined) => void): void {
    const { node } = this;
    const { world } = node;
    const site = this.site();
    const trace = world.trace?.trace;
    let row = 0;
    const resume = (): void => {
      world.guards.asyncObserver?.resumed?.(node, site);
      this.run(() => settled(site));
    };
    const opSettled = (): void => (trace === undefined ? resume() : void trace.inFlow(row, resume));
    if (trace === undefined) op.begin({ node, opSettled });
    else row = trace.inFlow(trace.flowRow || world.queue.currentCause, () => op.begin({ node, opSettled }));
  }

  /** Starts an operation, and returns a promise of its result. */
  wait<T>(op: Op<T>): Promise<T> {
    return new Promise((resolve, reject) =>
      this.begin(op, (site) => (op.succeeded ? resolve(op.value as T) : reject(toError(op.error as CallError, site)))),
    );
  }
}

const FILE_FORM = "give each node its own modules with asyncNodes(world, role, ids, { main: './node.ts' })";

function sharedMemory(owner: Node, user: Node): Error {
  if (asyncTraitsOf(user)?.isExercise)
    return new SetUpError(
      'exercise',
      'a fake of an earlier run',
      `no state that outlives a run. ${EXERCISE_FILE_FORM}`,
    );
  const who = owner === user ? `an earlier incarnation of ${owner.id}` : owner.id;
  return new Error(
    `${user.id} runs code of ${who}, so they share memory, such as a promise, an emitter or a callback: ${FILE_FORM}`,
  );
}

const outsideTurn = ({ id }: Node): Error =>
  new Error(`the API of ${id} is used outside its own code, as by a check or an actor: send it a message instead`);
