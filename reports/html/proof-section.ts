/** The finding of an experiment: its requests side by side in time, the data that differs, the remedy and the code. */
import type { Evidence, EvidenceEvent, EvidenceLane, EvidenceProof } from '../../sim/run/evidence.ts';
import type { DifferingCell } from '../../sim/world/clients/experiment.ts';
import { table } from '../base/html-table.ts';
import { html, isolated, withCode, type Markup } from '../base/markup.ts';
import { counted, instant, length } from '../../explain/base/quantity.ts';
import { locationOf } from '../../explain/base/source-location.ts';
import { excerptsOf } from '../evidence/excerpts.ts';
import {
  capitalised,
  COMBINATION_NOTE,
  differencesOf,
  isOnlyCombination,
  senderText,
  valueLabelsOf,
} from '../evidence/proof-outcome.ts';
import { briefRows, briefStatement, briefValues } from '../../explain/proof/statement-text.ts';
import { abridged, excerptPart, frameLinks } from './evidence-section.ts';

const MAX_COLUMNS = 3;
const MAX_DIFFERENCES = 20;
const TEXT_WIDTH = 180;
const VALUE_WIDTH = 100;

export const proofSection = (evidence: Evidence, proof: EvidenceProof): Markup =>
  html`<div class="proof">
    <section id="evidence" aria-labelledby="evidence-title">
      <h2 id="evidence-title">Order of events</h2>
      <p>${isolated(proof.account.join(' '))}</p>
      ${timeline(evidence.events, proof)}
      ${evidence.omitted > 0 && html`<p class="quiet">The event list has ${counted(evidence.omitted, 'more call')}.</p>`}
      ${preparationPart(proof.preparation)}
    </section>
    <div>${differencePart(proof)} ${remedyPart(proof)} ${codePart(evidence)}</div>
  </div>`;

/** Jobs share one column. A request that repeats an earlier one's route, or finds no room, shares a column too. */
function columnsOf(lanes: readonly EvidenceLane[]): readonly (readonly EvidenceLane[])[] {
  const requests = lanes.filter(({ request }) => request !== undefined);
  const jobs = lanes.filter(({ request }) => request === undefined);
  const columns = requests.slice(0, 2).map((lane) => [lane]);
  for (const lane of requests.slice(2)) {
    const same = columns.find(([first]) => first?.request?.route === lane.request?.route);
    if (same === undefined && columns.length + Math.sign(jobs.length) < MAX_COLUMNS) columns.push([lane]);
    else (same ?? columns[0])?.push(lane);
  }
  return jobs.length === 0 ? columns : [...columns, jobs];
}

function timeline(events: readonly EvidenceEvent[], { lanes, experiment }: EvidenceProof): Markup {
  const columns = columnsOf(lanes);
  const start = events[0]?.at ?? 0;
  const items = events.map((event) => {
    const column = columns.findIndex((own) => own.some(({ label }) => label === event.lane));
    return eventItem(event, Math.max(0, column), start, experiment.cells);
  });
  return html`<div class="timeline columns-${columns.length}">
    <div class="lanes">${columns.map((own, i) => html`<div class="column-${i}">${own.map(laneHeading)}</div>`)}</div>
    <ol>
      ${items}
    </ol>
  </div>`;
}

const laneHeading = ({ label, machine, request }: EvidenceLane): Markup =>
  html`<p>
    <b class="lane">${isolated(label)}</b>
    ${
      request === undefined
        ? html`<span class="quiet">background work</span>`
        : html`<strong>${isolated(request.route)}</strong> → ${request.status ?? 'no response'}
            <span class="quiet">${isolated(senderText(request.user, machine))}</span>`
    }
  </p>`;

