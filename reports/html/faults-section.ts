/** The report section that lists the scheduled faults, their time windows and their effects. */
import { framedTable, numeric } from '../base/html-table.ts';
import type { FaultOutcome, RunResult } from '../../sim/run/result.ts';
import { faultRole, necessityTitle, roleTitle, withoutLabel } from '../../explain/facts/fault-role.ts';
import type { NecessityRow } from '../../sim/search/shrinking/necessity.ts';
import { type Headline } from '../../explain/facts/headline.ts';
import { datedHeadline } from '../../explain/trace/dated-headline.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import { FAULT_HUES } from './page-data.ts';
import { faultWindow, withEnd, withTiming } from '../../explain/facts/fault-window.ts';
import { grouped } from '../../explain/base/quantity.ts';

/** Renders the fault table. `necessity` gives the outcome of the run without each fault, if it is known. */
export function faultsSection(
  result: RunResult,
  necessity: readonly NecessityRow[] = [],
  docker: readonly string[] = [],
): Markup {
  const { faults } = result;
  const summary = datedHeadline(result);
  if (faults.length === 0) {
    return html`<section id="faults" aria-labelledby="faults-title">
      <h2 id="faults-title">Faults</h2>
      <p>No faults were injected.</p>
    </section>`;
  }
  const known: Known | undefined =
    necessity.length === 0 ? undefined : new Map(necessity.map(({ id, without }) => [id, without]));
  const heads = ['fault', 'window', numeric('effects')];
  if (summary.at !== undefined) heads.push(roleTitle(summary));
  if (known !== undefined) heads.push('without it');
  const rows = faults.map((fault, i) =>
    faultRow(timed(withEnd(fault, result), necessity), i, faultWindow(fault, result), summary, known),
  );
  const withoutAll = necessity[0]?.withoutAll;
  const together = withoutAll && html`data-without-all="${withoutAll}"`;
  return html`<section id="faults" aria-labelledby="faults-title">
    <h2 id="faults-title" ${together}>${title(result, summary, necessity)}</h2>
    ${framedTable(heads, rows)}${docker.map((text) => html`<p>In Docker, ${isolated(text)}</p>`)}
  </section>`;
}

function timed(fault: FaultOutcome, necessity: readonly NecessityRow[]): FaultOutcome {
  const timing = necessity.find(({ id }) => id === fault.id)?.timing;
  return timing === undefined ? fault : { timing, ...fault };
}

function title(result: RunResult, summary: Headline, necessity: readonly NecessityRow[]): string {
  if (necessity.length === result.faults.length)
    return necessityTitle(
      necessity.map(({ without }) => without),
      necessity[0]?.withoutAll,
    );
  const idle = result.faults.filter((fault) => fault.effects === 0).length;
  const effective = result.faults.length - idle;
  const count = `of ${result.faults.length}`;
  if (summary.at === undefined) return `Faults: ${effective} ${count} had an effect`;
  const inForce = result.faults.filter((fault) => faultRole(withEnd(fault, result), summary).inForce).length;
  return `Faults: ${inForce} ${count} active ${roleTitle(summary)}`;
}

type Without = NecessityRow['without'];
type Known = ReadonlyMap<string, Without>;

function withoutMark(without: Without | undefined): Markup {
  if (without === 'passes') return html`<span class="mark held"><span aria-hidden="true">✓</span> passes</span>`;
  if (without === 'still fails')
    return html`<span class="mark violated"><span aria-hidden="true">✗</span> still fails</span>`;
  return html`<span class="mark undecided">${withoutLabel(without)}</span>`;
}

function faultRow(fault: FaultOutcome, i: number, when: string, summary: Headline, known: Known | undefined): Markup {
  const idle = fault.effects === 0;
  const { inForce, text } = faultRole(fault, summary);
  const part = inForce
    ? html`<span aria-hidden="true">●</span>
        ${summary.loss?.fault === fault.id ? html`<strong>${text}</strong>` : text}`
    : html`<span class="quiet">${text}</span>`;
  const cell = summary.at === undefined ? '' : html`<td>${part}</td>`;
  const effects = idle
    ? html`<td class="number idle">had no effect</td>`
    : html`<td class="number">${grouped(fault.effects)}</td>`;
  return html`<tr class="${inForce ? 'in-force' : idle ? 'idle' : ''}">
    <th scope="row">
      <span class="swatch hue-${i % FAULT_HUES}" aria-hidden="true"></span
      ><span class="fault-id">${isolated(fault.id)}</span> ${isolated(withTiming(fault))}
      ${
        fault.whole === undefined
          ? ''
          : html`<details>
              <summary>show all</summary>
              ${isolated(fault.whole)}
            </details>`
      }
    </th>
    <td class="window">${when}</td>
    ${effects}${cell}${known === undefined ? '' : html`<td>${withoutMark(known.get(fault.id))}</td>`}
  </tr> `;
}
