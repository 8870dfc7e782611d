/**
 * Follows deferred work over time: when it became owed, and when it was done. This shows whether anything processes a queue during a fault
 * and after it. Only counts in a bounded number of intervals are kept.
 */
import { classKey, type RequestClass } from '../../sim/history/request-classes.ts';
import { ms, type Micros, type NodeRef, type Stall, type WorkProgress } from '../../sim/index.ts';
import { shardNodesOf, type Account, type QueueHolding } from './account.ts';
import { callsTo, jobsFrom } from './entry.ts';
import { debtOf, type Item } from './items.ts';

const MAX_INTERVALS = 2_000;
const SHORTEST_INTERVAL = ms(20);

interface Counts {
  owed: number;
  done: number;
}

/** The progress of one class of a client group's work. */
export class Timeline implements WorkProgress {
  readonly client: string;
  readonly of: RequestClass;
  /** The nodes that consume the work, if they are known. */
  readonly consumers: readonly NodeRef[] | undefined;
  private readonly end: Micros;
  private readonly interval: Micros;
  /** By the start of each interval. */
  private readonly counts = new Map<Micros, Counts>();

  constructor({ client, consumers }: Work, of: RequestClass, end: Micros) {
    this.client = client;
    this.of = of;
    this.consumers = consumers;
    this.end = end;
    this.interval = Math.max(SHORTEST_INTERVAL, Math.ceil(end / MAX_INTERVALS));
  }

  add(event: keyof Counts, at: Micros): void {
    this.counts.getOrInsertComputed(at - (at % this.interval), () => ({ owed: 0, done: 0 }))[event]++;
  }

  between(from: Micros, to: Micros): ReturnType<WorkProgress['between']> {
    let owed = 0;
    let done = 0;
    for (const [at, counts] of this.counts) {
      if (at < from || at + this.interval > to) continue;
      owed += counts.owed;
      done += counts.done;
    }
    return { ok: done, failed: Math.max(0, owed - done) };
  }

  stalls(): readonly Stall[] {
    const stalls: Stall[] = [];
    let from: Micros = 0;
    let waiting = 0;
    for (const [at, { owed, done }] of [...this.counts].sort(([a], [b]) => a - b)) {
      if (waiting === 0) from = at + this.interval;
      if (done > 0 && waiting > 0) stalls.push({ from, until: at, waiting });
      waiting = done > 0 ? 0 : waiting + owed;
    }
    return waiting > 0 ? [...stalls, { from, until: Infinity, waiting }] : stalls;
  }

  /** Counts only the stalls that begin before `before`, and only up to that time. */
  longestStall(before: Micros = this.end): Micros {
    return this.stalls().reduce((longest, { from, until }) => Math.max(longest, Math.min(until, before) - from), 0);
  }
}

/** One piece of deferred work. */
export interface Work {
  readonly client: string;
  /** Its name in reports, such as `messages of jobs`. */
  readonly work: string;
  readonly consumers?: readonly NodeRef[] | undefined;
  readonly endpoint?: string | undefined;
  readonly shards?: readonly string[] | undefined;
}

const isConsumed = (account: Account): account is Account & QueueHolding =>
  'queue' in account && account.queue.consumers?.length !== 0;

/** Returns whether a request can succeed before a component has done its work. */
const isDeferred = (account: Account): boolean => isConsumed(account) || account.handovers !== undefined;

/** A queue without consumers has done its work when it has a message. */
function doneAt({ entry, held }: Item, account: Account): Micros | undefined {
  if (!isConsumed(account)) return held?.acknowledged?.at;
  return jobsFrom(entry, account.queue.node).find(({ outcome }) => outcome === 'ok')?.completedAt;
}

/** A message that is still in a queue counts for every component that it could reach. It may never be meant for this one. */
function isOwed({ entry, status, state }: Item, account: Account): boolean {
  if (state === 'done' || state === 'repeated') return false;
  if (status?.source.kind !== 'queue' || debtOf(entry, account) > 0) return true;
  return callsTo(entry, shardNodesOf(account).flat()).length > 0;
}

export class Progress {
  private readonly end: Micros;
  private readonly byClass = new Map<string, Timeline>();

  constructor(end: Micros) {
    this.end = end;
  }

  get timelines(): readonly Timeline[] {
    return [...this.byClass.values()];
  }

  /** Counts work as a whole, for its endpoint, and for each shard that holds its key. */
  add(piece: Work, event: keyof Counts, at: Micros): void {
    const { client, work, endpoint, shards = [] } = piece;
    const classes: readonly RequestClass[] = [
      { work },
      ...(endpoint === undefined ? [] : [{ work, endpoint }]),
      ...shards.map((shard) => ({ work, shard })),
    ];
    for (const of of classes)
      this.byClass
        .getOrInsertComputed(`${client} ${classKey(of)}`, () => new Timeline(piece, of, this.end))
        .add(event, at);
  }

  /** Pass each item once, when its state is final. */
  addItems(account: Account, items: readonly Item[]): void {
    if (!isDeferred(account)) return;
    const work = `${account.unit} of ${account.name}`;
    const consumers = isConsumed(account) ? account.queue.consumers : undefined;
    for (const item of items) {
      const { entry, client, state } = item;
      const { request } = entry;
      if (request?.outcome !== 'ok' || request.background === true || client === undefined) continue;
      if (state === 'optionalLost' || state === 'unowed') continue;
      const at = doneAt(item, account);
      if (at === undefined && !isOwed(item, account)) continue;
      const piece = { client, work, consumers, endpoint: request.endpoint, shards: request.shards };
      this.add(piece, 'owed', request.completedAt);
      if (at !== undefined) this.add(piece, 'done', Math.max(at, request.completedAt));
    }
  }
}