function eventItem(event: EvidenceEvent, column: number, start: number, cells: readonly DifferingCell[]): Markup {
  const { at, kind, lane = '', where, text, outcome, isBad, marks = [], notes = [], frames = [] } = event;
  const brief = kind === 'call' ? briefStatement(text, TEXT_WIDTH, cells) : text;
  const isKey = marks.some((mark) => mark !== 'delayed');
  const hasResult = outcome !== undefined && outcome !== text.toUpperCase();
  return html`<li class="is-${kind}${isBad && ' is-bad'}${isKey && ' is-key'}">
    <button type="button" class="plain" data-at="${at}" title="${instant(at)}">
      ${at === start ? '0' : `+${length(at - start)}`}
    </button>
    <div class="column-${column}">
      <b class="lane">${isolated(lane)}</b>
      ${marks.map((mark) => html`<strong class="tag">${mark}</strong> `)}
      <span class="what" title="${where}${brief !== text && `: ${text}`}">${abridged(brief, TEXT_WIDTH)}</span>
      ${hasResult && html`<span class="result" title="${outcome}">→ ${abridged(briefRows(outcome, text, VALUE_WIDTH, cells), VALUE_WIDTH)}</span>`}
      ${notes.map((note) => html`<span class="note">${isolated(note)}</span>`)} ${frameLinks(frames.slice(0, 1))}
    </div>
  </li>`;
}

const preparationPart = (requests: readonly EvidenceEvent[]): Markup | false =>
  requests.length > 0 &&
  html`<details id="preparation">
    <summary>${counted(requests.length, 'earlier request')} prepared the data</summary>
    ${requests.map(
      ({ text, outcome = '' }) =>
        html`<p>
          <code>${abridged(text, TEXT_WIDTH)} <span class="quiet">→ ${abridged(outcome, VALUE_WIDTH)}</span></code>
        </p>`,
    )}
  </details>`;

function differencePart(proof: EvidenceProof): Markup | false {
  const all = differencesOf(proof);
  const rows = all
    .slice(0, MAX_DIFFERENCES)
    .map(({ name, place, actual, expected }) => [
      html`<strong>${isolated(name)}</strong> <span class="quiet">${abridged(briefValues(place), TEXT_WIDTH)}</span>`,
      abridged(actual, VALUE_WIDTH),
      abridged(expected, VALUE_WIDTH),
    ]);
  return (
    rows.length > 0 &&
    html`<section id="cells" aria-labelledby="cells-title">
      <h2 id="cells-title">What differs</h2>
      ${table(['value', ...valueLabelsOf(proof.experiment)], rows)}
      ${all.length > rows.length && html`<p class="quiet">and ${all.length - rows.length} more</p>`}
      ${isOnlyCombination(proof.experiment) && html`<p>${COMBINATION_NOTE}</p>`}
    </section>`
  );
}

function remedyPart(proof: EvidenceProof): Markup {
  const { diagnosis, remedy } = proof.experiment;
  return html`<section id="remedy" aria-labelledby="remedy-title">
    <h2 id="remedy-title">How to fix it</h2>
    <p><strong>${isolated(capitalised(diagnosis))}.</strong> ${withCode(remedy)}</p>
  </section>`;
}

/** The code of the marked calls is expanded, in the order in which it ran. */
function codePart(evidence: Evidence): Markup | false {
  const captions = new Map<string, readonly string[]>();
  for (const { frames: [frame] = [], marks = [] } of evidence.events) {
    const parts = marks.filter((mark) => mark !== 'delayed');
    if (frame !== undefined && parts.length > 0)
      captions.set(locationOf(frame), [...new Set([...(captions.get(locationOf(frame)) ?? []), ...parts])]);
  }
  const order = [...captions.keys(), ...(evidence.focus ? [locationOf(evidence.focus)] : [])];
  const rank = (location: string): number => (order.includes(location) ? order.indexOf(location) : order.length);
  const excerpts = excerptsOf(evidence).toSorted((a, b) => rank(a.location) - rank(b.location));
  return (
    excerpts.length > 0 &&
    html`<section id="code" aria-labelledby="code-title">
      <h2 id="code-title">Code</h2>
      ${excerpts.map((one) => excerptPart(one, order.includes(one.location), captions.get(one.location)?.join(', ')))}
    </section>`
  );
}
