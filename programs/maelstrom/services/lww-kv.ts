/**
 * An eventually consistent key-value store: each request goes to one of two replicas at random, and the write with the
 * greater Lamport timestamp wins when they gossip.
 *
 * Maelstrom documents that its replicas converge, but its implementation discards the result of each merge. Here they
 * gossip rarely, so that they diverge for long and still converge.
 */
import type { RandomStream } from '../../../sim/index.ts';
import type { Json } from '../protocol/json.ts';
import { applyRequest, isKvRequest, keyOf } from './register.ts';
import type { MaelstromService } from './service.ts';

/** The probability that a replica receives the other's writes before it handles a request. */
const GOSSIP = 1 / 32;

interface Entry {
  readonly timestamp: number;
  readonly value: Json;
}

class Replica {
  private clock = 0;
  private readonly entries = new Map<string, Entry>();
  /** The keys that were written since the last gossip. */
  private readonly unsent = new Set<string>();

  read(key: string): Json | undefined {
    return this.entries.get(key)?.value;
  }

  write(key: string, value: Json): void {
    this.entries.set(key, { timestamp: this.clock++, value });
    this.unsent.add(key);
  }

  gossipTo(other: Replica): void {
    other.clock = Math.max(other.clock, this.clock);
    for (const key of this.unsent) {
      const entry = this.entries.get(key) as Entry;
      if (entry.timestamp >= (other.entries.get(key)?.timestamp ?? 0)) other.entries.set(key, entry);
    }
    this.unsent.clear();
  }
}

export function lwwKv(random: RandomStream): MaelstromService {
  const a = new Replica();
  const b = new Replica();
  return {
    handle(_src, request) {
      if (!isKvRequest(request)) return undefined;
      const [replica, other] = random.chance(0.5) ? [a, b] : [b, a];
      if (random.chance(GOSSIP)) other.gossipTo(replica);
      const key = keyOf(request);
      // Maelstrom's lww-kv ignores create_if_not_exists.
      const { reply, written } = applyRequest({ ...request, create_if_not_exists: false }, replica.read(key));
      if (written !== undefined) replica.write(key, written);
      return reply;
    },
  };
}
