/** Renders one run as a card of the suite index. */
import { headline } from '../../explain/facts/headline.ts';
import { outcomeDetail } from '../views/outcome.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import { grouped, length, withUnits } from '../../explain/base/quantity.ts';
import type { Searchable } from '../base/scenario-search.ts';
import { isAsExpected, isBroken, nameOf, type ReportEntry, seedOf } from '../model/entry.ts';
import { outcomeMark } from './status-mark.ts';
import { runOutline } from '../model/run-outline.ts';

/** The outcomes that the index can filter by. They are also the class names of the cards. */
export type Category = 'unexpected' | 'expected-failure' | 'passed';

export function categoryOf(entry: ReportEntry): Category {
  if (isBroken(entry) || !isAsExpected(entry)) return 'unexpected';
  return entry.result.status === 'violated' ? 'expected-failure' : 'passed';
}

export const questionOf = (entry: ReportEntry): string => (isBroken(entry) ? '' : entry.result.question);

/** Accepts only relative paths, so that a link can never be a `javascript:` URL or lead to another host. */
const isLocal = (address: string): boolean => /^[\w.%/-]+$/.test(address) && !address.startsWith('/');

/** Renders the title of a run, linked to its report if it has one. */
export function titleLink(entry: ReportEntry): Markup {
  const title = isolated(entry.title ?? nameOf(entry));
  const page = isBroken(entry) ? undefined : entry.page;
  return page !== undefined && isLocal(page) ? html`<a href="${page}">${title}</a>` : title;
}

/** Renders a run. `label` says which side of a broken and correct pair it is on. */
export function suiteCard(entry: ReportEntry, label?: string): Markup {
  const name = nameOf(entry);
  const question = questionOf(entry);
  const explanation = isBroken(entry) ? undefined : entry.result.explanation;
  const searchable: Searchable = { name, question, explanation, title: entry.title, tags: entry.tags };
  return html`<article class="card ${categoryOf(entry)}" data-search="${JSON.stringify(searchable)}">
    <h3>${titleLink(entry)}</h3>
    ${label !== undefined && html`<p class="card-label">${label}</p>`}
    ${question !== '' && html`<p>${isolated(question)}</p>`} ${outcome(entry)}
    <details>
      <summary>${entry.title === undefined ? 'Details' : html`<code>${isolated(name)}</code>`}</summary>
      <dl>${details(entry)}</dl>
    </details>
  </article>`;
}

/** Renders the outcome. The reason for an unexpected one is shown without opening the details. */
function outcome(entry: ReportEntry): Markup {
  if (isBroken(entry) || entry.divergence !== undefined) {
    const reason = isBroken(entry) ? entry.error : (entry.divergence as string);
    return html`<p class="card-outcome">
      <span class="mark violated"><span aria-hidden="true">!</span> ${runOutline(entry).status}</span>
      ${isolated(reason)}
    </p>`;
  }
  const { result } = entry;
  const showsReason = !isAsExpected(entry) && result.status !== 'held';
  return html`<p class="card-outcome">
      ${outcomeMark(result)} <span class="quiet">${isolated(outcomeDetail(result))}</span>
    </p>
    ${showsReason && html`<p>${isolated(withUnits(headline(result).sentence))}</p>`}`;
}

function details(entry: ReportEntry): readonly Markup[] {
  const { tags = [], elapsedMs, replayCommand } = entry;
  const result = isBroken(entry) ? undefined : entry.result;
  const isExpectedFailure = categoryOf(entry) === 'expected-failure';
  const rows: readonly (readonly [name: string, value: string | undefined])[] = [
    ['why', result?.explanation],
    ['violation', result && isExpectedFailure ? withUnits(headline(result).sentence) : undefined],
    ['tags', tags.length === 0 ? undefined : tags.join(', ')],
    ['seed', seedOf(entry)],
    ['digest', result?.digest],
    ['simulated', result && length(result.engine.reached)],
    ['events', result && grouped(result.engine.events)],
    ['replay', replayCommand],
  ];
  const terms = rows.flatMap(([name, value]) =>
    value === undefined
      ? []
      : [
          html`<dt>${name}</dt>
            <dd>${isolated(value)}</dd>`,
        ],
  );
  if (elapsedMs === undefined) return terms;
  return [
    ...terms,
    html`<dt>wall time</dt>
      <dd data-name="took">${length(Math.round(elapsedMs * 1000))}</dd>`,
  ];
}
