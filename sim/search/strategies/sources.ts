/** Generates schedule k of each source, for one profile and one fault window. */
import { ms, type Micros } from '../../base/time.ts';
import { crashLoop } from '../../faults/constructors/index.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { schedule, type FaultSchedule } from '../../faults/core/schedule.ts';
import { faultPointFaults } from '../../faults/nemesis/fault-points.ts';
import { allowsKinds, resolveLimits } from '../../faults/nemesis/limits.ts';
import { FAIL_WRITE } from '../../faults/nemesis/moves.ts';
import type { NemesisProfile } from '../../faults/nemesis/profile.ts';
import { possibleMoves, Reactor } from '../../faults/nemesis/reactor.ts';
import { logUniform, type Setting } from '../../faults/nemesis/targeted-arena.ts';
import { isWithin, withinBounds } from '../../faults/nemesis/timing-bounds.ts';
import { admitted, standingSkew } from '../../faults/nemesis/timing.ts';
import { RandomStream } from '../../random/stream.ts';
import type { Pilot } from '../../run/pilot.ts';
import type { NemesisOf } from '../../run/topology-of.ts';
import type { Pace } from '../slow/pace.ts';
import { sampleSlowMix } from '../slow/slow-mix.ts';
import { sampleDenseChurn, SHORTEST_FAULT } from './dense-churn.ts';
import { DrillPilot } from './drill-pilot.ts';
import { drillAt, timerDrillAt, type Sequence } from './drills.ts';
import { withProgramFaults } from './program-faults.ts';
import { freezeOutsideCore } from './quorum-core.ts';
import { sampleMix, type StormMix } from './storm-mix.ts';
import { Storm, type StormPlan } from './storm.ts';

/** Receives the faults of a pilot run whenever they change, so that they are known if the run never ends. */
export type PilotProgress = (faults: readonly Fault[]) => void;

/** A pilot, if the schedule needs one, and the function that turns its faults into the schedule. */
export interface Piloting {
  readonly pilot?: (Pilot & { readonly most: number }) | undefined;
  readonly complete: (chosen: FaultSchedule) => FaultSchedule;
}

interface SourceOptions extends Pick<Setting, 'clockUse' | 'usesWeb' | 'skewsClocks'> {
  readonly seed: string;
  readonly profile: NemesisProfile;
  /** Whether a fault may be permanent. */
  readonly freeze: boolean;
  readonly recovery: Micros | false;
  /** Its first call in a search takes a run. Without it, no storm is a slow world. */
  readonly pace?: (() => Pace) | undefined;
}

/** The share of reactive schedules that may get permanent faults. It is small, because their bugs tend to need recoveries. */
const REACTIVE_FREEZES = 0.25;
/** The number of storms before the first with dense churn. They find the shallow bugs, and are quicker to shrink. */
const FIRST_DENSE_CHURN = 4;
/** The same for a permanent crash loop, and the range of its period. */
const FIRST_CRASH_LOOP = 100;
const CRASH_LOOP_MS = [300, 2_000] as const;
/** The share of the slow worlds that have the other faults of a storm too. Async code has more races that need none. */
const COMBINED = { async: 0.25, actors: 0.6 } as const;

/** The share of the other storms in which only the writes of async nodes fail. */
const FAILING_WRITES = 0.15;

const CALM: Partial<StormMix> = {
  parts: [],
  network: [],
  background: [],
  hasFaultPoints: false,
  skew: 'none',
  permanentFrom: Infinity,
};

/** Makes the faults three times as short and as frequent, so that more of them meet a recovery. */
const tightened = (mix: StormMix): StormMix => ({
  ...mix,
  length: Math.ceil(mix.length / 3),
  gap: Math.ceil(mix.gap / 3),
});

export class ScheduleSources {
  private readonly nemesis: NemesisOf;
  private readonly options: SourceOptions;
  private readonly setting: Setting;

  constructor(nemesis: NemesisOf, options: SourceOptions) {
    const { topology, limits } = nemesis;
    const { profile, clockUse, usesWeb, skewsClocks } = options;
    this.nemesis = nemesis;
    this.options = options;
    this.setting = {
      topology,
      profile,
      limits: resolveLimits(limits, topology, profile.unrestricted),
      clockUse,
      usesWeb,
      skewsClocks,
    };
  }

