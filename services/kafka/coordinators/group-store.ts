/** The contents of one partition of `__consumer_offsets`. */
import { markerIn, type Batch } from '../protocol/batch.ts';
import { entriesOf } from './journal.ts';

export interface CommittedOffset {
  readonly kind: 'offset';
  readonly group: string;
  readonly topic: string;
  /** The offsets of a deleted topic do not apply to a new one with the same name. */
  readonly topicId: string;
  readonly index: number;
  readonly offset: number;
  readonly epoch: number;
  readonly metadata: string;
}

/** A member of a group. Bytes are in base64. */
export interface MemberRecord {
  memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  sessionTimeoutMs: number;
  rebalanceTimeoutMs: number;
  protocols: readonly { readonly name: string; readonly metadata: string }[];
  assignment: string;
}

export interface GroupRecord {
  readonly kind: 'group';
  readonly group: string;
  readonly generation: number;
  readonly protocolType: string;
  readonly protocol: string;
  readonly leader: string;
  readonly members: readonly MemberRecord[];
}

export type GroupEntry = CommittedOffset | GroupRecord | { readonly kind: 'deletion'; readonly group: string };

/** An offset with its position in the log. The later of two commits wins, even if its transaction ends first. */
type Positioned = CommittedOffset & { readonly position: number };

export class GroupStore {
  readonly groups = new Map<string, GroupRecord>();
  /** By group, and then by topic and partition. */
  readonly offsets = new Map<string, Map<string, Positioned>>();
  /** The offsets of open transactions, by producer id. */
  readonly pending = new Map<number, Positioned[]>();

  apply(batch: Batch): void {
    const { producerId, offset: position } = batch;
    if (batch.isControl) return this.endTransaction(producerId, markerIn(batch).isCommit);
    for (const entry of entriesOf<GroupEntry>(batch)) {
      if (entry.kind === 'group') this.groups.set(entry.group, entry);
      else if (entry.kind === 'deletion') for (const map of [this.groups, this.offsets]) map.delete(entry.group);
      else if (!batch.isTransactional) this.put({ ...entry, position });
      else
        this.pending
          .set(producerId, this.pending.get(producerId) ?? [])
          .get(producerId)
          ?.push({ ...entry, position });
    }
  }

  endTransaction(producerId: number, isCommit: boolean): void {
    if (isCommit) for (const offset of this.pending.get(producerId) ?? []) this.put(offset);
    this.pending.delete(producerId);
  }

  offsetOf(group: string, topicId: string | undefined, index: number): CommittedOffset | undefined {
    return this.offsets.get(group)?.get(`${topicId} ${index}`);
  }

  private put(entry: Positioned): void {
    const offsets = this.offsets.get(entry.group) ?? new Map<string, Positioned>();
    const key = `${entry.topicId} ${entry.index}`;
    if ((offsets.get(key)?.position ?? -1) <= entry.position) this.offsets.set(entry.group, offsets.set(key, entry));
  }
}
