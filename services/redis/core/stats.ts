/** The counters of INFO. */
import type { RedisError } from '../protocol/reply.ts';
import type { Command } from './command.ts';

type Outcome = 'calls' | 'rejected' | 'failed';

export class Stats {
  /** The number of changes by commands. CONFIG RESETSTAT leaves it. */
  changes = 0;
  connections = 0;
  rejectedConnections = 0;
  processed = 0;
  expired = 0;
  evicted = 0;
  hits = 0;
  misses = 0;
  readonly commands = new Map<string, Record<Outcome, number>>();
  /** By error code. */
  readonly errors = new Map<string, number>();

  count({ name }: Command, outcome: Outcome): void {
    const counts = this.commands.getOrInsertComputed(name, () => ({ calls: 0, rejected: 0, failed: 0 }));
    counts[outcome]++;
    if (outcome === 'calls') this.processed++;
  }

  countError({ message }: RedisError, command: Command | undefined, outcome: Outcome): void {
    const code = /^\S{1,32}(?= )/.exec(message)?.[0] ?? 'ERR';
    this.errors.set(code, (this.errors.get(code) ?? 0) + 1);
    if (command !== undefined) this.count(command, outcome);
  }

  reset(): void {
    Object.assign(this, new Stats(), { changes: this.changes });
  }
}
