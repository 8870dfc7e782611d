/**
 * The outcomes of a search's experiments. The next runs, the findings and the summary all follow from this log, and not
 * from the order in which it was filled. They are therefore the same with any number of workers, after a resume, and for
 * the joined logs of shards.
 */
import { groupBy } from '../../base/collections.ts';
import type { ExperimentReport, ExperimentTask, Suspect } from '../../world/experiment.ts';
import type { Finding } from './summary.ts';

/** The result of one run. A proof that showed no difference has none of these fields. */
export interface ExperimentOutcome {
  /** From a survey or a batch. */
  readonly report?: ExperimentReport;
  /** From a proof. */
  readonly finding?: Finding;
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

/** The number of suspects of one cause that get a proof. */
const MOST_PROOFS = 3;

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

/** Returns, for each check and cause, the suspects that may get a proof. */
export function candidatesOf(suspects: readonly LoggedSuspect[]): LoggedSuspect[][] {
  const serious = suspects.filter(({ isHarmless }) => isHarmless !== true);
  return [...groupBy(serious, ({ oracle, cause }) => `${oracle} ${cause}`).values()].map((own) => {
    // A shard that was cut short leaves suspects without a proof, and they do not use up the attempts.
    const last = own.filter(({ outcome }) => outcome !== undefined)[MOST_PROOFS - 1];
    return last === undefined ? own : own.slice(0, own.indexOf(last) + 1);
  });
}

/**
 * Returns the runs that are needed and whose inputs are known: proofs first, and then batches. The suspects of a batch
 * wait for all earlier batches, which may have an earlier suspect of the same cause.
 */
export function wantedRuns(
  log: ExperimentLog,
  owns: (batch: number) => boolean,
): { readonly proofs: readonly ExperimentRequest[]; readonly batches: readonly ExperimentRequest[] } {
  const planned = log.runs[SURVEY]?.report?.batches ?? [];
  const own = [...planned.keys()].filter(owns);
  const open = own.filter((batch) => log.runs[`x${batch}`] === undefined);
  const ready = own.filter((batch) => batch < (open[0] ?? Infinity));
  const suspects = suspectsIn(log, ready);
  const next = candidatesOf(suspects)
    .filter((ofCause) => ofCause.every(({ outcome }) => outcome?.finding === undefined))
    .map((ofCause) => ofCause.find(({ outcome }) => outcome === undefined));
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
