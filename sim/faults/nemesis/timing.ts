/**
 * The timing of a search's schedules. Real clocks are never perfect, so many schedules have a *standing skew*: offsets and drift that
 * last from the start. Every other fault is fitted to the scenario's assumptions, and a wrong wall clock goes to a node that reads it.
 */
import { ms, s, type Micros } from '../../base/time.ts';
import type { RandomStream } from '../../random/stream.ts';
import { clockDrift, clockOffset, pause } from '../constructors/index.ts';
import type { Fault } from '../core/fault.ts';
import type { LiveFaults } from '../inject/live-faults.ts';
import { Arena, type Window } from './arena.ts';
import { idsOf } from './generator.ts';
import { allowsKinds } from './limits.ts';
import type { Setting } from './targeted-arena.ts';
import { causes, fitted, withAmount } from './timing-bounds.ts';

/** The share of schedules with a standing skew, if some node reads its wall clock. It comes on top of their other faults. */
const STANDING_SHARE = 0.5;
/** Each schedule has one of these as its largest offset. */
const OFFSETS = {
  standing: [ms(20), ms(200), s(1), s(3), s(3)],
  changing: [ms(500), s(3), s(3), s(3), s(3), s(3)],
} as const;
const DRIFTS = [50, 200, 1_000] as const;
/** The share of the nodes with an offset that also drift. */
const DRIFT_SHARE = 0.3;
/** The number of times that a changing skew is sampled in a run. */
const PERIODS = [30, 50] as const;
/** The most nodes whose clock is wrong at one time. Each costs runs to shrink. */
const MAX_CLOCKS = 3;

function clockTargets({ topology, limits, profile }: Setting): readonly string[] {
  const arena = new Arena(topology, limits, profile.unrestricted);
  return arena.offers('clock') ? idsOf(arena.targets('clock')) : [];
}

function readersIn(setting: Setting): readonly string[] {
  const targets = clockTargets(setting);
  const readers = targets.length === 0 ? [] : (setting.clockUse?.().readers ?? []);
  return targets.filter((id) => readers.includes(id));
}

const changesOnlyWall = (fault: Fault): boolean =>
  fault.kind === 'clock-offset' ||
  fault.kind === 'clock-step' ||
  (fault.kind === 'clock-freeze' && fault.clock === 'wall');

function onReader(fault: Fault, setting: Setting): Fault {
  if (!changesOnlyWall(fault) || !('node' in fault)) return fault;
  const readers = readersIn(setting);
  if (readers.length === 0 || readers.includes(fault.node)) return fault;
  // The start time is random, and using it shifts no other choice.
  return { ...fault, node: readers[Math.floor(fault.at / ms(1)) % readers.length] as string };
}

/** Turns every second crash into a pause, if the search measures that tolerance. */
function asPause(fault: Fault, count: number, { topology, limits, profile }: Setting): Fault {
  if (limits.stressed !== 'pause' || fault.kind !== 'crash' || fault.for === undefined || count % 2 === 1) return fault;
  const { id, node, at } = fault;
  const paused = { ...pause({ node, at, for: fault.for }), id };
  const targets = idsOf(new Arena(topology, limits, profile.unrestricted).targets('pause'));
  return targets.includes(node) && allowsKinds(limits, [paused]) ? paused : fault;
}

/** Raises most pauses or delays to their bound, if the search measures that tolerance. */
function atBound(fault: Fault, count: number, { limits }: Setting): Fault | undefined {
  const { stressed, timing, heal } = limits;
  // Drift accumulates, so its measurement has no bound on skew.
  if (stressed === 'drift' && changesOnlyWall(fault)) return undefined;
  if ((stressed !== 'pause' && stressed !== 'delay') || count % 4 === 3 || !causes(fault, stressed)) return fault;
  const amount = Math.min(timing[stressed] ?? Infinity, heal - fault.at);
  const constant = fault.kind === 'link-delay' ? { ...fault, extra: { kind: 'constant', value: 1 } as const } : fault;
  return withAmount(constant, stressed, amount);
}

/** Returns the form in which a generated fault may join `others`, or undefined if it may not. */
export function admitted(fault: Fault, others: readonly Fault[], setting: Setting): Fault | undefined {
  const aimed = atBound(asPause(onReader(fault, setting), others.length, setting), others.length, setting);
  return aimed && fitted(aimed, others, setting.limits.timing);
}

