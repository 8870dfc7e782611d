/** Completion and hover help in the workbench's editor. `‸` marks the cursor. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { parse, stringify } from 'yaml';
import { designSchema } from '../../design/index.ts';
import { COMPONENT_TYPES, fieldsOfType } from '../../design/language/component-types.ts';
import { FAULT_TYPES, fieldsOfFault } from '../../design/language/fault-types.ts';
import { outlineOf } from '../../reports/workbench/editor/outline.ts';
import { helpAt, suggestionsAt } from '../../reports/workbench/editor/suggestions.ts';

const schema = designSchema();
const labelsAt = (text: string) =>
  suggestionsAt(schema, text.replace('‸', ''), text.indexOf('‸'))?.options.map(({ label }) => label) ?? [];
const help = (text: string) => helpAt(schema, text.replace('‸', ''), text.indexOf('‸'));

const SHOP = `components:
  users: { type: clients, rate: 5/s, calls: api }
  db: { type: kv store, zones: [east, west] }
  api:
    type: server
`;

const leavesOf = (value: unknown, path: unknown[] = []): unknown[] =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flatMap(([key, one]) => leavesOf(one, [...path, Array.isArray(value) ? Number(key) : key]))
    : [[path, String(value)]];

test('the outline has the paths and values that a YAML parser finds, in block and flow style', async () => {
  const word = fc.stringMatching(/^[a-z]{1,4}( [a-z]{1,3}|, a|: b| #c|\.1)?$/);
  const { map } = fc.letrec((tie) => ({
    value: fc.oneof({ maxDepth: 3 }, word, tie('map'), fc.array(tie('value'), { minLength: 1, maxLength: 3 })),
    map: fc.dictionary(word, tie('value'), { minKeys: 1, maxKeys: 3 }),
  }));
  const style = fc.record({
    collectionStyle: fc.constantFrom('block', 'flow'),
    indentSeq: fc.boolean(),
    indent: fc.constantFrom(2, 4),
  });
  await fc.assert(
    fc.property(map, style, (value, options) => {
      const text = stringify(value, options);
      const values = outlineOf(text).filter(({ role }) => role !== 'key');
      expect(values.map(({ path, from, to }) => [path, text.slice(from, to)])).toEqual(leavesOf(parse(text)));
    }),
  );
});

test('any position of any text can be completed and described without an error', async () => {
  const piece = fc.constantFrom(
    ...'{}[],:#"\'-&!|\n\t\r '.split(''),
    ': ',
    '\n  ',
    'constructor',
    'type',
    'calls',
    SHOP,
  );
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 25 }), fc.nat(), (pieces, position) => {
      const text = pieces.join('');
      const offset = position % (text.length + 1);
      expect(suggestionsAt(schema, text, offset)?.from ?? 0).toBeLessThanOrEqual(offset);
      expect(helpAt(schema, text, offset)?.from ?? 0).toBeLessThanOrEqual(offset);
    }),
  );
});

test('a component is offered exactly the fields of its type, in block and flow style', () => {
  for (const type of COMPONENT_TYPES) {
    const fields = ['calls', ...fieldsOfType(type).map(({ name }) => name)];
    expect(labelsAt(`components:\n  a:\n    ‸\n    type: ${type.name}\n`)).toEqual(fields);
    expect(labelsAt(`components:\n  a: { kind: ${type.name}, ‸\n  b: { type: queue }`)).toEqual(fields);
  }
});

test('a fault is offered the fault types, and then the fields of its type', () => {
  expect(labelsAt('faults:\n  - ‸')).toEqual(FAULT_TYPES.map(({ name }) => name));
  for (const type of FAULT_TYPES) {
    const fields = fieldsOfFault(type).map(({ name }) => name);
    expect(labelsAt(`faults:\n- { crash: b, at: 1s }\n- { ${type.name}: a, ‸ }`)).toEqual(fields.slice(1));
  }
});

test.each([
  ['the top level', `${SHOP}‸`, ['duration', 'faults', 'checks'], ['components']],
  ['a component without a type', `${SHOP}  b:\n    ‸`, ['type'], ['cores', 'rate']],
  ['component types', `${SHOP}  b: { type: lo‸ }`, ['load balancer', 'server'], ['balancer']],
  ['fields that are set under an alias', `${SHOP}    replicas: 2\n    ‸`, ['cores'], ['instances']],
  ['a callee in a list', `${SHOP}    calls:\n      - db\n      - ‸`, ['db'], ['api']],
  ['a callee with options in a list', `${SHOP}    calls: [db, { ‸ }]`, ['db'], ['api', 'timeout']],
  [
    'the options of a listed call',
    `${SHOP}    calls:\n      - db: { ‸ }`,
    ['parallel', 'async', 'network delay'],
    ['db'],
  ],
  ['a recorded component', `${SHOP}recorded:\n  ‸`, ['users', 'api'], ['p50']],
  ['recorded values', `${SHOP}recorded:\n  users: { ‸ }`, ['rate', 'p99', 'error rate'], ['calls']],
  ['a callee', `${SHOP}    calls: ‸`, ['db'], ['api']],
  ['a list of callees', `${SHOP}    calls: [users, ‸]`, ['db'], ['api']],
  ['a map of callees', `${SHOP}    calls:\n      users:\n      ‸`, ['db'], ['users']],
  ['call options', `${SHOP}    calls:\n      db: { retries: 1, ‸ }`, ['timeout'], ['retries', 'cores']],
  ['a nested map', `${SHOP}    autoscale:\n      min: 1\n      ‸`, ['max', 'cpu'], ['min', 'cores']],
  ['the calls of an endpoint', `${SHOP}    endpoints: { search: { calls: { db: { ‸ } } } }`, ['timeout'], ['cores']],
  ['a component in a nested map', `${SHOP}    readiness probe: { through: ‸ }`, ['db'], []],
  ['an enum', `${SHOP}    queue discipline: ‸`, ['fifo', 'adaptive lifo'], ['db']],
  ['the kinds of action', `${SHOP}actions:\n  - { ‸ }`, ['set limit'], ['crash']],
  ['a default value', `${SHOP}    service time: ‸`, ['1ms'], ['db']],
  ['a variant', `${SHOP}    calls: { db: { optional: yes | ‸ } }`, ['no'], []],
  ['the target of a fault', `${SHOP}faults:\n  - crash: ‸`, ['api', 'db'], []],
  ['the end of a link', `${SHOP}faults: [{ loss: api -> ‸ }]`, ['db'], []],
  ['a zone', `${SHOP}faults: [{ zone outage: ‸ }]`, ['east', 'west'], ['db']],
  ['checks', `${SHOP}checks:\n  ‸`, ['latency', 'recovery'], []],
  ['the scope of a check', `${SHOP}checks:\n  latency:\n    ‸`, ['users'], []],
  ['expected violations', `${SHOP}expect: { violated: [‸] }`, ['latency'], ['db']],
])('completes %s', (_name, text, offered, withheld) => {
  const labels = labelsAt(text);
  expect(labels).toEqual(expect.arrayContaining(offered));
  expect(labels.filter((label) => withheld.includes(label))).toEqual([]);
});

test.each([`${SHOP}    # co‸`, 'question: Is it\n  du‸', `question: ‸\n${SHOP}`, `${SHOP}  ‸`])(
  'offers nothing in comments, free text and new names: %j',
  (text) => expect(labelsAt(text)).toEqual([]),
);

test('a suggestion replaces the whole partial name, including its spaces', () => {
  const text = `${SHOP}    service t`;
  expect(text.slice(suggestionsAt(schema, text, text.length)?.from)).toBe('service t');
});

test('hover help describes a field of the right type, under any spelling, and a component by its type', () => {
  const server = COMPONENT_TYPES.find(({ name }) => name === 'server');
  const cores = server.fields.find(({ name }) => name === 'cores');
  for (const field of ['co‸res: 2', 'CP‸U: 2', 'cores: ‸2'])
    expect(help(`${SHOP}    ${field}`)?.description).toContain(cores.description);
  expect(help(SHOP.replace('  api:', '  a‸pi:'))?.description).toBe(server.description);
  expect(help(`${SHOP}    unkn‸own: 2`)).toBeUndefined();
});

test('every key of the examples, except the names that they choose, has hover help', () => {
  for (const file of readdirSync('examples/designs')) {
    const text = readFileSync(`examples/designs/${file}`, 'utf8');
    const keys = outlineOf(text).filter(
      ({ role, path }) => role === 'key' && !['calls', 'expect'].includes(path.at(-1)),
    );
    expect(keys.filter(({ from }) => helpAt(schema, text, from) === undefined)).toEqual([]);
  }
});
