/**
 * The state of the Vitest worker in which a test runs. Vitest has no public API for work that another process does, so this
 * uses the internals of Vitest 5. Under other runners and versions, it does nothing.
 */
interface Task {
  readonly id: string;
  readonly timeout?: number;
  /** Only a test has one. */
  readonly context?: { onTestFinished(handler: () => Promise<void>): void };
}

export interface VitestWorker {
  /** The path of the test file. */
  readonly filepath: string;
  readonly current?: Task;
  /** The files whose change invalidates the cached result of the test file. */
  readonly dependencies?: Set<string>;
  readonly ctx: { readonly projectName: string };
  readonly environment: { readonly name: string; readonly viteEnvironment?: string };
  readonly config: {
    readonly testTimeout: number;
    readonly coverage: {
      readonly enabled: boolean;
      readonly provider?: string;
      readonly coverageFilesDirectory?: string;
    };
  };
  readonly rpc: {
    ensureModuleGraphEntry(file: string, importer: string): Promise<void>;
    /** Returns the code that Vite has compiled and its source map, or the temporary file that has both. */
    fetch(
      file: string,
      importer: string,
      environment: string,
    ): Promise<Partial<Record<'code' | 'sourceMap' | 'tmp', string>>>;
    onAfterSuiteRun(meta: object): Promise<void>;
  };
}

interface Runner {
  _deadline?: { endTime: number; clear(): void };
  onBeforeTryTask(...args: unknown[]): unknown;
}

const globals = globalThis as {
  readonly __vitest_worker__?: VitestWorker;
  readonly __vitest_index__?: { readonly TestRunner?: { readonly prototype: Runner } };
};

export const vitestWorker = (): VitestWorker | undefined =>
  globals.__vitest_index__?.TestRunner === undefined ? undefined : globals.__vitest_worker__;

const runners = new Set<Runner>();
let isFollowing = false;

/** Finds Vitest's runner when the next test starts. Call it while the test file loads. */
export function followVitest(): void {
  const prototype = globals.__vitest_index__?.TestRunner?.prototype;
  if (prototype === undefined || isFollowing) return;
  isFollowing = true;
  const { onBeforeTryTask } = prototype;
  prototype.onBeforeTryTask = function (this: Runner, ...args) {
    runners.add(this);
    return onBeforeTryTask.apply(this, args);
  };
}

/**
 * Removes the timeout of the running test, unless the test has its own. Vitest cannot interrupt a search, and would only fail
 * it after it has passed.
 */
export function liftTestTimeout(): void {
  const worker = vitestWorker();
  if (worker === undefined || worker.current?.timeout !== worker.config.testTimeout) return;
  for (const { _deadline: deadline } of runners) {
    if (deadline === undefined) continue;
    deadline.clear();
    deadline.endTime = Infinity;
  }
}
