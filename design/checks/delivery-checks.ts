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
  type QueueContents,
  type RunView,
  type Verdict,
} from '../../sim/index.ts';
import { JOURNAL, type JournalRecord } from '../../models/queue/queue-state.ts';
import { queuedMessages } from '../../models/queue/queued-messages.ts';
import { deliverableMessages, pendingRequests, type BacklogSource } from './backlog.ts';
import {
  DELIVERY_OPTIONS,
  inHistory,
  REQUEST,
  watchRequests,
  type DeliveryOptions,
  type RequiredRequests,
} from './required-requests.ts';
import { requestIdOf } from './request-scope.ts';

/** The options of `exactlyOnceEffects`. */
export interface ExactlyOnceEffectsOptions extends DeliveryOptions {
  /** Returns the idempotency key of each effect, converted with `idOf`, or undefined if the component is down. */
  readonly effects: (view: RunView, idOf?: (key: string) => string) => readonly string[] | undefined;
  /** The nodes that acknowledge requests: the component, or the queue, log or stream that it consumes. */
  readonly nodes?: readonly NodeRef[];
  /**
   * The workers that have the effects, if `nodes` is their queue. Only their jobs are checked.
   * @defaultValue None.
   */
  readonly workers?: readonly NodeRef[];
  /**
   * Whether a request may have only one effect, even if it makes several calls with their own idempotency keys.
   * @defaultValue `false`
   */
  readonly perRequest?: boolean;
  /**
   * The effects of the components that a request uses instead of this one. An effect in both is a duplicate.
   * @defaultValue None.
   */
  readonly alternatives?: readonly ExactlyOnceEffectsOptions['effects'][];
}

const EXACTLY_ONCE_OPTIONS: OptionFields<ExactlyOnceEffectsOptions> = {
  ...DELIVERY_OPTIONS,
  effects: 'a function from the view of a run to request ids',
  nodes: true,
  workers: true,
  perRequest: true,
  alternatives: true,
};

const keyOf = ({ input }: Operation): string => String(input);

/** Checks exactly-once processing: each acknowledged request has had one effect or is still pending, and no request has had two. */
export function exactlyOnceEffects(options: ExactlyOnceEffectsOptions): Check {
  checkOptions(options, EXACTLY_ONCE_OPTIONS, 'exactlyOnceEffects');
  const { name, effects, scope, nodes = [], workers, perRequest = false, alternatives = [], backlog = [] } = options;
  const idOf = perRequest || scope !== undefined ? requestIdOf : String;
  const common = { name, f: REQUEST, idOf: (request: Operation) => idOf(keyOf(request)) };
  return {
    ...exactlyOnce({ ...common, effects }),
    promise: 'every successful request takes effect once, and no request twice',
    begin(view) {
      const owed = watchRequests(view, options, nodes, workers);
      return {
        finish() {
          const present = effects(view, scope === undefined ? String : idOf);
          const { requests, keysOf } = owed(present ?? []);
          const own = present && keysOf(present).map((key) => idOf(key));
          const done = new Set(own);
          const elsewhere = alternatives.flatMap((other) => other(view, idOf) ?? []).filter((id) => done.has(id));
          const waiting = pendingRequests(view, backlog);
          const check = exactlyOnce({
            ...common,
            effects: () => own && [...own, ...elsewhere],
            pending: () => waiting && requests.map(common.idOf).filter((id) => waiting.has(requestIdOf(id))),
          });
          return inHistory(check.begin(withOperations(view, () => requests)).finish(), requests, view);
        },
      };
    },
  };
}

/** The options of `noMessageLost`. */
export interface NoMessageLostOptions extends DeliveryOptions {
  /** The node of a `workQueue`. */
  readonly queue: NodeRef;
}

const NO_MESSAGE_LOST_OPTIONS: OptionFields<NoMessageLostOptions> = {
  ...DELIVERY_OPTIONS,
  queue: 'the node of a workQueue',
};

const deliveryOf = (name: string, contents: QueueContents | undefined): Check =>
  messageQueueDelivery({ name, published: REQUEST, late: 'allowed', contents: () => contents });

/** Checks that a queue loses no messages: each acknowledged message was processed or dead-lettered, or is still pending. */
export function noMessageLost(options: NoMessageLostOptions): Check {
  const { name, queue } = checkOptions(options, NO_MESSAGE_LOST_OPTIONS, 'noMessageLost');
  const unreadable = deliveryOf(name, undefined);
  return {
    ...unreadable,
    begin(view) {
      const watch = watchRequests(view, options, [queue]);
      return {
        finish() {
          const held = queuedMessages(queue)(view);
          const journal = view.node(queue).disk?.log<JournalRecord>(JOURNAL) ?? [];
          const finished = journal.flatMap((record) => (record.event === 'finished' ? [record.id] : []));
          const owed = watch([...finished, ...(held?.queued ?? []), ...(held?.dead ?? [])]);
          const verdict =
            held === undefined
              ? unreadable.begin(view).finish()
              : queueVerdict(view, options, { ...held, finished }, owed);
          return inHistory(verdict, owed.requests, view);
        },
      };
    },
  };
}

function queueVerdict(
  view: RunView,
  { name, queue, backlog = [] }: NoMessageLostOptions,
  held: QueueContents & { readonly finished: readonly string[] },
  { requests, keysOf }: RequiredRequests,
): Verdict {
  const [finished, queued, dead] = [keysOf(held.finished), keysOf(held.queued), keysOf(held.dead)];
  const arrived = new Set([...finished, ...queued, ...dead]);
  // A message that this queue has acknowledged is no longer on its way.
  const absent = requests
    .filter((one) => one.outcome === 'ok' && one.node !== queue.id && !arrived.has(keyOf(one)))
    .map(keyOf);
  const upstream = pendingRequests(view, backlog);
  const deadUpstream = new Set(deadLettered(view, backlog));
  const deliverable = keysOf(deliverableMessages(queue, view) ?? []);
  // A job of unknown outcome excuses a missing message, but not one that the queue still holds and will never deliver.
  const abandoned = new Set(queued);
  for (const key of deliverable) abandoned.delete(key);
  const keys = new Set(requests.map(keyOf));
  const jobs = view.operations
    .filter(({ f, key }) => f === 'process' && key === queue.id)
    .flatMap((job) => keysOf([keyOf(job)]).map((input) => ({ ...job, input })))
    .filter(({ input }) => keys.has(input) && !abandoned.has(input));
  const check = deliveryOf(name, {
    queued: [...deliverable, ...absent.filter((key) => upstream?.has(requestIdOf(key)) ?? true)],
    dead: [...dead, ...absent.filter((key) => deadUpstream.has(requestIdOf(key)))],
    finished,
  });
  const operations = [...requests, ...jobs];
  const verdict = check.begin(withOperations(view, () => operations)).finish();
  return upstream === undefined
    ? withPending(verdict, { pending: absent.length, done: arrived.size, isKnown: false })
    : verdict;
}

/** Messages that an earlier queue has dead-lettered never reach this one, and are not lost. */
const deadLettered = (view: RunView, backlog: readonly BacklogSource[]): readonly string[] =>
  backlog.flatMap((source) =>
    source.kind === 'queue' ? [...(queuedMessages(source.node)(view)?.dead ?? [])].map(requestIdOf) : [],
  );
