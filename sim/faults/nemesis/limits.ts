/** Limits on the faults that the nemesis may generate for a scenario. */
import { byName } from '../../base/by-name.ts';
import { ConfigError } from '../../base/errors.ts';
import { rejectUnknownFields } from '../../base/known-fields.ts';
import { oneOf } from '../../base/one-of.ts';
import { durationText, ms, parseDuration, type Duration, type Micros } from '../../base/time.ts';
import { TIMING_KINDS, TIMING_LIMITS, type TimingKind, type TimingBounds } from '../../base/timing-kinds.ts';
import { FAULT_KINDS, type Fault, type FaultKind } from '../core/fault.ts';
import { FAULT_FAMILIES, type FaultFamily } from '../core/family.ts';
import type { NemesisNode, NemesisTopology } from './topology.ts';

/** The possible effects of a generated bad version: failing requests, slowing down, or crashing repeatedly. */
export const RELEASE_EFFECTS = ['errors', 'slow', 'dies'] as const;

export type ReleaseEffect = (typeof RELEASE_EFFECTS)[number];

/** Restricts the targets, kinds and timing of generated faults. */
export interface NemesisLimits {
  /**
   * The fault families that may target each role. Roles that are not listed may be targeted by all families. Entries
   * are merged with the default, role by role.
   * @defaultValue The role `client` is limited to `pause`, `slow`, `clock`, `load` and the network families. The role
   * `runbook`, which stands for a human operator, is exempt, and so is `embedded balancer`.
   */
  readonly roles?: Readonly<Record<string, readonly FaultFamily[]>>;
  /**
   * The names of nodes that no fault targets. A partition may still separate other nodes from them.
   * @defaultValue None.
   */
  readonly spare?: readonly string[];
  /**
   * The fault families that may be generated.
   * @defaultValue All families of the profile.
   */
  readonly families?: readonly FaultFamily[];
  /**
   * The kinds of fault that may be generated, and to which a fault may be shrunk. Use it if the environment cannot produce
   * every kind in a family, such as `isolate`, which also cuts off clients.
   * @defaultValue All kinds of the families.
   */
  readonly kinds?: readonly FaultKind[];
  /**
   * The effects that a bad version of the `release` family may have, at least one.
   * @defaultValue `['errors', 'slow', 'dies']`
   */
  readonly releaseEffects?: readonly ReleaseEffect[];
  /**
   * The maximum number of nodes of one role that may be down, paused, isolated or without a working disk at the same
   * time. `'minority'` means fewer than half, but at least one. Unrestricted profiles ignore it.
   * @defaultValue `'minority'`
   */
  readonly maxConcurrentDown?: number | 'minority';
  /**
   * The kinds of fault that must always heal. A liveness search does not leave them active on a minority while it
   * requires progress from the rest. Use it for faults that a design cannot detect, such as clients that cannot reach a
   * leader that all servers can reach. An entry can also be a function, which receives the faults that would stay active
   * together and returns true if they must heal.
   * @defaultValue None.
   */
  readonly mustHeal?: readonly (FaultKind | ((permanent: readonly Fault[]) => boolean))[];
  /**
   * The earliest time at which a fault may start.
   * @defaultValue None in the extended runs of a search, and a tenth of the run in the others.
   */
  readonly quietBefore?: Duration;
  /**
   * The fault-free time at the end of the run. Unrestricted profiles ignore it.
   * @defaultValue None in the extended runs of a search, which add the time for recovery. The others keep a quarter of
   * the run, or the scenario's `recovery` plus an eighth, up to 60 %.
   */
  readonly quietAfter?: Duration;
  /**
   * The minimum duration of a fault.
   * @defaultValue `'50ms'`, or a hundredth of the run if that is less.
   */
  readonly minDuration?: Duration;
  /**
   * The maximum duration of a fault.
   * @defaultValue The whole time between `quietBefore` and `quietAfter`.
   */
  readonly maxDuration?: Duration;
  /**
   * The maximum number of faults in one schedule.
   * @defaultValue The profile's `maxFaults`.
   */
  readonly maxFaults?: number;
  /**
   * The largest number of failed machines, links or zones under which a missed SLO is a finding. Under other faults, such as
   * traffic spikes, a search only lists the misses from which the system recovers. It then also tries each single failure.
   * @defaultValue SLOs apply under all faults.
   */
  readonly maxSloFailures?: number;
  /**
   * The assumed largest difference between any two wall clocks, including accumulated drift. It bounds the generated faults.
   * The option `clock` of a node comes on top.
   * @defaultValue No limit.
   */
  readonly maxClockSkew?: Duration;
  /**
   * The assumed largest rate error of one clock, in parts per million. Two clocks can differ by twice that. Below a million,
   * no clock freezes. A monotonic clock freezes only if this is set to at least a million.
   * @defaultValue No limit.
   */
  readonly maxClockDriftPpm?: number;
  /**
   * The assumed longest pause or stall of a node.
   * @defaultValue No limit.
   */
  readonly maxPause?: Duration;
  /**
   * The assumed longest time that faults add to one message by delaying, reordering or clogging it. With it, no fault limits
   * bandwidth. Partitions, loss and the retransmissions that they cause are not bounded.
   * @defaultValue No limit.
   */
  readonly maxMessageDelay?: Duration;
  /**
   * The kind of bad timing whose tolerance the search measures. Most schedules reach its bound, which must be set.
   * @internal
   */
  readonly stressed?: TimingKind;
}

