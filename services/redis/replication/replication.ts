/** Asynchronous replication: a server's role, and the commands that report it, change it or wait for replicas. */
import { involves } from '../core/admission.ts';
import type { Call } from '../core/call.ts';
import type { Client } from '../core/client.ts';
import { NO_KEYS, type Args, type CommandTable } from '../core/command.ts';
import { EffectEncoder } from '../core/effects.ts';
import type { RedisServer } from '../core/server.ts';
import type { Position } from '../persistence/format.ts';
import type { Persistence } from '../persistence/persistence.ts';
import { integer, integerIn, nonNegative } from '../protocol/numbers.ts';
import { fail, OK, RedisError, Status, type Reply } from '../protocol/reply.ts';
import { Downstream } from './downstream.ts';
import { History } from './history.ts';
import type { Address } from './link.ts';
import { Upstream, type Follower } from './upstream.ts';

interface Mark {
  readonly offset: number;
  readonly appended: number;
}

export class Replication implements Follower {
  readonly server: RedisServer;
  readonly persistence: Persistence;
  readonly history: History;
  readonly downstream: Downstream;
  readonly applier: Client;
  upstream: Upstream | undefined;
  private readonly encoder = new EffectEncoder();
  /** The places in the stream and in the AOF for which each client's WAIT and WAITAOF wait. */
  private readonly marks = new WeakMap<Client, Mark>();

  constructor(server: RedisServer, persistence: Persistence) {
    const { hooks, config } = server;
    const history = (this.history = new History(server));
    this.server = server;
    this.persistence = persistence;
    this.applier = server.createClient('primary');
    this.downstream = new Downstream(server, history, () => {
      this.encoder.reset();
      return persistence.snapshot();
    });
    const mark = (client: Client): void =>
      void this.marks.set(client, { offset: history.offset, appended: persistence.aof.appended });
    hooks.effects.push((effects) => {
      if (history.isRecorded && !server.isReplica) this.downstream.feed(this.encoder.encode(effects));
      if (server.caller !== undefined) mark(server.caller);
    });
    // Redis 7.2 waits for the client's own writes. Redis 7.0 waits for all writes before the client's last command.
    if (!server.isRedis72) hooks.executed.push(mark);
    hooks.guards.push((client, command) => {
      if (this.upstream !== undefined)
        return this.upstream.state === 'connected' ||
          config.isOn('replica-serve-stale-data') ||
          command.flags.has('stale')
          ? undefined
          : new RedisError("MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.");
      const needed = config.number('min-replicas-max-lag') && config.number('min-replicas-to-write');
      const isShort = needed > 0 && involves(client, command, 'write') && this.downstream.good < needed;
      return isShort ? new RedisError('NOREPLICAS Not enough good replicas to write.') : undefined;
    });
    server.info.set('replication', () => this.info());
    server.addCommands(this.commands());
  }

  get position(): Position | undefined {
    const { id, offset, isRecorded } = this.history;
    const db = this.upstream === undefined ? Math.max(0, this.encoder.db) : this.applier.db;
    return isRecorded ? { id, offset, db } : undefined;
  }

  /** Takes a role at the start. `position` is that of the data that has been loaded. */
  start(primary: Address | undefined, position: Position | undefined): void {
    if (position !== undefined) {
      this.history.restart(position);
      this.applier.db = position.db;
      // Replicas may have received more than the snapshot has, so what follows is another history.
      if (primary === undefined) this.history.branch();
    }
    if (primary !== undefined) this.follow(primary);
  }

  private follow(primary: Address): void {
    this.upstream?.stop();
    this.downstream.waiters.clear();
    this.server.setReplica(true);
    this.server.host.log(`Connecting to MASTER ${primary.ip}:${primary.port}`);
    this.upstream = new Upstream(this, primary);
  }

  private replicaOf([ip, port]: Args): Reply {
    const { server, upstream } = this;
    server.effects.commit();
    if (!/^no one$/i.test(`${ip} ${port}`)) {
      const primary = { ip, port: integerIn(port, 0, 65_535, 'ERR Invalid master port') };
      if (upstream?.primary.ip.toLowerCase() === ip.toLowerCase() && upstream.primary.port === primary.port)
        return new Status('OK Already connected to specified master');
      this.follow(primary);
    } else if (upstream !== undefined) {
      upstream.stop();
      this.upstream = undefined;
      this.history.branch();
      this.downstream.disconnect();
      this.encoder.reset();
      server.setReplica(false);
      server.host.log('MASTER MODE enabled');
    }
    return OK;
  }

  private commands(): CommandTable {
    const { downstream } = this;
    const psync = (call: Call, args: Args): Reply =>
      (this.upstream?.state ?? 'connected') === 'connected'
        ? downstream.psync(call, args)
        : fail("NOMASTERLINK Can't SYNC while not connected with my master");
    return {
      replicaof: [3, 'admin noscript stale', NO_KEYS, (_, args) => this.replicaOf(args)],
      slaveof: [3, 'admin noscript stale', NO_KEYS, (_, args) => this.replicaOf(args)],
      replconf: [-3, 'admin noscript loading stale', NO_KEYS, (call, args) => downstream.replconf(call, args)],
      psync: [-3, 'admin noscript no_multi', NO_KEYS, psync],
      role: [1, 'noscript loading stale fast', NO_KEYS, () => this.role()],
      wait: [3, this.server.isRedis72 ? '' : 'noscript', NO_KEYS, (call, args) => this.wait(call, args)],
      ...(this.server.isRedis72 && { waitaof: [4, 'noscript', NO_KEYS, (call, args) => this.waitAof(call, args)] }),
    };
  }

