/** One Redis process: its databases, its clients, and the execution of commands. */
import type { Server, Socket } from 'node:net';
import type { ServerHost } from '../../../programs/hosting/host.ts';
import { quote } from '../protocol/readable.ts';
import { catchError, RedisError, Status, type Reply } from '../protocol/reply.ts';
import { involves, rejectionOf, resolveCommand } from './admission.ts';
import { Blocking } from './blocking.ts';
import { Call } from './call.ts';
import { Client, type ClientKind } from './client.ts';
import { arityError, commandsOf, keysOf, type Args, type Command, type CommandTable } from './command.ts';
import { Config } from './config.ts';
import { Database } from './database.ts';
import { Effects, type Effect } from './effects.ts';
import { Eviction } from './eviction.ts';
import { ActiveExpiry } from './expiry.ts';
import { listen } from './listener.ts';
import { PubSub } from './pubsub.ts';
import { Stats } from './stats.ts';
import { Tracking } from './tracking.ts';

export interface ServerOptions {
  /** The release whose replies the server gives. The default is 7.2. */
  readonly version?: '7.0' | '7.2' | undefined;
  /** Settings, as in redis.conf. */
  readonly config?: Readonly<Record<string, string>> | undefined;
  /** The passwords of users besides `default`. Every user may run every command. */
  readonly users?: Readonly<Record<string, string>> | undefined;
}

interface Hooks {
  /** Receive each atomic group of effects. */
  readonly effects: ((effects: readonly Effect[]) => void)[];
  /** Run once in each turn, before its replies are sent. */
  readonly beforeReplies: (() => void)[];
  /** Can reject a client's command. */
  readonly guards: ((client: Client, command: Command, words: readonly string[]) => RedisError | undefined)[];
  /** Run after a client's command, and after a blocked client has been served. */
  readonly executed: ((client: Client) => void)[];
  /** Run after each command that has not failed, also inside a transaction or script. */
  readonly invoked: ((call: Call) => void)[];
  readonly closed: ((client: Client) => void)[];
}

export type InfoSection = () => Readonly<Record<string, string | number>>;

const TRANSACTION_CONTROL = /^(exec|discard|multi|watch|quit|reset)$/;

export class RedisServer {
  readonly host: ServerHost;
  readonly isRedis72: boolean;
  /** Such as `7.2.11`. */
  readonly version: string;
  readonly config: Config;
  readonly users: ReadonlyMap<string, string>;
  readonly databases: readonly Database[];
  readonly commands = new Map<string, Command>();
  readonly info = new Map<string, InfoSection>();
  readonly hooks: Hooks = { effects: [], beforeReplies: [], guards: [], executed: [], invoked: [], closed: [] };
  readonly effects = new Effects(this.hooks.effects);
  readonly blocking: Blocking = new Blocking(this);
  readonly expiry: ActiveExpiry = new ActiveExpiry(this);
  readonly eviction: Eviction = new Eviction(this);
  readonly tracking: Tracking = new Tracking(this);
  readonly pubsub = new PubSub();
  readonly stats = new Stats();
  /** The connected clients by id. */
  readonly clients = new Map<number, Client>();
  readonly monitors = new Set<Client>();
  /** The clients that have been unblocked in this turn, and those that have output. */
  readonly runnable = new Set<Client>();
  readonly unflushed = new Set<Client>();
  mode: 'standalone' | 'sentinel' = 'standalone';
  /** The start of the current turn or command, in milliseconds since 1970. */
  now: number;
  /** The number of nested commands that are running. */
  depth = 0;
  /** The client of the outermost command. */
  caller: Client | undefined;
  isReplica = false;
  /** Whether memory was over the limit when the outermost command started. */
  isOutOfMemory = false;
  pause: { readonly until: number; readonly writesOnly: boolean; readonly cancel: () => void } | undefined;
  /** Set once a state has been saved. It is called before a key's value or expiry may change. */
  beforeChange: ((db: Database, key: string) => void) | undefined;
  private lastClientId = 2;
  private isInTurn = false;
  private holds = 0;

