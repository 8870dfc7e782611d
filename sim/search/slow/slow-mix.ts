/**
 * The settings of a slow world: a storm in which messages and writes are late, by amounts that are scaled to the timeouts and
 * periods of the run. Most bugs need no more than that.
 */
import { sum } from '../../base/collections.ts';
import type { Micros } from '../../base/time.ts';
import type { FaultFamily } from '../../faults/core/family.ts';
import type { Fault, FaultKind } from '../../faults/core/fault.ts';
import type { OpenList } from '../../faults/inject/live-faults.ts';
import { Arena } from '../../faults/nemesis/arena.ts';
import { allowsKinds } from '../../faults/nemesis/limits.ts';
import { weightedIndex } from '../../faults/nemesis/step-kinds.ts';
import type { Setting } from '../../faults/nemesis/targeted-arena.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { NodeStep } from '../../world/recording/steps.ts';
import type { World } from '../../world/world.ts';
import type { Pace } from './pace.ts';

export type SlowStyle = 'late broadcasts' | 'bare quorums' | 'bunches' | 'slow disk' | 'late replies';

export interface SlowMix {
  readonly styles: readonly SlowStyle[];
  readonly pace: Pace;
  /** The timeout or the period to which the delays are scaled. */
  readonly scale: Micros;
  /** The number of lost and late messages after which the network works again. */
  readonly mostMessages: number;
}

/** What a style may do in its storm. */
export interface Stage extends SlowMix {
  readonly setting: Setting;
  readonly arena: Arena;
  readonly world: World;
  /** The seed of the choices that a second search keeps. */
  readonly seed: string;
  readonly random: RandomStream;
  /** The window in which faults may be active. */
  readonly from: Micros;
  readonly until: Micros;
  add(fault: Fault): void;
  /** Adds a fault whose messages are chosen as they are sent. Returns undefined if the limits leave no room for it. */
  addList(fault: Fault): OpenList | undefined;
  crashAfter(step: NodeStep): void;
}

export interface Sending {
  readonly from: Node;
  readonly to: Node;
  /** It is undefined for a response. */
  readonly name: string | undefined;
  readonly index: number;
}

/** The part of a style that watches the run. */
export interface Watcher {
  step?(step: NodeStep): void;
  sending?(message: Sending): void;
}

interface Need {
  readonly family: FaultFamily;
  readonly kind: FaultKind;
  /** How often it is chosen. It is 0 if the run gives the style nothing to act on. */
  readonly weight: (pace: Pace, targets: readonly NemesisNode[]) => number;
}

function shareOfServers({ broadcasts }: Pace): number {
  const all = [...broadcasts.values()];
  const ofServers = sum(all.map(({ isOfClient, count }) => (isOfClient ? 0 : count)));
  return ofServers && ofServers / sum(all.map(({ count }) => count));
}

const STYLES: Readonly<Record<SlowStyle, Need>> = {
  'late broadcasts': {
    family: 'delay',
    kind: 'link-delay',
    weight: (pace) => (pace.broadcasts.size > 0 ? 12 - 9 * shareOfServers(pace) : 0),
  },
  'bare quorums': { family: 'loss', kind: 'loss', weight: (pace) => 9 * shareOfServers(pace) },
  bunches: { family: 'clog', kind: 'clog', weight: ({ hasMessages }) => (hasMessages ? 3 : 0) },
  'slow disk': {
    family: 'disk',
    kind: 'disk-slow',
    weight: ({ flushes }, targets) => (targets.some(({ role }) => flushes.has(role)) ? 2 : 0),
  },
  'late replies': { family: 'delay', kind: 'link-delay', weight: ({ timeouts }) => (timeouts.length > 0 ? 1 : 0) },
};

const MAX_MESSAGES = 1_000;
const SECOND_STYLE = 0.15;
/** A period is the scale less often than a timeout. */
const PERIOD_SHARE = 0.2;

/** Returns the nodes on which the profile and the limits allow a kind of fault. */
export function targetsFor({ family, kind }: Pick<Need, 'family' | 'kind'>, setting: Setting): readonly NemesisNode[] {
  const { topology, limits, profile } = setting;
  const arena = new Arena(topology, limits, profile.unrestricted);
  const isAllowed = profile.families.includes(family) && arena.offers(family) && allowsKinds(limits, [{ kind }]);
  return isAllowed ? arena.targets(family) : [];
}

/** Keeps the styles whose faults are of these families. */
export const stylesAmong = (styles: readonly SlowStyle[], families: readonly FaultFamily[]): readonly SlowStyle[] =>
  styles.filter((style) => families.includes(STYLES[style].family));

/**
 * Returns undefined if no style applies. `survey` takes a run, so it is called only if a style is allowed. `usual` is the scale
 * of a run without a timeout or a period.
 */
export function sampleSlowMix(
  setting: Setting,
  survey: () => Pace,
  usual: Micros,
  random: RandomStream,
): SlowMix | undefined {
  const weightOf = (style: SlowStyle): number => {
    const need = STYLES[style];
    const targets = targetsFor(need, setting);
    return targets.length > Number(need.family !== 'disk') ? need.weight(survey(), targets) : 0;
  };
  const possible = (Object.keys(STYLES) as SlowStyle[]).filter((style) => weightOf(style) > 0);
  const pick = (among: readonly SlowStyle[]): SlowStyle | undefined => among[weightedIndex(random, among, weightOf)];
  const first = pick(possible);
  if (first === undefined) return undefined;
  // Bare quorums hardly leave the protocol enough to make progress.
  const others = first === 'bare quorums' ? [] : possible.filter((one) => one !== first && one !== 'bare quorums');
  const second = random.chance(SECOND_STYLE) ? pick(others) : undefined;
  const pace = survey();
  const { timeouts, periods } = pace;
  const lengths = timeouts.length === 0 || (periods.length > 0 && random.chance(PERIOD_SHARE)) ? periods : timeouts;
  const scale = lengths.length === 0 ? usual : random.pick(lengths);
  return { styles: second === undefined ? [first] : [first, second], pace, scale, mostMessages: MAX_MESSAGES };
}
