/** The report of a run or a search as data. It decides what is said, and the formats only decide how it looks. */
import type { Step } from '../../sim/run/report-step.ts';
import type { ViolationIdentity } from '../../sim/base/violation-identity.ts';
import type { Warning, WarningReview } from '../../sim/base/diagnostics/warning.ts';
import type { Status } from '../../sim/check/core/verdict.ts';
import type { InevitabilityPoint } from '../../sim/search/results/inevitability.ts';
import type { Overview } from './overview.ts';
import type { RegressionText } from '../base/regression-block.ts';

/** The exit code follows from it. A run has `passed` if its outcome is the one that its scenario expects. */
export type ReportStatus =
  | 'passed'
  | 'completed'
  | 'failed'
  | 'undecided'
  | 'not deterministic'
  | 'interrupted'
  | 'empty'
  | 'error';

/** Describes something that a command has not tested. Unlike a warning, it is listed only in its report. */
export const untested = (code: string, subject: string, message: string): Warning => ({ code, subject, message });

interface OutlineFinding {
  readonly check: string;
  readonly message: string;
  /** For a search, the identity of the finding, and the other checks that its triggers violate. */
  readonly violation?: ViolationIdentity | undefined;
  readonly otherChecks?: readonly string[];
}

/** Findings that a search presents together, by their positions in `findings`. The first is the example. */
interface OutlineGroup {
  readonly impact: 'safety' | 'outage' | 'slo';
  readonly checks: readonly string[];
  readonly findings: readonly number[];
}

/** The part of a report that programs read. */
export interface Outline extends WarningReview {
  readonly status: ReportStatus;
  readonly findings: readonly OutlineFinding[];
  /** For a fault search, what broke, the worst first. */
  readonly groups?: readonly OutlineGroup[];
  /** The gaps of a search as a whole, which keep it from passing. */
  readonly gaps?: readonly Warning[];
  /** The checks without a verdict, and the faults, calls and routes that were not tried. `isData` marks data that was not compared. */
  readonly untested: readonly (Warning & { readonly isData?: true })[];
}

export interface Report {
  readonly outline: Outline;
  readonly title: string;
  /** The first screen of a page. */
  readonly overview?: Overview;
  /** In the order of the terminal. Other documents put the totals and the warnings first. */
  readonly sections: readonly Section[];
}

export interface Section {
  readonly kind: 'totals' | 'finding' | 'known' | 'warnings' | 'other';
  readonly title: string;
  /** The short facts beside the title. The terminal prints a heading only for a section that has this list. */
  readonly remarks?: readonly string[];
  /** The remarks that a search prints without `--verbose`. The default is all. */
  readonly terseRemarks?: readonly string[];
  readonly mark?: Status;
  /** Whether a page with an overview shows it unfolded. */
  readonly isOpen?: true;
  /** The anchor to which the overview links. */
  readonly id?: string;
  /** The URL of the section's own HTML report. */
  readonly page?: string | undefined;
  readonly blocks: readonly Block[];
}

export type Row = readonly [label: string, text: string];

export interface StepRow {
  readonly time: string;
  readonly text: string;
  /** The handler's `file:line`. */
  readonly source: string | undefined;
  readonly changes: readonly string[];
  /** The lines of code around `source`. */
  readonly excerpt?: Step['excerpt'];
}

/** A line of a source file. Its text is marked from the column `markedFrom`. */
export interface SourceRow {
  readonly number: number;
  readonly text: string;
  readonly markedFrom: number | undefined;
}

/** A row of the chart of tolerances. Positions are fractions of its axis. */
export interface Scale {
  readonly label: string;
  readonly ticks: readonly ScaleMark[];
  readonly noFailure: ScaleMark | undefined;
  readonly failed: ScaleMark | undefined;
  readonly assumed: ScaleMark | undefined;
}

export interface ScaleMark {
  readonly position: number;
  readonly text: string;
}

