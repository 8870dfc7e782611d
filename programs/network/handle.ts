/** The base class of socket handles. It provides the async context that Node's library expects. */
import { AsyncResource } from 'node:async_hooks';

export class Handle {
  readonly fd = -1;
  private readonly resource: AsyncResource;

  constructor(type: string) {
    this.resource = new AsyncResource(type);
  }

  /** Calls back into the program. */
  protected within(act: () => void): void {
    this.resource.runInAsyncScope(act);
  }

  getAsyncId(): number {
    return this.resource.asyncId();
  }
  getProviderType(): number {
    return 0;
  }
  ref(): void {}
  unref(): void {}
  hasRef(): boolean {
    return true;
  }
}
