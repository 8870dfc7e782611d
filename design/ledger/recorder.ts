/** Observes a run, and files each call, transaction and job under the request that caused it. It ignores reads. */
import { DECLINED } from '../../models/base/component-request.ts';
import type { InTransaction, RowsResponse } from '../../models/isolation/store-protocol.ts';
import { clientOfRequest, requestIdOf } from '../../sim/history/request-ids.ts';
import {
  CallError,
  type CallEvent,
  type Micros,
  type ObservedCall,
  type Operation,
  type RunView,
  type SideCall,
} from '../../sim/internal.ts';
import { idempotencyKeyOf, noteEvent, recordOf, requestOf, type ReceivedCall } from '../observation/received-calls.ts';
import type { StoreWrite } from '../observation/store-writes.ts';
import { shardNodesOf, type Account } from './account.ts';
import { hasFailed, type Entry, type SideCallRecord } from './entry.ts';
import { observedNodesOf, type Events } from './handovers.ts';

/** A SQL database records each idempotency key as a row with this prefix. */
export const IDEMPOTENCY_ROW = 'operation ';

export interface RecorderListener {
  opened(at: Micros): void;
  /** A call has reached an incarnation of a node that had received none, and has not yet been handled. */
  restarted(node: string): void;
  /** `node` has applied a write of this request, which arrived at `receiver`. */
  applied(entry: Entry, receiver: string, node: string, key: string | undefined): void;
}

/** Handles the events of one call after it was sent. */
type Follower = (event: CallEvent, at: Micros, response: unknown) => void;

export class Recorder {
  readonly entries = new Map<string, Entry>();
  /** Set if a call has reached its callee after the ledger had forgotten its failed request. */
  hasLateArrival = false;
  private readonly listener: RecorderListener;
  private readonly nodes: ReadonlySet<string>;
  private readonly followers = new WeakMap<ObservedCall, Follower>();
  /** The rows that each open transaction has changed. */
  private readonly transactions = new Map<string, RowsResponse['rows']>();
  /** The last batch of events that each subscriber has received, in one of its incarnations. */
  private readonly batches = new Map<string, Events & { readonly life: number }>();
  private unnamed = 0;

  constructor(view: RunView, accounts: readonly Account[], listener: RecorderListener) {
    this.listener = listener;
    this.nodes = new Set(view.nodes.map(({ id }) => id));
    const handovers = accounts.flatMap((account) => account.handovers ?? []);
    const observed = [...accounts.flatMap(shardNodesOf), ...handovers.map(observedNodesOf)].flat();
    for (const node of new Set(observed.map(({ id }) => id))) {
      let life: number | undefined;
      view.observe?.(node, (event, call, at, response) => {
        if (event === 'sent') return this.sent(call, at);
        if (event === 'arrived' && call.to.life !== life) {
          life = call.to.life;
          listener.restarted(node);
        }
        this.followers.get(call)?.(event, at, response);
      });
    }
    const callees = handovers.flatMap(({ by, from }) => (by === 'side calls' ? from : []));
    for (const callee of new Set(callees.map(({ id }) => id)))
      view.observeSideCalls?.(callee, (call) => this.sideCall(call, callee, view));
  }

  /** Files an operation of the history. A request that has made no observed call gets an entry only if it succeeded. */
  file(given: Operation): void {
    // A declined request owes nothing, and must leave nothing behind.
    const operation: Operation = given.output === DECLINED ? { ...given, outcome: 'fail' } : given;
    const { f, input, outcome, invokedAt } = operation;
    if (typeof input !== 'string') return;
    const entry = outcome === 'ok' ? this.entry(input, invokedAt) : this.entries.get(requestIdOf(input));
    if (entry === undefined) return;
    if (entry.id === input) entry.request ??= operation;
    if (f === 'process') (entry.jobs ??= []).push(operation);
    entry.touchedAt = Math.max(entry.touchedAt, invokedAt);
  }

  /** Files a complete history, in place of the part that has been filed. */
  fileAll(operations: readonly Operation[]): void {
    for (const entry of this.entries.values()) {
      delete entry.request;
      delete entry.jobs;
    }
    for (const operation of operations) this.file(operation);
  }

  /** Returns true if an id is that of a request of a client. */
  isRequest(id: string): boolean {
    const client = clientOfRequest(id);
    return client !== requestIdOf(id) && this.nodes.has(client);
  }

  private entry(key: string, at: Micros): Entry {
    const id = requestIdOf(key);
    return this.entries.getOrInsertComputed(id, () => ({ id, openedAt: at, touchedAt: at, calls: [], openCalls: 0 }));
  }

  private touch(key: string, at: Micros): Entry {
    const count = this.entries.size;
    const entry = this.entry(key, at);
    entry.touchedAt = at;
    if (this.entries.size > count) this.listener.opened(at);
    return entry;
  }

