/**
 * The requests and responses between a report and its simulator worker. They are plain data, so that they can be posted
 * between threads.
 */
import type { Step } from '../../../sim/run/report-step.ts';
import type { Status } from '../../../sim/check/core/verdict.ts';
import type { InevitabilityPoint } from '../../../sim/search/results/inevitability.ts';
import type { NecessityRow } from '../../../sim/search/shrinking/necessity.ts';
import type { StatePath } from '../../../sim/trace/state-changes.ts';
import type { TraceOptions } from '../../../sim/trace/trace.ts';
import type { Repro } from '../../../sim/run/repro.ts';
import type { RunDifference } from '../../../explain/facts/first-difference.ts';
import type { PageData } from '../../html/page-data.ts';
import type { Sections } from '../../html/sections.ts';
import type { Plan } from '../../views/plan.ts';
import type { PageTrace } from '../../packing/trace-columns.ts';

/** A short summary of a run. */
export interface Outcome {
  readonly digest: string;
  readonly status: Status;
  /**
   * The names of the violated checks. `neverHappened` lists the unmet `sometimes` checks, and `undecided` the undecided
   * ones.
   */
  readonly violated: readonly string[];
  readonly neverHappened: readonly string[];
  readonly undecided: readonly string[];
  /** The leading check. Absent if all checks held. */
  readonly check?: string;
  readonly sentence: string;
  /** The time of the failure, such as `at 5.2000 s`. Empty if nothing failed. */
  readonly when: string;
  readonly messages: number;
  readonly operations: number;
  readonly events: number;
  /** The wall-clock duration of the run, in milliseconds. */
  readonly elapsedMs: number;
}

/** All the data that the report shows for a run. */
export interface DisplayData {
  readonly page: PageData;
  readonly parts: Sections;
  readonly trace?: PageTrace;
}

/** Selects the original run or the one with the user's edits. */
export type RunKind = 'recorded' | 'changed';

/** Describes a scenario parameter for a form field. */
export interface ParamForm {
  readonly name: string;
  readonly kind: 'count' | 'number' | 'flag' | 'duration' | 'choice' | 'text';
  readonly doc: string;
  readonly choices?: readonly string[];
}

/** The outcome for a check in a modified run. */
export type CheckOutcome = NecessityRow['without'];

/** The state of a node at the selected event. */
export interface NodeState {
  readonly node: string;
  /** The last row that changed the state, or 0. */
  readonly changedBy: number;
  /** True for a model of the library, and false for the user's code. */
  readonly isModel: boolean;
  readonly fields: readonly StateField[];
}

export interface StateField {
  readonly name: string;
  /** It is empty if the state is not an object with fields. */
  readonly path: StatePath;
  readonly text: string;
  /** The items of a short array, object or Map, each with its index or key. */
  readonly parts?: readonly (readonly [key: string | number, text: string])[];
  /** True if the node's model declares that the value is in µs. */
  readonly isTime: boolean;
  /** True if the value differs from its value at row `since`. */
  readonly changed: boolean;
  /** True if the selected event changed the value. */
  readonly isWritten: boolean;
  /** True for a primitive value, which can be charted over time. */
  readonly plain: boolean;
}

export type PlainValue = number | string | boolean | null;

/** One state change that an event made. */
export interface StateChange {
  /** The path of the changed value, such as `log[12].term`. */
  readonly path: string;
  readonly keys: StatePath;
  readonly before: string;
  readonly after: string;
}

export interface EngineProtocol {
  /** Returns the parameters of the scenario. */
  describe: { ask: { readonly scenario: string }; answer: { readonly params: readonly ParamForm[] } };
  /** Returns the faults of a plan under other parameters. They follow the parameters if they are the scenario's own. */
  schedule: {
    ask: { readonly plan: Plan; readonly params: Plan['params'] };
    answer: Pick<Plan, 'schedule'>;
  };
  /** Runs and records a plan, and keeps the result for later requests. */
  run: {
    ask: {
      readonly which: RunKind;
      readonly plan: Plan;
      readonly record: TraceOptions;
      readonly show: boolean;
      /** The steps that the report was written with. */
      readonly steps?: readonly Step[];
      /** The check with which the report leads. */
      readonly leadingCheck?: string;
    };
    answer: { readonly outcome: Outcome; readonly repro: Repro; readonly shown?: DisplayData };
  };
  /**
   * Finds where the edited run diverges from the original. `divergence` is absent if the recorded events are identical.
   */
  compare: { ask: object; answer: { readonly divergence?: RunDifference } };
  /** Runs a plan without recording it, and returns the outcome for one check. */
  judge: {
    ask: {
      readonly plan: Plan;
      readonly property: string;
      /** The id of the fault to remove. */
      readonly without: string;
    };
    answer: { readonly became: CheckOutcome };
  };
  /**
   * Resamples all randomness from `at` onwards and adds the outcome to the tally for that time. A salt of 1 resets the
   * tally.
   */
  future: {
    ask: { readonly plan: Plan; readonly property: string; readonly at: number; readonly salt: number };
    answer: { readonly point: InevitabilityPoint };
  };
  /** Returns the states of the given nodes after a row, or after `lastRow`, and the changes that those rows made. */
  states: {
    ask: {
      readonly which: RunKind;
      readonly row: number;
      readonly lastRow?: number;
      readonly since: number;
      readonly nodes: readonly string[];
    };
    answer: {
      readonly states: readonly NodeState[];
      /** The changes made by the row, or by the event that produced it. `changedBy` is the row that made them. */
      readonly changes: readonly StateChange[];
      readonly changedBy: number;
    };
  };
  /** Returns the last row up to `row` that changed a value in a node's state, or 0. */
  writer: {
    ask: { readonly which: RunKind; readonly node: string; readonly path: StatePath; readonly row: number };
    answer: { readonly row: number };
  };
  /** Returns the last state changes before the row `before` in the causal past of the rows `ends`, in order. */
  past: {
    ask: { readonly which: RunKind; readonly ends: readonly number[]; readonly before: number };
    answer: {
      readonly events: readonly { readonly row: number; readonly changes: readonly StateChange[] }[];
      /** The number of such events before these. */
      readonly earlier: number;
    };
  };
  /** Returns the history of a primitive state field: each value and the time at which it was set. */
  track: {
    ask: { readonly which: RunKind; readonly node: string; readonly field: string };
    answer: { readonly points: readonly (readonly [at: number, value: PlainValue])[] };
  };
}

export type RequestName = keyof EngineProtocol;
export type EngineRequest<K extends RequestName = RequestName> = {
  [N in K]: { readonly name: N } & EngineProtocol[N]['ask'];
}[K];
export type EngineResponse<K extends RequestName> = EngineProtocol[K]['answer'];

export interface Envelope {
  readonly id: number;
  readonly ask: EngineRequest;
}

export type Reply =
  | { readonly id: number; readonly answer: unknown }
  /** The run threw an error, or the plan is invalid. */
  | { readonly id: number; readonly error: string };
