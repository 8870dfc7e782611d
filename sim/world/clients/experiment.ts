/**
 * Experiments compare executions that start from one saved state of the services. A search first runs a survey, then
 * the batches that the survey has planned, and then a proof for each suspect. Every task is one run of the scenario.
 */
import type { Micros } from '../../base/time.ts';
import type { ViolationIdentity } from '../../base/violation-identity.ts';

/** The checks that experiments evaluate. */
export const EXPERIMENT_CHECKS = {
  race: 'concurrent requests behave as if one came first',
  fault: 'no request leaves a partial write',
  cache: 'a cache agrees with its source',
} as const;

/** The key that marks the actor of a load generator that can run experiments. */
export const EXPERIMENTS: unique symbol = Symbol.for('orrery.experiments');

export type Oracle = keyof typeof EXPERIMENT_CHECKS;

/**
 * The work of one run. A `proof` makes one execution without any restore, and its run has the check's verdict. A
 * `reference` makes the executions with which a proof is compared.
 */
export type ExperimentTask = {
  stage: 'survey' | 'batch' | 'proof' | 'reference';
  /** JSON data that only the load generator reads. That of a survey can have the `sequences` of an exploration, and the plans of the `proofs` whose routes alone are tested. */
  plan: Record<string, unknown>;
};

export interface ExperimentBatch {
  readonly oracle: Oracle;
  /** The routes that it tests, such as `POST /orders`. */
  readonly routes: readonly string[];
  readonly task: ExperimentTask;
}

/** A difference that a batch has seen. A program's memory may have caused it, so it needs a proof. */
export interface Suspect {
  readonly oracle: Oracle;
  /** Names the route and the kind of the bug. Known findings refer to it. */
  readonly cause: string;
  /** The name in known findings of 0.5.0, which for a job had its program and not its route. */
  readonly formerCause?: string;
  /**
   * Suspects with one site share a proof, whereas one `cause` with two sites is two findings. It is only valid within a
   * search. Without it, the cause is the site.
   */
  readonly site?: string;
  /** The tables, columns and keys that differ, such as `accounts.balance`. Files of 0.5.0 lack it. */
  readonly data?: readonly string[];
  /** The cause as fields. Files of 0.5.0 lack it. */
  readonly violation?: ViolationIdentity;
  readonly route: string;
  readonly message: string;
  /** Set if the difference is probably harmless. It is a warning and needs no proof. */
  readonly isHarmless?: true;
  /** Set if orrery.known.yaml accepts the differences of its route. */
  readonly isAccepted?: true;
  /** The first rule by which it is probably harmless, such as `log-table`. */
  readonly code?: string;
  /** The values for the setting `ignore` that hide a harmless difference in bookkeeping, such as `audit`. */
  readonly ignore: readonly string[];
  readonly proof: ExperimentTask;
}

/** The data of a harmless difference is the subject of its warning, so that one entry accepts it in all routes. */
export const harmlessSubject = ({ ignore, data, route }: Pick<Suspect, 'ignore' | 'data' | 'route'>): string =>
  ignore.join(', ') || data?.join(', ') || route;

/** A route, a service or a table that got no verdict. */
export interface UntestedSubject {
  /** A stable code for the reason, such as `login-failed`. Files of 0.5.0 lack it. */
  readonly code?: string;
  readonly subject: string;
  readonly reason: string;
  /** Set if the subject is data that was not compared, and not a route. */
  readonly isData?: true;
}

/** The result of a survey or a batch. */
export interface ExperimentReport {
  /** From a survey, in the order of their expected yield. */
  readonly batches: readonly ExperimentBatch[];
  /** The number of executions from a saved state. */
  readonly executions: number;
  /** The executions that interleaved two requests, and were compared with the serial orders. */
  readonly interleavings?: number | undefined;
  /** From a survey: all routes that are known to write, whether or not they can be tested. */
  readonly writes?: readonly string[];
  /** @internal Those of `writes` that cannot decide a search, such as the sign-up of an application with other writes. */
  readonly incidental?: readonly string[];
  /** The routes whose executions were compared. */
  readonly tested: readonly string[];
  readonly untested: readonly UntestedSubject[];
  readonly suspects: readonly Suspect[];
}

/** The actor of a load generator that can run experiments. It has a report once it has ended its task. */
export interface RunsExperiments {
  readonly [EXPERIMENTS]: () => ExperimentReport | undefined;
}

/** A call from a program to a service or to another program. `at` is the time at which it arrived. */
export interface ExperimentCall {
  readonly from: string;
  readonly to: string;
  /** As in a fault's step, such as `UPDATE products`. */
  readonly name: string;
  readonly at: Micros;
}

/** A value that no allowed execution has produced. All values are formatted. */
export interface DifferingCell {
  /** A table, a pattern of keys, a route of a stub, or for a cache the route that read it. */
  readonly table: string;
  /** The key of an existing row, such as `id = 3`, or the values of new rows. */
  readonly row: string;
  /** Absent if the number of such rows differs. */
  readonly column?: string;
  readonly actual: string;
  /** The distinct values of the allowed executions. */
  readonly expected: readonly string[];
}

/** The value of `facts.experiment` in the witness of a proof. */
export interface ExperimentEvidence {
  readonly oracle: Oracle;
  /** The time at which the experiment began. Earlier requests only prepare the data. */
  readonly start: Micros;
  /** The requests of the experiment in the order in which they were sent. `status` is absent without a response. */
  readonly requests: readonly {
    readonly operation: number;
    readonly route: string;
    readonly user: string;
    readonly status?: number;
  }[];
  /** The statuses of those requests in each allowed execution. */
  readonly expectedStatuses: readonly (readonly number[])[];
  /** Set if the cells are right for an order with other statuses, and expected values are those for these statuses. */
  readonly dependsOnStatuses?: true;
  /** @internal Set if the expected values leave out a serial order, because other requests succeed in it. */
  readonly excludesAnOrder?: true;
  /** What the gate did. A held call continued at `until`. */
  readonly gate?: ExperimentCall & {
    readonly action: 'hold' | 'drop' | 'lose reply' | 'kill';
    readonly until?: Micros;
  };
  /** The write that acted on outdated data, and the read that provided it. */
  readonly staleWrite?: ExperimentCall;
  readonly staleRead?: ExperimentCall;
  readonly cells: readonly DifferingCell[];
  /** The class of the bug, such as `lost update`, and its usual remedy as a sentence. */
  readonly diagnosis: string;
  readonly remedy: string;
  readonly ignore: readonly string[];
}
