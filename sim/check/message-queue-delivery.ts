/**
 * Checks the delivery guarantees of a message queue.
 *
 * At-least-once delivery: by the end of the run, every acknowledged message has been processed or dead-lettered. A
 * message that is still queued is late, not lost, and by default makes the check undecided. At-most-once delivery is
 * optional: no message is processed twice. No consumer may process a message that was never published.
 *
 * Producers must record `publish` operations and consumers `process` operations, each with the message id as input.
 * A message with a derived id, such as `users-7/1`, belongs to the publish of `users-7`.
 */
import { undecided } from '../base/diagnostics/undecided.ts';
import { clientText } from '../history/client-groups.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { instantText } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import type { Check, RunView } from './core/check.ts';
import { withPending } from './core/pending.ts';
import { noneSucceeded, notEvaluated } from './core/not-evaluated.ts';
import { messageIdOf as idOf, misnamedPublishes, nameList, requestBehind } from './core/operation-names.ts';
import type { Verdict } from './core/verdict.ts';

/** The messages that a broker holds at the end of a run. */
export interface QueueContents {
  /** The ids of the messages that are waiting or in flight. */
  readonly queued: Iterable<string>;
  /** The ids of the messages in the dead-letter queue. */
  readonly dead: Iterable<string>;
  /**
   * The ids of the messages that a consumer has acknowledged. They count as processed even if the consumer records no
   * operations.
   */
  readonly finished?: Iterable<string>;
  /**
   * Returns whether a consumer has acknowledged a message. It does not count as processed for that. It shows that a
   * producer or consumer was at work even if the history has none of its operations.
   */
  readonly wasAcknowledged?: (id: string) => boolean;
}

export interface QueueDeliveryOptions {
  /** Returns the broker's contents at the end of the run, or undefined if it is down. */
  readonly contents: (view: RunView) => QueueContents | undefined;
  /**
   * Whether to also check that no message is processed twice.
   * @defaultValue `false`
   */
  readonly atMostOnce?: boolean;
  /**
   * If several subscribers each receive every message, the one to check, identified by the key of its `process`
   * operations.
   * @defaultValue All subscribers.
   */
  readonly subscriber?: string;
  /**
   * How to treat messages that are still queued at the end. `'open'` makes the check undecided. `'allowed'` reports
   * them as pending, for another check to handle.
   * @defaultValue `'open'`
   */
  readonly late?: 'open' | 'allowed';
  /**
   * The name of the operation that publishes a message, or several names. `requestMix` records `write` or `do`.
   * @defaultValue `'publish'`
   */
  readonly published?: string | readonly string[];
  /**
   * The title of the check.
   * @defaultValue `'no acknowledged message is lost'`
   */
  readonly name?: string;
}

const QUEUE_DELIVERY_OPTIONS: OptionFields<QueueDeliveryOptions> = {
  contents: 'a function from the view of a run to the contents of the broker',
  atMostOnce: 'true or false',
  subscriber: true,
  late: true,
  published: true,
  name: true,
};

const SHOWN = 5;

/**
 * Checks at-least-once delivery by a message queue: no acknowledged message is lost, and none is processed that was
 * never published. With `atMostOnce`, it also checks for duplicates.
 */
