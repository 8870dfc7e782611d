/** The actions that send, receive and delete messages. */
import { createHash } from 'node:crypto';
import { truncate } from '../../../sim/base/text.ts';
import { isExperiment } from '../../base/rare.ts';
import { ACCOUNT, AwsError, md5, SECOND } from '../http/api.ts';
import type { XmlFields } from '../http/xml.ts';
import { MAX_MESSAGE_BYTES, RANGES } from './attributes.ts';
import { arnOf, queueOf, type Action, type SqsRequest } from './broker.ts';
import { internalError, invalid, missing, sqsError } from './errors.ts';
import { entriesIn, namesIn, optionalInteger, optionalText, requiredText, type Input } from './input.ts';
import { bodySizeOf, contentFrom, digestOf, entrySizeOf, sizeOf } from './message.ts';
import type { Delivery, Message, Queue } from './queue.ts';

const MAX_BATCH = 10;
const MAX_VISIBILITY = RANGES.VisibilityTimeout[1];

type EntryAction = (queue: Queue, input: Input, request: SqsRequest) => XmlFields;

/** Reports abbreviate the id of a message and its body. */
const shortId = (id: string): string => `#${id.slice(0, 8)}`;
export const shortBody = (body: string): string => truncate(body, 80);

/** Sequence numbers increase, but are not consecutive. The gaps follow from the ids of the messages. */
function sequenceNumberOf({ sequence, id }: Message): string {
  const spread = (BigInt(sequence.slice(1)) << 17n) + BigInt(`0x${id.slice(0, 4)}`);
  return `18${String(spread).padStart(18, '0')}`;
}

function tokenIn(input: Input, name: string): string | undefined {
  const value = optionalText(input, name);
  if (value === undefined || /^[!-~]{1,128}$/.test(value)) return value;
  throw invalid(name, value, `${name} can only include alphanumeric and punctuation characters. 1 to 128 in length`);
}

const send: EntryAction = (queue, input, { env, broker, note, noteRare }) => {
  const content = contentFrom(input);
  const limit = queue.number('MaximumMessageSize');
  const delay = optionalInteger(input, 'DelaySeconds', 0, RANGES.DelaySeconds[1]);
  if (sizeOf(content) > limit)
    throw sqsError(
      'InvalidParameterValue',
      `One or more parameters are invalid. Reason: Message must be shorter than ${limit} bytes.`,
    );
  const groupId = tokenIn(input, 'MessageGroupId');
  let deduplicationId = tokenIn(input, 'MessageDeduplicationId');
  const wrongType = 'The request include parameter that is not valid for this queue type';
  if (queue.isFifo) {
    if (delay) throw invalid('DelaySeconds', delay, wrongType);
    if (groupId === undefined) throw missing('MessageGroupId');
    if (deduplicationId === undefined && queue.attributes.get('ContentBasedDeduplication') !== 'true')
      throw sqsError(
        'InvalidParameterValue',
        'The queue should either have ContentBasedDeduplication enabled or MessageDeduplicationId provided explicitly',
      );
    deduplicationId ??= createHash('sha256').update(content.body).digest('hex');
  } else if (deduplicationId !== undefined) throw invalid('MessageDeduplicationId', deduplicationId, wrongType);
  const { message, isNew } = queue.send(
    { ...content, groupId, deduplicationId },
    env.now(),
    queue.isFifo ? undefined : delay,
  );
  broker.isUsed = true;
  if (isNew && env.now() < queue.purgeEndsAt) {
    queue.delete(message);
    noteRare('a purge that is still in progress deletes the new message');
  }
  note(() => shortId(message.id) + (isNew ? '' : ' (deduplicated)'));
  return {
    MessageId: message.id,
    SequenceNumber: queue.isFifo ? sequenceNumberOf(message) : undefined,
    MD5OfMessageBody: md5(content.body),
    MD5OfMessageAttributes: digestOf(content.attributes),
    MD5OfMessageSystemAttributes: digestOf(content.systemAttributes),
  };
};

const receiptOf = ({ name }: Queue, { message, attempt }: Delivery): string =>
  Buffer.from(`${name} ${message.id} ${attempt}`).toString('base64');

interface Receipt {
  readonly id: string;
  /** Undefined if the message has left the queue. */
  readonly message: Message | undefined;
  readonly isOfDuplicate: boolean;
  /** Whether the message has been delivered again since. */
  readonly isStale: boolean;
}

function receiptIn(input: Input, queue: Queue, now: number): Receipt {
  const handle = requiredText(input, 'ReceiptHandle');
  const [name, id = '', attempt = ''] = Buffer.from(handle, 'base64').toString().split(' ');
  if (name !== queue.name || !/^\d+$/.test(attempt))
    throw sqsError(
      'ReceiptHandleIsInvalid',
      `The input receipt handle "${handle}" is not a valid receipt handle.`,
      404,
    );
  const message = queue.find(id, now);
  const isOfDuplicate = attempt === '0';
  const isStale = message !== undefined && !isOfDuplicate && message.receiveCount !== Number(attempt);
  if (queue.isFifo && message !== undefined && (isStale || message.visibleAt <= now))
    throw invalid('ReceiptHandle', handle, 'The receipt handle has expired');
  return { id, message, isOfDuplicate, isStale };
}

