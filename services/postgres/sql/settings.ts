/**
 * The settings that the simulated server applies instead of PostgreSQL. Each is stored in a custom setting, such as
 * `lock.timeout` for `lock_timeout`, which PostgreSQL scopes and rolls back like the original but does not act on.
 */

export const SESSION_TIMEOUTS = [
  'statement_timeout',
  'lock_timeout',
  'deadlock_timeout',
  'idle_in_transaction_session_timeout',
  'idle_session_timeout',
  'transaction_timeout',
] as const;

/** SHOW prints a socket option without a unit, and Linux's default in place of 0. `unit` is in milliseconds. */
export const SOCKET_OPTIONS: Readonly<
  Record<string, { readonly unit: number; readonly fallback: number; readonly max?: number }>
> = {
  tcp_keepalives_idle: { unit: 1_000, fallback: 7_200, max: 32_767 },
  tcp_keepalives_interval: { unit: 1_000, fallback: 75, max: 32_767 },
  tcp_keepalives_count: { unit: 1, fallback: 9, max: 127 },
  tcp_user_timeout: { unit: 1, fallback: 0 },
};

/** The settings that decide when the server notices that a client has gone. */
export const CLIENT_TIMEOUTS = [
  'client_connection_check_interval',
  'tcp_keepalives_idle',
  'tcp_keepalives_interval',
  'tcp_keepalives_count',
  'tcp_user_timeout',
] as const;

export type Timeout = (typeof SESSION_TIMEOUTS | typeof CLIENT_TIMEOUTS)[number];

export const TIMEOUTS: readonly Timeout[] = [...SESSION_TIMEOUTS, ...CLIENT_TIMEOUTS];

export const isTimeout = (name: string): name is Timeout => (TIMEOUTS as readonly string[]).includes(name);

/** The name keeps its length, so that positions in a statement do not move. */
export const customName = (name: string): string => name.replace(/_(?=[^_]*$)/, '.');

/** The settings that the simulated server tracks for each session, as SHOW takes them. */
export const TRACKED: readonly string[] = [...TIMEOUTS.map(customName), 'synchronous_commit'];

/** A setting that is longer than a backend's output buffer. Showing it flushes all earlier output. */
export const FLUSH_SETTING = 'orrery.flush';

const UNITS = { d: 86_400_000, h: 3_600_000, min: 60_000, s: 1_000, ms: 1, us: 0.001 };

/** Returns a value such as `1.5s` in the unit of its setting, or undefined if PostgreSQL rejects it. */
export function parseTimeout(name: Timeout, text: string): number | undefined {
  const [, amount, unit] =
    /^\+?((?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?)\s*(d|h|min|s|ms|us)?$/.exec(text.trim()) ?? [];
  if (unit !== undefined && name === 'tcp_keepalives_count') return undefined;
  const { unit: base = 1, fallback = 0 } = SOCKET_OPTIONS[name] ?? {};
  const value = Math.round((Number(amount) * (UNITS[unit as keyof typeof UNITS] ?? base)) / base);
  return value < 2 ** 31 ? value || fallback : undefined;
}

/** PostgreSQL accepts such a value, but Linux does not, so the socket keeps its previous one. */
export function exceedsKernelLimit(name: Timeout, text: string): boolean {
  const max = SOCKET_OPTIONS[name]?.max;
  return max !== undefined && (parseTimeout(name, text) ?? 0) > max;
}

/** Returns a value as SHOW prints it, or undefined if PostgreSQL or Linux rejects it. */
export function normalTimeout(name: Timeout, text: string): string | undefined {
  const ms = parseTimeout(name, text);
  if (name in SOCKET_OPTIONS) return exceedsKernelLimit(name, text) ? undefined : ms?.toString();
  if (ms === 0) return name === 'deadlock_timeout' ? undefined : '0';
  const unit = Object.entries(UNITS).find(([, size]) => ms !== undefined && ms % size === 0);
  return unit && `${(ms as number) / unit[1]}${unit[0]}`;
}

/** Moves the timeouts among settings or start-up parameters to their custom settings. Invalid values stay. */
export function withCustomNames(given: Readonly<Record<string, string>>): Record<string, string> {
  const entries = Object.entries(given).map(([name, value]) =>
    name === 'options' ? [name, inOptions(value)] : moved(name, value),
  );
  return Object.fromEntries(entries) as Record<string, string>;
}

function moved(name: string, value: string): readonly [string, string] {
  const plain = name.toLowerCase().replaceAll('-', '_');
  const normal = isTimeout(plain) ? normalTimeout(plain, value) : undefined;
  return normal === undefined ? [name, value] : [customName(plain), normal];
}

const inOptions = (options: string): string =>
  options.replace(/(?<!\S)(-c\s*|--)([\w-]+)=((?:\\.|[^\s\\])+)/g, (all, flag: string, name: string, value: string) => {
    const [custom, normal] = moved(name, value.replace(/\\(.)/g, '$1'));
    return custom === name ? all : `${flag}${custom}=${normal}`;
  });

/** Returns the custom settings with their defaults, and the user's settings. */
export const serverSettings = (
  given: Readonly<Record<string, string>>,
  maxConnections: number,
): Record<string, string> => ({
  ...Object.fromEntries(TIMEOUTS.map((name) => [customName(name), normalTimeout(name, '0') ?? '1s'])),
  'max.connections': String(maxConnections),
  [FLUSH_SETTING]: '-'.repeat(8_200),
  ...withCustomNames(given),
});

/** Matches the temporary folder of a cluster, in JavaScript and in SQL. Clients see `SHOWN_FOLDER` instead. */
export const CLUSTER_FOLDER = '/[^"]*/orrery-pg-[0-9A-Za-z]{6}';
export const SHOWN_FOLDER = '/var/lib/postgresql';
