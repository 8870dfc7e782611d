/** Records which keys serve as queues and locks, also inside scripts and transactions, and across restarts and failovers. */
import type { Hold, KeyActivity, KeyLock } from '../../../programs/hosting/key-activity.ts';
import type { Call } from '../core/call.ts';
import { ADDS, keysOf } from '../core/command.ts';
import type { RedisServer } from '../core/server.ts';
import { matchesGlob } from '../protocol/glob.ts';

/** Each table keeps at least this many of its most recently used entries. */
const MAX_ENTRIES = 1_000;
/** A key counts as a lock after this many releases. */
const MIN_RELEASES = 3;

const TAKES = /^([ps]?subscribe|b?([lr]pop|[lz]mpop|zpopm(in|ax))|zrem|xread(group)?)$/;
const MOVES = /^b?(rpoplpush|lmove)$/;

interface Use {
  readonly client: string;
  /** A number is the index of a database. */
  readonly space: number | 'channel' | 'pattern';
  readonly name: string;
  readonly at: number;
}

interface Candidate {
  readonly db: number;
  readonly key: string;
  releases: number;
  longestHold: number;
  /** Whether a client has deleted another's key, as with a marker of a pending job, or a sweep of stale locks. */
  isShared: boolean;
  hold?: Hold | undefined;
}

function remember<T>(table: Map<string, T>, id: string, entry: T): void {
  table.delete(id);
  table.set(id, entry);
  if (table.size >= 2 * MAX_ENTRIES) for (const old of [...table.keys()].slice(0, MAX_ENTRIES)) table.delete(old);
}

const feeds = (added: Use, { space, name }: Use): boolean =>
  space === 'pattern'
    ? added.space === 'channel' && matchesGlob(name, added.name)
    : added.space === space && added.name === name;

const isExclusive = ({ command: { name }, words }: Call): boolean =>
  name === 'setnx' || (name === 'set' && words.some((word, i) => i > 2 && /^nx$/i.test(word)));

export class KeyObserver {
  private readonly added = new Map<string, Use>();
  private readonly taken = new Map<string, Use>();
  private readonly candidates = new Map<string, Candidate>();

  observe(server: RedisServer, now: () => number): KeyActivity {
    server.hooks.invoked.push((call) => {
      const client = server.caller?.kind === 'normal' ? server.caller.socket?.remoteAddress : undefined;
      if (client === undefined) return;
      this.recordQueues(call, client.replace('::ffff:', ''), now());
      this.recordLocks(call, client.replace('::ffff:', ''), now());
    });
    return {
      locks: () => (server.isReplica ? [] : this.locksOn(server)),
      producersFor: (consumer, since) => {
        const sources = [...this.taken.values()].filter(({ client }) => client === consumer);
        return [...this.added.values()]
          .filter((one) => one.at > since && sources.some((source) => feeds(one, source)))
          .map(({ client }) => client);
      },
    };
  }

  private recordQueues({ command, words, db, hasChanged }: Call, client: string, at: number): void {
    const record = (table: Map<string, Use>, space: Use['space'], names: readonly string[]): void => {
      for (const name of names) remember(table, `${client} ${space} ${name}`, { client, space, name, at });
    };
    if (ADDS.test(command.name)) {
      if (command.name.endsWith('publish')) record(this.added, 'channel', words.slice(1, 2));
      else if (hasChanged) record(this.added, db.index, words.slice(1, 2));
    } else if (TAKES.test(command.name)) {
      if (!command.name.endsWith('subscribe')) record(this.taken, db.index, keysOf(command, words));
      else record(this.taken, command.name === 'psubscribe' ? 'pattern' : 'channel', words.slice(1));
    } else if (MOVES.test(command.name)) {
      record(this.taken, db.index, words.slice(1, 2));
      if (hasChanged) record(this.added, db.index, words.slice(2, 3));
    }
  }

  private recordLocks(call: Call, client: string, at: number): void {
    if (isExclusive(call)) return this.recordAttempt(call, client, at);
    // The commands of a script are recorded one by one.
    if (this.candidates.size === 0 || /^(eval|fcall)/.test(call.command.name)) return;
    for (const key of keysOf(call.command, call.words)) {
      const lock = this.candidates.get(`${call.db.index} ${key}`);
      if (lock?.hold === undefined) continue;
      const { hold } = lock;
      if (call.db.keys.has(key)) hold.isInspected ||= call.hasChanged || hold.rejectedAt > 0;
      else if (call.hasChanged) {
        lock.releases++;
        lock.isShared ||= hold.client !== client;
        lock.longestHold = Math.max(lock.longestHold, at - hold.since);
        lock.hold = undefined;
      }
    }
  }

  private recordAttempt({ words, db: { index: db }, hasChanged }: Call, client: string, at: number): void {
    const key = words[1] as string;
    const id = `${db} ${key}`;
    const lock: Candidate = this.candidates.get(id) ?? { db, key, releases: 0, longestHold: 0, isShared: false };
    remember(this.candidates, id, lock);
    if (hasChanged || lock.hold === undefined)
      lock.hold = { client: hasChanged ? client : undefined, since: at, rejectedAt: 0, isInspected: false };
    if (hasChanged) return;
    lock.hold.rejectedAt = at;
    lock.hold.isInspected ||= words.slice(3).some((word) => /^get$/i.test(word));
  }

  private locksOn({ databases }: RedisServer): readonly KeyLock[] {
    return [...this.candidates.values()]
      .filter(({ releases, isShared }) => releases >= MIN_RELEASES && !isShared)
      .map(({ db, key, longestHold, hold }) => {
        const isPermanent = databases[db]?.keys.has(key) && databases[db].expiries.get(key) === undefined;
        return { key, longestHold, hold: isPermanent ? hold : undefined };
      });
  }
}
