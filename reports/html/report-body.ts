/**
 * Arranges the sections of a run's report. The first screen has two columns: the verdict and the steps, and the
 * explanation above a figure. The figure is the diagram and the node states, or the map and the charts for a service
 * under load. The other sections are in tabs.
 */
import { preparedRowTexts } from '../../sim/base/prepared-row.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { headline } from '../../explain/facts/headline.ts';
import { isMaelstromRun } from '../../explain/facts/maelstrom-run.ts';
import { isOrderingFailure, isService } from '../../explain/facts/report-focus.ts';
import { html, type Markup, type MarkupValue } from '../base/markup.ts';
import { regressionMarkup, type RegressionText } from '../base/regression-block.ts';
import { evidenceOf } from '../../explain/evidence/select.ts';
import { witnessTable } from '../services/witness-rows.ts';
import { componentsSection, dashboardSection } from './dashboard-sections.ts';
import { codeSection, evidenceSection } from './evidence-section.ts';
import { inevitabilitySection } from './inevitability-section.ts';
import { lessonSection } from './lesson-section.ts';
import { maelstromSection, stderrSection } from './maelstrom-sections.ts';
import { mapSection } from './map-section.ts';
import { hasPrograms } from '../../explain/base/programs.ts';
import { programsSection } from './programs-section.ts';
import { proofSection } from './proof-section.ts';
import { remediesSection } from './remedies-section.ts';
import { replayBar } from './replay-bar.ts';
import type { HtmlOptions } from './report.ts';
import { placeSection, type Sections } from './sections.ts';
import { hasServices, requestsSection, servicesSection } from './services-section.ts';
import { sessionsSection } from './sessions-section.ts';
import { summaryTable } from '../summary/table-markup.ts';
import { timelineSection } from './timeline-section.ts';
import { diagramSection, eventsSection, sourceSection, stateSection } from './trace-sections.ts';
import { verdictHeader } from './verdict-header.ts';

/** The context that the sections of a report are rendered with. */
export interface Writing {
  /** True if the report can replay its run. */
  readonly worker: boolean;
  /** True if the report embeds a trace. */
  readonly trace: boolean;
  readonly parts: Sections;
}

export function bodyOf(result: RunResult, options: HtmlOptions, writing: Writing): Markup {
  if (result.experiment !== undefined) return experimentBody(result, options, writing);
  if (result.exercise !== undefined) return exerciseBody(result, options, writing);
  const { worker, trace, parts } = writing;
  const isMaelstrom = isMaelstromRun(result);
  const hasDashboard = isService(result) && !isMaelstrom;
  const isAboutLoad = hasDashboard && !isOrderingFailure(result);
  const state =
    (trace || worker) && !isMaelstrom && stateSection(worker || (result.trace?.customNodes ?? []).length > 0);
  const diagram = html`${diagramSection(result, trace || worker)}${options.sources && sourceSection}${state}`;
  const events = html`${placeSection(parts, 'missing')}${eventsSection(trace || worker)}`;
  const load = [mapSection(result, trace), hasDashboard ? dashboardSection : ''];
  const faults = html`${witnessSection(result)} ${placeSection(parts, 'faults')}
    <div id="past"></div>
    ${options.remedies && remediesSection(options.remedies)}`;
  const viewer = html`<div class="work">
    <div class="figure is-diagram">${diagram}</div>
    <div class="details">${events}</div>
  </div>`;
  const services = hasServices(result) && !isMaelstrom && servicesSection(result, !hasDashboard);
  const inevitability = result.status === 'violated' && inevitabilitySection(options.inevitability, worker);
  return html`<main class="run">
    <div class="work">
      <div class="account">
        ${verdictHeader(result, options)} ${placeSection(parts, 'steps')} ${evidenceSection(result.evidence)}
        ${replayBar(options.replayCommand, worker, result.nodes.some(({ isAsync }) => isAsync) ? 'async nodes' : result.uses && 'programs', options.omitted)}
      </div>
      <div class="figure ${isAboutLoad ? 'is-load' : 'is-diagram'}">
        ${lessonSection(result, options)} ${codeSection(result.evidence)} ${isAboutLoad ? load : diagram}
      </div>
      <div class="details">
        ${isAboutLoad ? [faults, placeSection(parts, 'load')] : [TABS, tab('Faults and events', faults, events)]}
      </div>
    </div>
    ${isAboutLoad && [componentsSection, TABS, tab('Trace', viewer)]}
    ${tab('Test', regressionSection(options.regression))} ${tab('Requests', !isMaelstrom && requestsSection(result))}
    ${tab('Summary', maelstromSection(result), placeSection(parts, 'summary'), !isAboutLoad && placeSection(parts, 'load'), sessionsSection(result.sessions))}
    ${!isAboutLoad && tab(hasDashboard ? 'Dashboard' : 'Map', load, hasDashboard && componentsSection)}
    ${tab(hasPrograms(result) ? 'Programs' : 'Output', isMaelstrom ? stderrSection(result) : programsSection(result))}
    ${tab('Metrics', services, placeSection(parts, 'measures'))}
    ${tab('Checks', inevitability, placeSection(parts, 'operations'), placeSection(parts, 'checks'))}
    ${tab('Environment', placeSection(parts, 'environment'))}
  </main>`;
}

