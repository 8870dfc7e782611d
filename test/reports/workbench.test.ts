import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parseDesign, scenarioOf, type Design } from '../../design/index.ts';
import { ejectionsOf } from '../../reports/map/ejections.ts';
import { mapOf } from '../../reports/map/map-data.ts';
import { frameOf } from '../../reports/map/frame.ts';
import { groupedMap } from '../../reports/map/grouping.ts';
import { healthAt, instancesAt } from '../../reports/map/snapshot.ts';
import { checksMarkup, verdictText } from '../../reports/workbench/checks-table.ts';
import { headerOf } from '../../reports/workbench/design-header.ts';
import type { FoundFault, Outcome, WorkerMessage } from '../../reports/workbench/messages.ts';
import { narrationAt } from '../../reports/workbench/narration.ts';
import { handleRequest } from '../../reports/workbench/worker/handle-request.ts';
import { withFault, withFaults, withFinding, type Edit } from '../../reports/workbench/write-fault.ts';
import { run, s } from '../../sim/index.ts';
import { largeDesign } from './large-design.ts';

const EXAMPLES = 'examples/designs';
const example = (file: string): string => readFileSync(`${EXAMPLES}/${file}.yaml`, 'utf8');

function request(text: string, name: string, ask: { kind: 'run' } | { kind: 'hunt'; runs: number } = { kind: 'run' }) {
  const heard: WorkerMessage[] = [];
  handleRequest({ ...ask, document: { file: `${name}.yaml`, name, text } }, (one) => heard.push(one));
  return heard;
}

const outcomesIn = (heard: readonly WorkerMessage[]): readonly Outcome[] =>
  heard.flatMap((one) => (one.kind === 'outcome' ? [one.outcome] : []));

/** Each example runs once. */
const examples = {};
const outcomesOf = (name: string) => (examples[name] ??= outcomesIn(request(example(name), name)));

const designOf = (text: string): Design => parseDesign(text, 'a').design;

const edited = (text: string, { from, until, text: added }: Edit): string =>
  text.slice(0, from) + added + text.slice(until);

const SMALL = `question: Is the shop fast enough?
duration: 6s
components:
  app: { type: clients, rate: 50/s, calls: shop }
  shop: { type: server, cores: 2, service time: 2ms, calls: database }
  database: { type: server, cores: 2, service time: 2ms }
`;
const CHECKS = `checks:
  latency: p99 <= 100ms
`;

const withOldKeys = (text: string): string =>
  text
    .replace('duration:', 'run:')
    .replace('components:', 'parts:')
    .replace('checks:', 'promises:')
    .replaceAll('type:', 'is:')
    .replaceAll('service time:', 'work:');

test.each([
  ['an example', ['two-editors.yaml']],
  ['every example @long', readdirSync(EXAMPLES)],
])('%s meets its expectation with the digest of its scenario, and runs each variant @slow', (_, files) => {
  for (const file of files) {
    const name = file.replace('.yaml', '');
    const { design, problems } = parseDesign(example(name), name);
    expect(problems).toEqual([]);
    const scenario = scenarioOf(design);
    const outcomes = outcomesOf(name);
    expect(outcomes.length).toBe(2);
    expect([name, outcomes[0]?.digest, outcomes[0]?.isExpected]).toEqual([
      name,
      run(scenario, { seed: scenario.seed }).digest,
      true,
    ]);
  }
});

test('a design with errors reports all of them and does not run', () => {
  const heard = request(SMALL.replace('cores: 2', 'cors: 2').replace('50/s', 'many'), 'small');
  expect(heard.map(({ kind }) => kind)).toEqual(['read', 'done']);
  const [read] = heard as [Extract<WorkerMessage, { kind: 'read' }>];
  const paths = read.problems.map(({ path }) => path);
  expect(paths).toEqual(['components.app.rate', 'components.shop.cors']);
});

