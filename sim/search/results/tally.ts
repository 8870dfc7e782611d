/** Accumulates the outcomes of a search's schedules. */
import { groupBy } from '../../base/collections.ts';
import { byName } from '../../base/by-name.ts';
import { FAULT_FAMILIES } from '../../faults/nemesis/family.ts';
import { resolveLimits } from '../../faults/nemesis/limits.ts';
import type { NemesisProfile } from '../../faults/nemesis/profile.ts';
import type { Scenario } from '../../run/scenario.ts';
import { VERSION } from '../../run/version.ts';
import { CoverageSum, NO_COVERAGE, type Coverage, type FaultReach } from '../coverage/coverage.ts';
import { addOccurrences, type KnownSummary } from '../known/known-finding.ts';
import type { TriagedOutcome } from '../known/triage.ts';
import type { Findings } from './findings.ts';
import { groupOf } from '../trials/fault-places.ts';
import { restrictionsOf } from '../strategies/restrictions.ts';
import { SearchSpace } from '../strategies/search.ts';
import type { SearchStrategy } from '../strategies/strategy.ts';
import { gapsOf, SEARCH_SCHEMA_VERSION, type SearchSummary } from './summary.ts';

export class Tally {
  virtualTime = 0;
  readonly counts = { held: 0, violated: 0, undecided: 0, unjudged: 0, broke: 0 };
  /** The simulations of schedules beyond one for each. */
  reruns = 0;
  private sum = new CoverageSum().add(NO_COVERAGE);
  private events = 0;
  private known: KnownSummary | undefined;

  /** `known` has the entries to which outcomes refer. */
  constructor(known?: KnownSummary) {
    this.known = known;
  }

  get schedules(): number {
    return this.sum.schedules;
  }

  get coverage(): Coverage {
    return this.sum.total;
  }

  set coverage(coverage: Coverage) {
    this.sum = new CoverageSum().add(coverage);
  }

  add({
    status,
    virtualTime,
    events,
    coverage,
    violated,
    undecided,
    known = [],
    matched = [],
    reruns = 0,
  }: TriagedOutcome): void {
    const isAccepted = known.length > 0 && violated.length === 0;
    if (!isAccepted) this.counts[status]++;
    else if (undecided.length > 0) this.counts.undecided++;
    if (this.known !== undefined && known.length > 0) {
      const entries = this.known.entries.map((entry, i) => ({
        ...entry,
        count: Number(known.includes(i)),
        matched: matched.flatMap(({ position, identity }) => (position === i ? identity : [])),
      }));
      this.known = addOccurrences(this.known, { schedules: Number(isAccepted && undecided.length === 0), entries });
    }
    this.virtualTime += virtualTime;
    this.events += events;
    this.reruns += reruns;
    this.sum.add(coverage);
  }

  /** Continues from the totals of an earlier summary. */
  restore(summary: SearchSummary): void {
    const { held, violated, undecided, unjudged, broke, virtualTime, events, coverage, known } = summary;
    this.reruns = summary.scheduleReruns ?? 0;
    this.known &&= addOccurrences(this.known, known);
    Object.assign(this.counts, { held, violated, undecided, unjudged, broke });
    this.virtualTime = virtualTime;
    this.events = events;
    this.coverage = coverage;
  }

  /** Returns the summary so far. `empty` is the result of `emptySummary`. */
  summary(empty: SearchSummary, findings: Findings): SearchSummary {
    const { coverage } = this;
    return {
      ...empty,
      schedules: this.schedules,
      ...this.counts,
      virtualTime: this.virtualTime,
      events: this.events,
      extraRuns: this.reruns + findings.runs,
      scheduleReruns: this.reruns,
      findings: findings.found,
      ...(this.known && { known: this.known }),
      notReproduced: findings.notReproduced,
      coverage,
      gaps: gapsOf(coverage, empty.reach),
    };
  }
}

/**
 * Returns the summary of a search before its first schedule.
 * @throws ConfigError if the seed, a parameter or a limit is invalid.
 */
export function emptySummary(
  scenario: Scenario,
  seed: string,
  params: Readonly<Record<string, unknown>> | undefined,
  profiles: readonly NemesisProfile[],
  strategy: SearchStrategy = 'alternate',
): SearchSummary {
  const spaces = profiles.map(
    (profile) => new SearchSpace(scenario, { seed, profile, count: 0, ...(params === undefined ? {} : { params }) }),
  );
  const [first] = spaces as [SearchSpace, ...SearchSpace[]];
  const reaches = spaces.map(reachOf);
  const reach = byName<FaultReach[string]>();
  for (const role of Object.keys(reaches[0] ?? {})) {
    reach[role] = FAULT_FAMILIES.filter((family) => reaches.some((one) => one[role]?.includes(family)));
  }
  return {
    schemaVersion: SEARCH_SCHEMA_VERSION,
    version: VERSION,
    scenario: scenario.name,
    question: scenario.question,
    seed,
    profile: profiles.map(({ name }) => name).join('+'),
    strategy,
    params: first.params,
    schedules: 0,
    held: 0,
    violated: 0,
    undecided: 0,
    unjudged: 0,
    broke: 0,
    virtualTime: 0,
    events: 0,
    extraRuns: 0,
    findings: [],
    notReproduced: [],
    coverage: NO_COVERAGE,
    reach,
    components: componentsByRole(first),
    componentReach: reachByComponent(first, reach),
    restrictions: restrictionsOf(first.nemesis, profiles),
    gaps: gapsOf(NO_COVERAGE, reach),
  };
}

function reachByComponent({ nemesis: { topology, limits } }: SearchSpace, byRole: FaultReach): FaultReach {
  const reach = byName<FaultReach[string]>();
  for (const [component, nodes] of groupBy(topology.nodes, groupOf)) {
    const exposed = nodes.filter(({ id }) => limits.spare?.includes(id) !== true);
    reach[component] = FAULT_FAMILIES.filter((family) => exposed.some(({ role }) => byRole[role]?.includes(family)));
  }
  return reach;
}

function componentsByRole({ nemesis }: SearchSpace): NonNullable<SearchSummary['components']> {
  const components = byName<readonly string[]>();
  for (const [role, nodes] of groupBy(nemesis.topology.nodes, (node) => node.role)) {
    const names = nodes.flatMap(({ component }) => component ?? []);
    if (names.length === nodes.length) components[role] = [...new Set(names)];
  }
  return components;
}

/** Returns, for each role, the fault families that the profile and the limits allow. */
function reachOf({ nemesis, options: { profile } }: SearchSpace): FaultReach {
  const { roles, families } = resolveLimits(nemesis.limits, nemesis.topology, profile.unrestricted);
  const drawn = FAULT_FAMILIES.filter(
    (family) => profile.families.includes(family) && (families?.includes(family) ?? true),
  );
  const reach = byName<readonly (typeof drawn)[number][]>();
  for (const { role } of nemesis.topology.nodes) {
    reach[role] ??= drawn.filter((family) => roles[role]?.includes(family) ?? true);
  }
  return reach;
}