export function messageQueueDelivery(options: QueueDeliveryOptions): Check {
  checkOptions(options, QUEUE_DELIVERY_OPTIONS, 'messageQueueDelivery');
  const {
    contents,
    atMostOnce = false,
    subscriber,
    late: lateness = 'open',
    name = 'no acknowledged message is lost',
  } = options;
  const published = nameList(options.published ?? 'publish', 'messageQueueDelivery.published');
  const verdict = (view: RunView): Verdict => {
    const base = { check: name, kind: 'history' } as const;
    const held = contents(view);
    if (held === undefined)
      return {
        ...base,
        ...undecided('state-unreadable', 'the broker is down at the end of the run, so its contents cannot be read'),
      };
    const evaluated =
      subscriber === undefined
        ? view.operations
        : view.operations.filter(({ f, key }) => f !== 'process' || key === subscriber);
    const audit = balance(evaluated, published, held);
    const misnamed = misnamedPublishes(published, evaluated) ?? unrecorded(audit, held, view.operations, subscriber);
    if (misnamed !== undefined) return notEvaluated({ name, kind: 'history' }, misnamed);
    const fault = atFault(audit, atMostOnce, view);
    if (fault !== undefined) {
      const [first] = audit.lost;
      const { lost, acknowledged } = audit.facts;
      const shown = fault.operations.slice(0, SHOWN).map((op) => op.id);
      const witness = {
        sentence: fault.sentence,
        at: fault.at,
        operations: shown,
        mandatory: shown,
        facts: { kind: fault.kind, ...audit.facts },
        ...(first === undefined ? {} : { lost: { operation: first.id, count: lost, acknowledged } }),
      };
      return { ...base, status: 'violated', message: fault.sentence, witness };
    }
    const { acknowledged, processed, dead, late, duplicates } = audit.facts;
    const numbers = `${acknowledged} acknowledged, ${processed} processed, ${dead} dead-lettered, ${duplicates} processed again`;
    if (late > 0 && lateness === 'open')
      return {
        ...base,
        ...undecided('work-pending', `${numbers}; ${late} still queued when the run ended`),
        pending: late,
      };
    if (acknowledged === 0) return notEvaluated({ name, kind: 'history' }, noneSucceeded(published, view.operations));
    return withPending(
      { ...base, status: 'held', message: numbers },
      { pending: late, done: acknowledged, isKnown: true },
    );
  };
  return {
    name,
    kind: 'history',
    findsLosses: true,
    promise: `every acknowledged message is processed or dead-lettered${atMostOnce ? ', none twice' : ''}`,
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

interface Audit {
  readonly lost: readonly Operation[];
  readonly strays: readonly Operation[];
  readonly again: readonly Operation[];
  readonly facts: Readonly<
    Record<
      'published' | 'acknowledged' | 'processed' | 'dead' | 'late' | 'unknown' | 'lost' | 'duplicates' | 'fromNowhere',
      number
    >
  >;
}

function balance(operations: readonly Operation[], names: readonly string[], held: QueueContents): Audit {
  const published = operations.filter((op) => names.includes(op.f));
  const known = new Set(published.map(idOf));
  const originOf = (id: string): string => (known.has(id) || !known.has(requestBehind(id)) ? id : requestBehind(id));
  const acknowledged = published.filter((op) => op.outcome === 'ok');
  const processed = new Set<string>();
  const unknown = new Set<string>();
  const strays: Operation[] = [];
  const again: Operation[] = [];
  for (const op of operations) {
    if (op.f !== 'process') continue;
    const id = idOf(op);
    // A consumer that crashed or stalled while processing a message may have finished it, so the message does not count
    // as lost.
    if (op.outcome === 'info' || op.outcome === 'pending') unknown.add(originOf(id));
    if (op.outcome !== 'ok') continue;
    if (!known.has(originOf(id))) strays.push(op);
    if (processed.has(id)) again.push(op);
    processed.add(id);
  }
  for (const id of held.finished ?? []) processed.add(id);
  const queued = new Set([...held.queued].map(originOf));
  const dead = new Set(held.dead);
  const settled = new Set([...processed, ...dead].map(originOf));
  const open = acknowledged.filter((op) => !settled.has(idOf(op)));
  const missing = open.filter((op) => !queued.has(idOf(op)));
  const lost = missing.filter((op) => !unknown.has(idOf(op)));
  return {
    lost,
    strays,
    again,
    facts: {
      published: published.length,
      acknowledged: acknowledged.length,
      processed: processed.size,
      dead: dead.size,
      late: open.length - missing.length,
      unknown: missing.length - lost.length,
      lost: lost.length,
      duplicates: again.length,
      fromNowhere: strays.length,
    },
  };
}

/** Returns a reason if the violation only means that producers or consumers do not record the expected operations. */
function unrecorded(
  { lost, strays, facts }: Audit,
  { wasAcknowledged = () => false }: QueueContents,
  operations: readonly Operation[],
  subscriber: string | undefined,
): string | undefined {
  const [stray] = strays;
  if (facts.published === 0 && stray !== undefined && wasAcknowledged(idOf(stray)))
    return 'the queue received messages, but producers recorded no operations; record each as publish, with the message id as input';
  const [first] = lost;
  const jobs = operations.filter(({ f }) => f === 'process');
  if (first === undefined || jobs.some(({ key }) => subscriber === undefined || key === subscriber)) return undefined;
  const id = idOf(first);
  const other = operations.find(
    (op) =>
      op.id > first.id &&
      op.client !== first.client &&
      op.f !== first.f &&
      op.f !== 'process' &&
      op.input === first.input,
  );
  if (other === undefined && !wasAcknowledged(id)) return undefined;
  if (jobs[0] !== undefined && other === undefined)
    return `no process operation has the key ${subscriber}; set \`subscriber\` to the right key, such as '${jobs[0].key}'`;
  const evidence =
    other === undefined ? `a consumer acknowledged ${id}` : `${clientText(other)} recorded ${id} as ${other.f}`;
  return `${evidence}, but no operation is named process; consumers must record process, with the message id as input`;
}

interface QueueFault {
  readonly kind: 'lost' | 'from-nowhere' | 'twice';
  readonly sentence: string;
  readonly at: number;
  readonly operations: readonly Operation[];
}

function atFault({ lost, strays, again, facts }: Audit, atMostOnce: boolean, view: RunView): QueueFault | undefined {
  const [gone] = lost;
  if (gone !== undefined) {
    const when = instantText(gone.completedAt);
    const sentence =
      `${facts.lost} of ${facts.acknowledged} acknowledged messages are lost: ${idOf(gone)} was acknowledged to ${clientText(gone)} at ${when}, ` +
      `and at ${instantText(view.end)} it was not processed, dead-lettered or queued`;
    return { kind: 'lost', sentence, at: gone.completedAt, operations: lost };
  }
  const [stray] = strays;
  if (stray !== undefined) {
    return {
      kind: 'from-nowhere',
      sentence: `${clientText(stray)} processed ${idOf(stray)}, which was never published`,
      at: stray.completedAt,
      operations: strays,
    };
  }
  const [twice] = again;
  if (atMostOnce && twice !== undefined) {
    return {
      kind: 'twice',
      sentence: `${clientText(twice)} processed ${idOf(twice)} again; ${again.length} messages were processed twice`,
      at: twice.completedAt,
      operations: again,
    };
  }
  return undefined;
}
