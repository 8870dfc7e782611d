/** Derives the findings of a search's experiments, their warnings and their gaps from the log. */
import { isGapOfPrograms } from '../../base/diagnostics/of-programs.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { EXPERIMENT_CHECKS, harmlessSubject, type ExperimentReport } from '../../world/clients/experiment.ts';
import type { FindingIdentity } from '../known/known-finding.ts';
import { accepts, entriesFor, newDataOf } from '../known/known-suspects.ts';
import {
  groupsOf,
  SURVEY,
  suspectsIn,
  type ExperimentLog,
  type LoggedSuspect,
  type SuspectGroup,
} from './experiment-log.ts';
import type { ExperimentSummary, Finding, SearchSummary } from './summary.ts';

type Untested = ExperimentSummary['untested'][number];
type BusinessWrites = NonNullable<ExperimentSummary['businessWrites']>;

const NOT_REPEATED = "a difference did not repeat in a fresh run; a program's memory may have caused it";
const OTHER_SHARD = { code: 'other-shard', reason: 'left to another shard' };

/** Explains why a run has no result: it has failed, or the search has stopped before it. */
const missingRun = (log: ExperimentLog, failure: string | undefined, run = 'the run'): Omit<Untested, 'subject'> =>
  failure === undefined
    ? { code: 'search-stopped', reason: log.stopped ?? 'the search ended first' }
    : { code: 'run-failed', reason: `${run} ${failure}` };

const distinct = <T>(values: readonly T[], keyOf: (value: T) => string): T[] =>
  [...Map.groupBy(values, keyOf).values()].map(([first]) => first as T);

/** Returns the routes of the batches that have no report, and the subjects that the others could not test. */
function gapsOfBatches(log: ExperimentLog, survey: ExperimentReport, owns: (batch: number) => boolean): Untested[] {
  return survey.batches.flatMap(({ oracle, routes }, batch) => {
    const { report, failure } = log.runs[`x${batch}`] ?? {};
    // A gap in the simulation spoils the whole batch.
    const subjectsOf = ({ code, subject }: Untested): readonly string[] =>
      code === 'simulation-gap' && routes.length > 0 ? routes : [subject];
    if (report !== undefined)
      return report.untested.flatMap((gap) => subjectsOf(gap).map((subject) => ({ ...gap, subject, oracle })));
    const gap = failure === undefined && !owns(batch) ? OTHER_SHARD : missingRun(log, failure);
    return routes.map((subject) => ({ subject, ...gap, oracle }));
  });
}

/** Says why no suspect of a group has become a finding. A harmless difference is a verdict, and no gap. */
function unconfirmed(log: ExperimentLog, { members, candidates }: SuspectGroup): Untested[] {
  const gaps = (code: string, reason: string): Untested[] =>
    members.map(({ route: subject, oracle }) => ({ code, subject, reason, oracle }));
  const failure = candidates.find(({ outcome }) => outcome?.failure !== undefined)?.outcome?.failure;
  const isPending = candidates.some(({ outcome }) => outcome === undefined);
  if (isPending || failure !== undefined) {
    const { reason } = missingRun(log, isPending ? undefined : failure);
    return gaps('not-confirmed', `a difference was not confirmed, because ${reason}`);
  }
  return candidates.some(({ outcome }) => outcome?.harmless !== undefined) ? [] : gaps('not-repeated', NOT_REPEATED);
}

/** Several routes can share the faulty code. Only their proofs have the source lines that show it. */
const joinedBySource = (groups: readonly SuspectGroup[]): SuspectGroup[] =>
  [...Map.groupBy(groups, (group) => group.proven?.outcome?.source ?? group).values()].map((own) => ({
    ...(own[0] as SuspectGroup),
    members: own.flatMap(({ members }) => members),
  }));

