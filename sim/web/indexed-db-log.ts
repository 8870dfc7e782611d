/** Keeps the databases of fake-indexeddb in a log, with one record for each commit. Only an upgrade writes a whole database. */
import type { NodeLoop } from '../async/node-loop.ts';
import type { Class, Modules, RawDatabase, RawIndex, RawStore, Transaction } from './indexed-db-package.ts';
import { appendToLog, readLog, type ShownChange } from './storage-log.ts';

interface Change {
  readonly op: 'put' | 'delete';
  readonly store: string;
  readonly key: unknown;
  readonly value?: unknown;
}

interface Schema {
  readonly version: number;
  readonly stores: readonly { name: string; keyPath: unknown; autoIncrement: boolean; indexes: RawIndex[] }[];
}

interface Commit {
  readonly database: string;
  /** An upgrade has a schema, and replaces the database. Null deletes the database. */
  readonly schema?: Schema | null;
  readonly changes: readonly Change[];
  /** The last generated key of each store. */
  readonly lastKeys: readonly (readonly [store: string, key: number])[];
}

const schemaOf = ({ version, rawObjectStores }: RawDatabase): Schema => ({
  version,
  stores: [...rawObjectStores.values()].map((store) => ({
    name: store.name,
    keyPath: store.keyPath,
    autoIncrement: store.keyGenerator !== null,
    indexes: [...store.rawIndexes.values()].map(({ name, keyPath, multiEntry, unique }) => ({
      name,
      keyPath,
      multiEntry,
      unique,
    })),
  })),
});

const contentsOf = (store: RawStore): Change[] =>
  Array.from(store.records.values(), ({ key, value }) => ({ op: 'put', store: store.name, key, value }));

function shown({ database, schema, changes }: Commit): ShownChange {
  if (schema === null) return { op: 'delete', key: `IndexedDB ${database}` };
  if (schema !== undefined) return { op: 'put', key: `the version of IndexedDB ${database}`, value: schema.version };
  const all = changes.map(({ op, store, key, value }) => ({ op, key: `IndexedDB ${store}[${String(key)}]`, value }));
  return all.length === 1 ? (all[0] as ShownChange) : { op: 'batch', value: all };
}

export class DatabaseLog {
  private readonly loop: NodeLoop;
  private readonly modules: Modules;
  private readonly databases: Map<string, RawDatabase>;
  /** The changes of each transaction, by its rollback log. */
  private readonly changes = new WeakMap<object, Change[]>();

  /** Restores `databases`, and starts to follow their changes. */
  constructor(loop: NodeLoop, modules: Modules, databases: Map<string, RawDatabase>) {
    this.loop = loop;
    this.modules = modules;
    this.databases = databases;
    for (const commit of readLog<Commit>(loop, 'IndexedDB')) this.replay(commit);
    this.followChanges();
    databases.delete = (database): boolean => {
      this.append({ database, schema: null, changes: [], lastKeys: [] });
      return Map.prototype.delete.call(databases, database);
    };
  }

  hasChanged({ mode, _rollbackLog }: Transaction): boolean {
    return mode === 'versionchange' || this.changes.has(_rollbackLog);
  }

  commit({ mode, db: { _rawDatabase: raw }, _rollbackLog }: Transaction): void {
    // The package deletes a database without waiting for the transactions of closed connections.
    if (this.databases.get(raw.name) !== raw) return;
    const stores = [...raw.rawObjectStores.values()];
    const isUpgrade = mode === 'versionchange';
    const changes = isUpgrade ? stores.flatMap(contentsOf) : (this.changes.get(_rollbackLog) ?? []);
    // Other stores may have the changes of open transactions.
    const changed = stores.filter(({ name }) => isUpgrade || changes.some(({ store }) => store === name));
    const lastKeys = changed.flatMap(({ name, keyGenerator }) =>
      keyGenerator ? [[name, keyGenerator.num] as const] : [],
    );
    this.append({ database: raw.name, ...(isUpgrade && { schema: schemaOf(raw) }), changes, lastKeys });
  }

  private append(commit: Commit): void {
    appendToLog(this.loop, 'IndexedDB', commit, () => shown(commit));
  }

  private replay({ database, schema, changes, lastKeys }: Commit): void {
    const { databases } = this;
    if (schema === null) databases.delete(database);
    else if (schema !== undefined) databases.set(database, this.create(database, schema));
    const stores = databases.get(database)?.rawObjectStores;
    for (const { op, store, key, value } of changes)
      if (op === 'put') stores?.get(store)?.storeRecord({ key, value });
      else stores?.get(store)?.deleteRecord(key);
    for (const [store, num] of lastKeys) Object.assign(stores?.get(store)?.keyGenerator ?? {}, { num });
  }

  private create(databaseName: string, { version, stores }: Schema): RawDatabase {
    const create = <T>(type: string, ...args: unknown[]): T => new (this.modules<Class<T>>(`lib/${type}`))(...args);
    const database = create<RawDatabase>('Database', databaseName, version);
    for (const { name, keyPath, autoIncrement, indexes } of stores) {
      const store = create<RawStore>('ObjectStore', database, name, keyPath, autoIncrement);
      database.rawObjectStores.set(name, store);
      for (const index of indexes) {
        const raw = create<RawIndex>('Index', store, index.name, index.keyPath, index.multiEntry, index.unique);
        store.rawIndexes.set(index.name, Object.assign(raw, { initialized: true }));
      }
    }
    return database;
  }

  private followChanges(): void {
    const { prototype } = this.modules<Class<RawStore>>('lib/ObjectStore');
    const KeyRange = this.modules<Class<object> & { only(key: unknown): object }>('FDBKeyRange');
    const { storeRecord, deleteRecord, clear } = prototype;
    const add = (undo: object | undefined, change: Change): unknown =>
      undo && this.changes.getOrInsert(undo, []).push(change);
    const addDeletions = (undo: object | undefined, store: RawStore, range?: unknown): void => {
      for (const { key } of store.records.values(range)) add(undo, { op: 'delete', store: store.name, key });
    };
    prototype.storeRecord = function (record, noOverwrite, undo): unknown {
      const key = storeRecord.call(this, record, noOverwrite, undo);
      add(undo, { op: 'put', store: this.name, key, value: record.value });
      return key;
    };
    prototype.deleteRecord = function (key, undo): void {
      addDeletions(undo, this, key instanceof KeyRange ? key : KeyRange.only(key));
      deleteRecord.call(this, key, undo);
    };
    prototype.clear = function (undo): void {
      addDeletions(undo, this);
      clear.call(this, undo);
    };
  }
}
