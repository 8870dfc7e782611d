/** Checks a login as the postmaster would, because PGlite accepts any. */
import { Buffer } from 'node:buffer';
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import type { EngineConfig, Login } from '../engine/engine.ts';
import { int32, message } from '../engine/wire.ts';
import { needsServer, SqlError, type Backend } from './backend.ts';
import { literal, type SavedState } from './sql.ts';

const REPORTED =
  'application_name client_encoding DateStyle default_transaction_read_only in_hot_standby integer_datetimes IntervalStyle is_superuser server_encoding server_version session_authorization standard_conforming_strings TimeZone';

function matchesSecret(password: string, secret: string): boolean {
  const [, iterations, salt, storedKey] = /^SCRAM-SHA-256\$(\d+):(.+)\$(.+):/.exec(secret) ?? [];
  if (salt === undefined) return false;
  const salted = pbkdf2Sync(password, Buffer.from(salt, 'base64'), Number(iterations), 32, 'sha256');
  const clientKey = createHmac('sha256', salted).update('Client Key').digest();
  return createHash('sha256').update(clientKey).digest('base64') === storedKey;
}

/**
 * Returns the settings with which a session starts. The backend must be vacant.
 * @throws SqlError if the server rejects the login.
 */
export async function authenticate(
  backend: Backend,
  config: EngineConfig,
  { parameters, password = '' }: Login,
): Promise<SavedState['settings']> {
  const { user = '', database = '', options = '', replication, ...given } = parameters;
  const [[canLogIn, secret, exists, stored] = []] = await backend.query(`
select r.rolcanlogin, r.rolpassword, d.oid, to_json(array(select unnest(setconfig) from pg_db_role_setting
where setrole in (0, r.oid) and setdatabase in (0, d.oid) order by setrole, setdatabase))
from (select) one left join pg_authid r on rolname = ${literal(user)} left join pg_database d on datname = ${literal(database)}`);
  const reject = (C: string, M: string): SqlError => new SqlError({ C, M });
  const isKnown = user === config.user && password === config.password;
  if (config.password !== undefined && !isKnown && !matchesSecret(password, secret ?? ''))
    throw reject('28P01', `password authentication failed for user "${user}"`);
  if (canLogIn === null) throw reject('28000', `role "${user}" does not exist`);
  if (canLogIn === 'f') throw reject('28000', `role "${user}" is not permitted to log in`);
  if (exists === null && database !== 'postgres') throw reject('3D000', `database "${database}" does not exist`);
  if (database !== config.database)
    throw needsServer(`PGlite has one database, but a client connected to ${database} too`);
  if (replication !== undefined) throw needsServer('PGlite has no replication connections');
  const switches = [...options.matchAll(/(?:-c\s*|--)((?:\\.|\S)+)/g)].map(([, one = '']) =>
    one.replaceAll(/\\(.)/g, '$1'),
  );
  const assigned = [...(JSON.parse(stored ?? '[]') as string[]), ...switches].map((one) => {
    const [name = '', ...value] = one.split('=');
    return [name.replaceAll('-', '_'), value.join('=')] as const;
  });
  return [['session_authorization', user], ...assigned, ...Object.entries(given)];
}

/** Returns the messages from AuthenticationOk to ReadyForQuery, for the connection that has the backend. */
export async function greeting(backend: Backend, pid: number): Promise<Buffer[]> {
  const names = REPORTED.split(' ');
  const values = await backend.query(names.map((name) => `show ${name}`).join(';'));
  return [
    message('R', int32(0)),
    ...names.map((name, i) => message('S', name, values[i]?.[0] ?? '')),
    message('K', int32(pid), int32(0)),
    message('Z', Buffer.from('I')),
  ];
}
