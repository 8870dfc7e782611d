/** INFO and its default sections. */
import type { Call } from '../core/call.ts';
import type { InfoSection, RedisServer } from '../core/server.ts';
import { Verbatim, type Reply } from '../protocol/reply.ts';

export function info({ server }: Call, args: readonly string[]): Reply {
  const wanted = new Set(args.length > 0 ? args.map((name) => name.toLowerCase()) : ['default']);
  const isWanted = (name: string): boolean =>
    wanted.has(name) ||
    wanted.has('all') ||
    wanted.has('everything') ||
    (wanted.has('default') && name !== 'commandstats');
  const sections = [...server.info].flatMap(([name, section]) => {
    if (!isWanted(name)) return [];
    const lines = Object.entries(section()).map(([field, value]) => `${field}:${value}\r\n`);
    return [`# ${name.charAt(0).toUpperCase()}${name.slice(1)}\r\n${lines.join('')}`];
  });
  return new Verbatim(sections.join('\r\n'));
}

function humanSize(bytes: number): string {
  const power = [3, 2, 1].find((candidate) => bytes >= 1024 ** candidate);
  return power === undefined ? `${bytes}B` : `${(bytes / 1024 ** power).toFixed(2)}${'KMG'[power - 1]}`;
}

export function addInfoSections(server: RedisServer): void {
  const { config, stats, eviction, pubsub } = server;
  const sections: Readonly<Record<string, InfoSection>> = {
    server: serverSection(server),
    clients: () => ({
      connected_clients: [...server.clients.values()].filter(({ kind }) => kind !== 'replica').length,
      maxclients: config.get('maxclients'),
      blocked_clients: [...server.clients.values()].filter((client) => client.blocked ?? client.postponed).length,
      tracking_clients: server.tracking.modes.size,
    }),
    memory: () => ({
      used_memory: eviction.usedMemory,
      used_memory_human: humanSize(eviction.usedMemory),
      used_memory_rss: eviction.usedMemory,
      maxmemory: config.get('maxmemory'),
      maxmemory_human: humanSize(config.number('maxmemory')),
      maxmemory_policy: config.get('maxmemory-policy'),
      mem_fragmentation_ratio: '1.00',
      lazyfree_pending_objects: 0,
    }),
    persistence: () => ({ loading: 0, rdb_changes_since_last_save: stats.changes, aof_enabled: 0 }),
    stats: () => ({
      total_connections_received: stats.connections,
      total_commands_processed: stats.processed,
      rejected_connections: stats.rejectedConnections,
      expired_keys: stats.expired,
      evicted_keys: stats.evicted,
      keyspace_hits: stats.hits,
      keyspace_misses: stats.misses,
      pubsub_channels: pubsub.subscribers.channel.size,
      pubsub_patterns: pubsub.subscribers.pattern.size,
      pubsubshard_channels: pubsub.subscribers.shard.size,
      total_error_replies: [...stats.errors.values()].reduce((sum, count) => sum + count, 0),
    }),
    replication: () => ({ role: 'master', connected_slaves: 0, master_repl_offset: 0 }),
    modules: () => ({}),
    commandstats: () =>
      Object.fromEntries(
        [...stats.commands].map(([name, { calls, rejected, failed }]) => [
          `cmdstat_${name}`,
          `calls=${calls},usec=0,usec_per_call=0.00,rejected_calls=${rejected},failed_calls=${failed}`,
        ]),
      ),
    errorstats: () => Object.fromEntries([...stats.errors].map(([code, n]) => [`errorstat_${code}`, `count=${n}`])),
    cluster: () => ({ cluster_enabled: 0 }),
    keyspace: () =>
      Object.fromEntries(
        server.databases
          .filter(({ keys }) => keys.size > 0)
          .map(({ index, keys, expiries }) => [`db${index}`, `keys=${keys.size},expires=${expiries.size},avg_ttl=0`]),
      ),
  };
  for (const [name, section] of Object.entries(sections)) server.info.set(name, section);
}

function serverSection(server: RedisServer): InfoSection {
  const { config, host, now: startedAt } = server;
  let runId: string | undefined;
  return () => ({
    redis_version: server.version,
    redis_mode: server.mode,
    os: 'Linux',
    arch_bits: 64,
    process_id: 1,
    run_id: (runId ??= Array.from({ length: 40 }, () => Math.floor(host.random() * 16).toString(16)).join('')),
    tcp_port: config.get('port'),
    server_time_usec: server.now * 1_000,
    uptime_in_seconds: Math.floor((server.now - startedAt) / 1_000),
    uptime_in_days: Math.floor((server.now - startedAt) / 86_400_000),
    hz: config.get('hz'),
  });
}
