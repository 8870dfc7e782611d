/**
 * Evaluates the package fake-indexeddb for one boot, which therefore has its own classes. A thread compiles it once, at its first
 * use. The types list the private parts that Orrery uses, and test/web/browser-storage.test.ts pins the package's version.
 */
import { builtIn } from '../async/host-process.ts';
import { mapBundle } from '../base/source-line.ts';
import { withRealHost } from '../world/host/calls.ts';

export interface StoredRecord {
  readonly key: unknown;
  readonly value: unknown;
}

export interface RawIndex {
  readonly name: string;
  readonly keyPath: unknown;
  readonly multiEntry: boolean;
  readonly unique: boolean;
}

/** `undo` is the `_rollbackLog` of the transaction that makes a change. A rollback passes none. */
export interface RawStore {
  readonly name: string;
  readonly keyPath: unknown;
  readonly keyGenerator: { num: number } | null;
  readonly rawIndexes: Map<string, RawIndex>;
  readonly records: { values(range?: unknown): Iterable<StoredRecord> };
  storeRecord(record: StoredRecord, noOverwrite?: boolean, undo?: object): unknown;
  deleteRecord(keyOrRange: unknown, undo?: object): void;
  clear(undo?: object): void;
}

export interface RawDatabase {
  readonly name: string;
  readonly version: number;
  readonly rawObjectStores: Map<string, RawStore>;
}

export interface Transaction {
  readonly mode: string;
  readonly db: { readonly _rawDatabase: RawDatabase };
  readonly _rollbackLog: object;
  readonly _requests: readonly { readonly request: { readonly readyState: string } }[];
  _state: string;
  _started: boolean;
  /** Runs the next request, or fires `complete` if there is none. */
  _start(): void;
  _abort(errorName: string): void;
  objectStore(name: string): unknown;
  addEventListener(type: string, listener: () => void): void;
}

export interface Database {
  _createTransaction(...args: unknown[]): Transaction;
}

export interface Class<T> {
  new (...args: unknown[]): T;
  readonly prototype: T;
}

/** Returns the default export of one of the package's modules, such as `lib/Database`. */
export type Modules = <T>(name: string) => T;

type Evaluate = (module: object, exports: object, require: (id: string) => unknown, globals: object) => void;

const SCRIPT = 'orrery:IndexedDB';
const compiled = new Map<string, Evaluate>();

function compile(name: string): Evaluate {
  const { dirname, join } = builtIn('node:path');
  const folder = dirname(
    builtIn('node:module')
      .createRequire(import.meta.url)
      .resolve('fake-indexeddb'),
  );
  const source = builtIn('node:fs').readFileSync(join(folder, name), 'utf8');
  // Its frames have no source, so no report cites them.
  mapBundle(SCRIPT, () => undefined);
  // oxlint-disable-next-line no-eval -- It must have the globals of the node's code, which under Jest are the test's.
  return (0, eval)(`(function (module, exports, require, globalThis) {${source}\n})\n//# sourceURL=${SCRIPT}`);
}

/** The package starts all its tasks with `queueTask`. */
export function evaluatePackage(queueTask: (task: () => void) => void): Modules {
  const { dirname, join } = builtIn('node:path').posix;
  const modules = new Map<string, { exports: object }>();
  const require = (name: string): unknown => {
    const known = modules.get(name);
    if (known !== undefined) return known.exports;
    const module = { exports: {} };
    modules.set(name, module);
    const evaluate = compiled.getOrInsertComputed(name, () => withRealHost(() => compile(name)));
    evaluate(module, module.exports, (id) => require(join(dirname(name), id)), { setImmediate: queueTask });
    return module.exports;
  };
  return <T>(name: string) => require(`${name}.js`) as T;
}
