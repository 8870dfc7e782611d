/** Reads the duration and the checks of `x-orrery`. */
import { unique } from '../../project/base/data.ts';
import { intendedKeyProblem } from '../../sim/base/diagnostics/exceptions.ts';
import { parseDuration, s, type Duration } from '../../sim/index.ts';
import { checkSettingsFrom } from '../../programs/checks/options.ts';
import type { Entry, Env, ScenarioPlan, SqlCheck } from '../base/model.ts';
import { connectionsOf } from '../servers/postgres-connections.ts';
import { mainDatabaseOf } from '../servers/postgres-init.ts';
import type { Settings } from '../settings/settings.ts';

const DEFAULT_SECONDS = 60;
const LEAST_SECONDS = 45;

export function secondsOf(settings: Settings): number {
  const { duration = `${DEFAULT_SECONDS}s` } = settings.data;
  const seconds =
    settings.locating(
      () => ['duration'],
      () => parseDuration(duration as Duration, 'duration'),
    ) / s(1);
  if (seconds >= LEAST_SECONDS) return seconds;
  return settings.reject(['duration'], duration, `at least ${LEAST_SECONDS}s, for the warm-up, faults and recovery`);
}

export function intendedOf(settings: Settings): ScenarioPlan['intended'] {
  const { intended } = settings.data;
  for (const key of Object.keys(intended ?? {})) {
    const expected = intendedKeyProblem(key);
    if (expected !== undefined) settings.reject(['intended', key], key, expected);
  }
  return intended;
}

/** The scenario's text spells out the switches, and repros store its digest. */
export function defaultChecksOf(settings: Settings): boolean | object {
  const { defaultChecks } = settings.data;
  if (defaultChecks === undefined) return true;
  settings.locating(
    (keys) => keys.slice(1),
    () => checkSettingsFrom(defaultChecks),
  );
  return { ...checkSettingsFrom(true), within: undefined, ignore: undefined, ...defaultChecks };
}

/** Returns the databases on a server that the programs' variables name. */
function usedDatabases(server: Entry, entries: readonly Entry[]): readonly string[] {
  const connections = entries.flatMap(({ options }) => connectionsOf((options['env'] ?? {}) as Env));
  const own = connections.filter(({ host }) => host === server.name);
  return unique(own.flatMap(({ database }) => database ?? []));
}

export function checksOf(settings: Settings, entries: readonly Entry[]): readonly SqlCheck[] {
  const servers = entries.filter(({ factory }) => factory === 'postgres');
  const known = servers.map(({ name }) => name);
  return Object.entries(settings.data.checks ?? {}).map(([title, check]) => {
    const path = ['checks', title];
    if (known.length === 0) settings.reject(path, check, 'no SQL check, because no service is PostgreSQL');
    const given: { service?: string | undefined; database?: string | undefined; sql: string } =
      typeof check === 'string' ? { sql: check } : check;
    if (given.service === undefined && known.length > 1)
      settings.reject(path, check, `{ service, sql }, with one of the databases ${known.join(', ')}`);
    const { service = known[0] as string, sql } = given;
    const server =
      servers.find(({ name }) => name === service) ??
      settings.rejectName([...path, 'service'], service, 'a database', known);
    const main = mainDatabaseOf(server);
    const used = usedDatabases(server, entries);
    const isMain = used.length === 0 || used.includes(main);
    if (given.database === undefined && !isMain && used.length > 1)
      settings.reject(path, check, `{ database, sql }, with one of the databases ${used.join(', ')}`);
    const database = given.database ?? (isMain ? main : (used[0] as string));
    return { title, service, sql, ...(database !== main && { database }) };
  });
}
