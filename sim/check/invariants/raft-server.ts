/** A copy of a Raft server's state, as of its last event. */
import { TrackedLog, type LogTrie } from './log-trie.ts';
import type { RaftRole, RaftView } from './raft-view.ts';

export class RaftServer {
  readonly id: string;
  readonly log: TrackedLog;
  life: number;
  term = 0;
  role: RaftRole = 'follower';
  votedFor: string | null = null;
  commitIndex = 0;
  appliedIndex = 0;
  /** The term, vote and log index that would survive a crash. */
  durableTerm = 0;
  durableVote: string | null = null;
  durableIndex = 0;
  /** False until the server's first event. */
  isKnown = false;

  constructor(id: string, life: number, book: LogTrie) {
    this.id = id;
    this.life = life;
    this.log = new TrackedLog(book, id);
  }

  remember(now: RaftView, life: number): void {
    this.isKnown = true;
    this.life = life;
    this.term = now.term;
    this.role = now.role;
    this.votedFor = now.votedFor;
    this.commitIndex = now.commitIndex;
    this.appliedIndex = now.appliedIndex;
    const { durable = now } = now;
    this.durableTerm = durable.term;
    this.durableVote = durable.votedFor;
    this.durableIndex = durableIndexOf(now);
  }
}

/** Returns the highest log index that is on the server's disk. Entries in a snapshot count as durable. */
export const durableIndexOf = ({ durable, log, snapshotIndex }: RaftView): number =>
  Math.max(snapshotIndex, durable === undefined ? log.lastIndex : Math.min(durable.lastIndex, log.lastIndex));
