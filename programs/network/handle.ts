/** The base class of socket handles. It provides the async context that Node's library expects, and keeps the event loop alive. */
import { AsyncResource } from 'node:async_hooks';
import type { Thread } from '../runtime/thread.ts';

export class Handle {
  readonly fd: number = -1;
  protected readonly thread: Thread;
  private readonly resource: AsyncResource;
  private isReferenced = true;
  private isActive = false;

  constructor(thread: Thread, type: string) {
    this.thread = thread;
    this.resource = new AsyncResource(type);
  }

  /** Calls back into the program. */
  protected within(act: () => void): void {
    this.thread.turn(() => this.resource.runInAsyncScope(act));
  }

  /** Sets whether the handle is listening or reading. It then keeps the event loop alive, unless it is unreferenced. */
  protected setActive(isActive: boolean): void {
    this.isActive = isActive;
    this.thread.loop.hold(this, isActive && this.isReferenced);
  }

  getAsyncId(): number {
    return this.resource.asyncId();
  }
  getProviderType(): number {
    return 0;
  }
  ref(): void {
    this.isReferenced = true;
    this.setActive(this.isActive);
  }
  unref(): void {
    this.isReferenced = false;
    this.setActive(this.isActive);
  }
  hasRef(): boolean {
    return this.isReferenced;
  }
}
