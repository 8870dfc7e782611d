/** Accumulates the outcomes of a search's schedules. */
import { byName } from '../../base/by-name.ts';
import { FAULT_FAMILIES, type FaultFamily } from '../../faults/core/family.ts';
import { OF_MANAGED, resolveLimits } from '../../faults/nemesis/limits.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import type { NemesisProfile } from '../../faults/nemesis/profile.ts';
import type { Scenario } from '../../run/scenario.ts';
import { VERSION } from '../../run/version.ts';
import { CoverageSum, finalCoverage, NO_COVERAGE, type Coverage, type FaultReach } from '../coverage/coverage.ts';
import { addOccurrences, type KnownSummary } from '../known/known-finding.ts';
import type { TriagedOutcome } from '../known/triage.ts';
import type { Findings } from './findings.ts';
import { groupOf } from '../trials/fault-places.ts';
import { restrictionsOf } from '../strategies/restrictions.ts';
import { SearchSpace } from '../strategies/search.ts';
import type { SearchStrategy } from '../strategies/strategy.ts';
import { addCounts, SCHEDULE_PURPOSES, type RunCounts } from '../trials/run-counter.ts';
import { gapsOf, runFields, runsOf, SEARCH_SCHEMA_VERSION, type SearchSummary } from './summary.ts';

export class Tally {
  virtualTime = 0;
  readonly counts = { held: 0, violated: 0, undecided: 0, unjudged: 0, broke: 0 };
  events = 0;
  /** The simulations that gave the schedules their verdicts. */
  runs: RunCounts = {};
  private sum = new CoverageSum().add(NO_COVERAGE);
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

  add(outcome: TriagedOutcome): void {
    const { status, virtualTime, events, coverage, violated, undecided, known = [], matched = [] } = outcome;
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
    this.addRuns(outcome.runsByPurpose ?? { schedule: { runs: 1, events } });
    this.sum.add(coverage);
  }

  addRuns(runs: RunCounts): void {
    this.runs = addCounts([this.runs, runs]);
  }

  /** Continues from the totals of an earlier summary. */
  restore(summary: SearchSummary): void {
    const { held, violated, undecided, unjudged, broke, virtualTime, events, coverage, known } = summary;
    this.runs = addCounts([runsOf(summary)], SCHEDULE_PURPOSES);
    this.known &&= addOccurrences(this.known, known);
    Object.assign(this.counts, { held, violated, undecided, unjudged, broke });
    this.virtualTime = virtualTime;
    this.events = events;
    this.coverage = coverage;
  }

  /** Returns the summary so far. */
  summary(subject: SearchSubject, findings: Pick<Findings, 'found' | 'notReproduced' | 'runs'>): SearchSummary {
    const coverage = finalCoverage(this.coverage, this.counts.violated + this.counts.broke);
    return {
      ...subject,
      schedules: this.schedules,
      ...this.counts,
      virtualTime: this.virtualTime,
      events: this.events,
      ...runFields(this.runs, findings.runs),
      findings: findings.found,
      ...(this.known && { known: this.known }),
      notReproduced: findings.notReproduced,
      coverage,
      gaps: gapsOf(coverage, subject.reach),
    };
  }
}

/** The fields of a summary that are known before the first schedule. */
export type SearchSubject = Pick<SearchSummary, 'schemaVersion' | 'version' | 'scenario' | 'question' | 'seed'> &
  Pick<
    SearchSummary,
    'profile' | 'strategy' | 'params' | 'reach' | 'components' | 'componentReach' | 'componentLabels' | 'restrictions'
  >;

/**
 * Describes what a search is about.
 * @throws ConfigError if the seed, a parameter or a limit is invalid.
 */
export function subjectOf(
  scenario: Scenario,
  seed: string,
  params: Readonly<Record<string, unknown>> | undefined,
  profiles: readonly NemesisProfile[],
  strategy: SearchStrategy = 'alternate',
): SearchSubject {
  const [first] = profiles.map(
    (profile) => new SearchSpace(scenario, { seed, profile, ...(params && { params }) }),
  ) as [SearchSpace];
  const reach = reachOf(first, profiles);
  return {
    schemaVersion: SEARCH_SCHEMA_VERSION,
    version: VERSION,
    scenario: scenario.name,
    question: scenario.question,
    seed,
    profile: profiles.map(({ name }) => name).join('+'),
    strategy,
    params: first.params,
    reach,
    components: componentsByRole(first),
    componentReach: reachByComponent(first, reach),
    ...labelsOfGroups(first),
    restrictions: restrictionsOf(first.nemesis, profiles),
  };
}

const mayAffect = ({ isManaged }: NemesisNode, family: FaultFamily): boolean =>
  !isManaged || OF_MANAGED.includes(family);

function reachByComponent({ nemesis: { topology, limits } }: SearchSpace, byRole: FaultReach): FaultReach {
  const reach = byName<FaultReach[string]>();
  for (const [component, nodes] of Map.groupBy(topology.nodes, groupOf)) {
    const exposed = nodes.filter(({ id }) => limits.spare?.includes(id) !== true);
    reach[component] = FAULT_FAMILIES.filter((family) =>
      exposed.some((node) => mayAffect(node, family) && byRole[node.role]?.includes(family)),
    );
  }
  return reach;
}

function labelsOfGroups({ nemesis }: SearchSpace): Pick<SearchSummary, 'componentLabels'> {
  const labels = [...Map.groupBy(nemesis.topology.nodes, groupOf)]
    .filter(([name, nodes]) => nodes.every(({ id, component }) => component === undefined && id !== name))
    .map(([name, nodes]) => [name, [...new Set([nodes[0]?.id, nodes.at(-1)?.id])].join('–')] as const);
  return labels.length === 0 ? {} : { componentLabels: byName(Object.fromEntries(labels)) };
}

function componentsByRole({ nemesis }: SearchSpace): NonNullable<SearchSummary['components']> {
  const components = byName<readonly string[]>();
  for (const [role, nodes] of Map.groupBy(nemesis.topology.nodes, (node) => node.role)) {
    const names = nodes.flatMap(({ component }) => component ?? []);
    if (names.length === nodes.length) components[role] = [...new Set(names)];
  }
  return components;
}

/** Returns, for each role, the fault families that the profiles and the limits allow. A spared node is no gap in coverage. */
function reachOf({ nemesis: { topology, limits } }: SearchSpace, profiles: readonly NemesisProfile[]): FaultReach {
  const allowed = profiles.map((profile) => ({ profile, ...resolveLimits(limits, topology, profile.unrestricted) }));
  const reach = byName<FaultReach[string]>();
  for (const [role, nodes] of Map.groupBy(topology.nodes, (node) => node.role)) {
    const lists = allowed.map(({ profile, families, roles }) => [profile.families, families, roles[role]]);
    const isAllowed = (family: FaultFamily): boolean =>
      nodes.some((node) => mayAffect(node, family)) &&
      lists.some((all) => all.every((list) => list?.includes(family) ?? true));
    reach[role] = nodes.every(({ id }) => limits.spare?.includes(id)) ? [] : FAULT_FAMILIES.filter(isAllowed);
  }
  return reach;
}
