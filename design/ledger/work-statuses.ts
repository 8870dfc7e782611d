/** Reads what has become of the work in a queue, an outbox or a log when a run ends. */
import { JOURNAL, type JournalRecord, type QueuedMessage, type QueueState } from '../../models/queue/queue-state.ts';
import type { WebhookSenderState } from '../../models/webhooks/webhook-sender.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { requestIdOf } from '../../sim/history/request-ids.ts';
import type { Micros, NodeRef, Operation, RunView } from '../../sim/index.ts';
import { FOREVER } from '../core/special-values.ts';
import { areGone } from './account.ts';
import { partiesOf, waitingIn, type BacklogSource, type QueueBacklog } from './backlog.ts';
import { jobsFrom, type Entry } from './entry.ts';
import { groupStatuses } from './group-statuses.ts';
import { lossCause, type LossCause } from './loss-cause.ts';

/** The state of one message or event in a source. */
export interface WorkStatus {
  readonly id: string;
  readonly source: BacklogSource;
  readonly state: 'done' | 'pending' | 'deadLettered' | 'lost';
  readonly cause?: LossCause;
  /** For an unflushed write, why it may never be done. */
  readonly risk?: Warning;
  /** The last attempt to process it, if that failed. */
  readonly failedJob?: Operation;
  /** The number of its deliveries so far. */
  readonly attempts?: number;
  /** Set if it will be delivered after the run, even if it has had its effect. */
  readonly mayRepeat?: boolean;
}

/** The statuses in a source, by request id. */
export type StatusesByRequest = ReadonlyMap<string, readonly WorkStatus[]>;

export class WorkStatuses {
  private readonly view: RunView;
  private readonly entries: ReadonlyMap<string, Entry>;
  private readonly known = new Map<string, { readonly statuses: StatusesByRequest | undefined }>();
  private readonly published = new Map<string, ReadonlySet<string>>();

  constructor(view: RunView, entries: ReadonlyMap<string, Entry>) {
    this.view = view;
    this.entries = entries;
  }

  /** Returns undefined if the source is down. A destroyed source holds nothing. */
  in(source: BacklogSource): StatusesByRequest | undefined {
    return this.known.getOrInsertComputed(keyOfSource(source), () => {
      const all = areGone(partiesOf(source).keepers, this.view) ? [] : this.read(source);
      return { statuses: all && Map.groupBy(all, ({ id }) => requestIdOf(id)) };
    }).statuses;
  }

  private read(source: BacklogSource): readonly WorkStatus[] | undefined {
    if (source.kind === 'queue') return this.readQueue(source);
    if (source.kind === 'processor')
      return groupStatuses(source, this.view, this.entries, (queue) => this.publishedTo(queue));
    const sender = source.kind === 'webhooks' ? this.view.state<WebhookSenderState>(source.node) : undefined;
    const cause = lossCause(
      'out-of-attempts',
      partiesOf(source).name,
      `dropped by ${partiesOf(source).name} after its last retry`,
    );
    return waitingIn(source, this.view)
      ?.map((id): WorkStatus => ({ id, source, state: 'pending' }))
      .concat((sender?.givenUp ?? []).map((id) => ({ id, source, state: 'lost', cause })));
  }

  private readQueue(source: QueueBacklog): readonly WorkStatus[] | undefined {
    const state = this.view.state<QueueState>(source.node);
    if (state === undefined) return undefined;
    const forwarded = state.forwarded ?? 0;
    return [
      ...this.journalOf(source.node).flatMap((record): WorkStatus | [] =>
        record.event === 'finished' && this.entries.has(requestIdOf(record.id))
          ? { id: record.id, source, state: 'done' }
          : [],
      ),
      ...state.ready.map((message) => this.waiting(message, 0, source)),
      ...Object.values(state.inFlight).map(({ message, visibleAt }) => this.waiting(message, visibleAt, source)),
      ...state.dead.map((message, i) => this.dead(message, i < forwarded, source)),
    ];
  }

  private lastJob(id: string, source: QueueBacklog): Operation | undefined {
    const entry = this.entries.get(requestIdOf(id));
    return entry && jobsFrom(entry, source.node).findLast(({ input }) => input === id);
  }

  private described({ id, attempts }: QueuedMessage, source: QueueBacklog): Omit<WorkStatus, 'state'> {
    const job = this.lastJob(id, source);
    return { id, source, attempts, ...((job?.outcome === 'fail' || job?.outcome === 'info') && { failedJob: job }) };
  }

  private waiting(message: QueuedMessage, visibleAt: Micros, source: QueueBacklog): WorkStatus {
    const status = this.described(message, source);
    if (source.isDeadLetterQueue === true && source.consumers?.length === 0)
      return { ...status, state: 'deadLettered' };
    if (status.failedJob === undefined) return { ...status, state: 'pending' };
    // The deadline is below FOREVER if the broker's wall clock is behind.
    if (visibleAt >= FOREVER / 2)
      return {
        ...status,
        state: 'lost',
        cause: lossCause(
          'not-redelivered',
          source.node.id,
          `never redelivered by ${source.node.id} after a failed job`,
        ),
      };
    const isDoomed = source.deadLetters === undefined && message.attempts >= (source.maxAttempts ?? Infinity);
    return isDoomed ? this.dead(message, false, source) : { ...status, state: 'pending' };
  }

  private dead(message: QueuedMessage, isForwarded: boolean, source: QueueBacklog): WorkStatus {
    const { node, deadLetters } = source;
    const status = this.described(message, source);
    const attempts = `${message.attempts} attempt${message.attempts === 1 ? '' : 's'}`;
    if (deadLetters === undefined)
      return {
        ...status,
        state: 'lost',
        cause: lossCause('out-of-attempts', node.id, `dropped by ${node.id} after ${attempts}`),
      };
    if (deadLetters === 'kept' || !isForwarded) return { ...status, state: 'deadLettered' };
    const next = this.in(deadLetters)
      ?.get(requestIdOf(message.id))
      ?.find(({ id }) => id === message.id);
    if (next?.state === 'lost') return { ...status, state: 'lost', cause: next.cause as LossCause };
    if (this.publishedTo(deadLetters).has(message.id)) return { ...status, state: 'deadLettered' };
    return {
      ...status,
      state: 'lost',
      cause: lossCause(
        'missing-from',
        deadLetters.node.id,
        `missing from the dead-letter queue ${deadLetters.node.id}`,
      ),
    };
  }

  /** The journal can be read while its broker is down. */
  private publishedTo({ node }: Pick<QueueBacklog, 'node'>): ReadonlySet<string> {
    return this.published.getOrInsertComputed(node.id, () => {
      const journal = areGone([node], this.view) ? [] : this.journalOf(node);
      return new Set(journal.flatMap((record) => (record.event === 'published' ? record.message.id : [])));
    });
  }

  private journalOf(node: NodeRef): readonly JournalRecord[] {
    return this.view.node(node).disk?.log<JournalRecord>(JOURNAL) ?? [];
  }
}

/** Accounts list equal sources, which need not be the same object. */
export const keyOfSource = (source: BacklogSource): string => `${source.kind} ${partiesOf(source).name}`;
