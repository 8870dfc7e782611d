/** The actions that manage queues. */
import { ACCOUNT, SECOND, uuidOf } from '../http/api.ts';
import type { XmlFields } from '../http/xml.ts';
import { isAttribute, isFifo, isQueueName, unknownAttribute } from './attributes.ts';
import { arnOf, nameIn, queueOf, type Action, type SqsRequest } from './broker.ts';
import { invalid, missing, sqsError } from './errors.ts';
import { namesIn, optionalInteger, optionalText, requiredText, textsIn, type Input } from './input.ts';
import { Queue, stateOf } from './queue.ts';

/** The time after which a deleted queue can be created again, or a purged one be purged again. */
const COOL_DOWN = 60 * SECOND;

const urlOf = (name: string, { http }: SqsRequest): string => `${http.origin}/${ACCOUNT}/${name}`;

function settingsOf({ attributes, redrive }: Queue, { http }: SqsRequest): Record<string, string> {
  const policy = redrive && {
    deadLetterTargetArn: arnOf(redrive.queue, http.region),
    maxReceiveCount: redrive.maxReceiveCount,
  };
  return { ...Object.fromEntries(attributes), ...(policy && { RedrivePolicy: JSON.stringify(policy) }) };
}

function createQueue(input: Input, request: SqsRequest): XmlFields {
  const { broker, env } = request;
  const name = requiredText(input, 'QueueName');
  const given = textsIn(input, 'Attributes');
  const existing = broker.queues.get(name);
  const isFifoWanted = given.has('FifoQueue') ? given.get('FifoQueue')?.toLowerCase() === 'true' : existing?.isFifo;
  if (!isQueueName(name) || isFifo(name) !== (isFifoWanted === true))
    throw invalid(
      'QueueName',
      name,
      'Must be 1 to 80 letters, digits, hyphens or underscores, with the suffix .fifo if and only if FifoQueue is true',
    );
  const queue = new Queue(name, env.now());
  broker.configure(queue, given);
  if (existing !== undefined) {
    const old = settingsOf(existing, request);
    const wanted = settingsOf(queue, request);
    const other = [...given.keys()].find((attribute) => old[attribute] !== wanted[attribute]);
    if (other !== undefined)
      throw sqsError(
        'QueueNameExists',
        `A queue already exists with the same name and a different value for attribute ${other}`,
      );
  } else {
    if (env.now() < (broker.deletedAt.get(name) ?? -Infinity) + COOL_DOWN)
      throw sqsError(
        'QueueDeletedRecently',
        'You must wait 60 seconds after deleting a queue before you can create another with the same name.',
      );
    for (const [key, value] of textsIn(input, 'tags')) queue.tags.set(key, value);
    queue.beforeChange = broker.beforeChange;
    broker.queues.set(name, queue);
  }
  return { QueueUrl: urlOf(name, request) };
}

function getAttributes(input: Input, request: SqsRequest): XmlFields {
  const queue = queueOf(input, request);
  const names = namesIn(input, 'AttributeNames');
  const now = request.env.now();
  const count = (state: string) => (): number => queue.all(now).filter((one) => stateOf(one, now) === state).length;
  const derived = new Map<string, () => string | number>([
    ['QueueArn', () => arnOf(queue.name, request.http.region)],
    ['ApproximateNumberOfMessages', count('visible')],
    ['ApproximateNumberOfMessagesNotVisible', count('in-flight')],
    ['ApproximateNumberOfMessagesDelayed', count('delayed')],
    ['CreatedTimestamp', () => Math.floor(queue.created / SECOND)],
    ['LastModifiedTimestamp', () => Math.floor(queue.modified / SECOND)],
  ]);
  const unknown = names.find((name) => name !== 'All' && !derived.has(name) && !isAttribute(name));
  if (unknown !== undefined) throw unknownAttribute(unknown);
  const isWanted = ([name]: readonly [string, unknown]): boolean => names.includes('All') || names.includes(name);
  const values = [
    ...[...derived].filter(isWanted).map(([name, value]) => [name, String(value())]),
    ...Object.entries(settingsOf(queue, request)).filter(isWanted),
  ];
  return { Attributes: values.length === 0 ? undefined : (Object.fromEntries(values) as XmlFields) };
}

/** Lists a page of the queues that `isWanted` selects. */
function listQueues(
  input: Input,
  request: SqsRequest,
  isWanted: (queue: Queue) => boolean,
): readonly [string[], string | undefined] {
  const most = optionalInteger(input, 'MaxResults', 1, 1_000);
  const after = optionalText(input, 'NextToken') ?? '';
  const names = [...request.broker.queues.values()]
    .flatMap((one) => (isWanted(one) && one.name > after ? one.name : []))
    .sort();
  const page = names.slice(0, most ?? 1_000);
  return [page.map((name) => urlOf(name, request)), names.length > (most ?? Infinity) ? page.at(-1) : undefined];
}

function queueAt(input: Input, parameter: string, { broker }: SqsRequest): Queue {
  const queue = broker.queues.get(nameIn(requiredText(input, parameter)));
  if (queue !== undefined) return queue;
  throw sqsError(
    'ResourceNotFoundException',
    `The resource that you specified for the ${parameter} parameter doesn't exist.`,
    404,
  );
}

