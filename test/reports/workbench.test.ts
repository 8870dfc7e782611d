import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parseDesign, scenarioOf, type Design } from '../../design/index.ts';
import { ejectionsOf } from '../../reports/map/ejections.ts';
import { checksMarkup } from '../../reports/workbench/checks-table.ts';
import { highlighted } from '../../reports/workbench/highlight.ts';
import type { FoundFault, Outcome, WorkerMessage } from '../../reports/workbench/messages.ts';
import { narrationAt } from '../../reports/workbench/narration.ts';
import { handleRequest } from '../../reports/workbench/worker/handle-request.ts';
import { withFault, withFaults, type Edit } from '../../reports/workbench/write-fault.ts';
import { run, s } from '../../sim/index.ts';

const EXAMPLES = 'examples/designs';
const example = (file: string): string => readFileSync(`${EXAMPLES}/${file}.yaml`, 'utf8');

function request(text: string, name: string, ask: { kind: 'run' } | { kind: 'hunt'; runs: number } = { kind: 'run' }) {
  const heard: WorkerMessage[] = [];
  handleRequest({ ...ask, document: { file: `${name}.yaml`, name, text } }, (one) => heard.push(one));
  return heard;
}

const outcomesIn = (heard: readonly WorkerMessage[]): readonly Outcome[] =>
  heard.flatMap((one) => (one.kind === 'outcome' ? [one.outcome] : []));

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

const withDeprecatedKeys = (text: string): string =>
  text
    .replace('duration:', 'run:')
    .replace('components:', 'parts:')
    .replace('checks:', 'promises:')
    .replaceAll('type:', 'is:')
    .replaceAll('service time:', 'work:');

test('every example meets its expectation with the digest of its scenario, and runs each variant', () => {
  for (const file of readdirSync(EXAMPLES)) {
    const name = file.replace('.yaml', '');
    const { design, problems } = parseDesign(example(name), name);
    expect(problems).toEqual([]);
    const scenario = scenarioOf(design);
    const outcomes = outcomesIn(request(example(name), name));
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
  ['the deprecated keys', withDeprecatedKeys(SMALL + CHECKS)],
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
  ['deprecated', withDeprecatedKeys(SMALL + CHECKS), 'promises:'],
])('with the %s keys, new faults go before the checks, and checks are shown as written', (_name, text, key) => {
  const design = designOf(text);
  const fault: FoundFault = { kind: 'crash', on: 'shop', at: s(1), for: s(1) };
  expect(edited(text, withFault(text, design, fault))).toContain(`for: 1s }\n\n${key}\n`);
  expect(checksMarkup(outcomesIn(request(text, 'a')), 0, design, text).text).toContain('latency: p99 &lt;= 100ms');
});

test('syntax highlighting preserves and escapes the text', () => {
  const text = 'a: <img src=x onerror=alert(1)> # & more\n"b: \'}\n\n';
  const { text: markup } = highlighted(text, { problems: [], faults: [{ line: 1, until: 1 }] });
  const bare = markup
    .replaceAll('<br>', '')
    .replaceAll('</div><div', '</div>\n<div')
    .replaceAll(/<\/?(div|b|i|u)( class="[a-z -]*")?>/g, '')
    .replaceAll(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)));
  expect(bare).toBe(text);
});

test('the narration of a retry storm reports that the fault has ended, that no request succeeds, and why', () => {
  const text = example('retries');
  const [first] = outcomesIn(request(text, 'retries')) as [Outcome];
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
  expect(after.why).toMatch(
    /calls from web to stock fail.*stock is saturated.*Retries amplify \d+ requests per second to/,
  );
});

test('the narration of a traffic spike reports the increase and the rate limiter’s rejections', () => {
  const text = example('ticket-sale');
  const [first] = outcomesIn(request(text, 'ticket-sale')) as [Outcome];
  const { fare, why } = narrationAt(first, designOf(text), s(17));
  expect(fare).toMatch(/^Only \d+ of \d+ requests per second succeed\.$/);
  expect(why).toMatch(/^Traffic from fans is 1\d times the usual rate\. door rejects 7\d % of the calls\./);
});

test('the narration reports the impact of a violated check from the time of the violation', () => {
  const text = example('two-editors');
  const [first] = outcomesIn(request(text, 'two-editors')) as [Outcome];
  expect(narrationAt(first, designOf(text), s(5))).toMatchObject({ isBad: false });
  expect(narrationAt(first, designOf(text), s(8))).toMatchObject({
    fare: 'Mutual exclusion has been violated since 5.5 s.',
    isBad: true,
  });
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
