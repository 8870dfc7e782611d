/** `client-output-buffer-limit`: the server disconnects a client that reads its output too slowly. */
import type { Client } from './client.ts';
import type { RedisServer } from './server.ts';

/** Output up to this size fits in a fixed buffer, which does not count. */
const FIXED_BUFFER = 16 * 1024;
/** The interval of Redis' periodic checks, in milliseconds. */
const CHECK_INTERVAL = 100;

export class OutputLimit {
  /** The number of bytes queued so far. A replica's count starts after its snapshot, which has no limit. */
  queued = 0;
  /** The second since which the backlog has been at the soft limit. */
  private softSince: number | undefined;
  private isScheduled = false;
  private readonly server: RedisServer;
  private readonly client: Client;

  constructor(server: RedisServer, client: Client) {
    this.server = server;
    this.client = client;
  }

  /** Closes the client if its backlog has reached the hard limit, or has stayed at the soft limit for too long. */
  enforce(): void {
    const { server, client } = this;
    const used = Math.min(this.queued, client.backlog) - FIXED_BUFFER;
    if (used <= 0 || client.isClosed) return void (this.softSince = undefined);
    const { hard, soft, seconds } = this.limits();
    const second = Math.floor(server.now / 1000);
    this.softSince = used >= soft ? (this.softSince ?? second) : undefined;
    if (used >= hard || second - (this.softSince ?? second) > seconds) {
      server.host.log(`Client id=${client.id} closed for overcoming of output buffer limits.`);
      return client.close();
    }
    if (this.softSince === undefined || this.isScheduled) return;
    this.isScheduled = true;
    server.after(CHECK_INTERVAL, () => {
      this.isScheduled = false;
      this.enforce();
    });
  }

  private limits(): Readonly<Record<'hard' | 'soft' | 'seconds', number>> {
    const { config } = this.server;
    const name = this.client.kind === 'replica' ? 'slave' : this.client.isSubscribed ? 'pubsub' : 'normal';
    const words = config.get('client-output-buffer-limit').split(' ');
    const [hard, soft, seconds = 0] = words.slice(words.indexOf(name) + 1).map(Number);
    // A partial resynchronisation may send the whole replication backlog.
    const least = name === 'slave' ? config.number('repl-backlog-size') : 0;
    return { hard: Math.max(least, hard || Infinity), soft: soft || Infinity, seconds };
  }
}
