/** The replication stream as one server knows it: its ids, its offset, and the backlog for partial resynchronisation. */
import type { RedisServer } from '../core/server.ts';
import type { Position } from '../persistence/format.ts';

export class History {
  id: string;
  /** The number of bytes of the stream so far. */
  offset = 0;
  /** The stream that this one continues, and the offset at which it has diverged from it. */
  previous: Pick<Position, 'id' | 'offset'> | undefined;
  /** As in Redis, a server records no stream until it has had a replica or a primary. */
  isRecorded = false;
  private readonly server: RedisServer;
  private chunks: string[] = [];
  private size = 0;

  constructor(server: RedisServer) {
    this.server = server;
    this.id = this.newId();
  }

  /** The number of bytes that a replica can still get. */
  get backlog(): number {
    return Math.min(this.size, this.server.config.number('repl-backlog-size'));
  }

  append(text: string): void {
    this.offset += text.length;
    this.size += text.length;
    this.chunks.push(text);
    if (this.size <= 2 * this.backlog) return;
    this.chunks = [this.chunks.join('').slice(this.size - this.backlog)];
    this.size = this.backlog;
  }

  /** Starts again from a snapshot. */
  restart({ id, offset }: Pick<Position, 'id' | 'offset'>): void {
    Object.assign(this, { id, offset, previous: undefined, isRecorded: true, chunks: [], size: 0 });
  }

  /** Continues under another id, because there is a new primary. */
  branch(id: string = this.newId()): void {
    this.previous = { id: this.id, offset: this.offset };
    this.id = id;
  }

  /** Returns what follows a position, or undefined if the position is of another history or too old. */
  since(id: string, offset: number): string | undefined {
    const isShared = id === this.id || (id === this.previous?.id && offset <= this.previous.offset);
    const missing = this.offset - offset;
    if (!this.isRecorded || !isShared || missing < 0 || missing > this.backlog) return undefined;
    return this.chunks.join('').slice(this.size - missing);
  }

  private newId(): string {
    const part = (): string =>
      Math.floor(this.server.host.random() * 2 ** 32)
        .toString(16)
        .padStart(8, '0');
    return Array.from({ length: 5 }, part).join('');
  }
}
