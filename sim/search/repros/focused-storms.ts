/**
 * Storms with only the families of a repro's faults, on the components that those affected. A long chain of faults rarely
 * survives a shift, but the mix that has found it finds another one, as in the second search before shrinking.
 */
import { siblingSeed } from '../../base/run-seed.ts';
import { targetsOf, type FaultSchedule } from '../../faults/core/schedule.ts';
import type { FaultFamily } from '../../faults/core/family.ts';
import type { Move } from '../../faults/nemesis/moves.ts';
import { PROFILES } from '../../faults/nemesis/profiles.ts';
import { hasStormChecks } from '../../run/fault-window.ts';
import type { Repro } from '../../run/repro.ts';
import type { Scenario } from '../../run/scenario.ts';
import { SearchSpace } from '../strategies/search.ts';
import type { StormMix } from '../strategies/storm-mix.ts';
import type { StormPlan } from '../strategies/storm.ts';
import { familyOf } from '../../faults/core/traits.ts';
import { groupOf } from '../trials/fault-places.ts';
import { stylesAmong } from '../slow/slow-mix.ts';

/** Returns storm `n` with the seed of its run, or undefined if the limits allow none. */
export type StormSource = (n: number) => (StormPlan & { readonly seed: string }) | undefined;

/** Spares the components that no fault names. A fault on all links names none, and so spares none. */
function sparingOthers({ scenario, nemesis }: SearchSpace, faults: FaultSchedule): Scenario {
  const { nodes } = nemesis.topology;
  if (faults.some((fault) => 'from' in fault && (fault.from === '*' || fault.to === '*'))) return scenario;
  const targets = faults.flatMap((fault) => targetsOf(fault, nodes));
  const groups = new Set(nodes.filter(({ id }) => targets.includes(id)).map(groupOf));
  const others = nodes.filter((node) => groups.size > 0 && !groups.has(groupOf(node))).map(({ id }) => id);
  const limits = { ...nemesis.declared, spare: [...(nemesis.declared.spare ?? []), ...others] };
  return { ...scenario, nemesis: { ...scenario.nemesis, limits: () => limits } };
}

function narrowed(mix: StormMix, families: readonly FaultFamily[]): StormMix {
  const kept = (all: readonly Move[]): readonly Move[] => all.filter(({ family }) => families.includes(family));
  const moves = kept(mix.moves);
  const churn = kept(mix.churn);
  return {
    ...mix,
    parts: mix.parts.filter((part) => part === 'network' || (part === 'churn' ? churn : moves).length > 0),
    moves,
    churn,
    network: mix.network.filter(({ kind }) => families.includes(kind)),
    background: mix.background.filter((family) => families.includes(family)),
    hasFaultPoints: mix.hasFaultPoints && families.includes('load'),
    skew: families.includes('clock') ? mix.skew : 'none',
    slow: mix.slow && { ...mix.slow, styles: stylesAmong(mix.slow.styles, families) },
  };
}

/** Returns a source of new mixes and, if a storm has found the repro, a source with the mix of that storm. */
export function focusedStorms(space: SearchSpace, faults: FaultSchedule, { finding }: Repro): readonly StormSource[] {
  const { nemesis, params, options } = space;
  const families = faults.map(familyOf);
  const origin = finding?.storm;
  const found = Object.values(PROFILES).find(({ name }) => name === origin?.profile);
  // Without a profile that allows these faults, storms would test more than the scenario claims.
  const profile = found ?? nemesis.profiles.find((one) => families.every((family) => one.families.includes(family)));
  if (profile === undefined || faults.length === 0 || !hasStormChecks(nemesis.requirements())) return [];
  const common = { params, strategy: 'storm', freeze: faults.some(({ stays }) => stays === true) } as const;
  const fresh = new SearchSpace(sparingOthers(space, faults), {
    ...common,
    seed: options.seed,
    profile: { ...profile, families },
  });
  const newMix: StormSource = (n) => {
    const plan = fresh.stormAt(n);
    return plan && { ...plan, seed: fresh.seedAt(n) };
  };
  if (origin === undefined || found === undefined) return [newMix];
  const first = new SearchSpace(space.scenario, { ...common, seed: origin.seed, profile });
  const ownMix: StormSource = (n) => {
    const plan = first.stormAt(origin.k);
    if (plan === undefined) return undefined;
    const mix = narrowed(plan.mix, families);
    // Shrinking may have turned the storm's faults into those of another family.
    if (!mix.slow?.styles.length && mix.network.length === 0 && mix.parts.every((part) => part === 'network'))
      return undefined;
    const limits = { ...plan.setting.limits, spare: new Set(fresh.nemesis.limits.spare) };
    const seed = siblingSeed(first.seedAt(origin.k), n);
    return { ...plan, setting: { ...plan.setting, limits }, mix, seed };
  };
  return [newMix, ownMix];
}
