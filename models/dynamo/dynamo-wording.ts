/** The vocabulary of a leaderless store, and the phrases of its sentences. */
import { copyOf, instantText, type Micros } from '../../sim/index.ts';
import { isObject } from '../../sim/base/objects.ts';
import { formatValue } from '../base/sentences.ts';
import type { DynamoSettings } from './dynamo-settings.ts';

export const DYNAMO_VOCABULARY = {
  activities: ['holding hints'],
  hidden: ['written', 'synced', 'unsynced', 'actors', 'requests', 'record', 'readLatencies'],
  messages: {
    store: 'replica write[ of {key}]',
    fetch: 'replica read[ of {key}]',
    coordinate: 'write[ of {key}]',
    load: 'batch of keys',
    roots: 'anti-entropy request',
    hashes: 'anti-entropy request',
    leaves: 'anti-entropy request',
    gossip: 'gossip message',
  },
};

/** Formats a value without the timestamp that a component's write adds to it. */
export const formatWritten = (value: unknown): string =>
  formatValue(isObject(value) && 'at' in value && 'value' in value ? value.value : value);

/** Formats the value of a cell, or all of its siblings. */
export const formatCell = (cell: unknown, { versioning }: DynamoSettings): string =>
  versioning.read(copyOf(cell)).values.map(formatWritten).join(' and ') || 'nothing';

/** Formats the effect on a cell of a write with the timestamp `at`. A write that loses shows both timestamps. */
export function formatOutcome(before: unknown, after: unknown, at: Micros, settings: DynamoSettings): string {
  const value = formatCell(after, settings);
  if (settings.versioning.compare(copyOf(before), copyOf(after)) !== 'equal') return `and now has ${value}`;
  const keptAt = isObject(after) && 'at' in after ? after.at : undefined;
  return typeof keptAt === 'number' && keptAt > at
    ? `but keeps ${value}, whose timestamp is later (${instantText(keptAt)} > ${instantText(at)})`
    : `and keeps ${value}`;
}