/** A part of a section. A block without lines or rows is not shown. */
export type Block = {
  readonly label?: string;
  /** Its lines in the terminal, which has less space. The default is all lines, and none for a table. */
  readonly brief?: readonly string[];
  /** Its lines in the terminal if a search lacks `--verbose`. The default is `brief`. */
  readonly terse?: readonly string[];
} & (
  | { readonly style: 'text' | 'list' | 'caveats' | 'literals'; readonly lines: readonly string[] }
  | { readonly style: 'code'; readonly lines: readonly string[]; readonly intro?: string; readonly language?: string }
  | { readonly style: 'rows'; readonly rows: readonly Row[] }
  | { readonly style: 'source'; readonly rows: readonly SourceRow[] }
  | { readonly style: 'steps'; readonly rows: readonly StepRow[] }
  | {
      readonly style: 'table';
      readonly heads: readonly string[];
      readonly rows: readonly (readonly string[])[];
      /** The anchor of each row. Such a table has prose, and a command in its last column. */
      readonly ids?: readonly string[];
      /** The same data, for a format that can draw it. */
      readonly curve?: readonly InevitabilityPoint[];
      readonly scales?: readonly Scale[];
    }
);

type Lines = string | undefined | readonly string[];

const linesIn =
  (style: 'list' | 'caveats' | 'literals') =>
  (label: string, lines: Lines, brief?: readonly string[]): Block => ({
    style,
    label,
    lines: [lines ?? []].flat(),
    ...(brief && { brief }),
  });

export const listBlock = linesIn('list');
export const caveatBlock = linesIn('caveats');
/** For seeds, commands and paths, which users copy. */
export const literalBlock = linesIn('literals');
export const textBlock = (...lines: readonly string[]): Block => ({ style: 'text', lines });
export const tableBlock = (heads: readonly string[], rows: readonly (readonly string[])[]): Block => ({
  style: 'table',
  heads,
  rows,
});

/** Returns lines to paste with the advice on where they go, or only the reason why there are none. */
export const snippetBlock = (label: string, snippet: RegressionText | undefined): Block =>
  snippet?.lines.length
    ? { style: 'code', label, intro: snippet.advice, lines: snippet.lines }
    : listBlock(label, snippet?.advice);

/** Returns a block that the terminal shows only with `--verbose`. */
export const verboseOnly = (block: Block): Block => ({ ...block, terse: [] });

export const plainSection = (title: string, ...blocks: readonly Block[]): Section => ({ kind: 'other', title, blocks });

/** Returns the report that a search prints without `--verbose`. */
export const terseReport = (report: Report): Report => ({
  ...report,
  sections: report.sections.map((section) => ({
    ...section,
    ...(section.terseRemarks && { remarks: section.terseRemarks }),
    blocks: section.blocks.map((block) => (block.terse ? { ...block, brief: block.terse } : block)),
  })),
});

const LEADING: readonly Section['kind'][] = ['warnings', 'totals'];

const hasContent = (block: Block): boolean => ('rows' in block ? block.rows : block.lines).length > 0;

/** Returns the sections of a document, without the empty ones. The last of the `leading` kinds comes first. */
export const documentSections = ({ sections }: Report, leading = LEADING): readonly Section[] =>
  sections
    .map((section) => ({ ...section, blocks: section.blocks.filter(hasContent) }))
    .filter(({ blocks, remarks }) => blocks.length > 0 || remarks !== undefined)
    .sort((a, b) => leading.indexOf(b.kind) - leading.indexOf(a.kind));

/** A run without checks has `completed`: its exit code is 0, but it has not passed anything. */
export const isSuccess = (status: ReportStatus): boolean => status === 'passed' || status === 'completed';

/** Returns the status of a verdict that has the same mark and colour. */
export const markOfStatus = (status: ReportStatus): Status =>
  isSuccess(status) ? 'held' : ['undecided', 'interrupted', 'empty'].includes(status) ? 'undecided' : 'violated';
