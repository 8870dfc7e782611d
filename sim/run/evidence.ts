/** The events that explain a violation in a run of programs, as plain data. `explain/evidence/` selects them. */
import type { Micros } from '../base/time.ts';
import type { ExperimentEvidence } from '../world/clients/experiment.ts';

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
  /** In a proof, the label of the lane to which the event belongs. */
  readonly lane?: string;
  /** In a proof, its part in the bug. */
  readonly marks?: readonly EvidenceMark[];
  /** In a proof, set for a call whose connection broke before the response. */
  readonly isConnectionLost?: true;
  /** In a proof, its importance. Short reports keep the heaviest events. */
  readonly weight?: number;
}

export type EvidenceMark =
  | 'stale read'
  | 'stale write'
  | 'delayed'
  | 'dropped'
  | 'reply lost'
  | 'killed'
  | 'repeated'
  | 'never sent'
  | 'source read'
  | 'source changed'
  | 'cache fill'
  | 'invalidation'
  | 'stale hit';

/** A request of an experiment, or the background work of one machine. */
export interface EvidenceLane {
  /** `A`, `B` and so on, or the name of the machine that did background work. */
  readonly label: string;
  /** The machine that did the work, if it is known. */
  readonly machine?: string;
  /** Absent for background work. */
  readonly request?: ExperimentEvidence['requests'][number] & { readonly text: string };
}

/** What the proof of an experiment's finding shows in addition to its events. */
export interface EvidenceProof {
  readonly experiment: ExperimentEvidence;
  readonly lanes: readonly EvidenceLane[];
  /** Sentences that say what the experiment did, and what the program did about it. */
  readonly account: readonly string[];
  /** The requests before the experiment, which prepared its data. */
  readonly preparation: readonly EvidenceEvent[];
  /** Set if the settings of the scenario are under `x-orrery`. */
  readonly isCompose?: true;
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
  readonly proof?: EvidenceProof;
}
