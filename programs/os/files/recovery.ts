/**
 * Rebuilds the files from the records that survived a crash.
 *
 * Metadata has checksums, so a damaged record is ignored. Data has none: a torn write keeps its first bytes, bit rot
 * flips a bit, and a lost write leaves the old bytes or a hole. The damage depends only on the record, so it is the same
 * after every reboot.
 */
import type { Image } from './image.ts';
import { Directory, newInode, relink, type Entry, type Inode } from './inode.ts';
import { hashOf } from './names.ts';
import {
  applyRecord,
  ENTRY_LOG,
  INODE_LOG,
  numberOfKey,
  type EntryRecord,
  type InodeRecord,
  type Place,
} from './records.ts';
import type { Device, StoredRecord } from './storage.ts';

export interface Recovered {
  /** The directory changes that have been applied, in order. */
  readonly changes: readonly EntryRecord[];
  /** The inodes that differ from the image. */
  readonly changed: ReadonlySet<Inode>;
  /** The files whose contents include a torn or corrupt write. */
  readonly damaged: ReadonlyMap<Inode, StoredRecord['condition']>;
  /** No record mentions a higher id. */
  readonly lastId: number;
}

/** `touched` is called with each entry that no longer shows what the image has. */
export function recover(device: Device, image: Image, touched: (entry: Entry) => void): Recovered {
  const records: EntryRecord[] = [];
  const logs = new Map<string, readonly StoredRecord[]>();
  let lastId = 0;
  for (const [file, stored] of device.scan()) {
    if (file.startsWith(INODE_LOG)) logs.set(file.slice(INODE_LOG.length), stored);
    else if (file.startsWith(ENTRY_LOG)) {
      lastId = Math.max(lastId, Number(file.slice(ENTRY_LOG.length)));
      if (stored[0]?.condition === 'intact') records.push(stored[0].value as EntryRecord);
    }
  }
  const { changes, inodes } = replay(records, image, touched);
  const changed = new Set(inodes.values());
  const damaged = new Map<Inode, StoredRecord['condition']>();
  for (const [key, log] of logs) {
    const number = numberOfKey(key);
    lastId = Math.max(lastId, number ?? 0);
    const node = number === undefined ? image.find(key) : inodes.get(key);
    if (node === undefined) continue;
    changed.add(node);
    if (!(node instanceof Directory)) node.links.forEach(touched);
    for (const stored of log) {
      const record = readable(stored);
      if (record === undefined) continue;
      if ('size' in record && record.size === 0) damaged.delete(node);
      applyRecord(node, record);
      if (stored.condition !== 'intact') damaged.set(node, stored.condition);
    }
  }
  return { changes, changed, damaged, lastId };
}

function replay(
  records: EntryRecord[],
  image: Image,
  touched: (entry: Entry) => void,
): { readonly changes: readonly EntryRecord[]; readonly inodes: ReadonlyMap<string, Inode> } {
  const inodes = new Map<string, Inode>();
  const applied = new Map<number, EntryRecord>();
  const entryAt = (place: Place | null): Entry | undefined => {
    if (place === null) return undefined;
    const [key, name] = place;
    const parent = numberOfKey(key) === undefined ? image.find(key) : inodes.get(key);
    return parent instanceof Directory ? { parent, name } : undefined;
  };
  for (const record of records.sort((a, b) => a.id - b.id)) {
    if (!record.after.every((id) => applied.has(id))) continue;
    const node = inodes.get(record.key) ?? inodeOf(record, image);
    if (node === undefined) continue;
    inodes.set(record.key, node);
    const to = entryAt(record.to);
    // After lost writes or bit rot, a directory may be elsewhere than the record expects. It must keep a single name.
    if (to?.parent.isInside(node)) continue;
    const from = node instanceof Directory ? node.links[0] : entryAt(record.from);
    for (const entry of [from, to]) if (entry !== undefined) touched(entry);
    relink(node, from, to, record.time);
    applied.set(record.id, record);
  }
  return { changes: [...applied.values()], inodes };
}

function inodeOf({ key, mode, time, target }: EntryRecord, image: Image): Inode | undefined {
  const number = numberOfKey(key);
  if (number === undefined) return image.find(key);
  const node = newInode(key, number, mode, time);
  node.target = target.startsWith('\0') ? image.home + target.slice(1) : target;
  return node;
}

function readable({ value, condition }: StoredRecord): InodeRecord | undefined {
  const record = value as InodeRecord;
  if (condition === 'intact') return record;
  if (!('data' in record)) return undefined;
  const { data, at, time } = record;
  const hash = hashOf(`${time} ${at} ${data}`) >>> 4;
  const place = hash % data.length;
  if (condition === 'torn') return { ...record, data: data.slice(0, place) };
  const flipped = String.fromCharCode(data.charCodeAt(place) ^ (1 << ((hash >>> 16) % 8)));
  return { ...record, data: data.slice(0, place) + flipped + data.slice(place + 1) };
}
