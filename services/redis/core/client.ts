/** A client's state, and its connection if it has one. */
import type { Socket } from 'node:net';
import type { ServiceRequest } from '../../../programs/hosting/host.ts';
import { encodeReply, type Resp } from '../protocol/encode.ts';
import { RequestParser } from '../protocol/parse.ts';
import { formatCommand, formatReply } from '../protocol/readable.ts';
import { Aggregate, catchError, RedisError, type Reply } from '../protocol/reply.ts';
import type { Blocked } from './blocking.ts';
import type { Command } from './command.ts';
import { removeFrom, type Database } from './database.ts';
import { OutputLimit } from './output-limit.ts';
import type { RedisServer } from './server.ts';

/** `replay` reads the AOF, `primary` is a replica's link to its primary, and `reader` is the handle. */
export type ClientKind = 'normal' | 'replica' | 'script' | 'replay' | 'primary' | 'reader';

export class Client {
  readonly id: number;
  readonly socket: Socket | undefined;
  kind: ClientKind;
  db = 0;
  resp: Resp = 2;
  name = '';
  user = 'default';
  readonly library = { name: '', version: '' };
  isAuthenticated = true;
  /** Whether reports show the client's commands. */
  isReported: boolean;
  readonly flags = new Set<'no-evict' | 'no-touch'>();
  replies: 'on' | 'off' | 'skip' | 'skip next' = 'on';
  /** Set by CLIENT CACHING for the next command. */
  hasCachingException = false;
  /** The commands of an open transaction. */
  queue: { readonly command: Command; readonly words: readonly string[] }[] | undefined;
  isQueueBroken = false;
  watched: { readonly db: Database; readonly key: string; readonly wasExpired: boolean }[] = [];
  isWatchBroken = false;
  blocked: Blocked | undefined;
  readonly subscriptions = { channel: new Set<string>(), pattern: new Set<string>(), shard: new Set<string>() };
  lastCommand = 'NULL';
  readonly createdAt: number;
  activeAt: number;
  /** The command that waits for the end of CLIENT PAUSE. */
  postponed: readonly string[] | undefined;
  isClosed = false;
  readonly outputLimit: OutputLimit;
  private closesAfterReply = false;
  private readonly server: RedisServer;
  private readonly parser = new RequestParser();
  private readonly session: string;
  private request: ServiceRequest | undefined;
  private output = '';
  /** Messages that follow the reply of the current command. */
  private deferred = '';

  constructor(server: RedisServer, id: number, kind: ClientKind, socket?: Socket) {
    this.server = server;
    this.id = id;
    this.kind = kind;
    this.socket = socket;
    this.outputLimit = new OutputLimit(server, this);
    this.createdAt = this.activeAt = server.now;
    this.isReported = socket !== undefined;
    this.session = socket === undefined ? kind : server.host.sessionOf(socket);
  }

  get isSubscribed(): boolean {
    const { channel, pattern, shard } = this.subscriptions;
    return channel.size + pattern.size + shard.size > 0;
  }

  /** The number of bytes of output that the kernel has not accepted yet. */
  get backlog(): number {
    return this.output.length + (this.socket?.writableLength ?? 0);
  }

  receive(bytes: string): void {
    this.activeAt = this.server.now;
    this.parser.maxBulk = this.server.config.number('proto-max-bulk-len');
    this.parser.add(bytes);
    this.work();
  }

  /** Executes the commands that have arrived, until one blocks. */
  work(): void {
    while (this.blocked === undefined && !this.isClosed && !this.closesAfterReply) {
      const words = this.postponed ?? catchError(() => this.parser.next());
      if (words === undefined) return;
      if (words instanceof RedisError) {
        this.reply(words);
        return this.closeAfterReply();
      }
      if (this.isReported && this.kind === 'normal' && this.postponed === undefined)
        this.request = this.server.host.request(this.session, (isWhole) => formatCommand(words, isWhole));
      if (this.server.isPaused(this, words)) {
        if (this.postponed === undefined) this.request?.waits('the end of CLIENT PAUSE');
        this.postponed = words;
        return;
      }
      this.postponed = undefined;
      this.server.execute(this, words, (reply) => {
        if (this.blocked === undefined) this.reply(reply);
        else this.request?.waits(this.blocked.reason);
      });
    }
  }

  /** Replies to the command that has blocked. The next commands run later in this turn. */
  resume(reply: Reply): void {
    this.activeAt = this.server.now;
    this.reply(reply);
    this.server.runnable.add(this);
  }

  private reply(reply: Reply): void {
    this.request?.ends((isWhole) => formatReply(reply, isWhole), reply instanceof RedisError);
    this.request = undefined;
    // CLIENT REPLY does not suppress the confirmations of subscriptions, which are pushes.
    const isSent = this.replies === 'on' || (reply instanceof Aggregate && reply.kind === 'sequence');
    if (isSent && this.kind === 'normal') this.write(encodeReply(reply, this.resp));
    if (this.replies !== 'off') this.replies = this.replies === 'skip next' ? 'skip' : 'on';
    this.write(this.deferred);
    this.deferred = '';
  }

  /** Sends a message that is not a reply. If the client's own command causes it, it can follow that command's reply. */
  push(message: Reply, followsReply = this.server.isRedis72): void {
    const text = encodeReply(message, this.resp);
    if (followsReply && this.server.caller === this) this.deferred += text;
    else this.write(text);
  }

  /** Queues bytes, which are sent at the end of the turn. */
  write(text: string): void {
    if (text === '' || this.socket === undefined || this.isClosed) return;
    this.output += text;
    this.outputLimit.queued += text.length;
    this.server.unflushed.add(this);
  }

  flush(): void {
    this.outputLimit.enforce();
    const { socket, output } = this;
    this.output = '';
    if (socket === undefined || this.isClosed) return;
    if (output !== '' && socket.writable) socket.write(output, 'latin1');
    if (this.closesAfterReply) {
      this.release();
      socket.destroySoon();
    }
  }

  closeAfterReply(): void {
    this.closesAfterReply = true;
    this.server.unflushed.add(this);
  }

  /** Closes the connection. Replies that have not been sent are lost. */
  close(): void {
    this.release();
    this.socket?.destroy();
  }

  unwatch(): void {
    for (const { db, key } of this.watched) removeFrom(db.watchers, key, this);
    this.watched = [];
    this.isWatchBroken = false;
  }

  discard(): void {
    this.queue = undefined;
    this.isQueueBroken = false;
    this.unwatch();
  }

  /** Ends the transaction, subscriptions, tracking and monitoring. */
  leaveModes(): void {
    this.discard();
    this.server.pubsub.unsubscribeAll(this);
    this.server.tracking.modes.delete(this);
    this.server.monitors.delete(this);
  }

  private release(): void {
    const { server } = this;
    if (this.isClosed) return;
    this.isClosed = true;
    if (this.blocked !== undefined || this.postponed !== undefined) {
      this.request?.ends(() => '(connection closed)');
      this.request = undefined;
    }
    server.blocking.remove(this);
    this.leaveModes();
    server.clients.delete(this.id);
    for (const hook of server.hooks.closed) hook(this);
  }
}
