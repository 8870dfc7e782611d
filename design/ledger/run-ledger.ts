/** The ledger of one run. It records the run, and balances each account at the end. invariants.ts states its invariants. */
import { REPLICATION } from '../../models/dynamo/dynamo-protocol.ts';
import { appendTo, sum } from '../../sim/base/collections.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { requestIdOf } from '../../sim/history/request-ids.ts';
import { clientNodeOf, type Micros, type ObservedCall, type RunView } from '../../sim/index.ts';
import { areGone, hasOutsideEffects, isCalledDirectly, shardNodesOf, type Account } from './account.ts';
import { BacklogRisks } from './backlog-risks.ts';
import { isAmong, type Entry } from './entry.ts';
import { FailedRequests } from './failed-requests.ts';
import { WorkStatuses, keyOfSource, type WorkStatus } from './work-statuses.ts';
import { assumedHoldings, finalHoldings } from './holdings.ts';
import { assertAccounted, assertFinished } from './invariants.ts';
import { itemsOf, type Item, type ItemState, type Tally } from './items.ts';
import { Progress, type Timeline } from './progress.ts';
import { Recorder } from './recorder.ts';
import { requireFullHistory, Settlement } from './settlement.ts';
import { TableHistory } from './table-history.ts';
import { withPendingFlushes } from './unflushed-writes.ts';

const hasUnreadableEffects = (account: Account, view: RunView): boolean =>
  'effects' in account && account.effects !== undefined && account.effects(view) === undefined;

/** The items of one account, or some of them. */
export class Balance {
  /** The items of the requests that the ledger has not forgotten. All others are finished. */
  readonly items: readonly Item[];
  private readonly settled: readonly Tally[];
  private readonly risks: BacklogRisks;

  constructor(items: readonly Item[], settled: readonly Tally[], risks: BacklogRisks) {
    this.items = items;
    this.settled = settled;
    this.risks = risks;
  }

  where(includes: (tally: Tally) => boolean): Balance {
    return new Balance(this.items.filter(includes), this.settled.filter(includes), this.risks);
  }

  count(...states: readonly ItemState[]): number {
    return sum([...this.items, ...this.settled].map(({ state, count }) => (states.includes(state) ? count : 0)));
  }

  get acknowledged(): number {
    return this.count('done', 'repeated', 'deadLettered', 'pending', 'unknown', 'lost');
  }

  get repeats(): readonly Item[] {
    return this.items.filter(({ state }) => state === 'repeated');
  }

  /** The lost items by cause, largest group first. */
  get losses(): readonly { readonly cause: string; readonly count: number; readonly items: readonly Item[] }[] {
    const lost = this.items.filter(({ state }) => state === 'lost');
    return [...Map.groupBy(lost, ({ cause }) => cause?.text as string)]
      .map(([cause, items]) => ({ cause, count: sum(items.map(({ count }) => count)), items }))
      .sort((a, b) => b.count - a.count);
  }

  /** The queues whose jobs all fail at the end. */
  get failingJobs(): readonly Warning[] {
    const sources = this.items.flatMap(({ state, status }) =>
      state === 'pending' && status?.failedJob ? status.source : [],
    );
    return [...new Set(sources)].flatMap((source) => this.risks.aboutJobs(source) ?? []);
  }

  /** The reasons why pending work may never be done. */
  get pendingRisks(): readonly Warning[] {
    const statuses = this.items.flatMap(({ state, status }) => (state === 'pending' ? (status ?? []) : []));
    const done = this.count('done', 'repeated');
    const isUpstream = this.items.every(({ held }) => held?.status === undefined);
    return [...Map.groupBy(statuses, ({ source }) => keyOfSource(source)).values()].flatMap((pending) => {
      const { source } = pending[0] as WorkStatus;
      if (source.kind === 'write-back') return pending.find(({ risk }) => risk !== undefined)?.risk ?? [];
      return this.risks.about(source, pending, done) ?? (isUpstream ? this.risks.aboutJobs(source) : undefined) ?? [];
    });
  }
}

export class RunLedger {
  /** Set if a check reads the ledger. It also covers requests whose clients saw an error, so those are counted. */
  isChecked = false;
  private readonly view: RunView;
  private readonly accounts: readonly Account[];
  private readonly recorder: Recorder;
  private readonly settlement: Settlement;
  private readonly risks: BacklogRisks;
  private readonly progress: Progress;
  private readonly failed: FailedRequests;
  private timelines: readonly Timeline[] | undefined;
  private readonly isHistoryDropped: () => boolean;
  /** The accounts that a call to a node, or a request of a client, can concern. */
  private readonly concerned = new Map<string, Account[]>();
  private readonly tables = new Map<Account, readonly TableHistory[]>();
  private balances: ReadonlyMap<Account, Balance> | undefined;