/** Completes the finding of a group's proof with the routes and the data of all its members. */
function findingOf({ members, proven }: SuspectGroup, entries: readonly FindingIdentity[]): Finding {
  const { origin, outcome, site } = proven as LoggedSuspect;
  const finding = outcome?.finding as Finding;
  const otherRoutes = [...new Set(members.map(({ route }) => route))].filter((route) => route !== origin.route);
  const newData = [...new Set(members.flatMap((one) => newDataOf(one, entries)))].sort();
  return {
    ...finding,
    ...(site !== undefined && { signature: `${finding.signature} · ${site}` }),
    experiment: {
      ...(finding.experiment ?? origin),
      ...(otherRoutes.length > 0 && { otherRoutes }),
      ...(newData.length > 0 && { newData }),
    },
    identities: entriesFor(members),
  };
}

function harmlessOf(suspect: LoggedSuspect): ExperimentSummary['harmless'][number] {
  const { route } = suspect;
  const { code, message, ignore, data = suspect.data } = suspect.outcome?.harmless ?? suspect;
  const subject = harmlessSubject({ ignore, route, ...(data && { data }) });
  return { ...(code && { code }), subject, route, message, ignore };
}

const hasDecidingWrite = (routes: readonly string[], { incidental = [] }: ExperimentReport): boolean =>
  routes.some((route) => !incidental.includes(route));

/**
 * Returns whether the verdict of a search depends on testing some write. It does not if there is no write or no service
 * with data, if the checks are off, or if all batches belong to other shards.
 */
function mustTestWrites(survey: ExperimentReport, owns: (batch: number) => boolean): boolean {
  const { batches, writes, untested } = survey;
  const ofWrites = batches.flatMap(({ routes }, batch) => (hasDecidingWrite(routes, survey) ? batch : []));
  if (ofWrites.length > 0) return ofWrites.some(owns);
  if (writes?.length === 0) return false;
  return untested.some(({ isData }) => !isData) && untested.every(({ code }) => code !== 'no-data-store');
}

/** Counts the writes of the application's business. Sign-up and login are among them only if there are no others. */
function businessWritesOf(
  { writes = [], incidental = [] }: ExperimentReport,
  tested: readonly string[],
): BusinessWrites {
  const own = writes.filter((route) => !incidental.includes(route));
  return { tested: own.filter((route) => tested.includes(route)).length, total: own.length };
}

/** A route does not count as tested if it has a difference that no proof has decided. */
function countsByCheck(
  log: ExperimentLog,
  survey: ExperimentReport,
  groups: readonly SuspectGroup[],
): NonNullable<ExperimentSummary['checks']> {
  const counts = [...Map.groupBy([...survey.batches.entries()], ([, { oracle }]) => oracle)].map(
    ([oracle, batches]) => {
      const own = groups.filter(({ members }) => members[0]?.oracle === oracle);
      const routes = new Set(batches.flatMap(([batch]) => log.runs[`x${batch}`]?.report?.tested ?? []));
      for (const { subject } of own.flatMap((group) => (group.proven ? [] : unconfirmed(log, group))))
        routes.delete(subject);
      return [
        EXPERIMENT_CHECKS[oracle],
        { routes: routes.size, differences: own.filter(({ proven }) => proven).length },
      ] as const;
    },
  );
  return Object.fromEntries(counts);
}

export interface ExperimentResults {
  /** In the order of their suspects. */
  readonly findings: readonly Finding[];
  readonly summary: ExperimentSummary;
  /** For each known finding, the narrowest entries for all that it has accepted. */
  readonly known?: readonly (readonly FindingIdentity[])[];
}

