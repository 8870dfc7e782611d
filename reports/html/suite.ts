/**
 * index.html of a suite: one row per run, under the question that it answers, with what came out and where its page is. No script: what
 * is shown is chosen by the style sheet.
 */
import {
  type BrokenEntry,
  isAsExpected,
  isBroken,
  nameOf,
  type ReportEntry,
  type RunEntry,
  seedOf,
} from '../formats/entry.ts';
import { documentOf } from './document.ts';
import { expectationMark, outcomeMark } from './status-mark.ts';
import { headline } from '../analysis/headline.ts';
import type { PageAssets } from './report.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import { outcomeDetail } from '../analysis/outcome.ts';
import { counted, grouped, length, withUnits } from '../base/quantity.ts';

export interface SuiteOptions {
  readonly assets: Pick<PageAssets, 'style'>;
  readonly title?: string;
}

/** What came out, as far as a reader chooses by it. */
type Outcome = 'unmet' | 'broke' | 'held';

const filterOf = (entry: ReportEntry): Outcome =>
  isBroken(entry) || !isAsExpected(entry) ? 'unmet' : entry.result.status === 'violated' ? 'broke' : 'held';

const CHOICES: readonly (readonly [outcome: Outcome | 'all', text: string])[] = [
  ['all', 'all'],
  ['unmet', 'not as expected'],
  ['broke', 'broken, as expected'],
  ['held', 'held'],
];

/** Subjects of which something is not as expected stand first; within that, the order of the entries. */
export function suiteIndex(entries: readonly ReportEntry[], { assets, title = 'Orrery suite' }: SuiteOptions): string {
  const subjects = subjectsOf(entries).toSorted(
    (a, b) => Number(a.every(isAsExpected)) - Number(b.every(isAsExpected)),
  );
  const met = entries.filter(isAsExpected).length;
  const allMet = met === entries.length;
  const events = entries.reduce((sum, entry) => sum + (isBroken(entry) ? 0 : entry.result.engine.events), 0);
  const sentence = allMet
    ? `${entries.length === 1 ? 'The run' : `All ${counted(entries.length, 'run')}`} gave the expected answer.`
    : `${entries.length - met} of ${counted(entries.length, 'run')} did not give the expected answer.`;
  const body = html`<header class="verdict is-${allMet ? 'held' : 'violated'}">
      <h1>${expectationMark(allMet)} <span class="scenario">${isolated(title)}</span></h1>
      <p class="sentence">${sentence}</p>
      <p class="quiet">${counted(events, 'event')}</p>
    </header>
    <main>
      ${choices(entries)}
      <div class="table-frame">
        <table class="suite">
          <thead>
            <tr>
              <th scope="col">run</th>
              <th scope="col">outcome</th>
              ${COLUMNS.map((name) => html`<th scope="col" class="number">${name}</th>`)}
              <th scope="col">seed</th>
              <th scope="col">digest</th>
            </tr>
          </thead>
          ${subjects.map(subjectRows)}
        </table>
      </div>
    </main>`;
  return documentOf({ title, body, assets: { style: assets.style } });
}

const COLUMNS = ['virtual', 'events', 'took'] as const;

function choices(entries: readonly ReportEntry[]): Markup {
  const outcomes = entries.map(filterOf);
  const shown = CHOICES.map(([outcome, text]) => {
    const count = outcome === 'all' ? entries.length : outcomes.filter((one) => one === outcome).length;
    const checked = outcome === 'all' ? html` checked` : '';
    return html`<label
      ><input type="radio" name="shown" id="show-${outcome}" ${checked} />${text}
      <span class="quiet">${grouped(count)}</span></label
    > `;
  });
  return html`<fieldset class="choices">
    <legend class="quiet">Show</legend>
    ${shown}
  </fieldset>`;
}

/**
 * Designs that answer one question stand together. They come with one seed, and their names begin with the same word; where all runs were
 * given the same seed, with the whole name of the first design.
 */
function subjectsOf(entries: readonly ReportEntry[]): readonly (readonly ReportEntry[])[] {
  const seeds = new Set(entries.map(seedOf));
  const names = entries.map(nameOf);
  const firstOf = (name: string): string => names.find((other) => name.startsWith(`${other}-`)) ?? name;
  const subjects = new Map<string, ReportEntry[]>();
  for (const entry of entries) {
    const key = seeds.size > 1 ? `${seedOf(entry)}\n${nameOf(entry).split('-')[0]}` : firstOf(nameOf(entry));
    const subject = subjects.get(key);
    if (subject === undefined) subjects.set(key, [entry]);
    else subject.push(entry);
  }
  return [...subjects.values()];
}

function subjectRows(entries: readonly ReportEntry[]): Markup {
  const asked = entries.find((entry) => !isBroken(entry));
  const question = asked === undefined || isBroken(asked) ? '' : asked.result.question;
  const heading = html`<tr class="subject">
    <th scope="rowgroup" colspan="7">${isolated(question)}</th>
  </tr> `;
  return html`<tbody>
    ${question === '' ? '' : heading}${entries.map((entry) => (isBroken(entry) ? brokenRow(entry) : runRow(entry, question)))}
  </tbody>`;
}

const took = (ms: number | undefined): string => (ms === undefined ? '–' : length(Math.round(ms * 1000)));

/** Only a path beside the index is linked: `javascript:` and other hosts are not. */
const isLocal = (address: string): boolean => /^[\w.%/-]+$/.test(address) && !address.startsWith('/');

/** `heading`: what stands above it already. */
function runRow(entry: RunEntry, heading: string): Markup {
  const { result, page, elapsedMs } = entry;
  const { engine, status } = result;
  const name = isolated(result.scenario);
  const linked = page !== undefined && isLocal(page) ? html`<a href="${page}">${name}</a>` : name;
  const told = status === 'held' ? result.question : withUnits(headline(result).sentence);
  const found = told === heading ? '' : html`<p class="quiet">${isolated(told)}</p>`;
  return html`<tr class="${filterOf(entry)}">
    <th scope="row">${linked}${found}</th>
    <td>
      ${outcomeMark(result)}
      <p class="quiet">${isolated(outcomeDetail(result))}</p>
    </td>
    ${numbers([length(engine.reached), grouped(engine.events), took(elapsedMs)])}
    <td class="mono">${isolated(result.seed)}</td>
    <td class="mono">${isolated(result.digest)}</td>
  </tr> `;
}

/** On narrow screens each says what it is, since no column does. */
const numbers = (values: readonly string[]): readonly Markup[] =>
  values.map((value, i) => html`<td class="number" data-name="${COLUMNS[i] ?? ''}">${value}</td> `);

const brokenRow = ({ scenario, seed, error, elapsedMs }: BrokenEntry): Markup =>
  html`<tr class="unmet">
    <th scope="row">
      ${isolated(scenario)}
      <p class="quiet">${isolated(error)}</p>
    </th>
    <td>
      <span class="mark violated"><span aria-hidden="true">!</span> error</span>
    </td>
    ${numbers(['–', '–', took(elapsedMs)])}
    <td class="mono">${isolated(seed)}</td>
    <td class="mono">–</td>
  </tr> `;
