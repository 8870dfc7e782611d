/** The configuration files of a cluster in which nothing happens by itself or in parallel. */
import { wordList } from '../../../sim/base/word-list.ts';
import type { EngineConfig } from '../engine/engine.ts';

/** The bootstrap superuser. Clients cannot use it. */
export const ADMIN = 'orrery_admin';

const FIXED: Readonly<Record<string, string | number>> = {
  listen_addresses: '',
  port: 5432,
  unix_socket_permissions: '0700',
  ssl: 'off',
  fsync: 'off',
  full_page_writes: 'off',
  autovacuum: 'off',
  jit: 'off',
  max_worker_processes: 0,
  max_parallel_workers: 0,
  max_parallel_workers_per_gather: 0,
  max_parallel_maintenance_workers: 0,
  max_logical_replication_workers: 0,
  synchronize_seqscans: 'off',
  checkpoint_timeout: '1d',
  bgwriter_lru_maxpages: 0,
  wal_level: 'replica',
  max_wal_senders: 0,
  archive_mode: 'off',
  synchronous_standby_names: '',
  track_commit_timestamp: 'on',
  dynamic_shared_memory_type: 'mmap',
  restart_after_crash: 'off',
  logging_collector: 'off',
  log_destination: 'stderr',
  log_min_messages: 'fatal',
  log_min_error_statement: 'panic',
  lc_messages: 'C',
  superuser_reserved_connections: 0,
};

/** The settings that a scenario cannot change. */
export const RESERVED_SETTINGS: readonly string[] = [
  ...Object.keys(FIXED),
  ...wordList('unix_socket_directories data_directory hba_file ident_file external_pid_file io_method'),
];

/** Whether the words are those of an ALTER SYSTEM that would override one of these settings at the next start. */
export const isReservedChange = (words: readonly string[]): boolean =>
  words.slice(0, 3).join(' ') === 'alter system set' && RESERVED_SETTINGS.includes(words[3]?.replaceAll('"', '') ?? '');

/** The control connection and the session of the handle, and one backend that is being rejected. */
const OWN_CONNECTIONS = 3;

export function postgresqlConf(
  { maxConnections, settings }: EngineConfig,
  major: number,
  socketFolder: string,
): string {
  const all = {
    shared_buffers: '8MB',
    min_wal_size: '2MB',
    timezone: 'UTC',
    default_text_search_config: 'pg_catalog.english',
    ...settings,
    ...FIXED,
    ...(major >= 18 && { io_method: 'sync' }),
    deadlock_timeout: 2 ** 31 - 1,
    max_connections: maxConnections + OWN_CONNECTIONS,
    unix_socket_directories: `"${socketFolder}"`,
  };
  return Object.entries(all)
    .map(([name, value]) => `${name} = '${String(value).replace(/['\\]/g, '$&$&').replaceAll('\n', '\\n')}'\n`)
    .join('');
}

export const pgHbaConf = ({ password }: EngineConfig): string =>
  `local all ${ADMIN} trust\nlocal all all ${password === undefined ? 'trust' : 'password'}\n`;
