/** The lines in which the terminal, Markdown and HTML reports of a search list the faults that the scenario excludes. */
import type { SearchSummary } from '../../sim/search/results/summary.ts';

export const RESTRICTIONS_TITLE = 'Excluded by the scenario';

/** Returns no line for a scenario without restrictions, and for a search file from before release 0.3.0. */
export function restrictionTexts({ restrictions }: SearchSummary): string[] {
  if (restrictions === undefined) return [];
  const {
    unclaimedProfiles,
    removedFaults,
    exemptRoles,
    removedReleaseEffects: effects,
    sparedNodes,
    keepsNodesUp,
    onlyKinds,
  } = restrictions;
  return [
    ...(unclaimedProfiles.length === 0 ? [] : [`no claim to withstand ${named('profile', unclaimedProfiles)}`]),
    ...grouped(removedFaults).map(
      ([faults, profiles]) => `${faults} faults removed from ${named('profile', profiles)}`,
    ),
    ...grouped(exemptRoles).map(([faults, roles]) => `no ${faults} faults on ${named('role', roles)}`),
    ...(effects.length === 0 ? [] : [`no bad version with ${named('effect', effects)}`]),
    ...(sparedNodes.length === 0 ? [] : [`no faults on ${named('node', sparedNodes)}`]),
    ...(keepsNodesUp ? ['no fault that takes a node down (maxConcurrentDown is 0)'] : []),
    ...(onlyKinds === undefined ? [] : [`only faults of ${named('kind', onlyKinds)}`]),
  ];
}

const named = (noun: string, names: readonly string[]): string =>
  `${noun}${names.length === 1 ? '' : 's'} ${names.join(', ')}`;

/** Groups the names that have the same list of faults. */
function grouped(faultsByName: Readonly<Record<string, readonly string[]>>): [faults: string, names: string[]][] {
  const groups = new Map<string, string[]>();
  for (const [name, families] of Object.entries(faultsByName)) {
    const faults = families.join(', ');
    groups.set(faults, [...(groups.get(faults) ?? []), name]);
  }
  return [...groups];
}
