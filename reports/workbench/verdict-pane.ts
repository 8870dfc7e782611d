/** Writes the texts that state a result: the verdict, the headline, the state at the cursor and the summary. */
import type { Micros } from '../../sim/base/time.ts';
import { html } from '../base/markup.ts';
import { summaryTable } from '../summary/table-markup.ts';
import { verdictText, verdictTone, warningsMarkup } from './checks-table.ts';
import { byId, setHtml, setText } from './elements.ts';
import { clock } from './format.ts';
import type { CheckResult, Outcome } from './messages.ts';
import type { narrationAt } from './narration.ts';
import { headlineMarkup } from './violation.ts';

const TEXTS = ['clock', 'struck', 'fare', 'why', 'stale-reads'];
const BLOCKS = ['headline', 'variants', 'promises', 'warnings', 'tables'];
/** They keep their height while they are empty, so that the editor and the map do not move during typing. */
const STEADY = ['now', 'promised'];

export function showNoVerdict(reason: string): void {
  for (const { style, offsetHeight } of STEADY.map((id) => byId(id))) style.minHeight ||= `${offsetHeight}px`;
  for (const id of TEXTS) setText(byId(id), '');
  for (const id of BLOCKS) setHtml(byId(id), id === 'headline' ? html`<strong>${reason}</strong>`.text : '');
  setText(byId('verdict'), reason);
  for (const id of ['verdict', 'headline', 'now']) byId(id).className = '';
}

/** `expects` is true for the variant to which the design's `expect` section applies. */
export function showVerdict(
  outcome: Outcome,
  expects: boolean,
  leading: CheckResult | undefined,
  story: ReturnType<typeof narrationAt>,
  at: Micros,
): void {
  for (const id of STEADY) byId(id).style.minHeight = '';
  setText(byId('verdict'), verdictText(outcome, expects));
  setHtml(byId('headline'), headlineMarkup(outcome, leading).text);
  for (const id of ['verdict', 'headline']) byId(id).className = verdictTone(outcome);
  setText(byId('clock'), clock(at, outcome.map.end));
  setText(byId('struck'), story.struck);
  setText(byId('fare'), story.fare);
  setText(byId('why'), story.why);
  setText(byId('stale-reads'), [...outcome.staleReads, ...outcome.imbalances.map((one) => one.text)].join('. '));
  byId('now').className = `is-${story.tone}`;
  setHtml(byId('warnings'), warningsMarkup(outcome).text);
  setHtml(byId('tables'), html`${outcome.tables.map(summaryTable)}`.text);
}
