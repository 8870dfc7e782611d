/** The key-value store of an async node. It is one log on the node's disk, which each boot reads. */
import { partitionPoint } from '../base/binary-search.ts';
import { ConfigError } from '../base/errors.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { us } from '../base/time.ts';
import { CallError } from '../world/calls/call-error.ts';
import { credit } from '../world/effect.ts';
import type { Op } from '../world/flows/op.ts';
import { DiskDelay } from './disk-delay.ts';
import { toError } from './errors.ts';
import type { KeyRange, NodeStorage, StorageChange } from './node-api.ts';
import type { NodeLoop } from './node-loop.ts';
import { copyData } from './payloads.ts';

interface Change {
  readonly op: 'put' | 'delete';
  readonly key: string;
  readonly value?: unknown;
}

/** A record of the log, which is also the detail of its row in a trace. A crash keeps all of a record or none. */
type LogRecord = Change | { readonly op: 'batch'; readonly value: readonly Change[] };

/** The result of a read, and whether it depends on a change that is not durable yet. */
type Query = () => readonly [value: unknown, isUnsynced: boolean];

const LOG = 'storage';
const READ_LATENCY = { least: us(50), most: us(500) } as const;
const RANGE: OptionFields<KeyRange> = { prefix: true, start: true, end: true, reverse: true, limit: true };
const CHANGE = { type: "'put' or 'delete'", key: 'a string', value: true } as const;

export const NEVER_SETTLES = (): Promise<never> => new Promise(() => {});

const changesOf = (record: LogRecord): readonly Change[] => (record.op === 'batch' ? record.value : [record]);

class Store {
  private readonly loop: NodeLoop;
  private readonly values = new Map<string, unknown>();
  /** Exists once a range has been read. */
  private sorted: string[] | undefined = undefined;
  /** The fsync of each key's last change, until it ends. */
  private readonly syncing = new Map<string, Op<void>>();
  /** Whether a killed process has left changes that are not durable yet. */
  private isRecovering: boolean;
  /** Whether `values` must be read from the log again. */
  private isStale = true;
  private failures = 0;
  /** The last failure that has also lost the changes that were made before it and are still syncing. */
  private truncatedBy: CallError | undefined = undefined;

  constructor(loop: NodeLoop) {
    this.loop = loop;
    this.isRecovering = loop.node.disk.unsynced > 0;
    this.removeDamage();
  }

  /** A damaged record would hide all later ones. Returns whether there was one. */
  private removeDamage(): boolean {
    const { disk } = this.loop.node;
    if (disk.damage().length === 0) return false;
    disk.truncate(LOG, disk.log(LOG).length);
    return true;
  }

  private load(): void {
    if (!this.isStale) return;
    this.isStale = false;
    this.values.clear();
    this.sorted = undefined;
    for (const record of this.loop.node.disk.log<LogRecord>(LOG)) changesOf(record).forEach(this.apply, this);
  }

  private apply({ op, key, value }: Change): void {
    const { values, sorted } = this;
    const { size } = values;
    if (op === 'put') values.set(key, value);
    else values.delete(key);
    if (sorted === undefined || values.size === size) return;
    const index = partitionPoint(sorted, (other) => other < key);
    if (values.size > size) sorted.splice(index, 0, key);
    else sorted.splice(index, 1);
  }

  /** Forgets the writes that a failed fsync has lost. One of them may be the removal of a damaged record. */
  private recover(failure: CallError): void {
    this.failures++;
    this.isStale = true;
    this.loop.node.disk.evictLostWrites();
    if (this.removeDamage()) this.truncatedBy = failure;
  }

  private failure(error: CallError, site: Error | undefined): Error {
    this.loop.storageErrors.add(error.message);
    return toError(error, site);
  }

  /** `record` must be a copy. */
  change(record: LogRecord): Promise<void> {
    const { loop, syncing, truncatedBy } = this;
    const { disk } = loop.node;
    this.load();
    try {
      disk.append(LOG, record);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      // It takes some time, so that a loop of retries lets the fault end.
      const site = loop.site();
      return this.read(() => [undefined, false]).then(() => Promise.reject(this.failure(error, site)));
    }
    const changes = changesOf(record);
    const fsync = disk.fsync();
    for (const change of changes) {
      this.apply(change);
      syncing.set(change.key, fsync);
    }
    return new Promise((resolve, reject) =>
      loop.begin(fsync, (site) => {
        for (const { key } of changes) if (syncing.get(key) === fsync) syncing.delete(key);
        if (!fsync.succeeded) this.recover(fsync.error as CallError);
        else if (this.truncatedBy === truncatedBy) return resolve();
        reject(this.failure((fsync.error ?? this.truncatedBy) as CallError, site));
      }),
    );
  }

