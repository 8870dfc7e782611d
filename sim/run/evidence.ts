/** The events that explain a violation in a run of programs, as plain data. `reports/evidence/` selects them. */
import type { Micros } from '../base/time.ts';

/** A line of a program or of one of its packages. */
export interface EvidenceFrame {
  readonly file: string;
  readonly line: number;
  /** Absent for the project's own files. */
  readonly package?: string;
  /** The lines around it, of which the first has the number `first`. */
  readonly code?: { readonly first: number; readonly lines: readonly string[] };
}

export interface EvidenceEvent {
  readonly at: Micros;
  readonly kind: 'operation' | 'call' | 'fault' | 'error' | 'exit' | 'restart' | 'output';
  /** The machine, or both machines of a call: `api → db`. Empty for a fault. */
  readonly where: string;
  readonly text: string;
  /** The response to a call or an operation, or the reason why there was none. */
  readonly outcome?: string;
  /** Set for an error, a missing response or an exit. */
  readonly isBad?: true;
  /** Set for the likeliest cause and for the signals that ended programs. Summaries list these events. */
  readonly isKey?: true;
  /** Further facts, such as lock waits and the number of repetitions. */
  readonly notes?: readonly string[];
  /** The nearest frames in the project's own files, then frames in packages. */
  readonly frames?: readonly EvidenceFrame[];
  /** The index of a call in `serviceRequests.requests`. */
  readonly request?: number;
}

/** The point at which a request or job departs from its course in a passing run. */
export interface EvidenceDifference {
  /** The request or job, and the run with which it is compared: `POST /orders on api, against the run without f1`. */
  readonly title: string;
  /** The last steps that both runs share. */
  readonly shared: readonly string[];
  /** The next steps in the passing run. */
  readonly normally: readonly string[];
  /** The next steps in this run. */
  readonly here: readonly string[];
  /** The first step of `normally` that this run did not attempt. */
  readonly skipped?: string;
  /** The source of `skipped`. */
  readonly frames?: readonly EvidenceFrame[];
}

export interface Evidence {
  /** In chronological order. */
  readonly events: readonly EvidenceEvent[];
  /** The number of related events that did not fit. */
  readonly omitted: number;
  /** The line that is most likely to be near the cause. */
  readonly focus?: EvidenceFrame;
  readonly difference?: EvidenceDifference;
}
