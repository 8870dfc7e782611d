/** The HTML report of a scan for single points of failure. It contains no scripts. */
import { printable } from '../../explain/base/printable.ts';
import type { InjectedFaultKind } from '../../sim/experiment/injected-faults.ts';
import type { FaultImpact } from '../../sim/experiment/weak-points.ts';
import { documentOf } from '../html/document.ts';
import { table } from '../base/html-table.ts';
import type { PageAssets } from '../html/report.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import { markOfStatus } from '../model/report.ts';
import type { ExperimentHeader } from './experiment-page.ts';
import {
  componentText,
  dataLossText,
  isAvoidable,
  isHarmful,
  lostText,
  outageText,
  recoveryText,
  serviceText,
  weakPointsConclusion,
  weakPointsStatus,
} from './weak-points-text.ts';
import { warningParagraphs } from './warning-paragraphs.ts';

/** Returns the HTML report of a scan for single points of failure. */
export function weakPointsPage(
  { title, question, seed, command, review }: Omit<ExperimentHeader, 'replications'>,
  damages: readonly FaultImpact[],
  { style }: Pick<PageAssets, 'style'>,
): string {
  const body = html`<header class="verdict is-${markOfStatus(review?.status ?? weakPointsStatus(damages))}">
      <h1><span class="scenario">${isolated(title)}</span></h1>
      <p class="sentence">${isolated(weakPointsConclusion(damages))}</p>
      <p class="quiet">${isolated(question)}</p>
      <p class="quiet">
        seed <span class="mono">${isolated(seed)}</span>; one run for each fault, compared with a baseline run without
        faults
      </p>
      <p class="replay"><code>${isolated(command)}</code></p>
    </header>
    <main>
      ${warningParagraphs(review)}
      <section aria-labelledby="table" class="blows">
        <h2 id="table">Injected faults</h2>
        ${grid(damages.filter(isAvoidable))}
      </section>
      <section aria-labelledby="unavoidable" class="blows">
        <h2 id="unavoidable">Faults that do not count</h2>
        <p class="quiet">
          They hit the whole network, all disks or every instance. Look at the recovery and the violated checks.
        </p>
        ${grid(damages.filter((damage) => !isAvoidable(damage)))}
      </section>
    </main>`;
  return documentOf({ title: printable(title), body, assets: { style } });
}

const COLUMNS: Readonly<Record<InjectedFaultKind, string>> = {
  kill: 'crashed',
  pause: 'paused',
  slow: 'slowed',
  'cut off': 'cut off',
};

/** Renders one row for each component, ordered by its worst fault. */
function grid(damages: readonly FaultImpact[]): Markup {
  const byPart = Map.groupBy(damages, componentText);
  const rows = [...byPart].map(([part, own]) => [
    part,
    ...Object.keys(COLUMNS).map((column) => cell(own.find(({ kind }) => kind === column))),
  ]);
  return table(['component', ...Object.values(COLUMNS)], rows);
}

function cell(damage: FaultImpact | undefined): Markup {
  if (damage === undefined) return html`<span class="quiet">not tested</span>`;
  if (!isHarmful(damage)) return html`<span class="good">up</span>, ${lostText(damage)} lost`;
  const service = damage.takesDown
    ? html`<strong class="bad">${isolated(serviceText(damage).replace('DOWN', 'down'))}</strong>`
    : html`<span class="warn">${isolated(serviceText(damage))}</span>`;
  const loss = damage.dataLoss ? html`<div class="bad">${isolated(dataLossText(damage))} lost</div>` : html``;
  return html`${service}, ${lostText(damage)} lost, longest outage: ${outageText(damage)}, recovery after the fault:
  ${recoveryText(damage)} ${loss} ${damage.broke.map((check) => html`<div class="quiet">✗ ${isolated(check)}</div>`)}`;
}
