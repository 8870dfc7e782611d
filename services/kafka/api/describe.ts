/** Turns requests and responses into text for reports. */
import { recordsOf, splitBatches, type Batch } from '../protocol/batch.ts';
import { MalformedMessage } from '../protocol/bytes.ts';
import type { Type } from '../protocol/schema.ts';

const MAX_ITEMS = 20;
const MAX_VALUE = 200;
/** Limits, tuning and credentials. */
const HIDDEN = /Ms$|Bytes$|^(apis|protocols|token|logStart|lastStable|session(Id|Epoch)|clusterId|brokers|mayCreate)$/;

type Value = Readonly<Record<string, unknown>>;

const listed = <T>(items: readonly T[], textOf: (item: T) => string): string =>
  items.slice(0, MAX_ITEMS).map(textOf).join(', ') + (items.length > MAX_ITEMS ? ', …' : '');

function batchText(batch: Batch): string {
  const textOf = (bytes: Buffer | null): string =>
    bytes?.toString('utf8', 0, MAX_VALUE).replace(/\p{Cc}/gu, '·') ?? 'null';
  if (batch.isControl) return 'a transaction marker';
  const records = recordsOf(batch);
  if (records === undefined) return `${batch.count} in ${batch.codec}`;
  const text = listed(records, ({ key, value }) => (key === null ? textOf(value) : `${textOf(key)}: ${textOf(value)}`));
  return batch.producerId < 0 ? text : `${text} (producer ${batch.producerId}, sequence ${batch.sequence})`;
}

function recordsText(bytes: Buffer): string {
  try {
    return listed(splitBatches(bytes), batchText);
  } catch (error) {
    if (error instanceof MalformedMessage) return 'malformed';
    throw error;
  }
}

function fieldText(name: string, type: Type, value: unknown): string {
  const isDefault = value === type.fallback && (value !== 0 || !/^(acks|offset|index)$/.test(name));
  if (value === undefined || value === null || isDefault || HIDDEN.test(name)) return '';
  if (type.kind === 'error' || name === 'name') return String(value);
  if (name === 'index') return `#${value}`;
  if (name === 'acks' && value === -1) return 'acks=all';
  if (type.kind === 'uuid' || (type.kind === 'bytes' && name !== 'records')) return '';
  const { item } = type;
  if (type.kind !== 'bytes' && item === undefined) return `${name}=${value}`;
  const content =
    item === undefined
      ? recordsText(value as Buffer)
      : listed(value as readonly unknown[], (one) => (item.fields ? describe(item, one) : String(one)));
  if (content === '') return '';
  return name === 'topics' || name === 'partitions' ? `[${content}]` : `${name}=[${content}]`;
}

/** Leaves out the fields that have their default values: `acks=all [orders [#0 records=[17: paid]]]`. */
export const describe = ({ fields = [] }: Type, message: unknown): string =>
  fields
    .map(([name, type]) => fieldText(name, type, (message as Value)[name]))
    .filter((text) => text !== '')
    .join(' ');

/** Whether any part of a response has an error. The errors that are steps of a rebalance do not count. */
export const hasError = (response: unknown): boolean =>
  Object.entries(response as Value).some(([name, value]) =>
    name === 'error'
      ? !['NONE', 'MEMBER_ID_REQUIRED', 'REBALANCE_IN_PROGRESS', undefined].includes(value as string)
      : Array.isArray(value) && value.some((item) => typeof item === 'object' && hasError(item)),
  );
