/**
 * The parts of a report that only a run with services has. Their script and style are separate assets, so that other
 * reports do not grow.
 */
import type { RunResult } from '../../sim/run/result.ts';
import type { RecordedRequest } from '../../sim/trace/service-requests.ts';
import { headline } from '../../explain/facts/headline.ts';
import { readerOf } from '../../explain/facts/trace-reader.ts';
import { html, type Markup } from '../base/markup.ts';
import { memoize } from '../../explain/base/memoize.ts';
import { counted, grouped } from '../../explain/base/quantity.ts';
import { evidenceOf } from '../../explain/evidence/select.ts';
import { PAGE_ROWS, requestRow, type RequestsData } from '../services/request-rows.ts';
import { hasLockWait } from '../../explain/base/request-text.ts';
import { withServiceCharts } from '../services/service-charts.ts';
import { mapWithServices } from '../services/service-map.ts';
import { summariseRun } from '../summary/run-summary.ts';
import { serviceTable } from '../summary/tables.ts';
import type { PageData } from './page-data.ts';
import { summaryTable } from '../summary/table-markup.ts';

export const hasServices = ({ nodes, serviceRequests }: RunResult): boolean =>
  serviceRequests !== undefined || nodes.some(({ service }) => service !== undefined);

export const requestsData = memoize((result: RunResult): RequestsData => {
  const { requests = [] } = result.serviceRequests ?? {};
  const related = new Set(evidenceOf(result)?.events.flatMap(({ request }) => request ?? []));
  return { requests, selections: related.size === 0 ? [] : [[...related].sort((a, b) => a - b)] };
});

function relatedRequests(result: RunResult): readonly RecordedRequest[] {
  const { requests, selections } = requestsData(result);
  return selections.flat().flatMap((index) => requests[index] ?? []);
}

/** Adds the services to the map and the dashboard. For a wrong final state, the diagram opens at the related requests. */
export function withServices(page: PageData, result: RunResult): PageData {
  if (!hasServices(result)) return page;
  const hasLoad = result.experiment === undefined;
  const map = hasLoad ? mapWithServices(result) : undefined;
  const dashboard = hasLoad ? withServiceCharts(page.dashboard, result) : undefined;
  const extended = { ...page, ...(map && { map }), ...(dashboard && { dashboard }) };
  const { trace } = result;
  if (trace === undefined) return extended;
  const key = relatedRequests(result).filter(({ row }) => row > 0);
  const highlighted = [...page.highlighted, ...key.flatMap(({ row }) => readerOf(trace).causes(row, 3))];
  const first = key[0];
  const last = key.at(-1);
  if (first === undefined || last === undefined || headline(result).verdict?.witness?.isFinalState !== true)
    return { ...extended, highlighted };
  const until = last.endedAt ?? last.at;
  const margin = Math.max(2_000, Math.round((until - first.at) * 0.15));
  const opening = [Math.max(0, first.at - margin), Math.min(page.end, until + margin)] as const;
  return { ...extended, highlighted, opening, focus: last.row, ...(map && { map: { ...map, opening: last.at } }) };
}

/** `hasCharts` is true if the report has no other dashboard. */
export function servicesSection(result: RunResult, hasCharts: boolean): Markup | '' {
  const summary = summariseRun(result);
  if (summary.services === undefined) return '';
  return html`<section id="services" aria-labelledby="services-title">
    <h2 id="services-title">Services</h2>
    <p class="quiet remark">
      Measured at the servers. Latency includes waits for locks, but not long polls. An error response, such as a unique
      violation, is not an outage.
    </p>
    ${summaryTable(serviceTable(summary))}
    ${
      hasCharts &&
      html`<div id="dashboard-components"></div>
        <div id="dashboard-clients"></div>`
    }
  </section>`;
}

const option = (value: string, label: string): Markup => html`<option value="${value}">${label}</option>`;

function filters(result: RunResult, requests: readonly RecordedRequest[]): Markup {
  const kinds = [
    ['all', 'all', requests],
    ['locks', 'that waited for a lock', requests.filter(hasLockWait)],
    ['errors', 'with an error', requests.filter(({ isError }) => isError)],
    ['open', 'that never ended', requests.filter(({ endedAt }) => endedAt === undefined)],
  ] as const;
  const related = ['0', 'in the evidence', relatedRequests(result)] as const;
  const choices = [related, ...kinds].filter(([, , found]) => found.length > 0);
  const nodes = [...new Set(requests.map(({ node }) => node))];
  return html`<div class="request-filters">
    <select id="request-kind" aria-label="Requests to show" autocomplete="off">
      ${choices.map(([value, label, found]) => option(value, `${label} (${grouped(found.length)})`))}
    </select>
    <select id="request-node" aria-label="Server" autocomplete="off" ${nodes.length === 1 && html`hidden`}>
      ${option('', 'all servers')}${nodes.map((node) => option(node, node))}
    </select>
    <input
      type="search"
      id="request-search"
      placeholder="Search: api-1 update orders"
      aria-label="Search requests: all words must match"
      autocomplete="off"
      spellcheck="false"
    />
    <button type="button" id="requests-earlier">Earlier</button>
    <button type="button" id="requests-later">Later</button>
  </div>`;
}

export function requestsSection(result: RunResult): Markup | '' {
  if (result.serviceRequests === undefined) return '';
  const { requests, omitted } = result.serviceRequests;
  const [related] = requestsData(result).selections;
  const shown = (related ?? [...requests.keys()]).slice(0, PAGE_ROWS);
  return html`<section id="requests" aria-labelledby="requests-title">
    <div class="bar">
      <h2 id="requests-title">Requests to services</h2>
      <p id="requests-said" class="quiet" role="status"></p>
    </div>
    ${omitted > 0 && html`<p class="warning">${counted(omitted, 'earlier request')} did not fit into this report.</p>`}
    ${filters(result, requests)}
    <div id="request-frame" class="table-frame" tabindex="0">
      <table>
        <thead>
          <tr>
            <th scope="col" class="number">at</th>
            ${['session', 'server', 'request', 'result'].map((name) => html`<th scope="col">${name}</th>`)}
            <th scope="col" class="number">duration</th>
          </tr>
        </thead>
        <tbody id="request-rows">
          ${shown.map((index) => requestRow(requests[index] as RecordedRequest, index))}
        </tbody>
      </table>
    </div>
  </section>`;
}
