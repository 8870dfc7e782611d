/**
 * The format of the file system on the simulated disk. Each inode has a log of its data and attributes. Each change to
 * the directories is a log of its own, so that it can be synced alone.
 */
import type { Inode } from './inode.ts';

/** An entry, as the key of its directory and its name. */
export type Place = readonly [directory: string, name: string];

/** Creates, links, moves or unlinks an inode, atomically. */
export interface EntryRecord {
  /** Increases with each change. An inode's number is the id of the change that created it. */
  readonly id: number;
  /** The changes that were not durable at the time, and without which this one cannot survive a crash. */
  readonly after: readonly number[];
  readonly time: number;
  readonly key: string;
  readonly mode: number;
  /** The target of a symbolic link. A leading NUL stands for the program's folder. */
  readonly target: string;
  readonly from: Place | null;
  readonly to: Place | null;
}

export type Attributes = Partial<Pick<Inode, 'mode' | 'uid' | 'gid' | 'atime' | 'mtime'>>;

/** `data` is latin1 text and lies within one page. */
export type InodeRecord = { readonly time: number } & (
  | { readonly at: number; readonly data: string }
  | { readonly size: number; readonly reserves?: readonly [at: number, length: number] }
  | { readonly attributes: Attributes }
);

export const ENTRY_LOG = 'entry ';
export const INODE_LOG = 'inode ';

export const keyOfNumber = (number: number): string => `#${number}`;

/** Returns undefined for an inode of the image. */
export const numberOfKey = (key: string): number | undefined => (key[0] === '#' ? Number(key.slice(1)) : undefined);

export function applyRecord(node: Inode, record: InodeRecord): void {
  node.ctime = record.time;
  if ('attributes' in record) return void Object.assign(node, record.attributes);
  node.mtime = record.time;
  if ('data' in record) return node.content.write(Buffer.from(record.data, 'latin1'), record.at);
  node.content.truncate(record.size);
  if (record.reserves !== undefined) node.content.reserve(...record.reserves);
}