const remove: EntryAction = (queue, input, { env, note }) => {
  const { id, message, isStale } = receiptIn(input, queue, env.now());
  // With an old receipt handle, AWS reports success and may or may not delete the message.
  const isKept = isStale && env.host.random() < 0.5;
  if (message !== undefined && !isKept) queue.delete(message);
  note(() => `${shortId(id)} ${isKept ? 'stays (old receipt handle)' : message ? 'deleted' : 'was already gone'}`);
  return {};
};

const changeVisibility: EntryAction = (queue, input, { env, note }) => {
  const now = env.now();
  const timeout = optionalInteger(input, 'VisibilityTimeout', 0, MAX_VISIBILITY);
  if (timeout === undefined) throw missing('VisibilityTimeout');
  const { id, message, isOfDuplicate, isStale } = receiptIn(input, queue, now);
  const isLate = message !== undefined && message.visibleAt <= now;
  if (!isOfDuplicate) {
    if (message?.receivedAt === undefined || isStale)
      throw invalid(
        'ReceiptHandle',
        input['ReceiptHandle'],
        'Message does not exist or is not available for visibility timeout change',
      );
    if (Math.floor((now - message.receivedAt) / SECOND) + timeout > MAX_VISIBILITY)
      throw invalid(
        'VisibilityTimeout',
        timeout,
        'Total VisibilityTimeout for the message is beyond the limit [43200 seconds]',
      );
    // After the visibility timeout, AWS reports success and leaves the message visible.
    if (!isLate) queue.setVisibleAt(message, now + timeout * SECOND);
  }
  note(() => `${shortId(id)} ${isLate ? 'is already visible' : `visible in ${timeout} s`}`);
  return {};
};

function formatDelivery(queue: Queue, delivery: Delivery, input: Input, { http }: SqsRequest): XmlFields {
  const { message } = delivery;
  const milliseconds = (time = 0): string => String(Math.floor(time / 1_000));
  const names = [...namesIn(input, 'AttributeNames'), ...namesIn(input, 'MessageSystemAttributeNames')];
  const system = Object.entries({
    SenderId: ACCOUNT,
    SentTimestamp: milliseconds(message.sentAt),
    ApproximateReceiveCount: String(message.receiveCount),
    ApproximateFirstReceiveTimestamp: milliseconds(message.firstReceivedAt),
    MessageGroupId: message.groupId,
    MessageDeduplicationId: message.deduplicationId,
    SequenceNumber: queue.isFifo ? sequenceNumberOf(message) : undefined,
    DeadLetterQueueSourceArn: message.source && arnOf(message.source, http.region),
    ...Object.fromEntries(message.systemAttributes.map(([name, { StringValue }]) => [name, StringValue])),
  }).filter(([name, value]) => value !== undefined && (names.includes('All') || names.includes(name)));
  const patterns = namesIn(input, 'MessageAttributeNames');
  const own = message.attributes.filter(([name]) =>
    patterns.some(
      (one) => ['All', '*', name].includes(one) || (one.endsWith('.*') && name.startsWith(one.slice(0, -2))),
    ),
  );
  return {
    MessageId: message.id,
    ReceiptHandle: receiptOf(queue, delivery),
    MD5OfBody: md5(message.body),
    Body: message.body,
    Attributes: system.length === 0 ? undefined : Object.fromEntries(system),
    MD5OfMessageAttributes: digestOf(own),
    MessageAttributes: own.length === 0 ? undefined : Object.fromEntries(own),
  };
}

/** Returns the deliveries of an earlier request with the same attempt id, if its messages have not changed since. */
function repeated(queue: Queue, attemptId: string, visibility: number, now: number): readonly Delivery[] | undefined {
  const earlier = queue.attempts.get(attemptId, now);
  const isIntact = earlier?.every(
    ([{ message }, at]) => queue.find(message.id, now) === message && message.visibleAt === at && at > now,
  );
  if (earlier === undefined || !isIntact) return undefined;
  for (const [{ message }] of earlier) queue.setVisibleAt(message, now + visibility * SECOND);
  return earlier.map(([delivery]) => delivery);
}

/** Samples a short batch, at most once for a request. A short poll of a standard queue can also miss all messages. */
function earlyEnd({ env, noteRare }: SqsRequest, most: number, mayMiss: boolean): (count: number) => boolean {
  let limit: number | undefined;
  return (count) => {
    // Small sizes are the most likely, so that a queue with few messages has short batches too.
    if (count > 0) limit ??= env.occurs('shortBatch') ? 1 + Math.floor(env.host.random() ** 3 * (most - 1)) : most;
    const ends = count === 0 ? mayMiss && env.occurs('emptyPoll') : count >= (limit ?? most);
    if (ends)
      noteRare(count === 0 ? 'the short poll misses the visible messages' : 'a short batch: more messages are visible');
    return ends;
  };
}