  constructor(view: RunView, accounts: readonly Account[]) {
    this.view = view;
    this.accounts = accounts;
    for (const account of accounts) {
      const { debts = [], handovers = [] } = account;
      const nodes = [
        ...shardNodesOf(account),
        debts.map(({ clients }) => clients),
        ...handovers.map(({ from }) => from),
      ];
      for (const id of new Set(nodes.flat().map((node) => node.id))) appendTo(this.concerned, id, account);
    }
    this.recorder = new Recorder(view, accounts, {
      opened: (at) => this.risks.sample(at),
      restarted: (node) => this.readAfterRestart(node),
      applied: (entry, receiver, by, key) => {
        this.settlement.applied(entry, receiver, by);
        if (key !== undefined) this.readAfterWrite(receiver, key);
      },
    });
    for (const account of accounts) this.watchReplicas(account);
    const { entries } = this.recorder;
    const sources = accounts.flatMap((one) => [...(one.backlog ?? []), ...('queue' in one ? [one.queue] : [])]);
    this.risks = new BacklogRisks(view, entries, sources);
    const assumed = new Map(accounts.map((account) => [account, assumedHoldings(account)]));
    const assumedItems = (entry: Entry, account: Account): readonly Item[] =>
      itemsOf(entry, account, assumed.get(account)?.(entry) ?? [], { view, isUsed: true });
    this.progress = new Progress(view.end);
    this.failed = new FailedRequests(accounts, view);
    this.settlement = new Settlement(
      view,
      accounts,
      entries,
      (entry) => new Map(this.accountsOf(entry).map((account) => [account, assumedItems(entry, account)])),
      this.progress,
      this.failed,
    );
    this.isHistoryDropped = this.follow();
  }

  /** Call it only when the run has ended. */
  balanceOf(account: Account): Balance {
    return (this.balances ??= this.close()).get(account) as Balance;
  }

  /** Returns when each class of deferred work was owed and done. Call it only when the run has ended. */
  timelinesOfWork(): readonly Timeline[] {
    if (this.timelines !== undefined) return this.timelines;
    for (const account of this.accounts) this.progress.addItems(account, this.balanceOf(account).items);
    return (this.timelines = this.progress.timelines);
  }

  /** Returns the warnings about what failed requests have left behind. Call it only when the run has ended. */
  warningsAboutFailed(): readonly Warning[] {
    this.balances ??= this.close();
    return this.failed.warnings();
  }

  requireFullHistory(): void {
    requireFullHistory(this.view);
  }

  private follow(): () => boolean {
    const countsFailed =
      this.accounts.filter(isCalledDirectly).length > 1 ||
      this.accounts.some(
        (account) =>
          hasOutsideEffects(account) ||
          account.keepers !== undefined ||
          account.handovers?.some((one) => 'database' in one) === true,
      );
    const isDropped = this.view.follow?.((operation) => {
      this.recorder.file(operation);
      if (isDropped?.() === true) this.settlement.sweep(operation.invokedAt, this.isChecked || countsFailed);
    });
    return isDropped ?? (() => false);
  }

  private accountsOf({ calls, rows = [], sideCalls = [], request }: Entry): readonly Account[] {
    const nodes = [...calls, ...rows].map(({ node }) => node).concat(sideCalls.map(({ callee }) => callee));
    if (request !== undefined) nodes.push(clientNodeOf(request));
    return [...new Set(nodes.flatMap((node) => this.concerned.get(node) ?? []))];
  }

  /** Later writes would hide what a store without a log has lost in a restart. */
  private readAfterRestart(node: string): void {
    for (const account of this.concerned.get(node) ?? []) {
      if (!('shards' in account) || account.log === true) continue;
      const index = account.shards.findIndex(({ nodes }) => nodes.some(({ id }) => id === node));
      const shard = account.shards[index];
      const rows = shard?.rows(this.view);
      if (shard === undefined || rows === undefined) continue;
      this.tablesOf(account)[index]?.record(this.view.now, rows);
      if (this.isHistoryDropped() && this.settlement.hasLostLatest(shard, node)) this.requireFullHistory();
    }
  }

  /** The other replicas still accept writes when one stops, so they are read before they handle the next call. */
  private watchReplicas(account: Account): void {
    if (!('shards' in account) || account.log === true) return;
    for (const [index, { nodes }] of account.shards.entries()) {
      if (nodes.length < 2) continue;
      const replicas = nodes.map((node) => this.view.node(node));
      const sentAt = new WeakMap<ObservedCall, Micros>();
      let known: number | undefined;
      for (const { id } of nodes)
        this.view.observe?.(id, (event, call, at) => {
          const { callerNode: caller, life, payload } = call;
          if (event === 'sent' && call.message === REPLICATION) sentAt.set(call, at);
          if (event === 'replied' && caller?.life !== life && sentAt.has(call))
            this.tablesOf(account)[index]?.inTransit((payload as { key: string }).key, sentAt.get(call) as Micros, at);
          if (event !== 'arrived') return;
          const stops = sum(replicas.map((one) => one.life + Number(one.status === 'gone')));
          if (stops !== (known ?? stops)) this.readAfterRestart(id);
          known = stops;
        });
    }
  }

