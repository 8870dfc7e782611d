/**
 * Node's shared modules, such as `path`, `events` and `stream`, have captured the host's `process` and bindings. These
 * replacements make them use the current machine's.
 */
import { Blob } from 'node:buffer';
import type { RecordableHistogram } from 'node:perf_hooks';
import { asyncInternals } from './async-state.ts';
import { bindingOf, nodeRequire } from './internals.ts';
import { replaceMethod, type Method } from './replace.ts';
import { currentMachine, currentView } from './turn.ts';
import { UV_ERRORS } from '../../os/base/linux.ts';

type Members = Record<string, unknown>;

export function redirectSharedModules(): void {
  redirectProcess();
  redirectAllocation();
  redirectDestroyHooks();
  redirectWebApis();
  redirectErrorNumbers();
  timeHistograms(nodeRequire('internal/histogram') as Members);
}

function redirectProcess(): void {
  const host = process;
  const own = (): Members | undefined => currentMachine()?.process as Members | undefined;
  for (const name of ['env', 'argv', 'execArgv', 'pid', 'stdout', 'stderr', 'cwd', 'kill']) {
    const was = Object.getOwnPropertyDescriptor(host, name) as PropertyDescriptor;
    let read = was.get ?? ((): unknown => was.value);
    Object.defineProperty(host, name, {
      get: () => own()?.[name] ?? read.call(host),
      set(value: unknown) {
        read = () => value;
      },
    });
  }
  // A shared module reports each of these once per host process, so only the first run would see it.
  const isReportedOnce = (type: unknown): boolean => type === 'DeprecationWarning' || type === 'ExperimentalWarning';
  replaceMethod(host, 'emitWarning', (original) => (...args: unknown[]) => {
    const process = own();
    if (process === undefined) original.apply(host, args);
    else if (!isReportedOnce((args[1] as Members | undefined)?.['type'] ?? args[1]))
      (process['emitWarning'] as Method)(...args);
  });
}

function redirectErrorNumbers(): void {
  const uv = bindingOf<{ getErrorMap(): unknown }>('uv');
  const ofTheHost = uv.getErrorMap();
  Object.defineProperty(uv, 'errmap', { get: () => (currentMachine() ? UV_ERRORS : ofTheHost), enumerable: false });
  replaceMethod(
    uv,
    'getErrorMap',
    (original) => () =>
      currentMachine() ? new Map([...UV_ERRORS].map(([code, texts]) => [code, [...texts]])) : original(),
  );
  for (const [i, name] of ['errname', 'getErrorMessage'].entries())
    replaceMethod(
      uv,
      name,
      (original) => (code: number) => (currentMachine() && UV_ERRORS.get(code)?.[i]) ?? original(code),
    );
}

/** Makes `recordDelta` in a copy of `internal/histogram` read the machine's clock. Clones use the host's copy. */
export function timeHistograms(exports: Members): void {
  const { prototype } = exports['RecordableHistogram'] as { readonly prototype: object };
  const times = new WeakMap<object, bigint>();
  replaceMethod(
    prototype,
    'recordDelta',
    (original) =>
      function (this: RecordableHistogram) {
        const now = (currentMachine()?.process as NodeJS.Process | undefined)?.hrtime.bigint();
        if (now === undefined || !(this instanceof prototype.constructor)) return void original.call(this);
        if (times.has(this)) this.record(now - (times.get(this) ?? now) || 1n);
        times.set(this, now);
      },
  );
  replaceMethod(
    Object.getPrototypeOf(prototype) as object,
    'reset',
    (original) =>
      function (this: object) {
        times.delete(this);
        original.call(this);
      },
  );
}

/** The host's pool holds uninitialised memory and the data of other machines. */
function redirectAllocation(): void {
  for (const name of ['from', 'allocUnsafe', 'allocUnsafeSlow'])
    replaceMethod(
      Buffer,
      name,
      (original) => (a: unknown, b: unknown, c: unknown) => (currentView()?.allocators?.[name] ?? original)(a, b, c),
    );
}

/** Node would call the `destroy` hooks from the host's event loop. */
function redirectDestroyHooks(): void {
  const { wrap, hooks } = asyncInternals();
  replaceMethod(wrap, 'queueDestroyAsyncId', (original) => (id: number) => {
    const view = currentView();
    if (view === undefined) original(id);
    else view.async.destroyed?.(id);
  });
  const { HTTPParser } = bindingOf<{ readonly HTTPParser: { readonly prototype: object } }>('http_parser');
  replaceMethod(
    HTTPParser.prototype,
    'free',
    (original) =>
      function (this: { getAsyncId(): number }) {
        if (currentView() !== undefined) hooks.emitDestroy(this.getAsyncId());
        return original.call(this);
      },
  );
}

function redirectWebApis(): void {
  // An event does not know its machine, so its time is that of the first read.
  const stamps = new WeakMap<object, number>();
  const { get } = Object.getOwnPropertyDescriptor(Event.prototype, 'timeStamp') as { get: Method };
  Object.defineProperty(Event.prototype, 'timeStamp', {
    get(this: Event) {
      const ofTheHost = get.call(this);
      if (currentMachine() !== undefined && !stamps.has(this)) stamps.set(this, performance.now());
      return stamps.get(this) ?? ofTheHost;
    },
  });
  // `URL.createObjectURL` calls this function.
  replaceMethod(
    nodeRequire('internal/crypto/random') as object,
    'randomUUID',
    (original) => (options: unknown) => (currentMachine() === undefined ? original(options) : crypto.randomUUID()),
  );
  // Node 24 continues to read a blob in an immediate of the host.
  const { natives } = bindingOf<{ readonly natives: Readonly<Record<string, string>> }>('builtins');
  if (!natives['internal/blob']?.includes('setImmediate')) return;
  replaceMethod(
    Blob.prototype,
    'stream',
    (original) =>
      function (this: Blob) {
        return currentMachine() === undefined ? original.call(this) : streamOf(this);
      },
  );
}

const { arrayBuffer } = Blob.prototype;

const streamOf = (blob: Blob): ReadableStream =>
  new ReadableStream({
    type: 'bytes',
    async pull(controller) {
      const bytes = new Uint8Array(await arrayBuffer.call(blob));
      if (bytes.length > 0) controller.enqueue(bytes);
      controller.close();
      controller.byobRequest?.respond(0);
    },
  });
