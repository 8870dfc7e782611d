/** The `process` of one incarnation: its id, its listeners, its environment, its output and its exit. The host's process sees none of them. */
import { withRemedy } from '../base/guarded.ts';
import { asyncTraitsOf } from '../world/event-loop.ts';
import { exitError } from '../world/host/exit.ts';
import { exit, restartProcess } from '../world/nodes/process.ts';
import { isRemovedOperation, unhandled } from './errors.ts';
import { builtIn } from './host-process.ts';
import type { NodeLoop } from './node-loop.ts';

const ON_EXIT = "if the node is meant to end here, pass { onExit: 'stop' } or { onExit: 'restart' } to asyncNodes";

const FIRST_PID = 1_000;

export class NodeProcess {
  hasExited = false;
  /** Exists once the node has read or replaced `process.env`. */
  env: object | undefined = undefined;
  private readonly loop: NodeLoop;
  private emitter: NodeJS.EventEmitter | undefined = undefined;
  private isExiting = false;

  constructor(loop: NodeLoop) {
    this.loop = loop;
  }

  /** It differs between all boots of a run, and is the same on every host. */
  get pid(): number {
    const { index, life, world } = this.loop.node;
    return FIRST_PID + index + life * world.nodes.length;
  }

  get listeners(): NodeJS.EventEmitter {
    return (this.emitter ??= new (builtIn('node:events').EventEmitter)());
  }

  /** Returns false if the node has no listener for the event. An exception of a listener is fatal. */
  emit(event: string, ...args: unknown[]): boolean {
    try {
      return !this.hasExited && this.emitter?.emit(event, ...args) === true;
    } catch (error) {
      this.loop.escaped(error);
      return true;
    }
  }

  /** As in Node, an exception is fatal unless the process has a listener for it. */
  uncaught(error: unknown): void {
    if (isRemovedOperation(error) || this.loop.hasFailed) return;
    if (!this.emit('uncaughtException', error, 'uncaughtException')) this.loop.escaped(error);
  }

  rejected(reason: unknown, promise: unknown): void {
    if (isRemovedOperation(reason) || this.loop.hasFailed || this.emit('unhandledRejection', reason, promise)) return;
    if (!this.emit('uncaughtException', reason, 'unhandledRejection')) this.loop.escaped(reason, unhandled(reason));
  }

  /** The rest of the turn cannot be kept from running, so it loses the use of the node's API instead. */
  exit(call: string, code: unknown): Error {
    const { node } = this.loop;
    const error = withRemedy(exitError(call), ON_EXIT);
    const mayExit = asyncTraitsOf(node)?.mayExit === true;
    // A careful program stops when its storage has failed.
    if (!mayExit && !this.loop.storageErrors.hasOccurred) this.loop.fail(error);
    // As in Node, an exit inside a listener for `exit` ends the process at once.
    else if (this.isExiting) this.end(call, !mayExit);
    else {
      this.isExiting = true;
      this.emit('exit', code ?? 0);
      this.end(call, !mayExit);
    }
    return error;
  }

  /** Ends the process, which boots again after its `bootTime`. */
  crash(why: string): void {
    this.end(why, true);
  }

  private end(why: string, restarts: boolean): void {
    const { node } = this.loop;
    const { world } = node;
    if (this.hasExited) return;
    this.hasExited = true;
    world.later(node, () => {
      exit(world, node, why);
      if (restarts && !node.isHeld) restartProcess(world, node);
    });
  }

  kill(pid: unknown, signal: unknown): true {
    if (pid !== this.pid) throw this.loop.rejectIo('a signal to another process');
    if (signal === 0) return true;
    const name = String(signal);
    if (name === 'SIGKILL' || this.listeners.listenerCount(name) === 0) throw this.exit('process.kill()', undefined);
    setImmediate(() => this.emit(name, name));
    return true;
  }
}
