import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parseDesign, scenarioOf, type Design } from '../../design/index.ts';
import { ejectionsOf } from '../../reports/map/ejections.ts';
import { highlighted } from '../../reports/workbench/highlight.ts';
import type { FoundFault, Outcome, WorkerMessage } from '../../reports/workbench/messages.ts';
import { narrationAt } from '../../reports/workbench/narration.ts';
import { handleRequest } from '../../reports/workbench/worker/handle-request.ts';
import { withFault, withFaults, type Edit } from '../../reports/workbench/write-fault.ts';
import { run, s } from '../../sim/index.ts';

const EXAMPLES = 'examples/designs';
const example = (file: string): string => readFileSync(`${EXAMPLES}/${file}.yaml`, 'utf8');

function told(text: string, name: string, ask: { kind: 'run' } | { kind: 'hunt'; runs: number } = { kind: 'run' }) {
  const heard: WorkerMessage[] = [];
  handleRequest({ ...ask, document: { file: `${name}.yaml`, name, text } }, (one) => heard.push(one));
  return heard;
}

const outcomesIn = (heard: readonly WorkerMessage[]): readonly Outcome[] =>
  heard.flatMap((one) => (one.kind === 'outcome' ? [one.outcome] : []));

const designOf = (text: string): Design => parseDesign(text, 'a').design;

const edited = (text: string, { from, until, text: added }: Edit): string =>
  text.slice(0, from) + added + text.slice(until);

const SMALL = `question: What holds?
run: 6s
parts:
  app: { is: clients, rate: 50/s, calls: shop }
  shop: { is: server, cores: 2, work: 2ms, calls: database }
  database: { is: server, cores: 2, work: 2ms }
`;
const PROMISED = `promises:
  latency: 99% within 100ms
`;

test('every example runs as it expects, with the digest of its scenario, and each of its variants beside it', () => {
  for (const file of readdirSync(EXAMPLES)) {
    const name = file.replace('.yaml', '');
    const { design, problems } = parseDesign(example(name), name);
    expect(problems).toEqual([]);
    const scenario = scenarioOf(design);
    const outcomes = outcomesIn(told(example(name), name));
    expect(outcomes.length).toBe(2);
    expect([name, outcomes[0]?.digest, outcomes[0]?.isExpected]).toEqual([
      name,
      run(scenario, { seed: scenario.seed }).digest,
      true,
    ]);
  }
});

test('a design with problems is told with all of them, and does not run', () => {
  const heard = told(SMALL.replace('cores: 2', 'cors: 2').replace('50/s', 'many'), 'small');
  expect(heard.map(({ kind }) => kind)).toEqual(['read', 'done']);
  const [read] = heard as [Extract<WorkerMessage, { kind: 'read' }>];
  expect(read.problems.map(({ path }) => path)).toEqual(['parts.app.rate', 'parts.shop.cors']);
});

test.each([
  ['no faults', SMALL + PROMISED],
  ['no faults and no promises', SMALL],
  ['an open last line', SMALL.trimEnd()],
  ['an empty list', `${SMALL}faults: []\n${PROMISED}`],
  ['a list', `${SMALL}faults:\n  - { crash: shop, at: 1s, for: 1s } # first\n${PROMISED}`],
  ['a list of longer entries', `${SMALL}faults:\n    - crash: shop\n      at: 1s\n      for: 1s\n\n${PROMISED}`],
  ['a list in one line', `${SMALL}faults: [{ crash: shop, at: 1s, for: 1s }]\n${PROMISED}`],
])('a fault is written into a text with %s, and nothing else changes', (_name, text) => {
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

test('the coloured text is the text, whatever it holds', () => {
  const text = 'a: <img src=x onerror=alert(1)> # & more\n"b: \'}\n\n';
  const { text: markup } = highlighted(text, { problems: [], faults: [{ line: 1, until: 1 }] });
  const bare = markup
    .replaceAll('<br>', '')
    .replaceAll('</div><div', '</div>\n<div')
    .replaceAll(/<\/?(div|b|i|u)( class="[a-z -]*")?>/g, '')
    .replaceAll(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)));
  expect(bare).toBe(text);
});

test('the story of a retry storm says that the fault is over, that nobody is served, and why', () => {
  const text = example('retries');
  const [first] = outcomesIn(told(text, 'retries')) as [Outcome];
  const design = designOf(text);
  expect(narrationAt(first, design, s(4))).toMatchObject({ struck: 'Nothing has failed yet.', isBad: false, why: '' });
  expect(narrationAt(first, design, s(7)).struck).toBe('stock is slow.');
  const after = narrationAt(first, design, s(16));
  expect(after.struck).toBe('The fault on stock ended 8 s ago.');
  expect(after.fare).toMatch(/^Still none of \d+ requests a second is answered\.$/);
  expect(after.why).toMatch(
    /calls from web to stock fail.*stock can do no more.*tried again: \d+ a second have become/,
  );
});

test('the story of a crowd says that more ask than usual, and that the limiter turns them away', () => {
  const text = example('ticket-sale');
  const [first] = outcomesIn(told(text, 'ticket-sale')) as [Outcome];
  const { fare, why } = narrationAt(first, designOf(text), s(17));
  expect(fare).toMatch(/^Only \d+ of \d+ requests a second are answered\.$/);
  expect(why).toMatch(/^fans ask 1\d times as much as usual\. door turns 7\d % of the calls away\./);
});

test('a broken promise says whom it harms, from when it is broken', () => {
  const text = example('two-editors');
  const [first] = outcomesIn(told(text, 'two-editors')) as [Outcome];
  expect(narrationAt(first, designOf(text), s(5))).toMatchObject({ isBad: false });
  expect(narrationAt(first, designOf(text), s(8))).toMatchObject({
    fare: 'Two have worked under one lock since 5.5 s.',
    isBad: true,
  });
});

test('who is ejected is seen without a recording, as the recorded states have it', () => {
  const text = `question: Who is out?
run: 8s
parts:
  app: { is: clients, rate: 60/s, calls: front }
  front: { is: balancer, timeout: 100ms, calls: shop }
  shop: { is: server, copies: 3, cores: 2, work: 2ms }
faults:
  - { isolate: shop.2, at: 2s, for: 3s }
`;
  const scenario = scenarioOf(parseDesign(text, 'out').design);
  const recorded = ejectionsOf(run(scenario, { seed: scenario.seed, record: true }));
  const [outcome] = outcomesIn(told(text, 'out'));
  const seen = outcome?.map.parts.flatMap(({ nodes }) =>
    nodes.flatMap(({ id, ejected }) => (ejected ? [[id, ejected]] : [])),
  );
  expect(recorded.size).toBeGreaterThan(0);
  expect(seen).toEqual([...recorded]);
});

test('the search finds faults that break a promise, and the text that they are written into breaks it', () => {
  const text = SMALL + PROMISED;
  const last = told(text, 'small', { kind: 'hunt', runs: 60 }).find((one) => one.kind === 'hunted');
  expect(last?.brokenAnyway).toEqual([]);
  expect(last?.found?.faults).toHaveLength(1);
  const broken = edited(text, withFaults(text, designOf(text), last?.found?.faults ?? []));
  const [outcome] = outcomesIn(told(broken, 'small'));
  expect(outcome?.promises).toMatchObject([{ check: 'latency', status: 'violated' }]);
});
