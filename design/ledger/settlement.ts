/**
 * Lets the ledger forget finished requests in a run that drops its history, so that its memory grows only with unfinished work.
 *
 * A component can lose data long after it has acknowledged it. A crash, a failover or a wipe always takes the latest writes first, so the
 * ledger keeps the latest few of each period in which one node served a shard. If one of them is lost, or anything else about a forgotten
 * request turns up, the ledger asks for the history. The run is then repeated, and nothing is forgotten.
 */
import type { QueueState } from '../../models/queue/queue-state.ts';
import type { Micros, RunView } from '../../sim/index.ts';
import { isAcknowledged } from '../observation/received-calls.ts';
import { shardNodesOf, type Account, type Shard } from './account.ts';
import { callsTo, hasFailed, jobsFrom, type Entry } from './entry.ts';
import type { FailedRequests } from './failed-requests.ts';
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

export const FINISHED: ReadonlySet<Tally['state']> = new Set(['done', 'optionalLost', 'unowed']);

/** A failed job is left out, because it can be repeated. */
const hasEndedInFailure = (entry: Entry): boolean =>
  hasFailed(entry) && entry.openCalls === 0 && entry.request?.f !== 'process';

/** Only the component's own records tell whether a call whose response was lost has had an effect. */
const hasLostResponse = (entry: Entry, account: Account): boolean =>
  'effects' in account &&
  callsTo(entry, account.nodes).some((call) => call.repliedAt < Infinity && !isAcknowledged(call));

export class Settlement {
  /** Set once a failed request has been counted and forgotten. */
  hasCountedFailed = false;
  private readonly view: RunView;
  private readonly entries: Map<string, Entry>;
  private readonly itemsOf: (entry: Entry) => ReadonlyMap<Account, readonly Item[]>;
  private readonly progress: Progress;
  private readonly failed: FailedRequests;
  private readonly tallies = new Map<Account, Map<string, Tally>>();
  /** By each node of a shard. */
  private readonly tenures = new Map<string, Tenure>();
  /** The number of times that an entry is among the latest of a period, present or past. A pinned entry is not forgotten. */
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
    failed: FailedRequests,
  ) {
    this.view = view;
    this.entries = entries;
    this.itemsOf = itemsOf;
    this.progress = progress;
    this.failed = failed;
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
   * `knownUntil`, so no job from before that sweep can still turn up. Without `countsFailed`, nothing reads the requests
   * that did not succeed, so they are dropped whatever their state.
   */
  sweep(knownUntil: Micros, countsFailed: boolean): void {
    if (this.entries.size < this.sweepAt || knownUntil <= this.sweptAt) return;
    for (const [entry, items] of this.finished)
      if (entry.touchedAt < this.sweptAt && !this.pins.has(entry)) this.settle(entry, items);
    this.finished = new Map();
    for (const entry of this.entries.values()) {
      if (entry.openedAt >= knownUntil) continue;
      if (entry.request?.outcome !== 'ok') {
        if (!countsFailed) this.finished.set(entry, new Map());
        if (!countsFailed || !hasEndedInFailure(entry)) continue;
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
    if (hasFailed(entry) && hasLostResponse(entry, account)) return false;
    if (!('queue' in account)) return true;
    const known = this.view.state<QueueState>(account.queue.node)?.known;
    return jobsFrom(entry, account.queue.node).every(({ input }) => known?.has(String(input)) === false);
  }

  private settle(entry: Entry, items: ReadonlyMap<Account, readonly Item[]>): void {
    this.entries.delete(entry.id);
    this.failed.add(entry, items);
    this.hasCountedFailed ||= items.size > 0 && hasFailed(entry);
    for (const [account, own] of items) {
      this.progress.addItems(account, own);
      const tallies = this.tallies.getOrInsertComputed(account, () => new Map());
      for (const { state, count, client, isPromised, shard } of own) {
        const key = `${state} ${isPromised} ${shard} ${client}`;
        tallies.set(key, { state, client, isPromised, shard, count: count + (tallies.get(key)?.count ?? 0) });
      }
    }
  }
}

/** Long runs discard finished requests. If this run has, reading its operations repeats it with all of them. */
export function requireFullHistory(view: RunView): void {
  void view.operations;
}