const LIMITS = [
  'roles',
  'spare',
  'families',
  'kinds',
  'releaseEffects',
  'maxConcurrentDown',
  'mustHeal',
  'quietBefore',
  'quietAfter',
  'minDuration',
  'maxDuration',
  'maxFaults',
  'maxSloFailures',
  ...Object.values(TIMING_LIMITS),
] as const satisfies readonly (keyof NemesisLimits)[];

/** The families that affect network links. */
const NETWORK: readonly FaultFamily[] = ['partition', 'clog', 'delay', 'loss', 'duplicate', 'reorder', 'bandwidth'];

/** The default families for each role. Clients do not crash, because that would lose only their own requests. */
export const DEFAULT_ROLES: Readonly<Record<string, readonly FaultFamily[]>> = {
  client: [...NETWORK, 'pause', 'slow', 'clock', 'load'],
  runbook: [],
  'embedded balancer': [],
};

/** Returns whether the nodes of a role stand for something that cannot fail by itself. */
export const isExemptRole = (role: string): boolean =>
  Object.hasOwn(DEFAULT_ROLES, role) && DEFAULT_ROLES[role]?.length === 0;

/** The families that can affect a managed service. */
export const OF_MANAGED: readonly FaultFamily[] = ['load', 'delay'];

/** Returns whether a node is one of the system's own machines, which can fail by itself. */
export const isMachine = ({ role, isHosted, isManaged }: NemesisNode): boolean =>
  role !== 'client' && !isHosted && !isManaged && !isExemptRole(role);

/** The limits for one topology, with all defaults filled in. */
export interface ResolvedLimits {
  readonly roles: Readonly<Record<string, readonly FaultFamily[]>>;
  readonly spare: ReadonlySet<string>;
  readonly families: readonly FaultFamily[] | undefined;
  readonly kinds: readonly FaultKind[] | undefined;
  readonly releaseEffects: readonly ReleaseEffect[];
  readonly maxConcurrentDown: number | 'minority';
  /** The earliest start time of a fault. */
  readonly begin: Micros;
  /** The time by which all faults have ended. */
  readonly heal: Micros;
  readonly minDuration: Micros;
  readonly maxDuration: Micros;
  readonly maxFaults: number | undefined;
  readonly timing: TimingBounds;
  readonly stressed: TimingKind | undefined;
}

/** Returns the default of `quietBefore`, in which goodput gets its baseline. */
export const usualQuietBefore = (end: Micros): Micros => Math.floor(end / 10);

/** Returns whether the limits allow the kinds of all these faults. */
export const allowsKinds = (
  { kinds }: { readonly kinds?: readonly FaultKind[] | undefined },
  faults: readonly Pick<Fault, 'kind'>[],
): boolean => kinds === undefined || faults.every(({ kind }) => kinds.includes(kind));

function checkFamilies(families: readonly FaultFamily[] | undefined, field: string): void {
  for (const [i, family] of (families ?? []).entries()) {
    if (!FAULT_FAMILIES.includes(family)) {
      throw new ConfigError(`${field}[${i}]`, family, `a fault family: ${FAULT_FAMILIES.join(', ')}`);
    }
  }
}

function releaseEffectsOf({ releaseEffects = RELEASE_EFFECTS }: NemesisLimits): readonly ReleaseEffect[] {
  const isList = Array.isArray(releaseEffects) && releaseEffects.length > 0;
  if (isList && releaseEffects.every((effect) => RELEASE_EFFECTS.includes(effect))) return releaseEffects;
  throw new ConfigError(
    'limits.releaseEffects',
    releaseEffects,
    `a list of one or more of ${RELEASE_EFFECTS.join(', ')}`,
  );
}