  private sent(call: ObservedCall, at: Micros): void {
    if (call.callerNode === undefined) return;
    switch (call.message) {
      case 'ask':
        if (requestOf(call)?.op === 'read') return;
        return this.delivery(call, idempotencyKeyOf(call) ?? `${call.callerNode.id} ${this.unnamed++}`, at);
      case 'publish':
      case 'deliver':
        return this.delivery(call, idempotencyKeyOf(call) as string, at);
      case 'append':
        return this.delivery(call, (call.payload as Partial<Events>).events?.[0]?.id ?? '', at);
      case 'follow':
        return this.poll(call, call.callerNode.id);
      case 'insert':
      case 'write':
      case 'delete':
      case 'commit':
      case 'abort':
        return this.statement(call, call.callerNode.id, at);
    }
  }

  private delivery(call: ObservedCall, key: string, sentAt: Micros): void {
    const entry = this.touch(key, sentAt);
    const record = recordOf(call, sentAt);
    entry.calls.push(record);
    this.follow(call, entry, record);
  }

  private follow(call: ObservedCall, entry: Entry, record: ReceivedCall, changed?: () => void): void {
    let isOpen = true;
    let hasEnded = false;
    let mayHaveEffect = false;
    entry.openCalls++;
    this.followers.set(call, (event, at, response) => {
      noteEvent(record, event, at, response);
      if (event === 'arrived') {
        mayHaveEffect = true;
        this.hasLateArrival ||= hasFailed(entry) && this.entries.get(entry.id) !== entry;
      } else if (event === 'failed' && response instanceof CallError && response.definite) mayHaveEffect = false;
      hasEnded ||= event === 'succeeded' || event === 'failed' || event === 'cancelled';
      const wasOpen = isOpen;
      isOpen = !hasEnded || (mayHaveEffect && record.repliedAt === Infinity);
      entry.openCalls += Number(isOpen) - Number(wasOpen);
      entry.touchedAt = at;
      changed?.();
      if (event === 'replied')
        this.listener.applied(
          entry,
          record.node,
          (response as { readonly by?: string } | undefined)?.by ?? record.node,
          requestOf(call)?.key,
        );
    });
  }

  /** A subscriber requests more events only when it has handled the previous batch. */
  private poll(call: ObservedCall, handler: string): void {
    const batch = this.batches.get(handler);
    this.batches.delete(handler);
    for (const { id } of batch?.life === call.life ? batch.events : []) {
      const entry = this.entries.get(requestIdOf(id));
      if (entry !== undefined) (entry.handled ??= []).push({ handler, id });
    }
    this.followers.set(call, (event, _at, response) => {
      if (event === 'succeeded') this.batches.set(handler, { events: (response as Events).events, life: call.life });
    });
  }

  private statement(call: ObservedCall, caller: string, at: Micros): void {
    const { transaction, seq } = call.payload as Partial<InTransaction>;
    if (transaction === undefined) return;
    const name = `${caller} ${call.life} ${call.to.id} ${transaction}`;
    const rows = seq === 1 ? [] : (this.transactions.get(name) ?? []);
    this.transactions.delete(name);
    if (call.message === 'commit') this.commit(call, rows, name, at);
    else
      this.followers.set(call, (event, _at, response) => {
        if (event === 'succeeded' && call.message !== 'abort')
          this.transactions.set(name, [...rows, ...(response as RowsResponse).rows]);
      });
  }

  /** A transaction belongs to the request whose idempotency key ends the name of one of its rows. */
  private commit(call: ObservedCall, rows: RowsResponse['rows'], name: string, sentAt: Micros): void {
    if (rows.length === 0) return;
    const ids = rows.flatMap(([key]) => {
      const words = key.replace(IDEMPOTENCY_ROW, '').split('/');
      const first = words.findIndex((word) => this.entries.has(word) || this.isRequest(word));
      return first < 0 ? [] : words.slice(first).join('/');
    });
    const id = ids[0] ?? name;
    const entry = this.touch(id, sentAt);
    const record = recordOf(call, sentAt);
    const { caller, node } = record;
    const unanswered = { id, caller, node, sentAt, repliedAt: Infinity, acknowledgedAt: Infinity };
    const writes = [...new Map(rows)].map(([key, value]): StoreWrite => ({ ...unanswered, key, value }));
    (entry.rows ??= []).push(...writes);
    this.follow(call, entry, record, () => {
      for (const write of writes) {
        write.repliedAt = record.repliedAt;
        write.acknowledgedAt = record.acknowledgedAt;
      }
    });
  }

  private sideCall({ kind, caller, payload }: SideCall, callee: string, view: RunView): (error?: string) => void {
    const request = { message: 'ask', payload };
    const key = idempotencyKeyOf(request);
    if (key === undefined) return () => undefined;
    const { now: at } = view;
    const endpoint = requestOf(request)?.endpoint ?? '';
    const record: SideCallRecord = { kind, key, endpoint, caller: caller.id, life: caller.life, callee, at };
    const entry = this.touch(key, at);
    (entry.sideCalls ??= []).push(record);
    return (error) => {
      record.end = { at: view.now, error };
      entry.touchedAt = view.now;
    };
  }
}