  get(key: string): Promise<never> {
    return this.read(() => [this.values.get(key), this.syncing.has(key)]);
  }

  list({ prefix = '', start = '', end, reverse = false, limit = Infinity }: KeyRange): Promise<never> {
    const isBefore = (key: string): boolean => key < start || key < prefix;
    const isBeforeEnd = (key: string): boolean =>
      (end === undefined || key < end) && (key < prefix || key.startsWith(prefix));
    return this.read(() => {
      const keys = (this.sorted ??= [...this.values.keys()].sort());
      const first = partitionPoint(keys, isBefore);
      const after = partitionPoint(keys, isBeforeEnd);
      const count = Math.max(0, Math.min(limit, after - first));
      const found = reverse ? keys.slice(after - count, after).reverse() : keys.slice(first, first + count);
      const isUnsynced = [...this.syncing.keys()].some((key) => !isBefore(key) && isBeforeEnd(key));
      return [found.map((key) => [key, this.values.get(key)]), isUnsynced];
    });
  }

  /** As in a database, a read of a change ends only once that is durable. If an fsync fails meanwhile, the read starts again. */
  private read(query: Query): Promise<never> {
    const { failures, loop } = this;
    const { disk, random } = loop.node;
    this.load();
    const [value, isUnsynced] = query();
    const copy = disk.copy(value) as never;
    credit(disk.faults.slow);
    const latency = random.between(READ_LATENCY.least, READ_LATENCY.most);
    const needsSync = isUnsynced || this.isRecovering;
    const wait = needsSync ? disk.fsync() : new DiskDelay(latency);
    return new Promise((resolve) =>
      loop.begin(wait, () => {
        this.isRecovering = false;
        if (!wait.succeeded) this.recover(wait.error as CallError);
        resolve(needsSync && this.failures > failures ? (this.read(query) as never) : copy);
      }),
    );
  }
}

function checkKey(key: unknown, field: string): void {
  if (typeof key !== 'string') throw new TypeError(`${field} must be a string, and is ${String(key)}`);
}

function checkRange(range: KeyRange): void {
  const { prefix = '', start = '', end = '', limit = 0 } = checkOptions(range, RANGE, 'storage.list');
  for (const [name, key] of Object.entries({ prefix, start, end })) checkKey(key, `the ${name} of storage.list`);
  if (!(limit >= 0 && Math.floor(limit) === limit))
    throw new TypeError(`the limit of storage.list must be an integer of at least 0, and is ${String(limit)}`);
  if (![undefined, true, false].includes(range.reverse))
    throw new ConfigError('storage.list.reverse', range.reverse, 'true or false');
}

function checkChanges(changes: readonly StorageChange[]): void {
  if (!Array.isArray(changes))
    throw new ConfigError('storage.batch', changes, "a list such as [{ type: 'put', key: 'a', value: 1 }]");
  for (const [i, change] of changes.entries()) {
    const { type, key } = checkOptions(change, CHANGE, `storage.batch[${i}]`);
    if (type !== 'put' && type !== 'delete') throw new ConfigError(`storage.batch[${i}].type`, type, CHANGE.type);
    checkKey(key, `the key of storage.batch[${i}]`);
  }
}

export function storageOf(loop: NodeLoop): NodeStorage {
  let opened: Store | undefined;
  const use = <T>(action: string, data: unknown, work: (store: Store) => Promise<T>, isOfLoading = true): Promise<T> =>
    loop.admits(action, data, isOfLoading) ? work((opened ??= new Store(loop))) : NEVER_SETTLES();
  const change = (action: string, data: unknown, recordOf: () => LogRecord): Promise<void> => {
    loop.effects++;
    return use(action, data, (store) => store.change(recordOf()), loop.shown === undefined);
  };
  const putting = (key: string, value: unknown): Change => ({
    op: 'put',
    key,
    value: copyData(loop, value, 'the stored value', key),
  });
  const changeOf = (one: StorageChange): Change =>
    one.type === 'put' ? putting(one.key, one.value) : { op: 'delete', key: one.key };
  return {
    get(key) {
      loop.check(checkKey, key, 'the key of storage.get');
      return use('reads', key, (store) => store.get(key));
    },
    put(key, value) {
      loop.check(checkKey, key, 'the key of storage.put');
      return change(`stores ${key}`, value, () => putting(key, value));
    },
    delete(key) {
      loop.check(checkKey, key, 'the key of storage.delete');
      return change('deletes', key, () => ({ op: 'delete', key }));
    },
    batch(changes) {
      loop.check(checkChanges, changes, '');
      return change('stores', changes, () => ({ op: 'batch', value: changes.map(changeOf) }));
    },
    list(range = {}) {
      loop.check(checkRange, range, '');
      return use('lists', range, (store) => store.list(range));
    },
  };
}