/** `owns` tells the batches of the shards that the log covers. */
export function resultsOf(
  log: ExperimentLog,
  owns: (batch: number) => boolean,
  entries: readonly FindingIdentity[] = [],
): ExperimentResults {
  const { report: survey, failure } = log.runs[SURVEY] ?? {};
  if (survey === undefined) {
    const untested = [{ subject: 'all writes', ...missingRun(log, failure, 'the run that plans the experiments') }];
    return {
      findings: [],
      summary: { executions: 0, isUndecided: true, tested: [], untested, harmless: [], warnings: [] },
    };
  }
  const batches = [...survey.batches.keys()];
  const reports = [survey, ...batches.flatMap((batch) => log.runs[`x${batch}`]?.report ?? [])];
  const suspects = suspectsIn(log, batches);
  const groups = groupsOf(suspects, entries);
  const confirmed = suspects.flatMap((suspect) => groups.filter(({ proven }) => proven === suspect));
  const shown = confirmed.flatMap(({ members }) => members);
  const unknown = joinedBySource(confirmed.filter(({ reportedAs }) => reportedAs === 'finding'));
  const findingsOf = (isAccepted: boolean): Finding[] =>
    unknown.filter(({ proven }) => (proven?.isAccepted === true) === isAccepted).map((one) => findingOf(one, entries));
  const unproven = groups.filter(({ proven }) => proven === undefined);
  const harmless = [
    ...suspects.filter(({ isHarmless, cause }) => isHarmless && shown.every((one) => one.cause !== cause)),
    ...unproven.flatMap(({ candidates }) => candidates.filter(({ outcome }) => outcome?.harmless !== undefined)),
  ];
  const planned = new Set(survey.batches.flatMap(({ routes }) => routes));
  const untested: Untested[] = [
    ...unproven.flatMap((group) => unconfirmed(log, group)),
    ...gapsOfBatches(log, survey, owns),
    // A survey can plan a write that has no sequence, such as the sign-up.
    ...survey.untested.filter(({ code, subject }) => code !== 'no-successful-request' || !planned.has(subject)),
  ];
  const tested = [...new Set(reports.flatMap((report) => report.tested))];
  const isStale = untested.some(({ code }) => code === 'stale-repro');
  const businessWrites = businessWritesOf(survey, tested);
  // A shard cannot know what the others have tested.
  const testsTooFew = batches.every(owns) && 2 * businessWrites.tested < businessWrites.total;
  const lacksWrites = (testsTooFew || !hasDecidingWrite(tested, survey)) && mustTestWrites(survey, owns);
  return {
    findings: findingsOf(false),
    known: entries.map((entry) => entriesFor(shown.filter((one) => accepts(entry, one)))),
    summary: {
      executions: reports.reduce((sum, { executions }) => sum + executions, 0),
      ...(survey.writes && { writes: survey.writes }),
      ...(businessWrites.total > 0 && { businessWrites }),
      ...((isStale || lacksWrites || untested.some(({ code }) => isGapOfPrograms(code))) && { isUndecided: true }),
      tested,
      checks: countsByCheck(log, survey, groups),
      untested: distinct(untested, (gap) => canonicalJson(gap)),
      harmless: distinct(harmless.map(harmlessOf), ({ subject = '' }) => subject),
      warnings: findingsOf(true),
    },
  };
}

/** Replaces the experiments of a summary and their findings. It has none if the scenario gave them nothing to do. */
export function withExperiments<T extends SearchSummary>(summary: T, results: ExperimentResults | undefined): T {
  if (results === undefined) return summary;
  const { executions, tested, untested } = results.summary;
  const findings = [...results.findings, ...summary.findings.filter(({ experiment }) => experiment === undefined)];
  const isEmpty = executions + tested.length + untested.length === 0;
  const known = summary.known && {
    ...summary.known,
    entries: summary.known.entries.map((entry, i) => {
      const matched = results.known?.[i] ?? [];
      if (matched.length === 0) return entry;
      const isBroad = entry.violation === undefined || (entry.data === undefined && matched.some(({ data }) => data));
      return { ...entry, inExperiment: true, ...(isBroad && { matched }) };
    }),
  };
  return { ...summary, findings, ...(known && { known }), ...(!isEmpty && { experiments: results.summary }) };
}
