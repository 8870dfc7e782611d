/** Enforces `maxmemory` with Redis' approximated LRU and LFU: it samples keys, and keeps the best candidates in a pool. */
import type { Database, Entry } from './database.ts';
import type { RedisServer } from './server.ts';

export const INITIAL_FREQUENCY = 5;
/** About what an empty Redis uses. */
const BASE_MEMORY = 900_000;
const EXPIRY_MEMORY = 32;
const POOL_SIZE = 16;

interface Candidate {
  readonly db: Database;
  readonly key: string;
  /** The candidate with the highest priority is evicted first. */
  readonly priority: number;
}

export class Eviction {
  private readonly server: RedisServer;
  private pool: Candidate[] = [];

  constructor(server: RedisServer) {
    this.server = server;
  }

  get usedMemory(): number {
    return this.server.databases.reduce((sum, db) => sum + db.memory + EXPIRY_MEMORY * db.expiries.size, BASE_MEMORY);
  }

  get isLfu(): boolean {
    return this.server.config.get('maxmemory-policy').endsWith('lfu');
  }

  /** Redis' LRU clock has a resolution of one second. */
  idleSeconds({ accessedAt }: Entry): number {
    return Math.max(0, Math.floor(this.server.now / 1_000) - Math.floor(accessedAt / 1_000));
  }

  frequencyOf({ accessedAt, frequency }: Entry): number {
    const decay = this.server.config.number('lfu-decay-time');
    const minutes = Math.max(0, Math.floor(this.server.now / 60_000) - Math.floor(accessedAt / 60_000));
    return Math.max(0, frequency - (decay === 0 ? 0 : Math.floor(minutes / decay)));
  }

  touch(entry: Entry): void {
    const { config, host, now } = this.server;
    if (this.isLfu) {
      const frequency = this.frequencyOf(entry);
      const odds = Math.max(0, frequency - INITIAL_FREQUENCY) * config.number('lfu-log-factor') + 1;
      entry.frequency = frequency < 255 && host.random() * odds < 1 ? frequency + 1 : frequency;
    }
    entry.accessedAt = now;
  }

  /** Evicts keys as the policy allows. Returns whether the used memory is then within the limit. */
  makeRoom(): boolean {
    const { config, effects, isReplica, pause } = this.server;
    const limit = config.number('maxmemory');
    if (limit === 0 || isReplica || pause !== undefined) return true;
    while (this.usedMemory > limit) {
      const victim = this.choose(config.get('maxmemory-policy'));
      if (victim === undefined) return false;
      victim.db.drop(victim.key, 'evicted');
      effects.commit();
    }
    return true;
  }

  private choose(policy: string): Candidate | undefined {
    const { config, databases, host } = this.server;
    const keysOf = (db: Database) => (policy.startsWith('allkeys') ? db.keys : db.expiries);
    const pick = (count: number): number => Math.floor(host.random() * count);
    const eligible = policy === 'noeviction' ? [] : databases.filter((db) => keysOf(db).size > 0);
    if (eligible.length === 0) return undefined;
    if (policy.endsWith('random')) {
      const db = eligible[pick(eligible.length)] as Database;
      return { db, key: keysOf(db).keyAt(pick(keysOf(db).size)), priority: 0 };
    }
    this.pool = this.pool.filter(({ db, key }) => keysOf(db).has(key));
    for (const db of eligible) {
      const keys = keysOf(db);
      const samples = config.number('maxmemory-samples');
      for (let index = 0; index < Math.min(samples, keys.size); index++) {
        const key = keys.keyAt(keys.size <= samples ? index : pick(keys.size));
        if (!this.pool.some((other) => other.db === db && other.key === key))
          this.pool.push({ db, key, priority: this.priorityOf(policy, db, key) });
      }
    }
    this.pool = this.pool.sort((a, b) => a.priority - b.priority).slice(-POOL_SIZE);
    return this.pool.pop();
  }

  private priorityOf(policy: string, db: Database, key: string): number {
    if (policy === 'volatile-ttl') return -(db.expiries.get(key) as number);
    const entry = db.keys.get(key) as Entry;
    return this.isLfu ? 255 - this.frequencyOf(entry) : this.idleSeconds(entry);
  }
}