/** Moves the visible messages of a dead-letter queue at once. They arrive as new messages. */
function startMove(input: Input, request: SqsRequest): XmlFields {
  const { broker, env, http } = request;
  const source = queueAt(input, 'SourceArn', request);
  const now = env.now();
  const destination = input['DestinationArn'] ? queueAt(input, 'DestinationArn', request) : undefined;
  if (![...broker.queues.values()].some((queue) => broker.deadLettersOf(queue) === source))
    throw invalid('SourceArn', input['SourceArn'], 'Source queue must be configured as a Dead Letter Queue');
  if (destination !== undefined && destination.isFifo !== source.isFifo)
    throw invalid('DestinationArn', input['DestinationArn'], 'Must be the same type of queue as the source');
  const messages = source.all(now).filter((message) => stateOf(message, now) === 'visible');
  let moved = 0;
  for (const message of messages) {
    const target = destination ?? broker.queues.get(message.source ?? '');
    if (target === undefined) break;
    const { body, attributes, systemAttributes, groupId, id } = message;
    source.delete(message);
    target.send({ body, attributes, systemAttributes, groupId, deduplicationId: target.isFifo ? id : undefined }, now);
    moved++;
  }
  broker.moves.push({
    ...(moved === messages.length
      ? { Status: 'COMPLETED' }
      : { Status: 'FAILED', FailureReason: 'CouldNotDetermineMessageSource' }),
    SourceArn: arnOf(source.name, http.region),
    DestinationArn: optionalText(input, 'DestinationArn'),
    ApproximateNumberOfMessagesMoved: moved,
    ApproximateNumberOfMessagesToMove: messages.length,
    StartedTimestamp: Math.floor(now / 1_000),
  });
  return { TaskHandle: uuidOf(http.id) };
}

/** Creates an action that changes a queue and returns nothing. */
const changing =
  (change: (queue: Queue, input: Input, request: SqsRequest) => void): Action =>
  (input, request) => {
    change(queueOf(input, request), input, request);
    return {};
  };

export const QUEUE_ACTIONS: Readonly<Record<string, Action>> = {
  CreateQueue: createQueue,
  GetQueueAttributes: getAttributes,
  StartMessageMoveTask: startMove,
  GetQueueUrl: (input, request) => ({
    QueueUrl: urlOf(request.broker.queue(requiredText(input, 'QueueName')).name, request),
  }),
  ListQueues(input, request) {
    const prefix = optionalText(input, 'QueueNamePrefix') ?? '';
    const [urls, NextToken] = listQueues(input, request, ({ name }) => name.startsWith(prefix));
    return { QueueUrls: urls.length === 0 ? undefined : urls, NextToken };
  },
  ListDeadLetterSourceQueues(input, request) {
    const { name } = queueOf(input, request);
    const [queueUrls, NextToken] = listQueues(input, request, ({ redrive }) => redrive?.queue === name);
    return { queueUrls, NextToken };
  },
  ListMessageMoveTasks(input, request) {
    const { name } = queueAt(input, 'SourceArn', request);
    const moves = request.broker.moves.filter((move) => nameIn(move['SourceArn'] as string) === name);
    return { Results: moves.reverse().slice(0, optionalInteger(input, 'MaxResults', 1, 10) ?? 1) };
  },
  CancelMessageMoveTask() {
    throw sqsError('ResourceNotFoundException', 'Task does not exist or is not running.', 404);
  },
  ListQueueTags(input, request) {
    const { tags } = queueOf(input, request);
    return { Tags: tags.size === 0 ? undefined : Object.fromEntries(tags) };
  },
  TagQueue: changing(({ tags }, input) => {
    const given = textsIn(input, 'Tags');
    if (given.size === 0) throw missing('Tags');
    for (const [key, value] of given) tags.set(key, value);
  }),
  UntagQueue: changing(({ tags }, input) => namesIn(input, 'TagKeys').forEach((key) => tags.delete(key))),
  SetQueueAttributes: changing((queue, input, { broker, env }) => {
    broker.configure(queue, textsIn(input, 'Attributes'));
    queue.modified = env.now();
  }),
  PurgeQueue: changing((queue, _input, { env, noteRare }) => {
    if (env.now() < queue.purgedAt + COOL_DOWN)
      throw sqsError(
        'PurgeQueueInProgress',
        `Only one PurgeQueue operation on ${queue.name} is allowed every 60 seconds.`,
        403,
      );
    if (!env.occurs('slowPurge')) return queue.purge(env.now());
    const seconds = Math.ceil((env.host.random() * COOL_DOWN) / SECOND);
    queue.purgeSlowly(env.now(), seconds * SECOND);
    noteRare(`the purge takes ${seconds} s`);
  }),
  DeleteQueue: changing((queue, _input, { broker, env }) => {
    broker.queues.delete(queue.name);
    broker.deletedAt.set(queue.name, env.now());
    queue.wake();
  }),
  // Every request is allowed, so permissions have no effect.
  AddPermission: changing(() => undefined),
  RemovePermission: changing(() => undefined),
};
