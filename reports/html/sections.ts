/**
 * The static HTML sections that describe one run. They are rendered when the report is written, and again in the
 * browser after a replay.
 */
import type { RunResult } from '../../sim/run/result.ts';
import type { NecessityRow } from '../../sim/search/shrinking/necessity.ts';
import { checksSection } from './checks-section.ts';
import { environmentSection } from './environment-section.ts';
import { faultsSection } from './faults-section.ts';
import { metricsSection } from './metrics-section.ts';
import { operationsSection } from './operations-section.ts';
import { stepsSection } from './steps-section.ts';
import { loadSection, summarySection } from './summary-section.ts';
import { missingRows } from './trace-sections.ts';
import { html, Markup } from '../base/markup.ts';
import { stepsOf } from '../../explain/trace/steps.ts';

export type SectionName =
  | 'steps'
  | 'faults'
  | 'missing'
  | 'summary'
  | 'load'
  | 'measures'
  | 'operations'
  | 'checks'
  | 'environment';

/** The HTML of each section, by name. */
export type Sections = Readonly<Record<SectionName, string>>;

/** Renders all sections. `necessity` gives the outcome of the run without each fault, if it is known. */
export function renderSections(
  result: RunResult,
  necessity: readonly NecessityRow[] = [],
  docker: readonly string[] = [],
): Sections {
  if (result.experiment !== undefined) return renderStaticSections(result);
  const measured = {
    summary: summarySection(result).text,
    load: loadSection(result).text,
    measures: metricsSection(result).text,
    operations: html`${operationsSection(result)}`.text,
  };
  return { ...renderStaticSections(result, necessity, docker), ...measured };
}

/** Renders the sections, but leaves empty those that require a pass over all operations. */
export const renderStaticSections = (
  result: RunResult,
  necessity: readonly NecessityRow[] = [],
  docker: readonly string[] = [],
): Sections => ({
  steps: html`${stepsSection(stepsOf(result))}`.text,
  faults: html`${faultsSection(result, necessity, docker)}`.text,
  missing: html`${missingRows(result)}`.text,
  summary: '',
  load: '',
  measures: '',
  operations: '',
  checks: html`${checksSection(result)}`.text,
  environment: html`${environmentSection(result)}`.text,
});

/** Wraps a section in an element that the report's script can find and replace. */
export const placeSection = (parts: Sections, name: SectionName): Markup =>
  html`<div class="part" data-part="${name}">${new Markup(parts[name])}</div>`;
