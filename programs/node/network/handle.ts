/** The base class of handles. It provides the async context that Node's library expects, and keeps the event loop alive. */
import { AsyncResource } from 'node:async_hooks';
import type { Thread } from '../runtime/thread.ts';

/** Garbage collection is not deterministic, so it must not trigger `destroy` hooks. */
const WITHOUT_FINALIZER = { requireManualDestroy: true };

/** Captures the current async context, for a callback that runs later. */
export const asyncResource = (type: string): AsyncResource => new AsyncResource(type, WITHOUT_FINALIZER);

/** An asynchronous request from Node's library, with its completion callback. */
export class Request {
  declare oncomplete?: (...results: unknown[]) => void;
  #resource: AsyncResource | undefined;

  /** Captures the async context. Call it when the request turns out to be asynchronous. */
  dispatch(type: string): void {
    this.#resource = asyncResource(type);
  }

  /** Calls `oncomplete`. Call it inside a turn. */
  complete(...results: unknown[]): void {
    if (this.#resource === undefined) this.oncomplete?.(...results);
    else this.#resource.runInAsyncScope(() => this.oncomplete?.(...results));
  }
}

export class Handle {
  fd: number = -1;
  readonly #thread: Thread;
  readonly #type: string;
  #resource: AsyncResource;
  #isReferenced = true;
  #isActive = false;

  /** `type` is the name that async hooks see, such as `TCPWRAP`. */
  constructor(thread: Thread, type: string) {
    this.#thread = thread;
    this.#type = type;
    this.#resource = asyncResource(type);
  }

  /** It is not an own property, so that a program that prints a socket does not print the simulation. */
  protected get thread(): Thread {
    return this.#thread;
  }

  /** Calls back into the program. */
  protected within(act: () => void): void {
    this.#thread.turn(() => this.#resource.runInAsyncScope(act));
  }

  /** Sets whether the handle is listening or reading. It then keeps the event loop alive, unless it is unreferenced. */
  protected setActive(isActive: boolean): void {
    this.#isActive = isActive;
    this.#thread.loop.hold(this, isActive && this.#isReferenced);
  }

  /** An HTTP agent calls this when it reuses a socket, which then belongs to the context of the new request. */
  asyncReset(): void {
    this.#resource = asyncResource(this.#type);
  }
  getAsyncId(): number {
    return this.#resource.asyncId();
  }
  getProviderType(): number {
    return 0;
  }
  ref(): void {
    this.#isReferenced = true;
    this.setActive(this.#isActive);
  }
  unref(): void {
    this.#isReferenced = false;
    this.setActive(this.#isActive);
  }
  hasRef(): boolean {
    return this.#isReferenced;
  }
}
