/** The attributes of a queue that clients can set. */
import { wordList } from '../../../sim/base/word-list.ts';
import type { AwsError } from '../http/api.ts';
import { sqsError } from './errors.ts';

export type Attributes = ReadonlyMap<string, string>;

export const MAX_MESSAGE_BYTES = 1_048_576;
export const MAX_RECEIVE_COUNT = 1_000;

/** The least value, the greatest value and the default. */
export const RANGES = {
  DelaySeconds: [0, 900, 0],
  MaximumMessageSize: [1_024, MAX_MESSAGE_BYTES, MAX_MESSAGE_BYTES],
  MessageRetentionPeriod: [60, 1_209_600, 345_600],
  ReceiveMessageWaitTimeSeconds: [0, 20, 0],
  VisibilityTimeout: [0, 43_200, 30],
} as const;

/** The values of the attributes that only FIFO queues have. The first is the default. */
const FIFO: ReadonlyMap<string, readonly string[]> = new Map([
  ['FifoQueue', ['true']],
  ['ContentBasedDeduplication', ['false', 'true']],
  ['DeduplicationScope', ['queue', 'messageGroup']],
  ['FifoThroughputLimit', ['perQueue', 'perMessageGroupId']],
]);

/** An empty value removes one of these. */
const OPTIONAL: readonly string[] = wordList(`
  Policy RedrivePolicy RedriveAllowPolicy KmsMasterKeyId KmsDataKeyReusePeriodSeconds SqsManagedSseEnabled
`);

export const isQueueName = (name: string): boolean => name.length <= 80 && /^[\w-]+(\.fifo)?$/.test(name);

export const isFifo = (name: string): boolean => name.endsWith('.fifo');

export const isAttribute = (name: string): boolean =>
  Object.hasOwn(RANGES, name) || FIFO.has(name) || OPTIONAL.includes(name);

export const unknownAttribute = (name: string): AwsError =>
  sqsError('InvalidAttributeName', `Unknown Attribute ${name}.`);

export const defaultAttributes = (queue: string): Map<string, string> =>
  new Map([
    ...Object.entries(RANGES).map(([name, range]) => [name, String(range[2])] as const),
    ...(isFifo(queue) ? [...FIFO].map(([name, values]) => [name, values[0] as string] as const) : []),
    ['SqsManagedSseEnabled', 'true'],
  ]);

/** Validates one attribute of a queue, and returns its value in canonical form. */
export function attributeValue(queue: string, name: string, given: string): string {
  const choices = FIFO.get(name);
  if (!isAttribute(name) || (choices !== undefined && !isFifo(queue))) throw unknownAttribute(name);
  const value = /^(true|false)$/i.test(given) ? given.toLowerCase() : given;
  const range = (RANGES as Partial<Record<string, readonly [number, number, number]>>)[name];
  const isInRange =
    range === undefined || (/^\d+$/.test(value) && Number(value) >= range[0] && Number(value) <= range[1]);
  if (!isInRange || choices?.includes(value) === false)
    throw sqsError('InvalidAttributeValue', `Invalid value for the parameter ${name}.`);
  return range === undefined ? value : String(Number(value));
}