  private readAfterWrite(node: string, key: string): void {
    for (const account of this.concerned.get(node) ?? []) {
      const shard = 'shards' in account ? account.shards[0] : undefined;
      if (shard?.mayDiscard !== true || !isAmong(node, shard.nodes)) continue;
      this.requireFullHistory();
      this.tablesOf(account)[0]?.sample(this.view.now, shard.rows(this.view, key) ?? []);
    }
  }

  private tablesOf(account: Account): readonly TableHistory[] {
    return this.tables.getOrInsertComputed(account, () =>
      'shards' in account ? account.shards.map((one) => new TableHistory(one.appliesRetries)) : [],
    );
  }

  private close(): ReadonlyMap<Account, Balance> {
    const { view, recorder } = this;
    const { entries } = recorder;
    if (!this.isHistoryDropped()) recorder.fileAll(view.operations);
    const statuses = new WorkStatuses(view, entries);
    const byAccount = new Map<Account, Entry[]>();
    for (const entry of entries.values())
      for (const account of this.accountsOf(entry)) appendTo(byAccount, account, entry);
    const balances = this.accounts.map((account) => {
      const final = finalHoldings(account, view, entries, statuses, this.tablesOf(account));
      const holdings = withPendingFlushes(final, account, view, entries);
      const held = (byAccount.get(account) ?? []).map((entry) => [entry, holdings(entry)] as const);
      const settled = this.settledOf(account);
      const isUsed =
        settled.some(({ state }) => state !== 'unowed') ||
        held.some(([, own]) => own.some((one) => one.acknowledged !== undefined));
      const items = held.flatMap(([entry, own]) => {
        const found = itemsOf(entry, account, own, { view, statuses, isUsed });
        assertAccounted(entry, account, own, found);
        return found;
      });
      if (this.isHistoryDropped() && this.concernsForgotten(account, items)) this.requireFullHistory();
      return [account, new Balance(items, settled, this.risks)] as const;
    });
    this.failed.addRemaining(balances.map(([account, balance]) => ({ account, balance })));
    return new Map(balances);
  }

  /** What a component has done is unknown while it is down. */
  private settledOf(account: Account): readonly Tally[] {
    const isDown = (shard = 0): boolean => {
      if ('shards' in account) return account.shards[shard]?.rows(this.view) === undefined;
      return hasUnreadableEffects(account, this.view);
    };
    const tallies = this.settlement.talliesOf(account);
    assertFinished(account, tallies);
    return tallies.map((tally) =>
      tally.state === 'done' && isDown(tally.shard) ? { ...tally, state: 'unknown' } : tally,
    );
  }

  /** Returns true if the requests that the ledger has forgotten may not be as finished as they seemed. */
  private concernsForgotten(account: Account, items: readonly Item[]): boolean {
    const { keepers } = account;
    const isLate = ({ entry }: Item): boolean => entry.request === undefined && this.recorder.isRequest(entry.id);
    const { hasCountedFailed } = this.settlement;
    if ((this.isChecked || hasCountedFailed || keepers !== undefined || 'queue' in account) && items.some(isLate))
      return true;
    if (hasCountedFailed && (this.recorder.hasLateArrival || this.hidesEffectsOfFailed(account))) return true;
    const forgotten = this.forgottenIn(account);
    if (new Set(forgotten).size < forgotten.length) return true;
    if (keepers === undefined)
      return items.some(({ state, held }) => state === 'lost' && held !== undefined && held.status === undefined);
    // The ledger does not see when separate keepers lose data, so it counts what they hold.
    return forgotten.length !== sum(this.settlement.talliesOf(account).map(({ count }) => count));
  }

  /** The harm of failed requests was counted on the assumption that the component can be read at the end. */
  private hidesEffectsOfFailed(account: Account): boolean {
    return (
      hasUnreadableEffects(account, this.view) &&
      this.settlement.talliesOf(account).some(({ isPromised }) => !isPromised)
    );
  }

  /** Returns the effects, or the distinct messages of a log, that belong to forgotten requests. */
  private forgottenIn(account: Account): readonly string[] {
    const { view, recorder } = this;
    const isForgotten = (id: string): boolean => recorder.entries.get(requestIdOf(id))?.request === undefined;
    if (areGone(account.keepers ?? shardNodesOf(account).flat(), view)) return [];
    if ('shards' in account) {
      const rows = account.keepers === undefined ? [] : account.shards.flatMap((one) => [...(one.rows(view) ?? [])]);
      return [...new Set(rows.map(([, value]) => String(value)))].filter(isForgotten);
    }
    if ('queue' in account) return [];
    const readers = [account.effects ?? [], account.alternatives ?? []].flat();
    const idOf = account.perRequest === true ? requestIdOf : String;
    return readers.flatMap((read) => read(view, idOf) ?? []).filter(isForgotten);
  }
}
