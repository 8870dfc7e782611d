/** Lists the faults that the scenario excludes from a search. */
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { untested } from '../model/report.ts';
import type { SearchSummary } from '../../sim/search/results/summary.ts';

const SPARED_CLIENTS =
  'no crash faults on role client by default: use another role, or list its faults in nemesis.limits.roles';

/** Returns nothing for a scenario without restrictions, and for a search file from before release 0.3.0. */
export function excludedFaults({ restrictions }: SearchSummary, withDefaults = true): Warning[] {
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
    ...excluded('no claim to withstand', 'profile', unclaimedProfiles),
    ...grouped(removedFaults).flatMap(([faults, profiles]) =>
      excluded(`${faults} faults removed from`, 'profile', profiles),
    ),
    ...grouped(exemptRoles).flatMap(([faults, roles]) => excluded(`no ${faults} faults on`, 'role', roles)),
    ...(restrictions.sparesClients && withDefaults ? [untested('excluded', 'client', SPARED_CLIENTS)] : []),
    ...excluded('no bad version with', 'effect', effects),
    ...excluded('no faults on', 'node', sparedNodes),
    ...(keepsNodesUp ? [untested('excluded', '', 'no fault that takes a node down (maxConcurrentDown is 0)')] : []),
    ...excluded('only faults of', 'kind', onlyKinds),
  ];
}

function excluded(text: string, noun: string, names: readonly string[] = []): Warning[] {
  const subject = names.join(', ');
  return names.length === 0
    ? []
    : [untested('excluded', subject, `${text} ${noun}${names.length === 1 ? '' : 's'} ${subject}`)];
}

/** Groups the names that have the same list of faults. */
function grouped(faultsByName: Readonly<Record<string, readonly string[]>>): [faults: string, names: string[]][] {
  const groups = new Map<string, string[]>();
  for (const [name, families] of Object.entries(faultsByName)) {
    const faults = families.join(', ');
    groups.set(faults, [...(groups.get(faults) ?? []), name]);
  }
  return [...groups];
}