async function receive(input: Input, request: SqsRequest): Promise<XmlFields> {
  const { env, broker, http } = request;
  const queue = queueOf(input, request);
  const most = optionalInteger(input, 'MaxNumberOfMessages', 1, MAX_BATCH) ?? 1;
  const visibility =
    optionalInteger(input, 'VisibilityTimeout', 0, MAX_VISIBILITY) ?? queue.number('VisibilityTimeout');
  const wait = optionalInteger(input, 'WaitTimeSeconds', 0, 20) ?? queue.number('ReceiveMessageWaitTimeSeconds');
  const attemptId = queue.isFifo ? tokenIn(input, 'ReceiveRequestAttemptId') : undefined;
  env.host.noteExpiry?.(visibility * SECOND);
  const end = env.now() + wait * SECOND;
  const endsEarly = earlyEnd(request, most, wait === 0 && !queue.isFifo);
  const disorder = isExperiment(env.host) ? { duplicates: 0, reorder: 0 } : broker.disorder;
  const settings = { ...disorder, most, endsEarly, visibility, random: env.host.random };
  const take = (): readonly Delivery[] =>
    queue.receive({ ...settings, deadLetters: broker.deadLettersOf(queueOf(input, request)) }, env.now());
  let deliveries = (attemptId && repeated(queue, attemptId, visibility, env.now())) || take();
  if (deliveries.length === 0 && wait > 0) request.waits('a message');
  let outlivesClient = false;
  while (deliveries.length === 0 && env.now() < end) {
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        queue.waiters.delete(wake);
        cancel();
        resolve();
      };
      const cancel = env.host.after(Math.min(end, queue.nextAt()) - env.now(), wake);
      queue.waiters.add(wake);
    });
    if (http.isClosed() && !(outlivesClient ||= env.occurs('abortedPoll'))) break;
    deliveries = take();
  }
  request.note(() => deliveries.map(describeDelivery).join(', ') || 'no message');
  if (deliveries.length === 0) return {};
  if (outlivesClient) request.noteRare(`the aborted long poll takes a message, and hides it for ${visibility} s`);
  broker.isUsed = true;
  if (attemptId)
    queue.attempts.set(
      attemptId,
      deliveries.map((one) => [one, one.message.visibleAt]),
      env.now(),
    );
  return { Messages: deliveries.map((delivery) => formatDelivery(queue, delivery, input, request)) };
}

const describeDelivery = ({ message, attempt }: Delivery): string =>
  `${shortId(message.id)} ${shortBody(message.body)}${attempt === 1 ? '' : attempt === 0 ? ' (duplicate)' : ` (delivery ${attempt})`}`;

function checkBatch(entries: readonly Input[], measure: (entry: Input) => number): void {
  if (entries.length === 0) throw sqsError('EmptyBatchRequest', 'There should be at least one entry in the request.');
  if (entries.length > MAX_BATCH)
    throw sqsError(
      'TooManyEntriesInBatchRequest',
      `Maximum number of entries per request are 10. You have sent ${entries.length}.`,
    );
  const ids = entries.map((entry) => optionalText(entry, 'Id') ?? '');
  if (ids.some((id) => !/^[\w-]{1,80}$/.test(id)))
    throw sqsError(
      'InvalidBatchEntryId',
      'A batch entry id can only contain 1 to 80 alphanumeric characters, hyphens and underscores.',
    );
  if (new Set(ids).size < ids.length)
    throw sqsError('BatchEntryIdsNotDistinct', 'Two or more batch entries have the same Id.');
  const size = entries.reduce((sum, entry) => sum + measure(entry), 0);
  if (size > MAX_MESSAGE_BYTES)
    throw sqsError(
      'BatchRequestTooLong',
      `Batch requests cannot be longer than ${MAX_MESSAGE_BYTES} bytes. You have sent ${size} bytes.`,
    );
}

const single =
  (act: EntryAction): Action =>
  (input, request) =>
    act(queueOf(input, request), input, request);

const batch =
  (act: EntryAction): Action =>
  (input, request) => {
    const queue = queueOf(input, request);
    const entries = entriesIn(input);
    checkBatch(entries, act === send ? entrySizeOf : bodySizeOf);
    const Successful: XmlFields[] = [];
    const Failed: XmlFields[] = [];
    for (const entry of entries) {
      const Id = entry['Id'] as string;
      try {
        // Each entry fails on its own, so in a FIFO queue the retry of one can follow later messages of its group.
        if (request.failsEntry()) throw internalError();
        Successful.push({ Id, ...act(queue, entry, request) });
      } catch (error) {
        if (!(error instanceof AwsError)) throw error;
        Failed.push({ Id, SenderFault: error.status < 500, Code: error.code, Message: error.message });
        request.note(() => `entry ${Id} failed with ${error.code}`);
      }
    }
    return { Successful, Failed: Failed.length === 0 ? undefined : Failed };
  };

export const MESSAGE_ACTIONS: Readonly<Record<string, Action>> = {
  ReceiveMessage: receive,
  SendMessage: single(send),
  SendMessageBatch: batch(send),
  DeleteMessage: single(remove),
  DeleteMessageBatch: batch(remove),
  ChangeMessageVisibility: single(changeVisibility),
  ChangeMessageVisibilityBatch: batch(changeVisibility),
};
