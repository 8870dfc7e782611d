/**
 * The requests and responses between the workbench and its worker. They are plain data, so that they can be posted
 * between threads.
 */
import type { Micros } from '../../sim/base/time.ts';
import type { Design, Problem } from '../../design/core/design.ts';
import type { DashboardData } from '../dashboard/dashboard-data.ts';
import type { ChartReference, Panel } from '../dashboard/panels.ts';
import type { Series } from '../base/time-bins.ts';
import type { MapData } from '../map/map-data.ts';
import type { SummaryTable } from '../summary/tables.ts';
import type { Edit } from './write-fault.ts';

export interface Document {
  /** The file name, such as `shop.yaml`. */
  readonly file: string;
  readonly text: string;
}

/** A design with its scenario name, as the command line uses it. The name is also the default seed. */
export interface NamedDocument extends Document {
  readonly name: string;
}

/** A design that the page lists. */
export interface ListedDocument extends NamedDocument {
  /** Distinguishes designs with the same name, as in `incidents/cold-cache`. */
  readonly folder?: string;
}

/** Returns the URL fragment that opens a listed design. */
export const anchorOf = ({ folder, name }: ListedDocument): string =>
  folder === undefined ? name : `${folder}/${name}`;

export type WorkerRequest =
  | { readonly kind: 'schema' }
  | { readonly kind: 'run'; readonly document: NamedDocument }
  | { readonly kind: 'remedies'; readonly document: NamedDocument }
  /** Replaces the design's faults with random ones until a check is violated, and then shrinks them. */
  | { readonly kind: 'hunt'; readonly document: NamedDocument; readonly runs: number };

/** The plot of a verdict, in the dashboard's bins. */
export interface PlottedChart extends Pick<Panel, 'title' | 'remark' | 'unit'> {
  /** The name of the line. */
  readonly name: string;
  readonly values: Series;
  /** Absent if `values` count violations. */
  readonly limits?: Series;
}

export type CheckChart = PlottedChart | ChartReference;

/** The result of one check in a run. */
export interface CheckResult {
  readonly check: string;
  readonly type: string;
  readonly scope?: string;
  readonly status: 'held' | 'violated' | 'undecided';
  /** A sentence with the measured values. */
  readonly measured: string;
  /** The same for its worst scope only, which `chart` shows. */
  readonly sentence: string;
  readonly chart: CheckChart | undefined;
  readonly isExpected: boolean;
  /** The time of the first violation. */
  readonly from?: Micros;
}

/** The values of one component that the narration needs, for each bin of the map. */
export interface Measurements {
  /** The number of retries that it sent. */
  readonly retries: readonly number[];
  /** The number of requests that its rate limit rejected. */
  readonly limited: readonly number[];
  /** The endpoints, reads or writes of a client group that fail while its other requests may succeed. */
  readonly failing: readonly (readonly string[])[];
}

/** The result of running one variant. */
export interface Outcome {
  /** The title, such as `api instances: 2`. Empty if the design has no variants. */
  readonly title: string;
  readonly seed: string;
  readonly digest: string;
  readonly map: MapData;
  /** Undefined if no client made a request. */
  readonly dashboard: DashboardData | undefined;
  /** One entry for each component of the map. */
  readonly measurements: readonly Measurements[];
  readonly promises: readonly CheckResult[];
  readonly warnings: readonly string[];
  /** One sentence for each client group that read stale values. */
  readonly staleReads: readonly string[];
  /** The components whose instances get very different shares of the requests, each with a sentence. */
  readonly imbalances: readonly { readonly component: string; readonly text: string }[];
  /** The clients with their endpoints, and the ledger, as the terminal shows them. */
  readonly tables: readonly SummaryTable[];
  readonly isExpected: boolean;
}

/** A field of a component that the user can change. `section` and `key` are spelt as in the design. */
export interface Control {
  readonly section: string;
  readonly component: string;
  readonly key: string;
  /** The value as written, or the default. If it is empty, `absent` describes the behaviour. */
  readonly value: string;
  readonly absent: string;
  readonly help: string;
  /** The options of a select. */
  readonly choices?: readonly string[];
  /** The least value of a number input. */
  readonly minimum?: number;
}

/** A fault in the form that a YAML design uses. */
export interface FoundFault {
  readonly kind: string;
  readonly on: string;
  readonly at: Micros;
  readonly for: Micros;
  readonly by?: string;
}

/** A change under which the checks held. */
export interface ShownRemedy {
  readonly option: string;
  readonly details: readonly string[];
  /** The edit that applies it. Undefined if the text has no single place for it. */
  readonly edit: Edit | undefined;
}

export type WorkerMessage =
  | { readonly kind: 'schema'; readonly schema: object }
  | {
      readonly kind: 'read';
      readonly design: Design;
      readonly problems: readonly Problem[];
      readonly warnings: readonly Problem[];
      readonly variants: number;
      /** The map without traffic. Undefined if there are problems. */
      readonly sketch: MapData | undefined;
      readonly controls: readonly Control[];
    }
  | { readonly kind: 'progress'; readonly variant: number; readonly fraction: number }
  /** The parameters of the `# Fix:` comment do not apply to the design. */
  | { readonly kind: 'invalid fix'; readonly message: string }
  | { readonly kind: 'outcome'; readonly outcome: Outcome }
  /** The run threw an error, or the simulator rejected the design. */
  | { readonly kind: 'failed'; readonly message: string }
  | { readonly kind: 'hunting'; readonly runs: number; readonly of: number; readonly breaks?: string }
  | {
      readonly kind: 'hunted';
      readonly runs: number;
      /** The checks that are violated even without faults. */
      readonly brokenAnyway: readonly string[];
      /** The lost or repeated work that no check covers. */
      readonly warnings?: readonly string[];
      readonly found?: {
        readonly faults: readonly FoundFault[];
        /** The seed that the design needs with these faults, if their run has another length. */
        readonly seed?: string;
        readonly promise: string;
        readonly measured: string;
      };
    }
  | {
      readonly kind: 'remedies';
      readonly remedies: readonly ShownRemedy[];
      readonly runs: number;
      /** The sentences on what was tried. Only the last message has them. */
      readonly trials?: readonly string[];
    }
  /** The last message for this request. */
  | { readonly kind: 'done' };