  faultless(): Piloting {
    return { complete: () => [] };
  }

  random(k: number): Piloting {
    return { complete: () => this.drawn(this.options.seed, k) };
  }

  drill(k: number): Piloting {
    const { setting, nemesis, options } = this;
    const random = this.stream('drill', k);
    const drill = drillAt(k, setting, random);
    const complete = this.orRandom('d', k);
    if (typeof drill !== 'string') return { pilot: this.drillPilot(drill, random), complete };
    const profile = { ...options.profile, families: [drill] };
    return {
      complete: () =>
        complete(
          withinBounds(
            withProgramFaults([], { ...nemesis, ...options, profile }, () => random),
            setting.limits.timing,
          ),
        ),
    };
  }

  timer(k: number): Piloting {
    const random = this.stream('timer', k);
    return { pilot: this.drillPilot(timerDrillAt(k, this.setting, random), random), complete: this.orRandom('e', k) };
  }

  private drillPilot(drill: Sequence, random: RandomStream): DrillPilot | undefined {
    if (drill.stages.length === 0) return undefined;
    return new DrillPilot(this.setting, drill, random, this.nemesis.loadGenerators);
  }

  reactive(k: number): Piloting {
    const random = this.stream('reactive', k);
    const complete = (chosen: FaultSchedule): FaultSchedule => {
      if (chosen.length === 0 || !random.chance(REACTIVE_FREEZES)) return this.orRandom('r', k)(chosen);
      // A fault that ends before another one starts must keep its length, or the later one would miss its step.
      const lastStart = chosen.at(-1)?.at ?? 0;
      const open = chosen.filter((fault) => fault.at + (fault.for ?? 0) > lastStart);
      const frozen = this.frozen(open, random);
      const lasting = chosen.map((fault) => frozen[open.indexOf(fault)] ?? fault);
      return isWithin(lasting, this.setting.limits.timing) ? lasting : chosen;
    };
    return { pilot: possibleMoves(this.setting).length > 0 ? new Reactor(this.setting, random) : undefined, complete };
  }

  storm(k: number): Piloting {
    const plan = this.stormPlan(k);
    const healing = new ScheduleSources(this.nemesis, { ...this.options, freeze: false });
    return { pilot: plan && new Storm(plan, plan.mix.seed), complete: healing.orRandom('storm', k) };
  }

  stormPlan(k: number): StormPlan | undefined {
    const random = this.stream('storm', k);
    const mix = sampleMix(this.setting, random);
    const staying = (fault: Fault): Fault | undefined => this.frozen([fault], random, 0).find(({ stays }) => stays);
    const permanent = (fault: Fault): Fault | undefined => {
      const lasting = staying(fault);
      const loop = lasting && k >= FIRST_CRASH_LOOP ? this.crashLoopFor(fault, random) : undefined;
      return (loop && staying(loop)) ?? lasting;
    };
    if (mix === undefined) return undefined;
    const special = k % 2 === 0 ? this.slowWorld(mix) : this.failingWrites(mix);
    if (special !== undefined) return { setting: this.setting, mix: special, permanent };
    const dense = k >= FIRST_DENSE_CHURN ? sampleDenseChurn(this.setting, mix) : undefined;
    const brief = dense ?? (k % 4 === 3 && this.options.pace ? tightened(mix) : undefined);
    if (brief === undefined) return { setting: this.setting, mix, permanent };
    const { limits } = this.setting;
    const minDuration =
      this.nemesis.declared.minDuration === undefined
        ? Math.min(SHORTEST_FAULT, limits.minDuration)
        : limits.minDuration;
    return { setting: { ...this.setting, limits: { ...limits, minDuration } }, mix: brief, permanent };
  }

