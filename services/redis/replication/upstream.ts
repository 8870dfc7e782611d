/** A replica's link to its primary. It reconnects until it is stopped. */
import type { Client } from '../core/client.ts';
import type { RedisServer } from '../core/server.ts';
import { load } from '../persistence/format.ts';
import type { Persistence } from '../persistence/persistence.ts';
import { encodeCommand } from '../protocol/encode.ts';
import { RedisError, Status, type Reply } from '../protocol/reply.ts';
import { CAPABILITY, type Downstream } from './downstream.ts';
import type { History } from './history.ts';
import { Link, type Address } from './link.ts';

/** The parts of a server that its link to a primary changes. */
export interface Follower {
  readonly server: RedisServer;
  readonly history: History;
  readonly downstream: Downstream;
  readonly persistence: Persistence;
  /** Executes the primary's commands. Its database stays selected for a partial resynchronisation. */
  readonly applier: Client;
}

export class Upstream {
  readonly primary: Address;
  state: 'connect' | 'handshake' | 'sync' | 'connected' = 'connect';
  lastHeard = 0;
  /** When the link was lost. It is undefined if it has never been up. */
  downSince: number | undefined;
  private readonly follower: Follower;
  private link: Link | undefined;
  private cancelTick: (() => void) | undefined;
  /** The received part of a transaction. The offset advances only at its end. */
  private transaction = '';
  private durable = -1;

  constructor(follower: Follower, primary: Address) {
    this.follower = follower;
    this.primary = primary;
    this.tick();
  }

  stop(): void {
    this.cancelTick?.();
    this.disconnect();
  }

  private tick(): void {
    const { server } = this.follower;
    if (server.now - this.lastHeard > 1000 * server.config.number('repl-timeout')) this.disconnect();
    if (this.link === undefined) this.connect();
    else if (this.state === 'connected') this.acknowledge();
    this.cancelTick = server.after(1000, () => this.tick());
  }

  private connect(): void {
    const { server, history } = this.follower;
    const { config } = server;
    const onClose = (): void => {
      if (this.link !== link) return;
      const wasUp = this.state === 'connected';
      this.disconnect();
      if (wasUp) this.connect();
    };
    const link: Link = new Link(server, this.primary, (reply) => this.receive(reply), onClose);
    this.link = link;
    this.state = 'handshake';
    this.lastHeard = server.now;
    if (config.get('masterauth') !== '')
      link.send(['AUTH', config.get('masteruser') || 'default', config.get('masterauth')]);
    link.send(['REPLCONF', 'listening-port', config.get('port'), 'capa', CAPABILITY]);
    link.notify(['PSYNC', ...(history.isRecorded ? [history.id, String(history.offset + 1)] : ['?', '-1'])]);
  }

  private disconnect(): void {
    const { server, applier } = this.follower;
    if (this.state === 'connected') {
      this.downSince = server.now;
      server.host.log('Connection with master lost.');
    }
    this.link?.close();
    this.link = undefined;
    this.state = 'connect';
    this.transaction = '';
    applier.discard();
  }

  private receive(reply: Reply): void {
    const { server, history, downstream } = this.follower;
    this.lastHeard = server.now;
    if (this.state === 'connected') return this.apply(reply as string[]);
    if (typeof reply === 'string') return this.loadSnapshot(reply);
    if (!(reply instanceof Status)) {
      server.host.log(`Unexpected reply to PSYNC from master: ${reply instanceof RedisError ? reply.message : ''}`);
      return this.disconnect();
    }
    const [kind, id = ''] = reply.text.split(' ');
    if (kind === 'FULLRESYNC') return void (this.state = 'sync');
    if (id !== history.id) {
      history.branch(id);
      downstream.disconnect();
    }
    this.startStreaming('Master accepted a Partial Resynchronization.');
  }

  private loadSnapshot(snapshot: string): void {
    const { server, history, downstream, persistence, applier } = this.follower;
    const { position } = load(server, snapshot);
    if (position === undefined) throw new Error('the snapshot of the primary has no position');
    downstream.disconnect();
    history.restart(position);
    applier.db = position.db;
    // A replica receives the snapshot into a file, even if it has no save points.
    persistence.save();
    persistence.startAof();
    const keys = server.databases.reduce((sum, db) => sum + db.keys.size, 0);
    this.startStreaming(`Full resync: replaced the data with the ${keys} keys of the master.`);
  }

  private startStreaming(event: string): void {
    this.follower.server.host.log(`MASTER <-> REPLICA sync: ${event}`);
    this.state = 'connected';
    this.acknowledge();
  }

  private apply(words: readonly string[]): void {
    const { server, downstream, applier } = this.follower;
    if (words[0] === 'REPLCONF') this.acknowledge();
    else server.execute(applier, words);
    this.transaction += encodeCommand(words);
    if (applier.queue !== undefined) return;
    downstream.feed(this.transaction);
    this.transaction = '';
  }

  private acknowledge(): void {
    const {
      server,
      history,
      persistence: { aof },
    } = this.follower;
    const { offset } = history;
    if (server.config.get('appendfsync') === 'always') aof.flush();
    if (aof.isOpen) aof.whenDurable(() => (this.durable = offset));
    this.link?.notify(['REPLCONF', 'ACK', String(offset), 'FACK', String(this.durable)]);
  }
}
