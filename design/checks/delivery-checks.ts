/** Checks that requests arrive at one component of a YAML design: exactly-once effects, and no lost messages. */
import {
  checkOptions,
  messageQueueDelivery,
  exactlyOnce,
  withOperations,
  withPending,
  type Check,
  type NodeRef,
  type Operation,
  type OptionFields,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import { JOURNAL, type JournalRecord } from '../../models/queue/queue-state.ts';
import { deliverableMessages, pendingRequests, type BacklogSource } from './backlog.ts';
import { queuedMessages } from './state-readers.ts';
import { explainEmptyScope, requestIdOf, scopedOperations, type RequestScope } from './request-scope.ts';

/** The options of `exactlyOnceEffects`. */
export interface ExactlyOnceEffectsOptions {
  /** The name of the check. */
  readonly name: string;
  /** The clients whose requests are checked. */
  readonly scope: RequestScope;
  /** Returns the request id of each effect, or undefined if the component is down. */
  readonly effects: (view: RunView) => readonly string[] | undefined;
  /**
   * The places where a request can wait on its way to the component.
   * @defaultValue None.
   */
  readonly backlog?: readonly BacklogSource[];
}

const EXACTLY_ONCE_OPTIONS: OptionFields<ExactlyOnceEffectsOptions> = {
  name: 'the name of the check',
  scope: 'the clients whose requests reach the component',
  effects: 'a function from the view of a run to request ids',
  backlog: true,
};

/** The name that verdicts use for every operation in scope, whether or not it writes a key. */
const REQUEST = 'request';

const requestsIn = (view: RunView, scope: RequestScope, arrived: ReadonlySet<string>): readonly Operation[] =>
  scopedOperations(view.operations, scope, (id) => arrived.has(id)).map((op) => ({ ...op, f: REQUEST }));

/** Returns `check` with a verdict that `evaluate` computes at the end of the run. */
const atEnd = (check: Check, scope: RequestScope, evaluate: (view: RunView) => Verdict): Check => ({
  ...check,
  begin: (view) => ({ finish: () => explainEmptyScope(evaluate(view), scope) }),
});

/** Checks exactly-once processing: each successful request in `scope` has had one effect or is still pending, and no request has had two. */
export function exactlyOnceEffects(options: ExactlyOnceEffectsOptions): Check {
  checkOptions(options, EXACTLY_ONCE_OPTIONS, 'exactlyOnceEffects');
  const { name, scope, effects, backlog = [] } = options;
  const common = { name, f: REQUEST, effects };
  return atEnd(
    { ...exactlyOnce(common), promise: 'every successful request takes effect once, and no request twice' },
    scope,
    (view) => {
      const arrived = new Set(effects(view));
      const operations = requestsIn(view, scope, arrived);
      const check = exactlyOnce({ ...common, pending: () => pendingRequests(view, backlog) });
      return check.begin(withOperations(view, () => operations)).finish();
    },
  );
}

/** The options of `noMessageLost`. */
export interface NoMessageLostOptions {
  /** The name of the check. */
  readonly name: string;
  /** The clients whose requests are checked. */
  readonly scope: RequestScope;
  /** The node of a `workQueue`. */
  readonly queue: NodeRef;
  /**
   * The places where a request can wait on its way to the queue.
   * @defaultValue None.
   */
  readonly backlog?: readonly BacklogSource[];
}

const NO_MESSAGE_LOST_OPTIONS: OptionFields<NoMessageLostOptions> = {
  name: 'the name of the check',
  scope: 'the clients whose requests reach the queue',
  queue: 'the node of a workQueue',
  backlog: true,
};

const requestIds = (ids: Iterable<string>): string[] => [...ids].map(requestIdOf);

/** Checks that a queue loses no messages: the message of each successful request in `scope` was processed or dead-lettered, or is still pending. */
export function noMessageLost(options: NoMessageLostOptions): Check {
  checkOptions(options, NO_MESSAGE_LOST_OPTIONS, 'noMessageLost');
  const { name, scope, queue, backlog = [] } = options;
  const common = { name, published: REQUEST, late: 'allowed' } as const;
  const unscoped = messageQueueDelivery({ ...common, contents: queuedMessages(queue) });
  return atEnd(unscoped, scope, (view) => {
    const held = queuedMessages(queue)(view);
    if (held === undefined) return unscoped.begin(view).finish();
    const journal = view.node(queue).disk?.log<JournalRecord>(JOURNAL) ?? [];
    const finished = requestIds(journal.flatMap((record) => (record.event === 'finished' ? [record.id] : [])));
    const [queued, dead] = [requestIds(held.queued), requestIds(held.dead)];
    const arrived = new Set([...finished, ...queued, ...dead]);
    const published = requestsIn(view, scope, arrived);
    const ids = new Set(published.map(({ input }) => String(input)));
    const upstream = pendingRequests(view, backlog);
    const inTransit = [...(upstream ?? ids)].filter((id) => !arrived.has(id));
    const deliverable = requestIds(deliverableMessages(queue, view) ?? []);
    // A job of unknown outcome excuses a missing message, but not one that the queue still holds and will never deliver.
    const abandoned = new Set(queued);
    for (const id of deliverable) abandoned.delete(id);
    const jobs = jobsOf(view.operations, queue, ids).filter(({ input }) => !abandoned.has(String(input)));
    const contents = {
      queued: [...deliverable, ...inTransit],
      dead: [...dead, ...deadLettered(view, backlog).filter((id) => !arrived.has(id))],
      finished,
    };
    const operations = [...published, ...jobs];
    const check = messageQueueDelivery({ ...common, contents: () => contents });
    const verdict = check.begin(withOperations(view, () => operations)).finish();
    if (upstream !== undefined) return verdict;
    const unknown = published.filter(({ outcome, input }) => outcome === 'ok' && !arrived.has(String(input)));
    return withPending(verdict, { pending: unknown.length, done: arrived.size, isKnown: false });
  });
}

/** Messages that an earlier queue has dead-lettered never reach this one, and are not lost. */
const deadLettered = (view: RunView, backlog: readonly BacklogSource[]): readonly string[] =>
  backlog.flatMap((source) =>
    source.kind === 'queue' ? requestIds(queuedMessages(source.node)(view)?.dead ?? []) : [],
  );

/** Returns the jobs that workers took from `queue` for these requests. */
const jobsOf = (operations: readonly Operation[], queue: NodeRef, ids: ReadonlySet<string>): readonly Operation[] =>
  operations
    .filter(({ f, key }) => f === 'process' && key === queue.id)
    .map((job) => ({ ...job, input: requestIdOf(String(job.input)) }))
    .filter(({ input }) => ids.has(input));