  /** Turns half of the crashes into loops. A node that keeps coming back can stall the others, where one that stays down cannot. */
  private crashLoopFor(fault: Fault, random: RandomStream): Fault | undefined {
    if (fault.kind !== 'crash' || random.chance(0.5)) return undefined;
    const every = ms(logUniform(random, ...CRASH_LOOP_MS));
    const loop = crashLoop({ node: fault.node, at: fault.at, for: every, every, down: every / 4 });
    return allowsKinds(this.setting.limits, [loop]) ? loop : undefined;
  }

  /** Other storms seldom reach the code that handles an error of storage. */
  private failingWrites(mix: StormMix): StormMix | undefined {
    const { setting, options } = this;
    if (this.nemesis.hasAsyncNodes !== true || !new RandomStream(mix.seed, 'writes').chance(FAILING_WRITES))
      return undefined;
    if (!possibleMoves(setting).some(({ family }) => family === 'disk') || !options.pace?.().flushes.size)
      return undefined;
    const rules = { share: 0, shareAtRisk: 1, isFixed: false };
    return { ...mix, ...CALM, parts: ['rules'], moves: [FAIL_WRITE], rules };
  }

  private slowWorld(mix: StormMix): StormMix | undefined {
    const { pace } = this.options;
    const random = new RandomStream(mix.seed, 'slow');
    // A measurement of one kind of timing needs its own faults, and no other delays.
    const isPossible = pace !== undefined && mix.most > 0 && this.setting.limits.stressed === undefined;
    const slow = isPossible ? sampleSlowMix(this.setting, pace, mix.length, random) : undefined;
    if (slow === undefined) return undefined;
    // Bare quorums lose so many messages that any further fault stops the protocol.
    if (slow.styles.includes('bare quorums')) {
      const scale = logUniform(random, Math.ceil(mix.length / 3), mix.length);
      return { ...mix, ...CALM, slow: { ...slow, scale } };
    }
    const isCombined = random.chance(COMBINED[this.nemesis.hasAsyncNodes === true ? 'async' : 'actors']);
    return isCombined ? { ...mix, slow } : { ...mix, ...CALM, from: this.setting.limits.begin, slow };
  }

  /** A pilot can end without a fault: some families, such as zone outages, have no aimed moves, and some systems take no steps. */
  private orRandom(prefix: string, k: number): Piloting['complete'] {
    return (chosen) => (chosen.length > 0 ? chosen : this.drawn(`${this.options.seed}/${prefix}`, k));
  }

  private stream(name: string, k: number, seed = this.options.seed): RandomStream {
    return new RandomStream(seed, `${name}/${this.options.profile.name}/${k}`);
  }

  private drawn(seed: string, k: number): FaultSchedule {
    const { nemesis, options } = this;
    const stream = (name: string): RandomStream => this.stream(name, k, seed);
    const faults = this.frozen(nemesis.draw(options.profile, seed, k), stream('core'));
    const all = this.timed(withProgramFaults(faults, { ...nemesis, ...options }, stream), stream('skew'));
    const random = stream('points');
    const points = faultPointFaults(this.setting, random).slice(
      0,
      (this.setting.limits.maxFaults ?? Infinity) - all.length,
    );
    return points.length > 0 && random.chance(0.5) ? schedule([...all, ...points]) : all;
  }

  /** Adds a standing skew, and admits each fault. */
  private timed(faults: FaultSchedule, random: RandomStream): FaultSchedule {
    const { setting } = this;
    const room = (setting.limits.maxFaults ?? Infinity) - faults.length;
    const kept: Fault[] = [];
    for (const fault of [...standingSkew(setting, random).slice(0, room), ...faults]) {
      const form = admitted(fault, kept, setting);
      if (form !== undefined) kept.push(form);
    }
    return kept.length === faults.length && kept.every((fault, i) => fault === faults[i]) ? faults : schedule(kept);
  }

  private frozen(faults: FaultSchedule, random: RandomStream, unchanged?: number): FaultSchedule {
    if (this.options.profile.unrestricted || !this.options.freeze) return faults;
    const frozen = freezeOutsideCore(faults, this.nemesis.topology, this.nemesis.limits, random, unchanged);
    return isWithin(frozen, this.setting.limits.timing) ? frozen : faults;
  }
}
