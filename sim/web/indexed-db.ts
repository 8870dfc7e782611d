/** The IndexedDB of one boot. It runs the package fake-indexeddb in the node's events, and gives a commit a duration. */
import { DiskDelay } from '../async/disk-delay.ts';
import { Delay, type NodeLoop } from '../async/node-loop.ts';
import { DATA } from '../async/overlay.ts';
import { us } from '../base/time.ts';
import { credit } from '../world/effect.ts';
import { DatabaseLog } from './indexed-db-log.ts';
import {
  evaluatePackage,
  type Class,
  type Database,
  type Modules,
  type RawDatabase,
  type Transaction,
} from './indexed-db-package.ts';

const CLASSES =
  'Cursor CursorWithValue Database Factory Index KeyRange ObjectStore OpenDBRequest Record Request Transaction VersionChangeEvent'.split(
    ' ',
  );

export const INDEXED_DB_GLOBALS: readonly string[] = ['indexedDB', ...CLASSES.map((name) => `IDB${name}`)];

const TASK_TIME = us(10);
/** A commit takes such a time to become durable, and another until its event. */
const COMMIT_TIME = { least: us(100), most: us(1_000) } as const;

type Task = () => void;

type Listening = (type: string, callback: unknown, options?: boolean | { capture?: boolean; once?: boolean }) => void;

interface Target {
  readonly listeners: readonly { readonly type: string; readonly callback: unknown; readonly capture: boolean }[];
  addEventListener: Listening;
  removeEventListener: Listening;
  dispatchEvent(event: unknown): boolean;
}

/** Recognises the tasks with which a blocked upgrade or deletion polls for the other connections to close. */
const isPoll = (task: Task): boolean =>
  task.name === 'waitForOthersClosed' || String(task).startsWith('() => waitForOthersClosedDelete(');

/** Returns the package's modules. A poll waits for the next `close`, so that a blocked request needs no events. */
function inEventLoop(loop: NodeLoop): Modules {
  const ready: Task[] = [];
  const blocked: Task[] = [];
  const schedule = (task: Task): void => {
    ready.push(task);
    loop.begin(new Delay(TASK_TIME), () => ready.shift()?.());
  };
  const modules = evaluatePackage((task) => (isPoll(task) ? void blocked.push(task) : schedule(task)));
  const { prototype } = modules<Class<{ close(): void }>>('FDBDatabase');
  const { close } = prototype;
  prototype.close = function (): void {
    close.call(this);
    blocked.splice(0).forEach(schedule);
  };
  return modules;
}

/** The package hides the exceptions of some listeners, ignores `once`, and removes another listener instead of an unknown one. */
function correctEvents(loop: NodeLoop, { prototype }: Class<Target>): void {
  const { addEventListener, dispatchEvent, removeEventListener } = prototype;
  prototype.addEventListener = function (type, callback, options): void {
    const remove = (): void => [callback, remove].forEach((one) => this.removeEventListener(type, one, options));
    if (typeof options === 'object' && options?.once) addEventListener.call(this, type, remove, options);
    addEventListener.call(this, type, callback, options);
  };
  prototype.dispatchEvent = function (event): boolean {
    try {
      return dispatchEvent.call(this, event);
    } catch (error) {
      if (!(error instanceof AggregateError)) throw error;
      for (const thrown of error.errors) loop.process.uncaught(thrown);
      // The package aborts the request's transaction.
      if (Reflect.get(this, 'transaction')) throw error;
      return true;
    }
  };
  prototype.removeEventListener = function (type, callback, options): void {
    const capture = Boolean(typeof options === 'object' ? options?.capture : options);
    if (this.listeners.some((one) => one.type === type && one.callback === callback && one.capture === capture))
      removeEventListener.call(this, type, callback, options);
  };
}

function abortForQuota({ storageErrors }: NodeLoop, transaction: Transaction): void {
  storageErrors.add('QuotaExceededError');
  // The request that has opened the database gets this error.
  if (transaction.mode === 'versionchange') storageErrors.add('AbortError');
  transaction.addEventListener('abort', () => storageErrors.add('QuotaExceededError'));
  transaction._abort('QuotaExceededError');
}

/**
 * A transaction is active only in the turn that has created it, and in those of its requests' events. The package leaves it active
 * in between, except during an upgrade.
 */
function deactivateBetweenTurns({ node: { world } }: NodeLoop, { prototype }: Class<Database>): void {
  const create = prototype._createTransaction;
  prototype._createTransaction = function (...args): Transaction {
    const transaction = create.apply(this, args);
    if (transaction.mode === 'versionchange') return transaction;
    const { objectStore } = transaction;
    let state = transaction._state;
    let activeIn = world.dispatched;
    let isLookingUp = false;
    const get = (): string =>
      state === 'active' && activeIn !== world.dispatched && !isLookingUp ? 'inactive' : state;
    const set = (next: string): void => {
      state = next;
      activeIn = world.dispatched;
    };
    // An inactive transaction still returns its stores.
    const lookUp = (name: string): unknown => {
      isLookingUp = true;
      try {
        return objectStore.call(transaction, name);
      } finally {
        isLookingUp = false;
      }
    };
    return Object.defineProperties(transaction, {
      _state: { get, set },
      objectStore: { ...DATA, enumerable: false, value: lookUp },
    });
  };
}

/** A crash during a commit may keep the transaction, although `complete` has not fired. */
function commitToLog(loop: NodeLoop, { prototype }: Class<Transaction>, log: DatabaseLog): void {
  const { disk, random } = loop.node;
  const afterDisk = (task: Task): void => {
    credit(disk.faults.slow);
    loop.begin(new DiskDelay(random.between(COMMIT_TIME.least, COMMIT_TIME.most)), task);
  };
  const step = prototype._start;
  prototype._start = function (): void {
    const hasRequests = this._requests.some(({ request }) => request.readyState !== 'done');
    if (hasRequests || this._state === 'finished' || !log.hasChanged(this)) return step.call(this);
    this._started = true;
    this._state = 'committing';
    afterDisk(() => {
      if (disk.isFull()) return abortForQuota(loop, this);
      log.commit(this);
      afterDisk(() => step.call(this));
    });
  };
}

/** Returns the values of `INDEXED_DB_GLOBALS`. */
export function createIndexedDb(loop: NodeLoop): Readonly<Record<string, unknown>> {
  const modules = inEventLoop(loop);
  const indexedDB = new (modules<Class<{ readonly _databases: Map<string, RawDatabase> }>>('FDBFactory'))();
  correctEvents(loop, modules('lib/FakeEventTarget'));
  deactivateBetweenTurns(loop, modules('FDBDatabase'));
  commitToLog(loop, modules('FDBTransaction'), new DatabaseLog(loop, modules, indexedDB._databases));
  return { indexedDB, ...Object.fromEntries(CLASSES.map((name) => [`IDB${name}`, modules(`FDB${name}`)])) };
}
