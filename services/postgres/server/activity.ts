/** What SQL shows of a session: its addresses and its row of pg_stat_activity. */
import type { Socket } from 'node:net';
import type { LockWait, Login } from '../engine/engine.ts';

interface Backend {
  readonly pid: number;
  readonly login: Login;
  readonly phase: string;
  readonly wait: LockWait | undefined;
  readonly lastSql: string;
}

const IDLE: Readonly<Record<string, string>> = {
  I: 'idle',
  T: 'idle in transaction',
  E: 'idle in transaction (aborted)',
};

const plain = (address: string | undefined): string | undefined => address?.replace(/^::ffff:/, '');

/** Returns the settings that `pg_backend_pid()`, `inet_client_addr()` and its relatives read. */
export const identityOf = (pid: number, socket: Socket): Record<string, string> => ({
  'orrery.pid': String(pid),
  'orrery.ends': [plain(socket.remoteAddress), socket.remotePort, plain(socket.localAddress), socket.localPort].join(),
});

/** `status` is that of the last ReadyForQuery, or undefined if messages have followed it. */
export function activityOf(
  { pid, login, phase, wait, lastSql }: Backend,
  socket: Socket,
  status: string | undefined,
): object {
  const events: Record<string, readonly (string | undefined)[]> = {
    blocked: ['Lock', wait?.type],
    sleeping: ['Timeout', 'PgSleep'],
    syncing: ['IO', 'WALSync'],
    running: [],
    held: [],
  };
  const [type, event] = events[phase] ?? ['Client', 'ClientRead'];
  return {
    pid,
    usename: login.parameters['user'],
    datname: login.parameters['database'],
    query: lastSql.slice(0, 1_023),
    client_addr: plain(socket.remoteAddress),
    client_port: socket.remotePort,
    wait_event_type: type,
    wait_event: event,
    state: phase === 'idle' && status !== undefined ? IDLE[status] : 'active',
  };
}
