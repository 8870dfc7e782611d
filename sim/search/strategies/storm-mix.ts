/** The settings of one storm. Each storm samples its own (swarm testing), because its parts hinder each other. */
import { ms, type Micros } from '../../base/time.ts';
import { Arena } from '../../faults/nemesis/arena.ts';
import type { FaultFamily } from '../../faults/core/family.ts';
import { allowsKinds } from '../../faults/nemesis/limits.ts';
import { FAIL_CALL, OUTAGE_MOVES, type Move } from '../../faults/nemesis/moves.ts';
import { possibleMoves } from '../../faults/nemesis/reactor.ts';
import { weightedIndex } from '../../faults/nemesis/step-kinds.ts';
import { logUniform, type Setting } from '../../faults/nemesis/targeted-arena.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { SlowMix } from '../slow/slow-mix.ts';

/**
 * - `network`: all links lose, delay or duplicate some messages
 * - `churn`: short faults at random times
 * - `rules`: "after this kind of step, inject this fault", for many kinds
 * - `persistent`: one such rule, which applies every time while the rest of the system works
 */
export type StormPart = 'network' | 'churn' | 'rules' | 'persistent';

/** One fault of a bad network: the share of the messages that it affects and, for `reorder`, their longest delay. */
interface NetworkCondition {
  readonly kind: 'loss' | 'reorder' | 'duplicate';
  readonly probability: number;
  readonly delay: Micros;
}

export interface StormMix {
  /** The seed of the rules. They depend on nothing else, so that another run can have the same ones. */
  readonly seed: string;
  readonly parts: readonly StormPart[];
  /** The moves of the rules, and those of the churn. */
  readonly moves: readonly Move[];
  readonly churn: readonly Move[];
  /** The time at which the storm starts. */
  readonly from: Micros;
  /** The maximum number of faults. */
  readonly most: number;
  /** The mean length of a fault, and the mean time between two. */
  readonly length: Micros;
  readonly gap: Micros;
  /** Whether a crashed node restarts as soon as the limits allow. */
  readonly restartsAtOnce: boolean;
  /** Whether each fault lasts as long as the limits allow. */
  readonly holdsFaults: boolean;
  readonly rules: {
    /** The probability of a rule for an ordinary kind of step, and for one at which a crash can lose data. */
    readonly share: number;
    readonly shareAtRisk: number;
    /** Whether each kind keeps its rule. Otherwise the rules change, so that one run tries many kinds and faults. */
    readonly isFixed: boolean;
  };
  readonly network: readonly NetworkCondition[];
  /** The families of the conditions that last for the whole storm. A slow node, for example, widens its races. */
  readonly background: readonly FaultFamily[];
  readonly hasFaultPoints: boolean;
  /** The kind of skew that the clocks may have. */
  readonly skew: 'none' | 'standing' | 'changing';
  /** The time from which the next fault on a minority is permanent, or Infinity. */
  readonly permanentFrom: Micros;
  /** Whether the storm ends with that fault. A later one could release a system that is stuck. */
  readonly endsWithPermanent: boolean;
  /** Set in a slow world. */
  readonly slow?: SlowMix | undefined;
}

interface Style {
  readonly parts: readonly StormPart[];
  /** How often it is chosen. TCP turns a bad network into latency, and programs restart slowly, so they mostly get rules. */
  readonly actors: number;
  readonly programs: number;
}

const STYLES: readonly Style[] = [
  { parts: ['churn', 'rules'], actors: 11, programs: 2 },
  { parts: ['rules'], actors: 3, programs: 5 },
  { parts: ['persistent'], actors: 1, programs: 8 },
  { parts: ['network'], actors: 6, programs: 0.5 },
  { parts: ['network', 'churn'], actors: 1, programs: 0.5 },
  { parts: ['network', 'churn', 'rules'], actors: 3, programs: 0.5 },
];

const BACKGROUND: readonly { readonly family: FaultFamily; readonly chance: number }[] = [
  { family: 'slow', chance: 0.35 },
  { family: 'duplicate', chance: 0.3 },
  { family: 'clock', chance: 0.2 },
  { family: 'delay', chance: 0.1 },
];

/** Each fault of a finding costs runs to shrink, and those of programs are expensive. */
const MAX_FAULTS = { actors: 100, programs: 24 } as const;

/** Returns a random subset of the moves. Most subsets have the outages, because most bugs are in recoveries. */
function sampleMoves(all: readonly Move[], random: RandomStream, hasOutages: boolean): readonly Move[] {
  const share = random.pick([0.2, 0.5]);
  const kept = all.filter((move) => (hasOutages && OUTAGE_MOVES.includes(move)) || random.chance(share));
  return kept.length > 0 ? kept : all;
}

