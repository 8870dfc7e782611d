/** Text alternatives for the map: a summary line, and a table with the same data as the drawing. */
import { framedTable } from '../base/html-table.ts';
import { windowAt } from './smoothing.ts';
import type { Micros } from '../../sim/base/time.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import { instant } from '../../explain/base/quantity.ts';
import { downNodesAt, faultsAt, linkAt, loadAt, loadText, nodeAt, partAt } from './snapshot.ts';
import type { MapData, MapPart } from './map-data.ts';

/** Nodes beyond this number are counted but not named. */
const MAX_NAMED = 5;

function nodeList(label: string, ids: readonly string[]): readonly Markup[] {
  if (ids.length === 0) return [];
  const more = ids.length > MAX_NAMED ? ` and ${ids.length - MAX_NAMED} more` : '';
  return [html`<span class="bad">${label}: ${isolated(ids.slice(0, MAX_NAMED).join(', '))}${more}</span> `];
}

/** Describes the active faults, the nodes that are down or starting, the clients' success rate at time `at`, and the window of all rates. */
export function describeMap(map: MapData, at: Micros): Markup {
  const faults = faultsAt(map, at);
  const clients = map.parts.filter(({ asked }) => asked !== undefined);
  const { down, starting } = downNodesAt(map, at);
  const affected = [
    ...faults.map(({ id, text }) => html`<span class="bad">${id} ${isolated(text)}</span> `),
    ...nodeList('Down', down),
    ...nodeList('Starting', starting),
  ];
  const clientSummary = clients.map(
    (part) => html`<span>${isolated(part.name)}: ${partAt(map, part, at).text}</span> `,
  );
  const [from, until] = windowAt(map.bins, at);
  const note = `Rates and errors are averages from ${instant(from)} to ${instant(Math.min(until, map.end))}. Clients count requests by start time.`;
  const period = map.links.length + clients.length > 0 && html`<span class="quiet">${note}</span>`;
  return html`${affected.length === 0 ? html`<span class="quiet">No active faults.</span> ` : affected}${clientSummary}${period}`;
}

export function mapTable(map: MapData, at: Micros): Markup {
  const nameOf = (part: number): string => map.parts[part]?.name ?? '';
  const links = map.links.map((link) => {
    const { said, trouble } = linkAt(map, link, at);
    const to = link.from === link.to ? 'each other' : nameOf(link.to);
    return html`<tr>
      <th scope="row">${isolated(nameOf(link.from))} → ${isolated(to)}</th>
      <td class="number">${said}</td>
      <td>${trouble === '' ? '–' : trouble}</td>
    </tr> `;
  });
  return html`<div class="columns">
    ${framedTable(['from → to', 'calls and messages', 'errors'], links)}
    ${framedTable(
      ['component', 'node', 'state'],
      map.parts.map((part) => statesOf(map, part, at)),
    )}
  </div>`;
}

function statesOf(map: MapData, part: MapPart, at: Micros): Markup {
  const whole = html`<tr>
    <th scope="row">${isolated(part.name)}</th>
    <td>${part.count === 1 ? '' : `${part.count} nodes`}</td>
    <td>${partAt(map, part, at).text}</td>
  </tr> `;
  const nodes = part.nodes.map((node) => ({
    node,
    text: [nodeAt(map, node, at).text, loadText(loadAt(map, node, at))].filter(Boolean).join(', '),
  }));
  const reported = nodes.filter(({ text }) => text !== '');
  return html`${whole}${reported.map(
    ({ node, text }) =>
      html`<tr>
        <td></td>
        <td>${isolated(node.id)}</td>
        <td>${text}</td>
      </tr> `,
  )}`;
}
