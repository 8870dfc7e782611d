/**
 * The event loop of one incarnation. Each event of the node is one turn: a callback, and then all its ticks and promise jobs.
 * No other code runs in between, so all code in a turn belongs to the node.
 *
 * Only the node's timers and operations hold the functions that settle its promises. A crash drops them, so no continuation and
 * no `finally` block can run.
 */
import { ConfigError } from '../base/errors.ts';
import type { Micros } from '../base/time.ts';
import { CallError } from '../world/call-error.ts';
import { EventKind } from '../world/event-kind.ts';
import type { EventLoop } from '../world/event-loop.ts';
import { withRealHost } from '../world/host-calls.ts';
import type { Node } from '../world/node.ts';
import { Op } from '../world/op.ts';
import type { SimulatedHost } from '../world/simulated-host.ts';
import type { World } from '../world/world.ts';
import { isRemovedOperation, toError, unhandled } from './errors.ts';
import { claimErrors, drain, isInOwnTurn } from './host-process.ts';
import { ioError, RealWork, watchIoFunctions } from './real-work.ts';

let current: NodeLoop | undefined;

/** Prepares the process for the turns of a run, until its end. */
export function beginTurns(world: World): void {
  if (world.guards.host?.isBesidePrograms !== false)
    throw new ConfigError('asyncNodes', 'a world with programs', 'only actors and models beside async nodes');
  if (!withRealHost(isInOwnTurn))
    throw new ConfigError(
      'a run with async nodes',
      'a call inside a promise job, as in any test or after an await',
      "a turn of its own: wrap the whole test, as in await inOwnTurn(() => expect(run(scenario)).toHold()), with inOwnTurn from 'orrery'",
    );
  const stopClaiming = claimErrors((event, error) => {
    if (!isRemovedOperation(error)) current?.fail(event === 'unhandledRejection' ? unhandled(error) : error);
    return current !== undefined;
  });
  world.cleanUps.push(stopClaiming, watchIoFunctions());
}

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

export class NodeLoop implements EventLoop {
  readonly node: Node;
  readonly host: SimulatedHost;
  /** The function that `show` has received. */
  stateOf: (() => unknown) | undefined = undefined;
  resetConnections: EventLoop['resetConnections'] = () => 0;
  private readonly life: number;
  private readonly realWork: RealWork;
  private failure: { readonly error: unknown } | undefined = undefined;

  constructor(node: Node) {
    this.node = node;
    this.life = node.life;
    this.host = node.world.guards.host as SimulatedHost;
    this.realWork = new RealWork(this.host);
  }

  /** False from the first instant of the crash, while the engine still gives up the node's messages. */
  get isAlive(): boolean {
    return this.node.life === this.life;
  }

  /** Runs a callback of the node in a turn, unless the incarnation has ended. */
  run(callback: () => void): void {
    if (this.isAlive) this.host.runOn(this.node, callback);
  }

  turn(callback: () => void): void {
    // An operation can settle as soon as it starts.
    if (current === this) return callback();
    // oxlint-disable-next-line no-this-alias -- The process's hooks must find the loop that is running.
    current = this;
    try {
      this.attempt(callback);
      drain();
      if (this.stateOf !== undefined && this.failure === undefined) this.attempt(this.show);
      const escaped = this.realWork.pending();
      if (escaped !== undefined) this.fail(escaped);
    } finally {
      current = undefined;
    }
    this.node.world.recorder?.observe(this.node);
    if (this.failure !== undefined) throw this.failure.error;
  }

  private readonly show = (): void => void (this.node.state = this.stateOf?.());

  private attempt(callback: () => void): void {
    try {
      callback();
    } catch (error) {
      this.fail(error);
    }
  }

  /** Ends the run after this turn. The engine would take a `CallError` for the failure of one flow. */
  fail(error: unknown): void {
    if (!isRemovedOperation(error)) this.failure ??= { error: error instanceof CallError ? unhandled(error) : error };
  }

  /** Throws for a wrong use of the API. The run fails even if the node catches the error. */
  reject(text: string): never {
    const error = new TypeError(text);
    this.fail(error);
    throw error;
  }

  resourceCreated(type: string, resource: object): void {
    this.realWork.created(type, resource);
  }

  rejectIo(name: string): Error {
    const error = ioError(name, this.host.site());
    this.fail(error);
    return error;
  }

  /**
   * Returns whether the node may use its API now, and notes the use. After the run, the code that real I/O has left behind may
   * not. Neither may another node, which fails the run.
   */
  admits(action: string, data?: unknown): boolean {
    const { node } = this;
    if (current === this) node.world.guards.asyncObserver?.acted?.(node, action, data);
    else if (current !== undefined) current.fail(sharedMemory(node, current.node));
    else if (!this.host.hasEnded && !node.world.queue.isClosed) throw outsideTurn(node);
    return current === this;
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
  const who = owner === user ? `an earlier incarnation of ${owner.id}` : owner.id;
  return new Error(
    `${user.id} runs code of ${who}, so they share memory, such as a promise, an emitter or a callback: ${FILE_FORM}`,
  );
}

const outsideTurn = ({ id }: Node): Error =>
  new Error(`the API of ${id} is used outside its own code, as by a check or an actor: send it a message instead`);