test.each([
  ['no faults', SMALL + CHECKS],
  ['the old keys', withOldKeys(SMALL + CHECKS)],
  ['no faults and no checks', SMALL],
  ['no final newline', SMALL.trimEnd()],
  ['an empty list', `${SMALL}faults: []\n${CHECKS}`],
  ['a list', `${SMALL}faults:\n  - { crash: shop, at: 1s, for: 1s } # first\n${CHECKS}`],
  ['a list of longer entries', `${SMALL}faults:\n    - crash: shop\n      at: 1s\n      for: 1s\n\n${CHECKS}`],
  ['a list in one line', `${SMALL}faults: [{ crash: shop, at: 1s, for: 1s }]\n${CHECKS}`],
])('a fault is inserted into a design with %s, and nothing else changes', (_name, text) => {
  const fault: FoundFault = { kind: 'slow', on: 'database', at: s(2.5), for: s(2), by: '10x' };
  const before = designOf(text);
  const { design, problems } = parseDesign(edited(text, withFault(text, before, fault)), 'a');
  expect(problems).toEqual([]);
  expect(design.faults).toHaveLength(before.faults.length + 1);
  expect(design.faults).toContainEqual({
    kind: 'slow',
    on: ['database'],
    values: { at: s(2.5), for: s(2), by: { factor: 10 } },
  });
  expect({ ...design, faults: [], places: {} }).toEqual({ ...before, faults: [], places: {} });

  const only = parseDesign(edited(text, withFaults(text, before, [fault])), 'a');
  expect(only.problems).toEqual([]);
  expect(only.design.faults).toHaveLength(1);
  expect({ ...only.design, faults: [], places: {} }).toEqual({ ...before, faults: [], places: {} });
});

test.each([
  ['preferred', SMALL + CHECKS, 'checks:'],
  ['old', withOldKeys(SMALL + CHECKS), 'promises:'],
])('with the %s keys, new faults go before the checks, and checks are shown as written', (_name, text, key) => {
  const design = designOf(text);
  const fault: FoundFault = { kind: 'crash', on: 'shop', at: s(1), for: s(1) };
  expect(edited(text, withFault(text, design, fault))).toContain(`for: 1s }\n\n${key}\n`);
  expect(checksMarkup(outcomesIn(request(text, 'a')), 0, design, text).text).toContain('latency: p99 &lt;= 100ms');
});

test('the map and the progress are reported before the result', () => {
  const heard = request(SMALL, 'small');
  expect([...new Set(heard.map(({ kind }) => kind))]).toEqual(['read', 'progress', 'outcome', 'done']);
  const shape = ({ parts, links }) => [parts.map(({ name }) => name), links.map(({ from, to }) => [from, to])];
  expect(shape(heard[0].sketch)).toEqual(shape(outcomesIn(heard)[0].map));
  const fractions = heard.filter(({ kind }) => kind === 'progress').map(({ fraction }) => fraction);
  expect(fractions).toEqual(fractions.toSorted((a, b) => a - b));
  // The clients stop one second before the end.
  expect(fractions.at(-1)).toBeGreaterThan(0.8);
});

test('the fix in the header runs as a variant, with the digest that its parameters give on the command line', () => {
  const header = `# A slow shop\n# Source: a report\n# Fix: -p shop.cores=4 -p 'database.service time=1ms'\n`;
  const params = { 'shop.cores': '4', 'database.service time': '1ms' };
  expect(headerOf(header + SMALL)).toEqual({ title: 'A slow shop', source: 'a report', fix: params });
  const scenario = scenarioOf(designOf(SMALL));
  expect(outcomesIn(request(header + SMALL, 'a')).map(({ digest }) => digest)).toEqual(
    [{}, params].map((given) => run(scenario, { seed: scenario.seed, params: given }).digest),
  );
  const heard = request(`# Fix: -p gone.cores=4\n${SMALL}`, 'a').filter(({ kind }) => kind !== 'progress');
  expect(heard.map(({ kind }) => kind)).toEqual(['read', 'outcome', 'invalid fix', 'done']);
});

test('the map of 40 services fits a desktop, and its groups keep all traffic and show the fault @slow', () => {
  const [{ map }] = outcomesIn(request(largeDesign(40), 'large'));
  expect(map.parts).toHaveLength(42);
  const { width, height } = frameOf(map, 1_000);
  expect(width).toBeLessThan(1_500);
  expect(height).toBeLessThan(900);
  const traffic = ({ links }) => links.flatMap(({ sent }) => sent).reduce((a, b) => a + b, 0);
  for (const [grouping, boxes] of [
    ['tier', 6],
    ['region', 2],
  ] as const) {
    const grouped = groupedMap(map, grouping, new Set());
    expect([grouped.parts.length, traffic(grouped)]).toEqual([boxes, traffic(map)]);
    expect(grouped.parts.some((part) => healthAt(grouped, part, s(4)).text.includes('crashed'))).toBe(true);
    expect(groupedMap(map, grouping, new Set(grouped.parts.map(({ name }) => name))).parts).toEqual(map.parts);
  }
});

