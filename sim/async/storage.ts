/** The key-value store of an async node. It is one log on the node's disk, which each boot reads. */
import { partitionPoint } from '../base/binary-search.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { us } from '../base/time.ts';
import { CallError } from '../world/call-error.ts';
import { credit } from '../world/effect.ts';
import type { Op } from '../world/op.ts';
import { toError } from './errors.ts';
import type { KeyRange, NodeStorage } from './node-api.ts';
import { Delay, type NodeLoop } from './node-loop.ts';

/** A record of the log, which is also the detail of its row in a trace. */
interface Change {
  readonly op: 'put' | 'delete';
  readonly key: string;
  readonly value?: unknown;
}

const LOG = 'storage';
const READ_LATENCY = { least: us(50), most: us(500) } as const;
const RANGE: OptionFields<KeyRange> = { prefix: true, start: true, end: true, reverse: true, limit: true };

export const NEVER_SETTLES = (): Promise<never> => new Promise(() => {});

function checkKey(key: unknown, field: string): void {
  if (typeof key !== 'string') throw new TypeError(`${field} must be a string, and is ${String(key)}`);
}

class Store {
  private readonly loop: NodeLoop;
  private readonly values = new Map<string, unknown>();
  /** Exists once a range has been read. */
  private sorted: string[] | undefined = undefined;

  /** The fsync of each key's last change, until it ends. */
  private readonly syncing = new Map<string, Op<void>>();
  /** Whether a killed process has left changes that are not durable yet. */
  private isRecovering: boolean;

  constructor(loop: NodeLoop) {
    this.loop = loop;
    const { disk } = loop.node;
    this.isRecovering = disk.unsynced > 0;
    const changes = disk.log<Change>(LOG);
    if (disk.damage().length > 0) disk.truncate(LOG, changes.length);
    for (const change of changes) this.apply(change);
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

  change(change: Change): Promise<void> {
    const { loop } = this;
    const { disk } = loop.node;
    try {
      disk.append(LOG, change);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      // It takes some time, so that a loop of retries lets the fault end.
      const failure = toError(error, loop.site());
      return this.read(undefined, false).then(() => Promise.reject(failure));
    }
    this.apply(disk.copy(change));
    const fsync = disk.fsync();
    this.syncing.set(change.key, fsync);
    const forget = (): void => void (this.syncing.get(change.key) === fsync && this.syncing.delete(change.key));
    return new Promise((resolve, reject) =>
      loop.begin(
        fsync,
        (site) => (forget(), fsync.succeeded ? resolve() : reject(toError(fsync.error as CallError, site))),
      ),
    );
  }

  get(key: string): Promise<never> {
    return this.read(this.values.get(key), this.syncing.has(key));
  }

  list({ prefix = '', start = '', end, reverse = false, limit = Infinity }: KeyRange): Promise<never> {
    const isBefore = (key: string): boolean => key < start || key < prefix;
    const isBeforeEnd = (key: string): boolean =>
      (end === undefined || key < end) && (key < prefix || key.startsWith(prefix));
    const keys = (this.sorted ??= [...this.values.keys()].sort());
    const first = partitionPoint(keys, isBefore);
    const after = partitionPoint(keys, isBeforeEnd);
    const count = Math.max(0, Math.min(limit, after - first));
    const found = reverse ? keys.slice(after - count, after).reverse() : keys.slice(first, first + count);
    const isUnsynced = [...this.syncing.keys()].some((key) => !isBefore(key) && isBeforeEnd(key));
    return this.read(
      found.map((key) => [key, this.values.get(key)]),
      isUnsynced,
    );
  }

  /** Returns a copy of `value`. As in a database, a read of a change ends only once that is durable. */
  private read(value: unknown, isUnsynced: boolean): Promise<never> {
    const { disk, random } = this.loop.node;
    const copy = disk.copy(value) as never;
    credit(disk.faults.slow);
    const latency = Math.round(random.between(READ_LATENCY.least, READ_LATENCY.most) * disk.slowdown);
    const wait = isUnsynced || this.isRecovering ? disk.fsync() : new Delay(latency);
    return new Promise((resolve) =>
      this.loop.begin(wait, () => {
        this.isRecovering = false;
        resolve(copy);
      }),
    );
  }
}

export function storageOf(loop: NodeLoop): NodeStorage {
  let opened: Store | undefined;
  const use = <T>(action: string, data: unknown, work: (store: Store) => Promise<T>): Promise<T> =>
    loop.admits(action, data) ? work((opened ??= new Store(loop))) : NEVER_SETTLES();
  return {
    get(key) {
      checkKey(key, 'the key of storage.get');
      return use('reads', key, (store) => store.get(key));
    },
    put(key, value) {
      checkKey(key, 'the key of storage.put');
      return use(`stores ${key}`, value, (store) => store.change({ op: 'put', key, value }));
    },
    delete(key) {
      checkKey(key, 'the key of storage.delete');
      return use('deletes', key, (store) => store.change({ op: 'delete', key }));
    },
    list(range = {}) {
      const { prefix = '', start = '', end = '', limit = 0 } = checkOptions(range, RANGE, 'storage.list');
      for (const [name, key] of Object.entries({ prefix, start, end })) checkKey(key, `the ${name} of storage.list`);
      if (!(limit >= 0 && Math.floor(limit) === limit))
        throw new TypeError(`the limit of storage.list must be an integer of at least 0, and is ${String(limit)}`);
      return use('lists', range, (store) => store.list(range));
    },
  };
}
