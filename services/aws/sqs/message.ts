/** The content of a message: its validation, its size and its digests. */
import { AwsError, md5 } from '../http/api.ts';
import { sqsError } from './errors.ts';
import { optionalText, recordIn, requiredText, type Input } from './input.ts';

const MAX_ATTRIBUTES = 10;
const NOT_ALLOWED = /[^\t\n\r -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/u;

export type MessageAttribute = {
  readonly DataType: string;
  readonly StringValue?: string;
  /** In Base64. */
  readonly BinaryValue?: string;
};

/** Sorted by name. */
export type MessageAttributes = readonly (readonly [name: string, value: MessageAttribute])[];

export interface MessageContent {
  readonly body: string;
  readonly attributes: MessageAttributes;
  readonly systemAttributes: MessageAttributes;
  readonly groupId?: string | undefined;
  readonly deduplicationId?: string | undefined;
}

const bytesOf = ({ StringValue, BinaryValue = '' }: MessageAttribute): Buffer =>
  StringValue === undefined ? Buffer.from(BinaryValue, 'base64') : Buffer.from(StringValue);

function attributeFrom(name: string, given: Input): MessageAttribute {
  const reject = (why: string): Error =>
    sqsError('InvalidParameterValue', `Message (user) attribute '${name}' ${why}.`);
  if (!/^[\w.-]{1,256}$/.test(name) || /^(aws\.|amazon\.|\.)|\.\.|\.$/i.test(name)) throw reject('has an invalid name');
  const DataType = optionalText(given, 'DataType') ?? '';
  const type = /^(String|Number|Binary)(\.|$)/.exec(DataType)?.[1];
  if (type === undefined) throw reject('must have a type with the prefix Binary, Number or String');
  const field = type === 'Binary' ? 'BinaryValue' : 'StringValue';
  const value = optionalText(given, field);
  if (!value) throw reject(`must contain a non-empty value of type '${type}'`);
  if (NOT_ALLOWED.test(value)) throw reject('contains invalid characters');
  if (type === 'Number' && !/^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(value)) throw reject('is not a number');
  return { DataType, [field]: value };
}

function attributesIn(input: Input, field: string): MessageAttributes {
  const given = recordIn(input, field);
  const names = Object.keys(given).sort();
  if (names.length > MAX_ATTRIBUTES)
    throw sqsError(
      'InvalidParameterValue',
      `Number of message attributes [${names.length}] exceeds the allowed maximum [10].`,
    );
  return names.map((name) => [name, attributeFrom(name, recordIn(given, name))]);
}

export const isMessageBody = (body: unknown): boolean =>
  typeof body === 'string' && body !== '' && !NOT_ALLOWED.test(body);

export function contentFrom(input: Input): MessageContent {
  const body = requiredText(input, 'MessageBody');
  if (!isMessageBody(body)) throw sqsError('InvalidMessageContents', 'Invalid characters found in the message body.');
  const attributes = attributesIn(input, 'MessageAttributes');
  return { body, attributes, systemAttributes: attributesIn(input, 'MessageSystemAttributes') };
}

export const sizeOf = ({ body, attributes }: MessageContent): number =>
  attributes.reduce(
    (size, [name, value]) => size + name.length + value.DataType.length + bytesOf(value).length,
    Buffer.byteLength(body),
  );

/** Returns the size of a batch entry. Of an invalid one, which fails on its own, only the body counts. */
export function entrySizeOf(entry: Input): number {
  try {
    return sizeOf(contentFrom(entry));
  } catch (error) {
    if (error instanceof AwsError) return bodySizeOf(entry);
    throw error;
  }
}

export const bodySizeOf = (entry: Input): number => Buffer.byteLength(optionalText(entry, 'MessageBody') ?? '');

function withLength(bytes: Buffer): readonly Buffer[] {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return [length, bytes];
}

/** Returns the MD5 digest that SQS defines for attributes, or undefined if there are none. */
export function digestOf(attributes: MessageAttributes): string | undefined {
  const parts = attributes.flatMap(([name, value]) => [
    ...withLength(Buffer.from(name)),
    ...withLength(Buffer.from(value.DataType)),
    Buffer.of(value.StringValue === undefined ? 2 : 1),
    ...withLength(bytesOf(value)),
  ]);
  return parts.length === 0 ? undefined : md5(Buffer.concat(parts));
}
