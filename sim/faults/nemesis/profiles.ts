/** The built-in fault profiles. */
import { ConfigError } from '../../base/errors.ts';
import { hint } from '../../base/nearest.ts';
import { FAULT_FAMILIES, LATER_FAMILIES, UNRECOVERABLE, type FaultFamily } from '../core/family.ts';
import type { NemesisProfile } from './profile.ts';

const restricted = (
  name: string,
  doc: string,
  families: readonly FaultFamily[],
  rest: Partial<NemesisProfile> = {},
): NemesisProfile => ({ name, doc, families, swarm: true, maxFaults: 6, severity: 3, unrestricted: false, ...rest });

const FIRST = FAULT_FAMILIES.filter((family) => !LATER_FAMILIES.includes(family));
const RECOVERABLE = FIRST.filter((family) => !UNRECOVERABLE.includes(family));

/**
 * The built-in fault profiles by name. All except `amnesia` and `safety` heal their faults and keep a quorum, so
 * liveness is required.
 */
export const PROFILES: Readonly<Record<string, NemesisProfile>> = {
  crashes: restricted('crashes', 'nodes crash, pause and slow down', ['crash', 'pause', 'slow']),
  pauses: restricted('pauses', 'nodes pause, including between a decision and its message', ['pause'], {
    maxFaults: 4,
    allKinds: true,
  }),
  incidents: restricted(
    'incidents',
    'typical incidents: crashes, stalls, connection resets, noisy neighbours, low bandwidth',
    ['crash', 'pause', 'slow', 'loss', 'bandwidth'],
    { allKinds: true },
  ),
  partitions: restricted('partitions', 'network partitions', ['partition'], { maxFaults: 4 }),
  network: restricted('network', 'messages are lost, duplicated, delayed, reordered or held back', [
    ...(['loss', 'duplicate', 'reorder', 'delay', 'clog', 'bandwidth'] as const),
  ]),
  clocks: restricted('clocks', 'clock skew, jumps, drift and freezes', ['clock']),
  disks: restricted('disks', 'slow or full disks, failing fsync and torn writes', ['disk', 'crash']),
  zones: restricted('zones', 'zone outages, region outages and correlated failures', ['zone'], { maxFaults: 4 }),
  load: restricted('load', 'traffic spikes, hot keys, brown-outs and slow nodes', ['load', 'slow']),
  releases: restricted('releases', 'a bad version is deployed', ['release'], {
    maxFaults: 2,
    allKinds: true,
  }),
  shutdowns: restricted('shutdowns', 'programs get SIGTERM, alone or in a rolling restart', ['shutdown'], {
    maxFaults: 3,
  }),
  mixed: restricted('mixed', 'a random mix of recoverable faults (swarm testing)', RECOVERABLE, {
    maxFaults: 8,
    severity: 4,
  }),
  amnesia: restricted(
    'amnesia',
    'lost writes, bit rot and wiped disks; only safety is checked',
    ['corruption', 'crash'],
    {
      maxFaults: 4,
      unrestricted: true,
      allKinds: true,
    },
  ),
  safety: restricted('safety', 'any fault, including permanent ones; only safety is checked', FIRST, {
    maxFaults: 8,
    severity: 6,
    unrestricted: true,
  }),
};

/** The profiles that a scenario claims if it names none. With programs, it also claims `shutdowns`. */
export const USUAL_PROFILES: readonly string[] = Object.values(PROFILES).flatMap(({ name, unrestricted }) =>
  unrestricted || name === 'shutdowns' ? [] : name,
);

/** The profile of a search that only varies the seed. It stands for `profiles: []`. */
export const NO_FAULTS: NemesisProfile = restricted('none', 'no faults; only the seed varies', []);

/**
 * Returns the built-in profile with this name. The profile `none` has no faults.
 * @throws ConfigError, with a suggestion, if there is none.
 */
export function profileNamed(name: string, field = 'profile'): NemesisProfile {
  if (name === NO_FAULTS.name) return NO_FAULTS;
  const names = Object.keys(PROFILES);
  const profile = Object.hasOwn(PROFILES, name) ? PROFILES[name] : undefined;
  if (profile === undefined) throw new ConfigError(field, name, `one of ${names.join(', ')}${hint(name, names)}`);
  return profile;
}