test('the map of an autoscaled server shows only the instances that run, even when all its nodes crash @slow', () => {
  const text = `question: Does it scale?
duration: 14s
components:
  app: { type: clients, rate: 40/s, calls: front }
  front: { type: load balancer, calls: api }
  api: { type: server, instances: 2, service time: 40ms, autoscale: { min: 2, max: 30, cpu: 50%, every: 5s } }
faults:
  - { crash: api, at: 1s, for: 1s }
`;
  const [outcome] = outcomesIn(request(text, 'a'));
  const scenario = scenarioOf(designOf(text));
  const result = run(scenario, { seed: scenario.seed, traffic: true });
  const { max } = result.metrics.gauges.find(({ scope, name }) => scope === 'api.controller' && name === 'instances');
  expect(max).toBeGreaterThan(2);
  for (const map of [outcome.map, mapOf(result)]) {
    expect(map.parts.map(({ name }) => name)).toEqual(['app', 'front', 'api']);
    const api = map.parts[2];
    expect([api.count, ...[0.5, 1.5, 13.9].map((at) => instancesAt(map, api, s(at)))]).toEqual([max, 2, 2, max]);
  }
  expect(narrationAt(outcome, designOf(text), s(1.5)).struck).toBe('api has crashed.');
});

test('requests that are in flight when the load starts are not reported as failures', () => {
  const text = SMALL.replace('2ms, calls', '2ms, latency: 400ms, calls');
  const [outcome] = outcomesIn(request(text, 'a'));
  for (const at of [outcome.map.opening, s(1.1)]) expect(narrationAt(outcome, designOf(text), at).isBad).toBe(false);
});

test('the narration of a retry storm reports that the fault has ended, that no request succeeds, and why @slow', () => {
  const text = example('retries');
  const [first] = outcomesOf('retries') as [Outcome];
  const design = designOf(text);
  expect(narrationAt(first, design, s(4))).toMatchObject({
    struck: 'No fault has started yet.',
    isBad: false,
    why: '',
  });
  expect(narrationAt(first, design, s(7)).struck).toBe('stock is slow.');
  const after = narrationAt(first, design, s(16));
  expect(after.struck).toBe('The fault on stock ended 8 s ago.');
  expect(after.fare).toMatch(/^Not recovered: none of \d+ requests per second succeed\.$/);
  expect(after.why).toMatch(/calls from web to stock fail.*stock is saturated.*Retries amplify the load [\d.]+ times/);
});

test('the narration of a traffic spike reports the increase and the rate limiter’s rejections @slow', () => {
  const text = example('ticket-sale');
  const [first] = outcomesOf('ticket-sale') as [Outcome];
  const { fare, why } = narrationAt(first, designOf(text), s(17));
  expect(fare).toMatch(/^Only \d+ of \d+ requests per second succeed\.$/);
  expect(why).toMatch(/^Traffic from fans is 1\d times the usual rate\. door rejects 7\d % of the calls\./);
});

test('ejections tracked without a recording match the recorded states', () => {
  const text = `question: Which backend is ejected?
duration: 8s
components:
  app: { type: clients, rate: 60/s, calls: front }
  front: { type: load balancer, timeout: 100ms, calls: shop }
  shop: { type: server, instances: 3, cores: 2, service time: 2ms }
faults:
  - { isolate: shop.2, at: 2s, for: 3s }
`;
  const scenario = scenarioOf(parseDesign(text, 'out').design);
  const recorded = ejectionsOf(run(scenario, { seed: scenario.seed, record: true }));
  const [outcome] = outcomesIn(request(text, 'out'));
  const seen = outcome?.map.parts.flatMap(({ nodes }) =>
    nodes.flatMap(({ id, ejected }) => (ejected ? [[id, ejected]] : [])),
  );
  expect(recorded.size).toBeGreaterThan(0);
  expect(seen).toEqual([...recorded]);
});

test('the search finds faults that violate a check, and the design with those faults violates it', () => {
  const text = SMALL + CHECKS;
  const last = request(text, 'small', { kind: 'hunt', runs: 60 }).find((one) => one.kind === 'hunted');
  expect(last?.brokenAnyway).toEqual([]);
  expect(last?.found?.faults).toHaveLength(1);
  const broken = edited(text, withFaults(text, designOf(text), last?.found?.faults ?? []));
  const [outcome] = outcomesIn(request(broken, 'small'));
  expect(outcome?.promises).toMatchObject([{ check: 'latency', status: 'violated' }]);
});