  private wait(call: Call, [count, timeout]: Args): Reply {
    const { offset } = this.markOf(call);
    const needed = integer(count);
    const acks = (): number => this.downstream.count(({ applied }) => applied >= offset);
    return this.block(call, timeout, `${needed} replicas`, acks, () => acks() >= needed);
  }

  private waitAof(call: Call, [local, count, timeout]: Args): Reply {
    const { aof } = this.persistence;
    const neededHere = integerIn(local, 0, 1);
    const needed = nonNegative(count);
    const { offset, appended } = this.markOf(call);
    if (neededHere > 0 && !aof.isOpen)
      fail('ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.');
    let here = 0;
    if (aof.isOpen) aof.whenDurable(() => ((here = 1), this.downstream.releaseWaiters()), appended);
    const acks = (): number => this.downstream.count(({ durable }) => durable >= offset);
    return this.block(
      call,
      timeout,
      'the AOF',
      () => [here, acks()],
      () => here >= neededHere && acks() >= needed,
    );
  }

  private markOf({ client, command: { name } }: Call): Mark {
    if (this.upstream === undefined) return this.marks.get(client) ?? { offset: 0, appended: 0 };
    const note =
      name === 'wait' ? 'since Redis 4.0 if a replica is configured to be writable (which is not the default) ' : '';
    return fail(
      `ERR ${name.toUpperCase()} cannot be used with replica instances. Please also note that ${note}writes to replicas are just local and are not propagated.`,
    );
  }

  private block(call: Call, text: string, reason: string, result: () => Reply, isDone: () => boolean): Reply {
    const timeout = integer(text, 'ERR timeout is not an integer or out of range');
    if (timeout < 0) fail('ERR timeout is negative');
    if (isDone() || !call.mayBlock) return result();
    const { client } = call;
    const reply = call.block({ reason, timeout, onTimeout: result });
    const { blocked } = client;
    this.downstream.waiters.set(client, () => (client.blocked === blocked && isDone() ? result() : undefined));
    this.downstream.requestAcks();
    return reply;
  }

  private role(): Reply {
    const { upstream, history } = this;
    if (upstream !== undefined) {
      const { primary, state } = upstream;
      return ['slave', primary.ip, primary.port, state, state === 'connected' ? history.offset : -1];
    }
    const online = [...this.downstream.replicas.values()].filter(({ isOnline }) => isOnline);
    return ['master', history.offset, online.map(({ ip, port, applied }) => [ip, String(port), String(applied)])];
  }

  private info(): Readonly<Record<string, string | number>> {
    const { history, downstream, upstream, server } = this;
    const replicas = [...downstream.replicas.values()].map((replica, index) => {
      const { ip, port, isOnline, applied } = replica;
      const state = isOnline ? 'online' : 'wait_bgsave';
      return [
        `slave${index}`,
        `ip=${ip},port=${port},state=${state},offset=${applied},lag=${downstream.lagOf(replica)}`,
      ];
    });
    return {
      role: upstream === undefined ? 'master' : 'slave',
      ...(upstream && this.linkInfo(upstream)),
      connected_slaves: replicas.length,
      ...(server.config.number('min-replicas-to-write') > 0 && { min_slaves_good_slaves: downstream.good }),
      ...(Object.fromEntries(replicas) as object),
      master_failover_state: 'no-failover',
      master_replid: history.id,
      master_replid2: history.previous?.id ?? '0'.repeat(40),
      master_repl_offset: history.offset,
      second_repl_offset: history.previous === undefined ? -1 : history.previous.offset + 1,
      repl_backlog_active: Number(history.isRecorded),
      repl_backlog_size: server.config.get('repl-backlog-size'),
      repl_backlog_first_byte_offset: history.isRecorded ? history.offset - history.backlog + 1 : 0,
      repl_backlog_histlen: history.backlog,
    };
  }

  private linkInfo({ primary, state, lastHeard, downSince }: Upstream): Readonly<Record<string, string | number>> {
    const { now, config, isReadOnly } = this.server;
    const age = (time: number | undefined): number => (time === undefined ? -1 : Math.floor((now - time) / 1000));
    const isUp = state === 'connected';
    return {
      master_host: primary.ip,
      master_port: primary.port,
      master_link_status: isUp ? 'up' : 'down',
      master_last_io_seconds_ago: age(isUp ? lastHeard : undefined),
      master_sync_in_progress: Number(state === 'sync'),
      slave_read_repl_offset: this.history.offset,
      slave_repl_offset: this.history.offset,
      ...(!isUp && { master_link_down_since_seconds: age(downSince) }),
      slave_priority: config.get('replica-priority'),
      slave_read_only: Number(isReadOnly),
      replica_announced: 1,
    };
  }
}
