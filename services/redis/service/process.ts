/** A complete Redis server process: the core with scripts, persistence, replication, CONFIG REWRITE and SHUTDOWN. */
import type { ServerHost } from '../../../programs/hosting/host.ts';
import { createServer } from '../commands/all.ts';
import { NO_KEYS } from '../core/command.ts';
import { dumpDataset } from '../core/dump.ts';
import type { RedisServer, ServerOptions } from '../core/server.ts';
import { LuaEngine, type LuaOptions } from '../lua/engine.ts';
import { Libraries } from '../lua/functions.ts';
import { scriptCommands } from '../lua/scripts.ts';
import { DataFolder } from '../persistence/data-folder.ts';
import { Persistence, recoveryFile } from '../persistence/persistence.ts';
import { fail, failSyntax, NO_REPLY, OK, RedisError, type Reply } from '../protocol/reply.ts';
import type { Address } from '../replication/link.ts';
import { Replication } from '../replication/replication.ts';

const CONFIG_FILE = 'redis.conf';

/** What CONFIG REWRITE stores. */
interface StoredConfig {
  readonly config: Readonly<Record<string, string>>;
  readonly primary?: Address | undefined;
}

export interface ProcessOptions extends ServerOptions, LuaOptions {
  /** The server whose replica this one is, unless CONFIG REWRITE has stored another role. */
  readonly primary?: Address | undefined;
  /** Whether the data folder is known to be empty, so that it need not be read. */
  readonly isFresh?: boolean;
  /** The data with which the server starts if it has no file to recover, as commands. */
  readonly data?: readonly (readonly string[])[];
  /** Called once `data` is as durable as the settings make it. Until then, each restart must get `data` again. */
  readonly onSeeded?: () => void;
  /** The replication stream at whose start a fresh server is, together with its primary or replicas. */
  readonly streamId?: string | undefined;
  /** Ends the process. */
  readonly exit: (code: number) => void;
}

export class RedisProcess {
  readonly server: RedisServer;
  readonly replication: Replication;
  private readonly persistence: Persistence;
  private readonly libraries: Libraries;
  private readonly exit: ProcessOptions['exit'];

  /** The server has recovered its data, and does not listen yet. */
  constructor(host: ServerHost, options: ProcessOptions) {
    const { exit, isFresh = false, data = [] } = options;
    const folder = new DataFolder(host, options.config?.['dir'] ?? '/data');
    const stored = (isFresh ? undefined : folder.readJson<StoredConfig>(CONFIG_FILE)) ?? options;
    const server = (this.server = createServer(host, { ...options, config: stored.config }));
    const engine = new LuaEngine(server, options);
    const libraries = (this.libraries = new Libraries(engine));
    const position = (): Replication['position'] => this.replication.position;
    this.exit = exit;
    this.persistence = new Persistence(server, { folder, exit, position, libraries: () => libraries.dump() });
    this.replication = new Replication(server, this.persistence);
    server.addCommands(scriptCommands(engine));
    server.addCommands(libraries.commands());
    server.addCommands({
      'config|rewrite': [2, 'admin noscript loading stale', NO_KEYS, () => this.rewriteConfig(folder)],
      shutdown: [-1, 'admin noscript loading stale no_multi', NO_KEYS, (_, args) => this.shutdownCommand(args)],
    });
    server.turn(() => {
      const { primary } = stored;
      if (isFresh || (data.length > 0 && folder.read(recoveryFile(server)) === undefined))
        this.seed({ ...options, primary });
      else this.replication.start(primary, this.persistence.recover());
    });
  }

  /** Shuts down as after SIGTERM: it pauses writes until the replicas have caught up, and then saves its data. */
  terminate(): void {
    const { server } = this;
    const { downstream, history } = this.replication;
    const deadline = server.now + 1000 * server.config.number('shutdown-timeout');
    const { offset } = history;
    const control = (...words: string[]): Reply => server.execute(server.createClient('replay'), ['CLIENT', ...words]);
    const isLagging = (): boolean => server.now < deadline && downstream.count(({ applied }) => applied < offset) > 0;
    const poll = (): void => {
      if (isLagging()) server.after(100, poll);
      else if (!this.shutDown(this.persistence.hasSavePoints, false)) control('UNPAUSE');
    };
    server.host.log('Received SIGTERM scheduling shutdown...');
    if (isLagging()) {
      control('PAUSE', String(deadline - server.now + 100), 'WRITE');
      if (!server.isReplica) downstream.requestAcks();
    }
    poll();
  }

  /** Returns the commands that rebuild the server's functions and keys. */
  dump(): (readonly string[])[] {
    const keys = dumpDataset(this.server).flatMap(({ db, words }, i, all) =>
      db === all[i - 1]?.db ? [words] : [['SELECT', String(db)], words],
    );
    return [...this.libraries.dump(), ...keys];
  }

  /** Returns the settings that differ from their defaults. */
  changedConfig(): Record<string, string> {
    const { config } = this.server;
    const changed = config.names().filter((name) => config.get(name) !== config.find(name)?.value);
    return Object.fromEntries(changed.map((name) => [name, config.get(name)]));
  }

  private seed({ data = [], streamId, primary, onSeeded }: ProcessOptions): void {
    const { server, persistence } = this;
    const client = server.createClient('replay');
    for (const words of data) {
      const reply = server.execute(client, words);
      if (reply instanceof RedisError) server.host.gap(`the option data has a command that fails: ${reply.message}`);
    }
    if (streamId !== undefined) this.replication.history.restart({ id: streamId, offset: 0 });
    const needsSnapshot = primary !== undefined || (data.length > 0 && persistence.hasSavePoints);
    const isSaved = !needsSnapshot || persistence.save();
    persistence.startAof();
    const isDurable = server.config.isOn('appendonly') ? persistence.aof.isOpen : isSaved;
    // The timer runs when the blocking fsyncs have ended.
    if (data.length > 0 && isDurable && onSeeded !== undefined) server.after(0, onSeeded);
    this.replication.start(primary, undefined);
  }

  private rewriteConfig(folder: DataFolder): Reply {
    const stored: StoredConfig = {
      config: this.changedConfig(),
      primary: this.replication.upstream?.primary,
    };
    const error = folder.replaceJson(CONFIG_FILE, stored);
    return error === undefined ? OK : fail(`ERR Rewriting config file: ${error}`);
  }

  private shutdownCommand(args: readonly string[]): Reply {
    const given = args.map((arg) => arg.toLowerCase());
    const has = (option: string): boolean => given.includes(option);
    if (!given.every((arg) => /^(nosave|save|now|force|abort)$/.test(arg)) || (has('save') && has('nosave')))
      failSyntax();
    if (has('abort')) fail('ERR No shutdown in progress.');
    const saves = has('save') || (this.persistence.hasSavePoints && !has('nosave'));
    return this.shutDown(saves, has('force')) ? NO_REPLY : fail('ERR Errors trying to SHUTDOWN. Check logs.');
  }

  /** Returns false if the server keeps running, because it cannot save its data. */
  private shutDown(saves: boolean, isForced: boolean): boolean {
    const { server, persistence } = this;
    persistence.aof.flush();
    if (saves && !persistence.save() && !isForced) {
      server.host.log("Error trying to save the DB, can't exit.");
      return false;
    }
    for (const client of this.replication.downstream.replicas.keys()) client.flush();
    server.host.log('Redis is now ready to exit, bye bye...');
    this.exit(0);
    return true;
  }
}
