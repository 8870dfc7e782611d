/**
 * Lets the ledger forget finished requests in a run that drops its history, so that its memory grows only with unfinished work.
 *
 * A component can lose data long after it has acknowledged it. A crash, a failover or a wipe always takes the latest writes first, so the
 * ledger keeps the latest few of each period in which one node served a shard. If one of them is lost, or anything else about a forgotten
 * request turns up, the ledger asks for the history. The run is then repeated, and nothing is forgotten.
 */
import type { QueueState } from '../../models/queue/queue-state.ts';
import { valueAt } from '../../sim/base/collections.ts';
import type { Micros, RunView } from '../../sim/index.ts';
import { isAcknowledged } from '../observation/received-calls.ts';
import { shardNodesOf, type Account, type Shard } from './account.ts';
import { jobsFrom, type Entry } from './entry.ts';
import { writesOf } from './holdings.ts';
import type { Item, Tally } from './items.ts';
import type { Progress } from './progress.ts';
import { TableHistory } from './table-history.ts';

/** The number of requests that are kept from each period. */
const LATEST = 64;
/** The ledger looks for finished requests whenever it has this many entries, or twice as many as it had to keep. */
const SWEEP_AT = 1_024;

/** A period in which one incarnation of a node applied the writes of a shard. */
interface Tenure {
  node: string;
  life: number;
  latest: Entry[];
}

const FINISHED: ReadonlySet<Tally['state']> = new Set(['done', 'optionalLost', 'unowed']);

export class Settlement {
  private readonly view: RunView;
  private readonly entries: Map<string, Entry>;
  private readonly itemsOf: (entry: Entry) => ReadonlyMap<Account, readonly Item[]>;
  private readonly progress: Progress;
  private readonly tallies = new Map<Account, Map<string, Tally>>();
  /** By each node of a shard. */
  private readonly tenures = new Map<string, Tenure>();
  private readonly pins = new Map<Entry, number>();
  /** The entries that the last sweep found finished. */
  private finished = new Map<Entry, ReadonlyMap<Account, readonly Item[]>>();
  private sweptAt: Micros = 0;
  private sweepAt = SWEEP_AT;

  /** `itemsOf` assumes that every component has kept what it has applied. */
  constructor(
    view: RunView,
    accounts: readonly Account[],
    entries: Map<string, Entry>,
    itemsOf: Settlement['itemsOf'],
    progress: Progress,
  ) {
    this.view = view;
    this.entries = entries;
    this.itemsOf = itemsOf;
    this.progress = progress;
    for (const nodes of accounts.flatMap(shardNodesOf)) {
      const tenure: Tenure = { node: '', life: 0, latest: [] };
      for (const { id } of nodes) this.tenures.set(id, tenure);
    }
  }

  talliesOf(account: Account): readonly Tally[] {
    return [...(this.tallies.get(account)?.values() ?? [])];
  }

  applied(entry: Entry, receiver: string, by: string): void {
    const tenure = this.tenures.get(receiver);
    if (tenure === undefined) return;
    const node = this.tenures.get(by) === tenure ? by : receiver;
    const { life } = this.view.node(node);
    if (tenure.node !== node || tenure.life !== life) Object.assign(tenure, { node, life, latest: [] });
    tenure.latest.push(entry);
    this.pins.set(entry, (this.pins.get(entry) ?? 0) + 1);
    if (tenure.latest.length <= LATEST) return;
    const oldest = tenure.latest.shift() as Entry;
    const pins = (this.pins.get(oldest) as number) - 1;
    if (pins === 0) this.pins.delete(oldest);
    else this.pins.set(oldest, pins);
  }

  /** Returns true if a store that has just restarted lacks one of its latest writes. Later writes would hide that. */
  hasLostLatest({ nodes, rows, appliesRetries }: Shard, node: string): boolean {
    const writes = [...new Set(this.tenures.get(node)?.latest)].flatMap((entry) => writesOf(entry, nodes));
    const table = new TableHistory(appliesRetries);
    table.record(this.view.now, rows(this.view) ?? []);
    return [...table.missing(writes, true).keys()].some(isAcknowledged);
  }

  /**
   * Forgets the requests that the previous sweep found finished. The history has delivered every operation that began before
   * `knownUntil`, so no job from before that sweep can still turn up. `keepsFailed` keeps the requests whose work may still be under way.
   */
  sweep(knownUntil: Micros, keepsFailed: boolean): void {
    if (this.entries.size < this.sweepAt || knownUntil <= this.sweptAt) return;
    for (const [entry, items] of this.finished)
      if (entry.touchedAt < this.sweptAt && !this.pins.has(entry)) this.settle(entry, items);
    this.finished = new Map();
    for (const entry of this.entries.values()) {
      if (entry.openedAt >= knownUntil) continue;
      if (entry.request?.outcome !== 'ok') {
        if (!keepsFailed) this.finished.set(entry, new Map());
        continue;
      }
      const items = this.itemsOf(entry);
      if ([...items].every(([account, own]) => this.isFinished(entry, account, own))) this.finished.set(entry, items);
    }
    this.sweptAt = this.view.now;
    this.sweepAt = this.entries.size + Math.max(SWEEP_AT, this.entries.size - this.finished.size);
  }

  private isFinished(entry: Entry, account: Account, items: readonly Item[]): boolean {
    if (items.length === 0) return true;
    // What separate keepers hold is compared with the number of done items, so they must hold nothing else of a forgotten request.
    if (account.keepers !== undefined) return items.every(({ state }) => state === 'done');
    if (!items.every(({ state }) => FINISHED.has(state))) return false;
    if (!('queue' in account)) return true;
    const known = this.view.state<QueueState>(account.queue.node)?.known;
    return jobsFrom(entry, account.queue.node).every(({ input }) => known?.has(String(input)) === false);
  }

  private settle(entry: Entry, items: ReadonlyMap<Account, readonly Item[]>): void {
    this.entries.delete(entry.id);
    for (const [account, own] of items) {
      this.progress.addItems(account, own);
      const tallies = valueAt(this.tallies, account, () => new Map());
      for (const { state, count, client, isPromised, shard } of own) {
        const key = `${state} ${isPromised} ${shard} ${client}`;
        tallies.set(key, { state, client, isPromised, shard, count: count + (tallies.get(key)?.count ?? 0) });
      }
    }
  }
}
