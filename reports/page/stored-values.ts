/** Lists what the user's nodes have written to their storage, from the rows of a trace. */
import type { PageTrace } from '../packing/trace-columns.ts';

export interface StoredValue {
  readonly key: string;
  readonly text: string;
  readonly row: number;
  /** Empty once the write is durable. */
  risk: '' | 'not synced yet' | 'not synced before a crash' | 'its fsync failed';
}

interface Change {
  readonly op?: string;
  readonly key?: string;
  readonly value?: unknown;
  readonly length?: number;
  readonly isDurable?: boolean;
}

function textOf({ op, value, length }: Change): string {
  if (op === 'delete' || op === 'remove') return 'deleted';
  if (op === 'truncate') return `truncated to ${length}`;
  return `${op === 'append' ? 'appended ' : ''}${JSON.stringify(value)}`;
}

/** Returns the last write of each key or file of a node up to `last`, in the order of writing. */
export function storedValues(
  { kinds, strings, kind, node, label, detail }: PageTrace,
  index: number,
  last: number,
): StoredValue[] {
  const values = new Map<string, StoredValue>();
  let unsynced: StoredValue[] = [];
  for (let row = 1; row <= last; row++) {
    if (node[row - 1] !== index) continue;
    const type = kinds[kind[row - 1] as number];
    const text = detail.get(row);
    if (type === 'sync' || type === 'crash') {
      for (const value of unsynced)
        value.risk = type === 'crash' ? 'not synced before a crash' : text ? 'its fsync failed' : '';
      unsynced = [];
    }
    if (type !== 'write' || text === undefined) continue;
    const record = (JSON.parse(text) ?? {}) as Change;
    for (const change of record.op === 'batch' && Array.isArray(record.value) ? (record.value as Change[]) : [record]) {
      const key = change.key ?? strings[label[row - 1] as number] ?? '';
      const value: StoredValue = { key, text: textOf(change), row, risk: record.isDurable ? '' : 'not synced yet' };
      values.delete(key);
      values.set(key, value);
      if (!record.isDurable) unsynced.push(value);
    }
  }
  return [...values.values()];
}