  constructor(host: ServerHost, { version = '7.2', config, users = {} }: ServerOptions = {}) {
    this.host = host;
    this.isRedis72 = version === '7.2';
    this.version = this.isRedis72 ? '7.2.11' : '7.0.15';
    this.config = new Config(config);
    this.users = new Map(Object.entries(users));
    this.now = Math.floor(host.wall() / 1_000);
    this.databases = Array.from({ length: this.config.number('databases') }, (_, index) => new Database(this, index));
  }

  get isReadOnly(): boolean {
    return this.isReplica && this.config.isOn('replica-read-only');
  }

  get needsAuthentication(): boolean {
    return this.config.get('requirepass') !== '';
  }

  addCommands(table: CommandTable): void {
    for (const command of commandsOf(table)) this.commands.set(command.name, command);
  }

  listen(port: number, address?: string): Server {
    return listen(this, port, address);
  }

  createClient(kind: ClientKind, socket?: Socket): Client {
    return new Client(this, ++this.lastClientId, kind, socket);
  }

  /** Reports a feature of Redis that this server lacks. */
  unsupported(feature: string): void {
    const advice = 'Check its spelling, or use a configuration of your program that does not need it';
    this.host.gap(`Orrery's Redis ${this.version} does not support ${feature}. ${advice}.`);
  }

  /** Runs `work` as one iteration of the event loop: afterwards unblocked clients continue and replies are sent. */
  turn<T>(work: () => T): T {
    if (this.isInTurn) return work();
    this.isInTurn = true;
    try {
      this.now = Math.floor(this.host.wall() / 1_000);
      const result = work();
      this.effects.commit();
      this.blocking.serveReady();
      do this.finishTurn();
      while (this.runnable.size > 0);
      return result;
    } finally {
      this.isInTurn = false;
    }
  }

  private finishTurn(): void {
    for (const client of this.runnable) {
      this.runnable.delete(client);
      client.work();
    }
    for (const hook of this.hooks.beforeReplies) hook();
    if (this.holds > 0) return;
    for (const client of this.unflushed) {
      this.unflushed.delete(client);
      client.flush();
    }
  }

  /** Runs `act` in a turn of its own after `ms` milliseconds. Returns a function that cancels it. */
  after(ms: number, act: () => void): () => void {
    // A timeout beyond the range of virtual time never elapses.
    return ms > 2 ** 40 ? () => {} : this.host.after(ms * 1_000, () => this.turn(act));
  }

  /** Keeps all output back until the returned function is called. */
  holdReplies(): () => void {
    this.holds++;
    return () => this.turn(() => void this.holds--);
  }

  find(words: readonly string[]): Command | undefined {
    const name = (words[0] ?? '').toLowerCase();
    if (name.includes('|')) return undefined;
    const command = this.commands.get(name);
    // COMMAND is the only command that has subcommands and also runs without one.
    if (words[1] === undefined || (command !== undefined && name !== 'command')) return command;
    return this.commands.get(`${name}|${words[1].toLowerCase()}`);
  }

  /** Finds a command and checks its arity. An unknown command is a gap. */
  resolve(words: readonly string[]): Command | RedisError {
    return resolveCommand(this, words);
  }

  isPaused(client: Client, words: readonly string[]): boolean {
    if (this.pause === undefined || client.kind !== 'normal') return false;
    const command = this.find(words);
    if (command === undefined) return false;
    return !this.pause.writesOnly || involves(client, command, 'write') || involves(client, command, 'may_replicate');
  }

  /** Checks a client's command, and runs or queues it. `onReply` is called before blocked clients are served. */
  execute(client: Client, words: readonly string[], onReply?: (reply: Reply) => void): Reply {
    return this.turn(() => {
      if (this.depth > 0) return this.dispatch(client, words);
      this.now = Math.floor(this.host.wall() / 1_000);
      this.caller = client;
      this.effects.isMuted = client.kind === 'replay';
      const reply = this.dispatch(client, words);
      if (client.queue === undefined && client.lastCommand !== 'client|caching') client.hasCachingException = false;
      this.effects.commit();
      this.effects.isMuted = false;
      this.caller = undefined;
      for (const hook of this.hooks.executed) hook(client);
      onReply?.(reply);
      this.blocking.serveReady();
      return reply;
    });
  }

