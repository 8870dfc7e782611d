/** Reads the duration and the checks of `x-orrery`. */
import { parseDuration, s, type Duration } from '../sim/index.ts';
import { checkSettingsFrom } from '../programs/checks/options.ts';
import type { Entry, SqlCheck } from './model.ts';
import type { Settings } from './settings.ts';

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

/** The default checks stay checks, instead of warnings, when the project adds its own. */
export function defaultChecksOf(settings: Settings): boolean | object {
  const { defaultChecks } = settings.data;
  if (defaultChecks === undefined) return true;
  settings.locating(
    (keys) => keys.slice(1),
    () => checkSettingsFrom(defaultChecks),
  );
  return { ...checkSettingsFrom(true), within: undefined, ...defaultChecks };
}

export function checksOf(settings: Settings, entries: readonly Entry[]): readonly SqlCheck[] {
  const databases = entries.filter(({ factory }) => factory === 'postgres').map(({ name }) => name);
  return Object.entries(settings.data.checks ?? {}).map(([title, check]) => {
    const path = ['checks', title];
    if (databases.length === 0) settings.reject(path, check, 'no SQL check, because no service is PostgreSQL');
    if (typeof check === 'string' && databases.length > 1)
      settings.reject(path, check, `{ service, sql }, with one of the databases ${databases.join(', ')}`);
    const { service, sql } = typeof check === 'string' ? { service: databases[0] as string, sql: check } : check;
    if (!databases.includes(service)) settings.rejectName([...path, 'service'], service, 'a database', databases);
    return { title, service, sql };
  });
}