/** Adds the admitted form of a fault with the next id, and returns whether it has one. */
export function addAdmitted(fault: Fault, live: LiveFaults, setting: Setting): boolean {
  const form = admitted(fault, live.faults, setting);
  if (form !== undefined) live.add({ ...form, id: `F${live.faults.length + 1}` });
  return form !== undefined;
}

const hasSkew = ({ skewsClocks, profile, limits }: Setting): boolean =>
  limits.stressed === undefined ? (skewsClocks ?? profile.families.includes('clock')) : limits.stressed === 'skew';

/** Returns whether the schedules may skew clocks that the nodes compare. */
export const comparesClocks = (setting: Setting): boolean =>
  hasSkew(setting) && readersIn(setting).length > 0 && setting.clockUse?.().comparesClocks === true;

/** Returns offsets of up to `largest` for some readers. Neighbours err in opposite directions, so each gets half of a bound. */
function sampleOffsets(setting: Setting, window: Window, largest: Micros, random: RandomStream): readonly Fault[] {
  const { timing, stressed } = setting.limits;
  const nodes = random.shuffle(readersIn(setting));
  const most = Math.floor((timing.skew ?? Infinity) / (nodes.length > 1 ? 2 : 1));
  if (nodes.length === 0 || most === 0) return [];
  const first = random.int(2);
  return nodes.slice(0, random.between(2, MAX_CLOCKS)).map((node, i) => {
    const size = stressed === 'skew' ? most : Math.min(most, ms(random.between(largest / ms(2), largest / ms(1))));
    return clockOffset({ node, ...window, by: i % 2 === first ? size : -size });
  });
}

function sampleDrifts(setting: Setting, window: Window, random: RandomStream): readonly Fault[] {
  const { timing, stressed } = setting.limits;
  // A scenario that bounds drift depends on its timers, whether or not it reads a wall clock.
  const nodes = timing.drift === undefined ? readersIn(setting) : clockTargets(setting);
  const chosen = random.shuffle(nodes).slice(0, MAX_CLOCKS);
  return chosen.flatMap((node) => {
    if (stressed !== 'drift' && !random.chance(DRIFT_SHARE)) return [];
    const size = stressed === 'drift' ? (timing.drift as number) : random.pick(DRIFTS);
    return clockDrift({ node, ...window, ppm: random.chance(0.5) ? size : -size });
  });
}

/** At least half of the faults that the scenario allows remain for the others. */
const allowed = (faults: readonly Fault[], { limits }: Setting): readonly Fault[] =>
  faults.filter((fault) => allowsKinds(limits, [fault])).slice(0, (limits.maxFaults ?? Infinity) / 2);

/** Returns the offsets and the drift that last from the start of a schedule's faults to their end. */
export function standingSkew(setting: Setting, random: RandomStream): readonly Fault[] {
  const { begin, heal, maxDuration, stressed } = setting.limits;
  const window = { at: begin, for: Math.min(maxDuration, heal - begin) };
  if (stressed === 'drift') return allowed(sampleDrifts(setting, window, random), setting);
  if (!hasSkew(setting) || (stressed === undefined && !random.chance(STANDING_SHARE))) return [];
  const fromBoot = readersIn(setting).length > 0 && setting.clockUse?.().readsStart === true;
  const skewed = fromBoot ? { at: 0, for: Math.min(maxDuration, heal) } : window;
  const offsets = sampleOffsets(setting, skewed, random.pick(OFFSETS.standing), random);
  return allowed(stressed === 'skew' ? offsets : [...offsets, ...sampleDrifts(setting, window, random)], setting);
}

/** Returns other offsets for each period of a run. A skew that never changes causes few handovers, because the node that is ahead stays in charge. */
export function changingSkew(setting: Setting, random: RandomStream): readonly Fault[] {
  const { begin, heal, minDuration, maxDuration } = setting.limits;
  const length = Math.max(minDuration + 1, Math.floor((heal - begin) / random.pick(PERIODS)));
  const largest = random.pick(OFFSETS.changing);
  const periods = Array.from({ length: Math.floor((heal - begin) / length) }, (_, i) =>
    // The gap keeps the offsets of two periods from adding up.
    sampleOffsets(setting, { at: begin + i * length, for: Math.min(maxDuration, length - 1) }, largest, random),
  );
  return allowed(periods.flat(), setting);
}