  private dispatch(client: Client, words: readonly string[]): Reply {
    const command = this.resolve(words);
    if (command instanceof RedisError) return this.reject(client, this.find(words), command);
    client.lastCommand = command.name;
    const rejection = rejectionOf(this, client, command, words);
    if (rejection !== undefined) return this.reject(client, command, rejection);
    if (client.queue === undefined || TRANSACTION_CONTROL.test(command.name))
      return this.invoke(client, command, words);
    client.queue.push({ command, words });
    return new Status('QUEUED');
  }

  private reject(client: Client, command: Command | undefined, error: RedisError): RedisError {
    let reply = error;
    if (command?.name === 'exec') {
      client.discard();
      reply = new RedisError(`EXECABORT Transaction discarded because of: ${error.message.replace(/^ERR /, '')}`);
    } else if (client.queue !== undefined) client.isQueueBroken = true;
    this.stats.countError(reply, command, 'rejected');
    return reply;
  }

  /** Runs a command without checks, such as inside a transaction or script. */
  invoke(client: Client, command: Command, words: readonly string[]): Reply {
    const call = new Call(this, client, command, words);
    if (this.monitors.size > 0 && command.name !== 'exec') this.feedMonitors(call);
    this.depth++;
    let reply: Reply;
    try {
      reply = run(call);
    } finally {
      this.depth--;
    }
    if (this.monitors.size > 0 && command.name === 'exec') this.feedMonitors(call);
    if (call.hasChanged && !call.hasPropagated) this.effects.add(call.db.index, words);
    if (command.flags.has('readonly')) this.tracking.remember(this.caller ?? client, () => keysOf(command, words));
    this.stats.count(command, 'calls');
    if (reply instanceof RedisError) this.stats.countError(reply, command, 'failed');
    else for (const hook of this.hooks.invoked) hook(call);
    return reply;
  }

  private feedMonitors({ client: { db, kind, socket }, command, words }: Call): void {
    if (command.flags.has('admin')) return;
    const source = kind === 'script' ? 'lua' : `${socket?.remoteAddress}:${socket?.remotePort}`;
    const shown = words.map((word, index) => (index > 0 && command.name === 'auth' ? '(redacted)' : word));
    const line = `${(this.host.wall() / 1e6).toFixed(6)} [${db} ${source}] ${shown.map(quote).join(' ')}`;
    for (const monitor of this.monitors) monitor.push(new Status(line), true);
  }

  /** Runs a read-only command for the handle. It uses nothing of the host and changes nothing. */
  read(words: readonly string[], { db = 0, now = this.now, resp = 2 }: ReadOptions = {}): Reply {
    const command = this.find(words);
    if (command === undefined || !command.flags.has('readonly') || !isPlainRead(command))
      return new RedisError(`ERR '${words[0]}' is not a read-only command`);
    const { arity, name } = command;
    if (arity > 0 ? words.length !== arity : words.length < -arity) return new RedisError(arityError(name));
    if (this.databases[db] === undefined) return new RedisError('ERR DB index is out of range');
    return run(new Call(this, Object.assign(new Client(this, 0, 'reader'), { db, resp }), command, words, now));
  }

  /** Empties all databases, without an effect. */
  flush(): void {
    for (const db of this.databases) db.replace();
    this.tracking.invalidateAll();
  }

  setReplica(isReplica: boolean): void {
    if (isReplica === this.isReplica) return;
    this.isReplica = isReplica;
    if (!isReplica) return this.expiry.resume();
    const message = 'UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)';
    for (const client of this.blocking.clients) {
      this.blocking.release(client, new RedisError(message));
      client.closeAfterReply();
    }
  }
}

interface ReadOptions {
  readonly db?: number;
  /** In milliseconds since 1970. */
  readonly now?: number;
  readonly resp?: 2 | 3;
}

/** Scripts run other commands, which count as those of a client. */
const isPlainRead = ({ name }: Command): boolean => !/^(eval|fcall)/.test(name);

const run = (call: Call): Reply =>
  catchError(() => call.command.run(call, call.words.slice(call.command.depth) as unknown as Args));
