/**
 * Reads the broker's address and credentials from the environment. They are never printed: messages about a variable
 * omit its value, and connection errors are reported by code (broker-errors.ts).
 */
import { isIP } from 'node:net';
import { Exit, ExitCode } from '../host/exit-codes.ts';

export interface RedisAddress {
  readonly kind: 'redis';
  readonly connection: {
    readonly host: string;
    readonly port: number;
    readonly db: number;
    readonly username?: string;
    readonly password?: string;
    readonly tls?: { readonly servername?: string };
  };
}

export interface PostgresAddress {
  readonly kind: 'postgres';
  readonly connectionString: string;
}

export interface FleetAddress {
  readonly place: RedisAddress | PostgresAddress;
  /** The key that signs messages between fleet members. */
  readonly secret: string;
}

const FORMS = 'redis://host:6379, rediss://host:6380 (TLS) or postgres://user@host/database';

const REDIS_PORT = 6379;

/** @throws Exit if the address is missing or invalid. */
export function fleetAddress(env: NodeJS.ProcessEnv): FleetAddress {
  const { ORRERY_FLEET_URL: given, ORRERY_FLEET_PASSWORD: password, ORRERY_FLEET_SECRET: secret } = env;
  if (given === undefined || given === '')
    throw new Exit(ExitCode.usage, `no broker is configured for the fleet. Set ORRERY_FLEET_URL, such as ${FORMS}`);
  const url = URL.canParse(given) ? new URL(given) : undefined;
  const kind = KINDS[url?.protocol ?? ''];
  if (url === undefined || kind === undefined || url.hostname === '')
    throw new Exit(ExitCode.usage, `ORRERY_FLEET_URL is not a broker address. Expected ${FORMS}`);
  if (password !== undefined) url.password = encodeURIComponent(password);
  return {
    place: kind === 'postgres' ? { kind, connectionString: url.href } : redisAt(url),
    secret: secret ?? decodeURIComponent(url.password),
  };
}

const KINDS: Readonly<Record<string, 'redis' | 'postgres'>> = {
  'redis:': 'redis',
  'rediss:': 'redis',
  'postgres:': 'postgres',
  'postgresql:': 'postgres',
};

function redisAt({ protocol, hostname, port, username, password, pathname, searchParams }: URL): RedisAddress {
  const [, db] = /^\/?(\d*)$/.exec(pathname) ?? [];
  if (db === undefined)
    throw new Exit(ExitCode.usage, 'ORRERY_FLEET_URL: the path of a Redis address must be a database number, or empty');
  if (searchParams.has('db'))
    throw new Exit(
      ExitCode.usage,
      'ORRERY_FLEET_URL: ?db= is not supported; write the database number as the path, such as redis://host:6379/2',
    );
  const host = hostname.replace(/^\[(.*)\]$/, '$1');
  return {
    kind: 'redis',
    connection: {
      host,
      port: port === '' ? REDIS_PORT : Number(port),
      db: Number(db),
      ...(username === '' ? {} : { username: decodeURIComponent(username) }),
      ...(password === '' ? {} : { password: decodeURIComponent(password) }),
      ...(protocol === 'rediss:' ? { tls: isIP(host) === 0 ? { servername: host } : {} } : {}),
    },
  };
}