/** An exercise has one node and no faults, so its figure is the time line of its calls. */
function exerciseBody(result: RunResult, options: HtmlOptions, { trace, parts }: Writing): Markup {
  const viewer = html`<div class="work">
    <div class="figure is-diagram">${diagramSection(result, trace)}</div>
    <div class="details">
      <div id="past"></div>
      ${placeSection(parts, 'missing')}${eventsSection(trace)}
    </div>
  </div>`;
  return html`<main class="run">
    <div class="work">
      <div class="account">
        ${verdictHeader(result, options)} ${placeSection(parts, 'steps')}
        ${replayBar(options.replayCommand, false, 'async nodes')}
      </div>
      <div class="figure">${lessonSection(result, options)} ${timelineSection(result)}</div>
    </div>
    ${TABS} ${tab('Checks', placeSection(parts, 'checks'), placeSection(parts, 'operations'))} ${tab('Trace', viewer)}
    ${tab('Output', programsSection(result))} ${tab('Environment', placeSection(parts, 'environment'))}
  </main>`;
}

/** The run of an experiment has no fault schedule and no load, so the sections about those are left out. */
function experimentBody(result: RunResult, options: HtmlOptions, { trace, parts }: Writing): Markup {
  const evidence = evidenceOf(result);
  return html`<main class="run is-experiment">
    ${verdictHeader(result, options)}
    ${preparedRowTexts(result).map((text) => html`<p>Before the requests, Orrery <bdi>${text}</bdi></p>`)}
    ${evidence?.proof ? proofSection(evidence, evidence.proof) : [evidenceSection(evidence), codeSection(evidence)]}
    ${replayBar(options.replayCommand, false, 'programs')}
    <div class="work">
      <div class="account">${placeSection(parts, 'steps')}</div>
      <div class="figure is-diagram">${diagramSection(result, trace)}</div>
      <div class="details">
        ${TABS}
        ${tab('Events', witnessSection(result), html`<div id="past"></div>`, placeSection(parts, 'missing'), eventsSection(trace))}
      </div>
    </div>
    ${tab('Test', regressionSection(options.regression))} ${tab('Requests', requestsSection(result))}
    ${tab('Programs', programsSection(result))} ${tab('Checks', placeSection(parts, 'checks'))}
    ${tab('Environment', placeSection(parts, 'environment'))}
  </main>`;
}

/** The report's script adds a button for each tab. */
const TABS: Markup = html`<div id="tabs" role="tablist" aria-label="Details"></div>`;

/** Renders the panel of a tab, unless it is empty. */
function tab(title: string, ...sections: readonly MarkupValue[]): Markup | '' {
  const content = sections.map((section) => html`${section}`);
  return content.every(({ text }) => text === '') ? '' : html`<div data-tab="${title}">${content}</div>`;
}

const MAX_WITNESS_ROWS = 5;

function witnessSection(result: RunResult): Markup | '' {
  const table = witnessTable(headline(result).verdict?.witness, MAX_WITNESS_ROWS);
  if (table.rows.length === 0) return '';
  return html`<section id="witness" aria-labelledby="witness-title">
    <h2 id="witness-title">Data that violates the check</h2>
    ${summaryTable(table)}
  </section>`;
}

const regressionSection = (test: RegressionText | undefined): Markup | '' =>
  test === undefined
    ? ''
    : html`<section id="regression" aria-labelledby="regression-title">
        <h2 id="regression-title">Regression test</h2>
        ${regressionMarkup(test)}
      </section>`;
