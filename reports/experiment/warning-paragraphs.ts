/** What the page of an experiment says beside its measurements: violations, gaps and warnings. */
import type { WarningReview } from '../../sim/base/diagnostics/warning.ts';
import { html, type Markup, withCode } from '../base/markup.ts';
import { NO_WEAK_POINT } from './outline.ts';
import type { Outline } from '../model/report.ts';
import { warningText } from '../model/warning-sections.ts';

export type ExperimentReview = WarningReview & Partial<Pick<Outline, 'status' | 'findings' | 'untested'>>;

/** The table of a scan already names its weak points. */
export const verdictLines = ({ findings = [], untested = [] }: ExperimentReview): readonly string[] => [
  ...findings.flatMap(({ check, message }) => (check === NO_WEAK_POINT ? [] : `violated: ${check}: ${message}`)),
  ...untested.map(({ subject, message }) => `undecided: ${subject}: ${message}`),
];

export const warningParagraphs = (review: ExperimentReview | undefined): readonly Markup[] =>
  (review === undefined ? [] : [...verdictLines(review), ...review.warnings.map(warningText)]).map(
    (text) => html`<p class="warning">${withCode(text)}</p>`,
  );
