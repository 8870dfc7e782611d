/** The HTML report of a journey. It contains no scripts. */
import { printable } from '../../explain/base/printable.ts';
import { documentOf } from '../html/document.ts';
import { table } from '../base/html-table.ts';
import type { PageAssets } from '../html/report.ts';
import { frameOf } from '../map/frame.ts';
import { mapSvg } from '../map/svg.ts';
import type { MapData } from '../map/map-data.ts';
import { escapeMarkup, html, isolated, Markup } from '../base/markup.ts';
import { wordChanges } from '../base/word-diff.ts';
import type { ExperimentHeader } from './experiment-page.ts';
import {
  costsOf,
  evaluateSteps,
  type Fault,
  type JourneyStep,
  type EvaluatedStep,
  type Outcome,
} from './journey-steps.ts';
import { changesOf, journeyCells, journeySentence, p99Text } from './journey-text.ts';
import { warningParagraphs } from './warning-paragraphs.ts';

/** Returns the HTML report of a journey: availability, cost and fault tolerance at each step. */
export function journeyPage(
  { title, question, seed, command, review }: Omit<ExperimentHeader, 'replications'>,
  steps: readonly JourneyStep[],
  { style }: Pick<PageAssets, 'style'>,
): string {
  const all = evaluateSteps(steps);
  const { head, rows } = journeyCells(all);
  const body = html`<header class="verdict is-held">
      <h1><span class="scenario">${isolated(title)}</span></h1>
      <p class="sentence">${isolated(journeySentence(all))}</p>
      <p class="quiet">${isolated(question)}</p>
      <p class="quiet">
        seed <span class="mono">${isolated(seed)}</span>; every step gets the same load and the same faults, with one
        run for each fault
      </p>
      <p class="replay"><code>${isolated(command)}</code></p>
    </header>
    <main>
      ${warningParagraphs(review)}
      <section aria-labelledby="steps" class="journey">
        <h2 id="steps">Steps</h2>
        ${table(head, rows)}
        <p class="quiet hint">
          Availability is the long-term fraction of successful requests, given the failure rates in the designs. Cost is
          one unit per core unless a design specifies it. “Saturates at” is the request rate at which the busiest
          component reaches 100 % utilisation.
        </p>
      </section>
      ${faultsPart(all)} ${all.map((one, i) => stepPart(one, i + 1, steps[i - 1]))}
    </main>`;
  return documentOf({ title: printable(title), body, assets: { style } });
}

const MARKS: Readonly<Record<Outcome, readonly [mark: string, tone: string]>> = {
  unharmed: ['✓', 'good'],
  hurt: ['✓', 'warn'],
  partly: ['✗', 'warn'],
  down: ['✗', 'bad'],
};

/** Renders a table with one row for each step and one column for each fault. */
function faultsPart(all: readonly EvaluatedStep[]): Markup {
  const names = [...new Set(all.flatMap(({ faults }) => faults.map(({ name }) => name)))];
  const rows = all.map(({ step, faults }) => [
    step.name,
    ...names.map((name) => {
      const fault = faults.find((one) => one.name === name);
      return fault === undefined ? '' : faultCell(fault);
    }),
  ]);
  return html`<section aria-labelledby="faults" class="journey">
    <h2 id="faults">Fault tolerance</h2>
    ${table(['step / failure of', ...names], rows)}
    <p class="quiet hint">
      ✓ requests succeed; ✗ they fail, or only the percentage shown succeeds. “Lost” counts the requests that fail
      before the system recovers.
    </p>
  </section>`;
}

function faultCell({ outcome, trial }: Fault): Markup {
  const [mark, tone] = MARKS[outcome];
  return html`<span class="${tone}">${mark} ${outcomeText(outcome, trial)}</span>`;
}

function outcomeText(outcome: Outcome, trial: Fault['trial']): string {
  const { answered, lost } = trial;
  if (outcome === 'partly') return `${Math.round(answered * 100)} %`;
  if (outcome !== 'hurt') return '';
  const costs = [
    lost === 0 ? '' : `${lost} lost`,
    ...Object.entries(costsOf(trial)).map(([what, n]) => (n > 0 ? `${n} ${what.replaceAll('-', ' ')}` : '')),
  ];
  return costs.filter((cost) => cost !== '').join(', ');
}

function stepPart(one: EvaluatedStep, nth: number, before: JourneyStep | undefined): Markup {
  const { name, question, map, text } = one.step;
  const id = `step-${nth}`;
  return html`<section aria-labelledby="${id}" class="step">
    <h2 id="${id}">${isolated(name)}</h2>
    <p>${isolated(question)}</p>
    <ul>
      ${[...changesOf(one), `p99 ${p99Text(one.step)}`].map((line) => html`<li>${isolated(line)}</li>`)}
    </ul>
    ${map === undefined ? '' : maps(map)}
    <pre>${documentText(before === undefined ? undefined : partsIn(before.text), partsIn(text))}</pre>
  </section>`;
}

/** Renders the map for wide and for narrow screens. The style sheet shows one of the two. */
const maps = (map: MapData): Markup =>
  html`${([1_160, 340] as const).map(
    (width) =>
      html`<div class="map-figure table-frame ${width > 400 ? 'wide' : 'narrow'}">
        ${mapSvg(map, frameOf(map, width), Math.round(map.end / 2))}
      </div>`,
  )}`;

/** Returns the YAML design from its components onwards. */
const partsIn = (text: string): string => text.slice(Math.max(0, text.search(/^(?:components|parts):/m))).trimEnd();

/** Renders the YAML with the insertions and deletions since the previous step highlighted. */
function documentText(before: string | undefined, after: string): Markup {
  if (before === undefined) return lines(after);
  return html`${wordChanges(before, after).map(({ text, is }) => {
    if (is === 'kept') return lines(text);
    return is === 'added' ? html`<ins>${lines(text)}</ins>` : html`<del>${lines(text)}</del>`;
  })}`;
}

const lines = (text: string): Markup => new Markup(text.split('\n').map(escapeMarkup).join('\n'));
