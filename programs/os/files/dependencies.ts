/**
 * Tracks the directory changes that are not durable yet, and which of them depend on which.
 *
 * A change depends on the earlier changes to the same name or inode, on the creation of its directories and, if it
 * removes a directory, on the changes that emptied it. Moves of directories keep their order, which rules out cycles.
 * Any set of changes that includes its dependencies gives a consistent tree, as after a journal replay.
 */
import { Type, TYPE_BITS } from './inode.ts';
import { numberOfKey, type EntryRecord } from './records.ts';

type Change = Omit<EntryRecord, 'after'>;

const directoriesOf = ({ from, to }: Change): readonly string[] =>
  [from, to].flatMap((place) => (place === null ? [] : [place[0]]));

function resourcesOf({ key, mode, from, to }: Change): readonly string[] {
  const names = [from, to].flatMap((place) => (place === null ? [] : [`${place[0]}\0${place[1]}`]));
  const movesDirectory = names.length === 2 && (mode & TYPE_BITS) === Type.directory;
  return [key, ...names, ...(movesDirectory ? ['\0moves'] : [])];
}

export class Dependencies {
  private readonly unsynced = new Map<number, EntryRecord>();
  /** The latest unsynced change to each name and inode. */
  private readonly latest = new Map<string, number>();
  private readonly byDirectory = new Map<string, Set<number>>();

  /** Returns the changes that `change` depends on. `removed` is the key of an inode that loses a link by it. */
  of(change: Change, removed: string | undefined): readonly number[] {
    const ids = [
      ...resourcesOf(change).map((resource) => this.latest.get(resource)),
      ...directoriesOf(change).map(numberOfKey),
      ...((removed === undefined ? undefined : this.byDirectory.get(removed)) ?? []),
    ];
    return [...new Set(ids)].filter((id): id is number => id !== undefined && this.unsynced.has(id));
  }

  add(record: EntryRecord): void {
    this.unsynced.set(record.id, record);
    for (const resource of resourcesOf(record)) this.latest.set(resource, record.id);
    for (const key of directoriesOf(record))
      this.byDirectory.set(key, (this.byDirectory.get(key) ?? new Set<number>()).add(record.id));
  }

  /** Returns the changes that an fsync of an inode covers: its creation, its entries, and their dependencies. */
  coveredBy(key: string): readonly number[] {
    const ids = new Set([numberOfKey(key) ?? 0, ...(this.byDirectory.get(key) ?? [])]);
    // The loop also visits the ids that it adds.
    for (const id of ids) for (const earlier of this.unsynced.get(id)?.after ?? []) ids.add(earlier);
    return [...ids].filter((id) => this.unsynced.has(id));
  }

  markDurable(ids: readonly number[]): void {
    for (const id of ids) {
      const record = this.unsynced.get(id);
      if (record === undefined) continue;
      this.unsynced.delete(id);
      for (const resource of resourcesOf(record)) if (this.latest.get(resource) === id) this.latest.delete(resource);
      for (const key of directoriesOf(record)) this.byDirectory.get(key)?.delete(id);
    }
  }
}
