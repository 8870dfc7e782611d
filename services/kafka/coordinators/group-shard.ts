/** The groups of one partition of `__consumer_offsets`, while this broker leads it. */
import type { ErrorName } from '../protocol/errors.ts';
import { GroupStore, type GroupEntry } from './group-store.ts';
import { Group } from './group.ts';
import type { Journal } from './journal.ts';

export class GroupShard {
  readonly journal: Journal<GroupEntry>;
  private readonly initialDelay: number;
  private readonly replayed = new GroupStore();
  private readonly groups = new Map<string, Group>();

  constructor(journal: Journal<GroupEntry>, initialDelay: number) {
    this.journal = journal;
    this.initialDelay = initialDelay;
    for (const [id, record] of this.store.groups) this.groups.set(id, new Group(id, journal, initialDelay, record));
  }

  get store(): GroupStore {
    for (const batch of this.journal.unread()) this.replayed.apply(batch);
    return this.replayed;
  }

  /** A group that only has offsets exists too. */
  find(id: string): Group | undefined {
    return this.groups.get(id) ?? (this.store.offsets.has(id) ? this.open(id) : undefined);
  }

  open(id: string): Group {
    const group = this.groups.get(id) ?? new Group(id, this.journal, this.initialDelay);
    this.groups.set(id, group);
    return group;
  }

  list(): Group[] {
    for (const id of this.store.offsets.keys()) this.open(id);
    return [...this.groups.values()];
  }

  async delete(id: string): Promise<ErrorName> {
    const group = this.find(id);
    if (group?.state !== 'Empty') return group === undefined ? 'GROUP_ID_NOT_FOUND' : 'NON_EMPTY_GROUP';
    const error = this.journal.append([{ kind: 'deletion', group: id }]);
    if (error !== 'NONE') return error;
    this.groups.delete(id);
    return this.journal.commit();
  }

  unload(): void {
    for (const group of this.groups.values()) group.unload();
  }
}