/** Validates an optional integer. `word` is a keyword that is accepted in place of a number. */
function wholeOr(value: unknown, least: number, field: string, word?: string): void {
  if (value === undefined || value === word) return;
  if (!Number.isSafeInteger(value) || (value as number) < least) {
    const otherwise = word === undefined ? '' : `, or "${word}"`;
    throw new ConfigError(field, value, `an integer of at least ${least}${otherwise}`);
  }
}

/**
 * Returns the assumptions about timing.
 * @throws ConfigError if one is invalid.
 */
export function timingBoundsOf(limits: NemesisLimits): TimingBounds {
  wholeOr(limits.maxClockDriftPpm, 0, 'limits.maxClockDriftPpm');
  return Object.fromEntries(
    TIMING_KINDS.flatMap((kind) => {
      const field = TIMING_LIMITS[kind];
      const value = limits[field];
      return value === undefined ? [] : [[kind, kind === 'drift' ? value : parseDuration(value, `limits.${field}`)]];
    }),
  );
}

/**
 * Fills in the defaults and validates the limits against a topology.
 * @throws ConfigError if a field is invalid or the limits leave no time for any fault.
 */
export function resolveLimits(
  limits: NemesisLimits,
  { nodes, end }: NemesisTopology,
  unrestricted: boolean,
): ResolvedLimits {
  const { stressed, ...stated } = limits;
  rejectUnknownFields(stated, LIMITS, 'limits');
  checkFamilies(limits.families, 'limits.families');
  for (const [role, families] of Object.entries(limits.roles ?? {})) checkFamilies(families, `limits.roles.${role}`);
  for (const [i, name] of (limits.spare ?? []).entries()) {
    if (!nodes.some(({ id }) => id === name)) {
      throw new ConfigError(`limits.spare[${i}]`, name, `a node: ${nodes.map(({ id }) => id).join(', ')}`);
    }
  }
  for (const [i, kind] of (limits.mustHeal ?? []).entries()) {
    if (typeof kind !== 'function' && !FAULT_KINDS.includes(kind)) {
      throw new ConfigError(`limits.mustHeal[${i}]`, kind, `a kind of fault: ${FAULT_KINDS.join(', ')}`);
    }
  }
  for (const [i, kind] of (limits.kinds ?? []).entries()) oneOf(kind, FAULT_KINDS, `limits.kinds[${i}]`);
  const { maxConcurrentDown = 'minority' } = limits;
  wholeOr(maxConcurrentDown, 0, 'limits.maxConcurrentDown', 'minority');
  wholeOr(limits.maxFaults, 0, 'limits.maxFaults');
  wholeOr(limits.maxSloFailures, 1, 'limits.maxSloFailures');
  const span = (value: Duration | undefined, field: string, fallback: Micros): Micros =>
    value === undefined ? fallback : parseDuration(value, `limits.${field}`);
  const begin = span(limits.quietBefore, 'quietBefore', usualQuietBefore(end));
  const heal = end - (unrestricted ? 0 : span(limits.quietAfter, 'quietAfter', Math.ceil(end / 4)));
  const minDuration = Math.max(1, span(limits.minDuration, 'minDuration', Math.min(ms(50), Math.floor(end / 100))));
  if (begin + minDuration > heal) {
    const describe = (field: keyof NemesisLimits, value: Micros): string =>
      `${field} ${limits[field] === undefined ? 'defaults to' : 'is'} ${durationText(value)}`;
    const quiet = `${describe('quietBefore', begin)}${unrestricted ? '' : `, ${describe('quietAfter', end - heal)}`}`;
    throw new ConfigError(
      'limits',
      limits,
      `time for a fault in a run of ${durationText(end)}, but ${quiet} and ${describe('minDuration', minDuration)}. Shorten one of them, or lengthen the run`,
    );
  }
  const maxDuration = Math.min(heal - begin, span(limits.maxDuration, 'maxDuration', heal - begin));
  if (maxDuration < minDuration) {
    throw new ConfigError(
      'limits.maxDuration',
      limits.maxDuration,
      `at least minDuration, which ${limits.minDuration === undefined ? 'defaults to' : 'is'} ${durationText(minDuration)}`,
    );
  }
  return {
    roles: byName({ ...DEFAULT_ROLES, ...limits.roles }),
    spare: new Set(limits.spare ?? []),
    families: limits.families,
    kinds: limits.kinds,
    releaseEffects: releaseEffectsOf(limits),
    maxConcurrentDown,
    begin,
    heal,
    minDuration,
    maxDuration,
    maxFaults: limits.maxFaults,
    timing: timingBoundsOf(limits),
    stressed,
  };
}