test('the faults that the search finds for a safety check violate it with the design’s own seed and load @slow', () => {
  const text = `question: Are writes kept?
duration: 8s
components:
  app: { type: clients, rate: 30/s, reads: 0%, calls: db }
  db: { type: kv store, replicas: 1, replication lag: 300ms, failover: 500ms }
checks: { writes: never lost }
`;
  const { found } = request(text, 'a', { kind: 'hunt', runs: 150 }).find((one) => one.kind === 'hunted');
  expect(found.faults).toMatchObject([{ on: 'db.1' }]);
  const [outcome] = outcomesIn(request(edited(text, withFinding(text, designOf(text), found.faults, found.seed)), 'a'));
  expect(outcome.promises).toMatchObject([{ status: 'violated', measured: found.measured }]);
});

test.each([
  ['no seed', SMALL + CHECKS],
  ['a seed first', `seed: a\n${SMALL}${CHECKS}`],
  ['a seed last', `${SMALL}${CHECKS}seed: a`],
])('a finding that needs an extended run sets the seed of a design with %s', (_, text) => {
  const faults = [{ kind: 'crash', on: 'shop', at: s(5), for: s(1) }];
  const design = designOf(edited(text, withFinding(text, designOf(text), faults, 'a/+2s-load')));
  expect(design).toMatchObject({ seed: 'a/+2s-load', faults: { length: 1 }, checks: { length: 1 } });
});

function opened(components: string, faults = '') {
  const text = `question: What happens?\nduration: 10s\ncomponents: { ${components} }\nfaults: [${faults}]\n`;
  const heard = request(text, 'a');
  expect([...heard[0].problems, ...heard.filter(({ kind }) => kind === 'failed')]).toEqual([]);
  const [outcome] = outcomesIn(heard);
  const during = (from: number, to: number): string =>
    JSON.stringify(
      Array.from({ length: 50 }, (_, i) => narrationAt(outcome, designOf(text), s(from) + (s(to - from) * i) / 50)),
    );
  return { outcome, during };
}

const APP = 'app: { type: clients, rate: 60/s, calls: front }';

test('a backend counts as ejected while any instance of a load balancer has ejected it @slow', () => {
  const { during } = opened(
    `${APP}, front: { type: load balancer, instances: 3, timeout: 100ms, calls: shop }, shop: { type: server, instances: 2 }`,
    '{ partition partial: [[front.2, shop.1]], at: 2s }',
  );
  expect(during(0, 2)).not.toContain('ejected');
  expect(during(4, 9).match(/ejected shop\.1/g).length).toBeGreaterThan(25);
});

test('a design with a single node runs', () => {
  expect(opened('batch: { type: workers, service time: 100ms }').outcome.map.parts).toHaveLength(1);
});

test.each([0, 3])(
  'the narration reports retries only if clients made them: %i retries through DNS @slow',
  (retries) => {
    const { during } = opened(
      `app: { type: clients, rate: 30/s, calls: { name: { retries: ${retries} } } }, name: { type: dns, ttl: 1s, calls: shop }, shop: { type: server }`,
      '{ crash: shop, at: 3s, for: 5s }',
    );
    expect(during(0, 10).includes('Retries')).toBe(retries > 0);
  },
);

test('the narration does not blame a rate limiter that is down for rejecting @slow', () => {
  const { during } = opened(
    `${APP}, front: { type: rate limiter, rate: 900/s, calls: shop }, shop: { type: server }`,
    '{ kill: front, at: 3s, for: 5s }',
  );
  expect(during(4, 7)).toContain('to front fail');
  expect(during(4, 7)).not.toContain('rejects');
});

test('the narration neither hides a steady error rate nor calls it a failure to recover @slow', () => {
  const failing = (rate: string) =>
    opened(
      `${APP.replace('60', '400')}, front: { type: server, cores: 8, error rate: ${rate} }`,
      '{ pause: front, at: 3s, for: 100ms }',
    ).during(5, 8);
  expect(failing('10%')).not.toContain('All ');
  expect(failing('50%')).not.toContain('Not recovered');
  expect(failing('0%')).not.toContain('% of');
});

test.each([
  ['held', true, 'All checks held'],
  ['held', false, 'All checks held, but the design expects a violation'],
  ['violated', true, '1 of 1 check violated, as the design expects'],
  ['violated', false, '1 of 1 check violated'],
  ['undecided', false, 'No checks violated, 1 undecided'],
])('the verdict mentions only an expected violation (%s, expected: %s)', (status, isExpected, text) => {
  expect(verdictText({ promises: [{ status }], isExpected, warnings: [] }, true)).toBe(text);
});
