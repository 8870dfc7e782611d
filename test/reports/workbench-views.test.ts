import { describe, expect, test } from '@jest/globals';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { readingsAt } from '../../reports/dashboard/dashboard-markup.ts';
import { overlaid, panelsOf } from '../../reports/dashboard/panels.ts';
import { frameOf } from '../../reports/map/frame.ts';
import { linkAt, nodeAt, partAt } from '../../reports/map/snapshot.ts';
import { verdictTone } from '../../reports/workbench/checks-table.ts';
import { narrationAt } from '../../reports/workbench/narration.ts';
import { outcomeOf } from '../../reports/workbench/worker/observe.ts';
import { sketchOf } from '../../reports/workbench/worker/sketch.ts';
import { s } from '../../sim/index.ts';

function opened(source: string, params = {}) {
  const { design, problems } = parseDesign(`question: What is shown?\n${source}`, 'views');
  expect(problems).toEqual([]);
  const outcome = outcomeOf(scenarioOf(design), { title: '', params }, () => {});
  return { design, outcome, storyAt: (seconds: number) => narrationAt(outcome, design, s(seconds)) };
}

const shop = (fault: string, bank = '') => `
duration: 10s
components:
  buyers: { type: clients, rate: 60/s, endpoints: { list: 92%, pay: 8% }, calls: api }
  api: { type: server, latency: 150ms, endpoints: { list: {}, pay: { calls: { bank: { timeout: 1s } } } } }
  bank: { type: server, ${bank} }
faults: [${fault}]
checks: { p99: 1s }`;

describe('a rare endpoint', () => {
  const { outcome, storyAt } = opened(shop('{ crash: bank, at: 4s, for: 3s }'));

  test('turns the headline red while it is down, and only then', () => {
    expect([2, 3.5, 5, 6, 8].map((at) => storyAt(at).isBad)).toEqual([false, false, true, true, false]);
    expect(storyAt(5.5).fare).toContain('pay');
  });

  test('turns the headline red if many of its requests fail, but not if a few do @slow', () => {
    const redShare = (rate: string): number => {
      const run = opened(shop('', `error rate: ${rate}`));
      return [3, 4, 5, 6, 7].filter((at) => run.storyAt(at).isBad).length;
    };
    expect([redShare('30%'), redShare('3%')]).toEqual([5, 0]);
  });

  test('has its own charts and its own row', () => {
    const [pay, list] = outcome.dashboard.clients[0].endpoints;
    expect([pay.name, Math.max(...pay.requests.errorRate), list.requests.totals.failed]).toEqual(['pay', 1, 0]);
    expect(outcome.tables[0].rows.map(([name]) => name).join()).toContain('pay');
  });
});

describe('an outage of the only server', () => {
  const text = shop('{ crash: api, at: 4s, for: 3s }');
  const { outcome, storyAt } = opened(text);
  const { bins, clients } = outcome.dashboard;

  test('violates the SLO from the first failure, not from the start of that request', () => {
    expect(outcome.promises[0].from).toBeGreaterThanOrEqual(s(4));
  });

  test('has the same rates in the headline, the map and the chart', () => {
    for (const at of [2, 4.05, 5, 7.1, 8]) {
      const [, [, offered]] = readingsAt(panelsOf(clients[0])[0], bins, s(at));
      const rate = Math.round(parseFloat(offered));
      expect(storyAt(at).fare).toMatch(new RegExp(` ${rate} (requests )?per second`));
      expect(partAt(outcome.map, outcome.map.parts[0], s(at)).text).toMatch(new RegExp(`\\b${rate}/s`));
    }
  });

  test('has a line for another variant in each chart, within its axis', () => {
    const other = opened(text, { 'buyers.rate': '150/s' }).outcome.dashboard;
    const counterpart = { title: 'more load', bins: other.bins, subject: other.clients[0] };
    const panels = panelsOf(clients[0]).map((panel) => overlaid(panel, [counterpart]));
    expect(panels.map(({ lines }) => lines.at(-1).name)).toEqual(
      ['successful', 'failed', 'p99'].map((line) => `${line} (more load)`),
    );
    expect(panels[0].axis.ticks.at(-1)).toBeGreaterThanOrEqual(Math.max(...other.clients[0].requests.successful));
    expect(parseFloat(readingsAt(panels[0], bins, s(2)).at(-1)[1])).toBeGreaterThan(100);
  });
});

test('the charts open on the component with the most failures, not on one with a few requests', () => {
  const { outcome } = opened(`
duration: 8s
components:
  users: { type: clients, rate: 60/s, endpoints: { list: 95%, audit: 5% }, calls: api }
  api: { type: server, error rate: 20%, endpoints: { list: {}, audit: { calls: archive } } }
  archive: { type: server, error rate: 90% }`);
  expect(outcome.dashboard.components.map(({ name }) => name)).toEqual(['api', 'archive']);
});

test('a log has an arrow to its consumer, whose lag is on the map and in a chart @slow', () => {
  const { design, outcome } = opened(`
duration: 8s
components:
  users: { type: clients, rate: 30/s, calls: clicks }
  clicks: { type: partitioned log, partitions: 2 }
  counter: { type: log processor, source: clicks, instances: 2, service time: 210ms }`);
  const { map, dashboard } = outcome;
  for (const { links } of [map, sketchOf(design)])
    expect(links.map(({ from, to }) => `${from}→${to}`)).toEqual(['0→1', '1→2']);
  expect(linkAt(map, map.links[1], s(5)).rate).toBeCloseTo(10, -1);
  expect(partAt(map, map.parts[2], s(5)).tone).toBe('warn');
  expect(map.parts[2].nodes.map((node) => nodeAt(map, node, s(5)).busy)).toEqual([1, 1]);
  const [lag] = panelsOf(dashboard.components.find(({ name }) => name === 'counter'));
  expect(lag.title).toMatch(/lag/);
  expect(Math.max(...lag.lines[0].values)).toBeGreaterThan(80);
});

test('a gap is an undecided check, unless it is intended', () => {
  const text = `
duration: 4s
components:
  users: { type: clients, rate: 20/s, reads: 0%, calls: jobs }
  jobs: { type: queue }
checks: { availability: 90% }`;
  const tones = ['', '\nintended: { stuck-work jobs: Another system consumes it }'].map((line) =>
    verdictTone(opened(text + line).outcome),
  );
  expect(tones).toEqual(['warn', 'good']);
});

test('a loss that no check covers is in the ledger, and violates a default check', () => {
  const { outcome } = opened(`
duration: 6s
components:
  users: { type: clients, rate: 20/s, reads: 0%, calls: jobs }
  jobs: { type: queue, max attempts: 1 }
  worker: { type: workers, queue: jobs, calls: db }
  db: { type: kv store }
faults: [{ crash: db, at: 2s, for: 1s }]
checks: { availability: 90% }`);
  expect(outcome.promises).toMatchObject([{ status: 'held' }, { status: 'violated', type: 'lost-work' }]);
  expect(outcome.tables.at(-1).header).toContain('lost');
  expect(verdictTone(outcome)).toBe('bad');
  const columns = frameOf(outcome.map, 1_200).boxes.map(({ x }) => x);
  expect(new Set(columns).size).toBe(4);
});
