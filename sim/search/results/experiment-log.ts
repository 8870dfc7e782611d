/**
 * The outcomes of a search's experiments. The next runs, the findings and the summary all follow from this log, and not
 * from the order in which it was filled. They are therefore the same with any number of workers, after a resume, and for
 * the joined logs of shards.
 */
import type { ExperimentReport, ExperimentTask, Suspect } from '../../world/clients/experiment.ts';
import type { FindingIdentity } from '../known/known-finding.ts';
import { accepts } from '../known/known-suspects.ts';
import type { Finding } from './summary.ts';

/** The result of one run. A proof that showed no difference has none of these fields. */
export interface ExperimentOutcome {
  /** From a survey or a batch. */
  readonly report?: ExperimentReport;
  /** From a proof. */
  readonly finding?: Finding;
  /** Identifies the source lines that have caused the finding, if they are known. */
  readonly source?: string;
  /** From a proof whose difference is probably harmless, although that of its batch was not. */
  readonly harmless?: Pick<Suspect, 'code' | 'message' | 'data' | 'ignore'>;
  /** Why the run has no result. It continues "the run …". */
  readonly failure?: string;
  /** Set if it has lost its worker, which can depend on the host. */
  readonly isLost?: true;
}

export interface ExperimentLog {
  /** The outcomes by the name of their run. */
  readonly runs: Readonly<Record<string, ExperimentOutcome>>;
  /** The files and versions that the runs have used. */
  readonly uses: Readonly<Record<string, string>>;
  /** Why the remaining runs were not made. */
  readonly stopped?: string | undefined;
}

type Origin = NonNullable<Finding['experiment']>;

export interface ExperimentRequest {
  /** `x` for the survey, `x3` for a batch, and `x3-0` for the proof of that batch's first suspect. */
  readonly name: string;
  /** The run's seed is the search's, a slash and this suffix. */
  readonly seedSuffix: string;
  readonly task: ExperimentTask;
  readonly proves?: (Origin & Pick<Suspect, 'violation'>) | undefined;
}

export const SURVEY = 'x';

/** The number of suspects of one group that get a proof. */
const MAX_PROOFS = 3;

export const proofName = ({ batch, suspect }: Origin): string => `x${batch}-${suspect}`;

/** Returns whether a shard runs a batch. The shards take turns, as they do with schedules. */
export const ownsBatch = ({ number, of }: { readonly number: number; readonly of: number }, batch: number): boolean =>
  batch % of === number - 1;

export interface LoggedSuspect extends Suspect {
  readonly origin: Origin;
  readonly outcome: ExperimentOutcome | undefined;
}

/** Returns the suspects of these batches, in order. */
export const suspectsIn = ({ runs }: ExperimentLog, batches: readonly number[]): LoggedSuspect[] =>
  batches.flatMap((batch) =>
    (runs[`x${batch}`]?.report?.suspects ?? []).map((one, suspect) => {
      const origin = { oracle: one.oracle, cause: one.cause, route: one.route, batch, suspect };
      return { ...one, origin, outcome: runs[proofName(origin)] };
    }),
  );

/** The suspects that one proof confirms. */
export interface SuspectGroup {
  readonly members: readonly LoggedSuspect[];
  /** The members that may get a proof, and the first of them whose proof has a finding. */
  readonly candidates: readonly LoggedSuspect[];
  readonly proven: LoggedSuspect | undefined;
  readonly reportedAs: 'finding' | 'known';
}

/** Groups suspects by their site. Those that would fail the search stay apart, so that no other proof stands for them. */
export function groupsOf(suspects: readonly LoggedSuspect[], entries: readonly FindingIdentity[]): SuspectGroup[] {
  const reportedAs = (one: Suspect): SuspectGroup['reportedAs'] =>
    entries.some((entry) => accepts(entry, one)) ? 'known' : 'finding';
  const serious = suspects.filter(({ isHarmless }) => isHarmless !== true);
  const groups = Map.groupBy(serious, (one) => `${reportedAs(one)} ${one.site ?? `${one.oracle} ${one.cause}`}`);
  return [...groups.values()].map((members) => {
    // A shard that was cut short leaves suspects without a proof, and they do not use up the attempts.
    const last = members.filter(({ outcome }) => outcome !== undefined)[MAX_PROOFS - 1];
    const candidates = last === undefined ? members : members.slice(0, members.indexOf(last) + 1);
    const proven = candidates.find(({ outcome }) => outcome?.finding !== undefined);
    return { members, candidates, proven, reportedAs: reportedAs(members[0] as Suspect) };
  });
}

/**
 * Returns the runs that are needed and whose inputs are known: proofs first, and then batches. The suspects of a batch
 * wait for all earlier batches, which may have an earlier suspect of the same group.
 */
export function wantedRuns(
  log: ExperimentLog,
  owns: (batch: number) => boolean,
  entries: readonly FindingIdentity[] = [],
): { readonly proofs: readonly ExperimentRequest[]; readonly batches: readonly ExperimentRequest[] } {
  const planned = log.runs[SURVEY]?.report?.batches ?? [];
  const own = [...planned.keys()].filter(owns);
  const open = own.filter((batch) => log.runs[`x${batch}`] === undefined);
  const ready = own.filter((batch) => batch < (open[0] ?? Infinity));
  const suspects = suspectsIn(log, ready);
  const next = groupsOf(suspects, entries)
    .filter(({ proven }) => proven === undefined)
    .map(({ candidates }) => candidates.find(({ outcome }) => outcome === undefined));
  return {
    proofs: suspects
      .filter((suspect) => next.includes(suspect))
      .map(({ origin, proof, violation }) => {
        const proves = { ...origin, ...(violation && { violation }) };
        return { name: proofName(origin), seedSuffix: SURVEY, task: proof, proves };
      }),
    batches: planned.flatMap(({ task }, batch) =>
      open.includes(batch) ? [{ name: `x${batch}`, seedSuffix: `x${batch}`, task }] : [],
    ),
  };
}

/** Joins the logs of two shards. Both have run the same survey, unless one of them has lost it. */
export function joinedLogs(a: ExperimentLog | undefined, b: ExperimentLog | undefined): ExperimentLog | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  const runs = a.runs[SURVEY]?.report === undefined ? { ...a.runs, ...b.runs } : { ...b.runs, ...a.runs };
  return { runs, uses: { ...a.uses, ...b.uses }, stopped: a.stopped ?? b.stopped };
}
