/** Gives a program the configuration files that it loads itself, from examples if they are missing. */
import { posix } from 'node:path';
import { formatList, unique } from '../design/import/base/data.ts';
import type { Files } from '../design/import/base/sources.ts';
import { withValues, type EnvFiles } from './secrets.ts';
import { isBlank, isEnvFile, originalOf, testValueFor } from './env-examples.ts';
import {
  CONNECTION,
  DEFAULT_OF_PORT,
  EXAMPLE_CONNECTION,
  MAIL,
  MAIL_VALUES,
  OPTIONAL,
  OWN_URL,
  POSTGRES,
  PUBLISHED_PORT,
  VARIABLES,
} from './guesses/env-files.ts';
import type { Container, Entry, Env, Environment } from './model.ts';
import { portsOf } from './ports.ts';
import { findInSources } from './guesses/project-sources.ts';

interface Configured {
  readonly folder: string;
  readonly env: Env;
  /** The env files that its command names. */
  readonly envFiles?: readonly string[];
}

interface Surroundings extends Environment {
  readonly entries: readonly Entry[];
}

export const PORT_NAMES = ['', 'APP_', 'API_', 'SERVER_', 'HTTP_', 'BACKEND_', 'NODE_'].map(
  (prefix) => `${prefix}PORT`,
);
const CONFIG_FOLDERS = ['.', 'config', 'configs', 'env', 'src/config'];

/** Returns a package's env files for development, and the examples of its configuration files. */
export const configFilesIn = (folder: string, files: Files): readonly string[] =>
  CONFIG_FOLDERS.map((one) => posix.join(folder, one)).flatMap((place) =>
    files.entries(place).flatMap(({ name, bytes }) => {
      const isConfig = isEnvFile(name) || /^(?:orm)?config\.(?:js|json|ya?ml)$/.test(originalOf(name) ?? '');
      return isConfig && bytes !== undefined && !/test|prod|stag/.test(name) ? posix.join(place, name) : [];
    }),
  );

/** Returns an example of the well-known variables that a package reads without a default. Blanks are filled later. */
export function exampleFromSources(folder: string, files: Files, port: string): Env {
  const find = (pattern: RegExp): readonly string[] => findInSources(folder, files, /[jt]s$/, pattern);
  const optional = new Set(find(OPTIONAL));
  return Object.fromEntries(
    unique(VARIABLES.flatMap(find)).flatMap((name) => {
      if (optional.has(name)) return [];
      if (PORT_NAMES.includes(name)) return [[name, port]];
      if (OWN_URL.test(name)) return [[name, `http://localhost:${port}`]];
      const mail = MAIL_VALUES[MAIL.exec(name)?.[1] ?? ''];
      if (mail !== undefined) return [[name, mail]];
      return CONNECTION.test(name) || testValueFor(name) !== undefined ? [[name, '']] : [];
    }),
  );
}

export const defaultPortsIn = (folder: string, files: Files): readonly string[] =>
  findInSources(folder, files, /[jt]s$/, DEFAULT_OF_PORT);

/** A program whose default port is not the published one expects PORT in an env file. */
function missingPortOf(container: Container, { folder, env }: Configured, around: Environment): Env {
  const [port, other] = portsOf(container).map(({ target }) => String(target));
  if (port === undefined || other !== undefined || 'PORT' in env) return {};
  const defaults = defaultPortsIn(folder, around.files);
  if (defaults.length === 0 || defaults.includes(port)) return {};
  around.guess(PUBLISHED_PORT, container.name, `there is no .env, so PORT is set to ${port}, which it publishes.`);
  return { PORT: port };
}

/** Returns the program's variables, and the files that hide the project's, by their paths from its folder. */
export function configurationOf(
  container: Container,
  { folder, env, envFiles: named = [] }: Configured,
  envFiles: EnvFiles,
  around: Surroundings,
): { readonly env: Env; readonly files: Env } {
  const found = configFilesIn(folder, around.files);
  const isExample = (path: string): boolean => originalOf(posix.basename(path)) !== undefined;
  // Further examples would override the settings of a developer who has an env file.
  const nearby = found
    .filter((path) => !isExample(path) || !isEnvFile(posix.basename(path)) || found.every(isExample))
    .map((path) => posix.join(posix.dirname(path), originalOf(posix.basename(path)) ?? posix.basename(path)));
  const changed = new Set<string>();
  const connect = (key: string, value: string): string => {
    const wanted = envFiles.isExample(key, value) ? connectionValue(key, value, around.entries) : undefined;
    if (wanted !== undefined && wanted !== value) changed.add(key);
    return wanted ?? value;
  };
  const files = unique([`${folder}/.env`, ...named, ...nearby]).flatMap((path) => {
    const text = envFiles.substituteFor(path);
    if (text === undefined) return [];
    return [
      [posix.relative(folder, path), isEnvFile(posix.basename(path)) ? withValues(text, connect) : text] as const,
    ];
  });
  const own = Object.fromEntries(Object.entries(env).map(([key, value]) => [key, connect(key, value)]));
  const shown = [...changed].filter((key) => env[key] === undefined || env[key] !== own[key]);
  if (shown.length > 0)
    around.guess(
      EXAMPLE_CONNECTION,
      container.name,
      `these empty or example values are changed to match the services: ${formatList(shown)}.`,
    );
  const lacksConfig = found.length === 0 && named.every((path) => around.files.read(path) === undefined);
  const port = lacksConfig && files.length === 0 ? missingPortOf(container, { folder, env }, around) : {};
  return { env: { ...own, ...port }, files: Object.fromEntries(files) };
}

/** Returns the value with which a connection setting fits the only service of its kind. */
function connectionValue(key: string, value: string, entries: readonly Entry[]): string | undefined {
  const isRedis = key.startsWith('REDIS_');
  const field = isRedis ? key.slice('REDIS_'.length) : POSTGRES.exec(key)?.[1];
  const [service, other] = entries.filter(({ factory }) => factory === (isRedis ? 'redis' : 'postgres'));
  if (field === undefined || service === undefined || other !== undefined || value.includes('${')) return undefined;
  const { name, options } = service;
  const { user = isRedis ? '' : 'postgres', password, database = user } = options as Partial<Env>;
  const port = isRedis ? ((options['config'] as Env | undefined)?.['port'] ?? '6379') : '5432';
  if (/^HOST(?:NAME)?$/.test(field)) return name;
  if (field === 'PORT') return port;
  if (/^PASS(?:WORD)?$/.test(field)) return password ?? (isRedis ? '' : undefined);
  if (
    /^(?:UR[LI]|DSN|CONNECTION_STRING)$/.test(field) &&
    (isBlank(value) || /^(?:postgres|redis)\w*:\/\//.test(value))
  ) {
    const login = [user, ...(password === undefined ? [] : [password])].map(encodeURIComponent).join(':');
    const path = isRedis ? (/\/\d+$/.exec(value)?.[0] ?? '') : `/${database}${/\?.*/.exec(value)?.[0] ?? ''}`;
    return `${/^\w+(?=:)/.exec(value)?.[0] ?? service.factory}://${login && `${login}@`}${name}:${port}${path}`;
  }
  if (isRedis) return undefined;
  if (/^(?:TYPE|DIALECT)$/.test(field) && isBlank(value)) return 'postgres';
  return /^USER(?:_?NAME)?$/.test(field) ? user : /^(?:NAME|DB|DATABASE)$/.test(field) ? database : undefined;
}