function sampleNetwork(
  { topology, limits, profile }: Setting,
  random: RandomStream,
  scale: Micros,
): NetworkCondition[] {
  const arena = new Arena(topology, limits, profile.unrestricted);
  // Either many messages race with timeouts, or a few arrive after the system has moved on.
  const delays = random.chance(0.6)
    ? { probability: random.pick([0.2, 0.3, 0.4]), delay: scale }
    : { probability: random.pick([0.05, 0.15]), delay: 6 * scale };
  const conditions: readonly NetworkCondition[] = [
    { kind: 'loss', probability: random.pick([0, 0, 0.05, 0.15]), delay: 0 },
    { kind: 'reorder', ...delays },
    { kind: 'duplicate', probability: random.pick([0, 0.2, 0.6]), delay: 0 },
  ];
  return conditions
    .filter(({ kind, probability }) => probability > 0 && profile.families.includes(kind))
    .filter(({ kind }) => allowsKinds(limits, [{ kind }]) && arena.offers(kind) && arena.targets(kind).length > 1);
}

/**
 * Programs retry, so a persistent rule must outlast their retries. Most rules either fail one call every time, or hold
 * their first fault until the end. They start early, to leave time for that.
 */
function outlastingRetries(mix: StormMix, setting: Setting, random: RandomStream): StormMix {
  const { limits } = setting;
  const from = limits.begin + Math.floor((mix.from - limits.begin) / 2);
  const mayReset =
    possibleMoves(setting).some(({ family }) => family === FAIL_CALL.family) &&
    allowsKinds(limits, [{ kind: 'connection-reset' }]);
  if (mayReset && random.chance(0.5)) return { ...mix, from, moves: [FAIL_CALL] };
  return random.chance(0.6) ? { ...mix, from, holdsFaults: true } : mix;
}

/** Returns undefined if the profile and the limits allow no part of a storm. */
export function sampleMix(setting: Setting, random: RandomStream): StormMix | undefined {
  const { begin, heal, maxFaults = Infinity } = setting.limits;
  const subject = setting.topology.nodes.some(({ hasSockets }) => hasSockets === true) ? 'programs' : 'actors';
  const span = heal - begin;
  // A long run need not have long timeouts, so its faults can be as short as those of a short one.
  const length = logUniform(random, Math.min(ms(150), Math.ceil(span / 40)), 4 * Math.ceil(span / 40));
  const all = possibleMoves(setting);
  const network = sampleNetwork(setting, random, length);
  const styles = STYLES.filter(({ parts }) => parts.every((part) => (part === 'network' ? network : all).length > 0));
  // Async nodes that use the web's APIs restart as quickly as actors, and retry over TCP as programs do.
  const usesWeb = setting.usesWeb?.() === true;
  const weightOf = (style: Style): number => style[subject] + (usesWeb ? style.programs : 0);
  const parts = styles[weightedIndex(random, styles, weightOf)]?.parts;
  if (parts === undefined) return undefined;
  const isPersistent = parts.includes('persistent');
  const moves = sampleMoves(all, random, subject === 'actors' && !isPersistent && random.chance(0.85));
  const partitions = moves.filter(({ family }) => family === 'partition');
  const isolations = partitions.filter((move) => OUTAGE_MOVES.includes(move));
  const most = Math.min(maxFaults, MAX_FAULTS[subject]);
  const gap = length * random.pick([1, 2, 3, 3]);
  // A late start lets the system settle first, and lets a storm with few faults reach the end of the workload.
  const latest = isPersistent ? span : Math.max(span / 5, span - (most * gap) / 2);
  const mix: StormMix = {
    seed: `${random.seed}/${random.name}`,
    parts,
    moves,
    churn: random.pick([moves, ...[partitions, isolations].filter((some) => some.length > 0)]),
    from: begin + (random.chance(isPersistent ? 0.2 : 0.5) ? 0 : Math.floor(latest * random.next())),
    most,
    length,
    gap,
    restartsAtOnce: random.chance(0.7),
    holdsFaults: false,
    rules: { share: random.pick([0.1, 0.4]), shareAtRisk: random.pick([0.3, 0.5]), isFixed: random.chance(0.25) },
    network: parts.includes('network') ? network : [],
    background: parts.includes('rules')
      ? BACKGROUND.filter(({ chance }) => random.chance(chance)).map(({ family }) => family)
      : [],
    hasFaultPoints: random.chance(0.5),
    skew: 'standing',
    permanentFrom: random.chance(0.2) ? random.between(begin, heal) : Infinity,
    endsWithPermanent: random.chance(0.5),
  };
  return isPersistent && (subject === 'programs' || usesWeb) ? outlastingRetries(mix, setting, random) : mix;
}
