/** The JSON data from which a run repeats experiments. Repros store it. */
import type { Micros } from '../../sim/index.ts';
import type { Oracle } from '../../sim/world/clients/experiment.ts';
import type { SequenceStep } from '../clients/exploration/to-steps.ts';
import type { GateAction } from '../calls/gate-types.ts';

export interface ScriptStep extends SequenceStep {
  /** Set if its execution lasts until a timed job has acted on its result, such as the expiry of a reservation. */
  readonly isTimed?: true;
}

/** A request, with the steps that prepare its data. */
export interface Operation {
  readonly route: string;
  readonly setup: readonly ScriptStep[];
  readonly step: ScriptStep;
}

/** The requests of an experiment. The gate acts on `a`. */
export interface Script {
  readonly setup: readonly ScriptStep[];
  readonly a: ScriptStep;
  /** With `same`, the very same request is sent again. */
  readonly b?: ScriptStep | 'same';
  /** The request whose response may come from a cache. */
  readonly read?: ScriptStep;
  /** The routes of `a` and `b`. */
  readonly routes: readonly string[];
}

/** Names a call by its occurrence among those of an execution that are not idle traffic. */
export interface CallAddress {
  readonly component: string;
  readonly name: string;
  /** The digest of the call, if only equal calls count. */
  readonly digest?: number;
  readonly nth: number;
}

/** One execution. */
export interface Case {
  readonly oracle: Oracle;
  readonly script: Script;
  readonly action?: GateAction;
  readonly at?: CallAddress;
  /** Whether `a` and `b` go to different instances. */
  readonly isSpread?: boolean;
  /** Whether, from the held call on, both requests advance by one call at a time. */
  readonly isLockstep?: true;
  /** Whether the cache is empty at the start. */
  readonly isCold?: boolean;
  /** Whether the request succeeded in spite of the fault when the case was found. */
  readonly isAcknowledged?: boolean;
  /** Set if the fault has made the calling process end, as an unhandled error does. */
  readonly hasCrashed?: true;
  /** The program whose memory is the cache. */
  readonly cachedIn?: string;
  /** The time that a held call waits for `b`, or that the system gets to recover from a fault. */
  readonly patience?: Micros;
}

/** How the code behaved when a case was found. A repro compares it with the present code. Those of 0.5.0 lack it. */
export interface Baseline {
  /** The data that differed. */
  readonly data: readonly string[];
  /** The digest of the calls that the first request makes alone. */
  readonly trace?: number;
  /** Set if the second request was rejected after the first. */
  readonly isBoundary?: true;
}

/** The roles that tables and columns have shown in the survey. Repros of 0.5.0 lack them. */
export interface DataRoles {
  readonly logs: readonly string[];
  /** The tables that are probably logs, going by the values in their rows. */
  readonly histories: readonly string[];
  /** The columns that count reads. */
  readonly counters: readonly string[];
  /** The counters that only hand out the ids of new rows. */
  readonly idCounters: readonly string[];
  /** The columns in which a time marks a state, such as that of a soft deletion. */
  readonly selectors: readonly string[];
  /** The tables in which a read creates the row that it misses, such as an empty basket. Repros of 0.6.0 lack it. */
  readonly onDemand: readonly string[];
  /** The columns that requests update without any fault. */
  readonly updated: readonly string[];
}

/** What the survey has learned about the application. Tables include the patterns of keys. */
export interface Habits extends Partial<DataRoles> {
  /** The digests of the calls that programs make without any request. */
  readonly idle: readonly number[];
  /** The tables, and `table.column`s, that change without a write request, or that belong to a job queue. */
  readonly volatile: readonly string[];
  /** The same for whole keys, such as caches. A key can have the name of a table. */
  readonly volatileKeys?: readonly string[];
  /** Those of `volatile` in which a periodic job changes rows. Their other rows can be compared. */
  readonly drifting?: readonly string[];
  /** The shapes of the steps that extend the schema when they are first sent. */
  readonly extending?: readonly string[];
  /** The tables that any request, job or poller reads. */
  readonly read: readonly string[];
  /** The patterns of the keys that reads need and do not fill, such as sessions. */
  readonly notCaches: readonly string[];
  /** For the shape of each step with background work, the silence after which that work has ended. */
  readonly quiet: Readonly<Record<string, Micros>>;
  /** For the shape of each step with a timed job, the earliest and the latest time after the step at which it acts. */
  readonly timers: Readonly<Record<string, readonly [Micros, Micros]>>;
}

/** A piece of a batch. */
export type Job =
  | { readonly kind: 'same' | 'twice' | 'faults' | 'kills'; readonly x: Operation }
  | { readonly kind: 'pair'; readonly x: Operation; readonly y: Operation }
  | { readonly kind: 'cache'; readonly x: Operation; readonly y: Operation; readonly cachedIn?: string };

export const ORACLE_OF: Readonly<Record<Job['kind'], Oracle>> = {
  same: 'race',
  twice: 'race',
  pair: 'race',
  faults: 'fault',
  kills: 'fault',
  cache: 'cache',
};

/** The reason why a job gives no verdict. */
export class NoVerdict extends Error {
  readonly code: string;

  constructor(code: string, reason: string) {
    super(reason);
    this.code = code;
  }
}
