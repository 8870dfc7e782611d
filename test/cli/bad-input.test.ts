/** Malformed files and extreme option values exit with code 2 immediately, never with an internal error or a hang. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { configurationIn } from '../../cli/project/configuration.ts';
import { dataOfYaml } from '../../models/base/yaml-data.ts';
import { ConfigError } from '../../sim/index.ts';
import { attempt } from '../support/attempt-command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('bad-input');

function write(name: string, content: unknown, into = folder): string {
  writeFileSync(join(into, name), typeof content === 'string' ? content : JSON.stringify(content));
  return join(into, name);
}

const lines = (count: number, line: (i: number) => string): string =>
  Array.from({ length: count }, (_, i) => line(i)).join('\n');
const DEEP = '['.repeat(10_000) + ']'.repeat(10_000);

describe.each(['estimate', 'import'])('orrery %s', (command) => {
  test.each([
    ['an unknown alias', 'a: 1\nb: *c', 2],
    ['an alias before its anchor', 'a: *b\nb: &b 1', 1],
    ['a circular alias', 'a: 1\nb: &b { <<: *b }', 2],
    ['a merge of a scalar', 'a: &a 1\nb:\n  <<: *a', 3],
    ['an alias bomb', `a0: &a0 1\n${lines(30, (i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}]`)}`, 19],
    ['deep nesting', `a: 1\nb: ${DEEP}`, 2],
    ['deep nesting through aliases', `a0: &a0 1\n${lines(200, (i) => `a${i + 1}: &a${i + 1} [*a${i}]`)}`, 101],
  ])('rejects %s at its line @slow', async (_what, text, line) => {
    const file = write('bad.yaml', text);
    expect(await attempt([command, file])).toMatchObject({ code: 2, err: expect.stringContaining(`${file}:${line}:`) });
  });
});

test('a Compose file can use an anchor hundreds of times, and Compose tags @slow', async () => {
  const services = lines(300, (i) => `  app${i}: { <<: *app, ports: !reset [] }`);
  const text = `x-base: &base { scale: 2 }\nx-app: &app { <<: *base, image: shop }\nservices:\n${services}`;
  const { code, out } = await attempt(['import', write('compose.yaml', text)]);
  expect(code).toBe(0);
  expect(parse(out.join('\n')).components.app299).toMatchObject({ instances: 2 });
});

test('rule files resolve merge keys and many aliases', () => {
  const text = `base: &base { unit: second }\nrules:\n${lines(500, (i) => `  - { <<: *base, limit: ${i} }`)}`;
  expect((dataOfYaml(text, 'rules') as { rules: object[] }).rules.at(-1)).toEqual({ unit: 'second', limit: 499 });
});

/** Yields copies of the data, each with one value replaced. */
function* mutations(value: unknown): Generator<unknown> {
  yield* [null, true, 2024, 1e300, '1e999', [[1]], { toString: 1 }];
  if (typeof value !== 'object' || value === null) return;
  for (const [key, item] of Object.entries(value))
    for (const other of mutations(item)) yield Object.assign(structuredClone(value), { [key]: other });
}

test.each([
  [
    'estimate',
    {
      users: '1M',
      active: '50%',
      peak: 2,
      keep: '1 year',
      growth: '10%',
      server: '1k/s',
      items: [{ name: 'posts', writes: 2, size: '1 kB' }],
      parts: [{ name: 'web', mtbf: '100 h', count: 2 }],
      causes: [{ name: 'zone', mtbf: '1 year', takes: ['web.1'] }],
    },
  ],
  ['import', { services: { web: { image: 'shop', depends_on: ['db'], environment: { A: 'db' }, scale: 2 }, db: {} } }],
])('orrery %s accepts or rejects any value in any field @slow', async (command, document) => {
  for (const mutated of mutations(document)) {
    const { code, out } = await attempt([command, write('mutated.yaml', JSON.stringify(mutated))]);
    const isNonsense = /NaN|Infinity|\[object/.test(out.join());
    expect([mutated, code === 0 || code === 2, isNonsense]).toEqual([mutated, true, false]);
  }
});

test('an estimate rejects a measurement of billions of failures', async () => {
  const file = write('flaky.yaml', { parts: [{ mtbf: '1 s', mttr: '1 s', count: 1000 }], measure: '100 years' });
  expect(await attempt(['estimate', file])).toMatchObject({
    code: 2,
    err: expect.stringContaining('estimate.measure'),
  });
});

test('an estimate calculates 12 causes for 1,000 instances @slow', async () => {
  const causes = Array.from({ length: 12 }, (_, i) => ({ availability: 0.5, takes: [`web.${i + 1}`] }));
  const parts = [{ name: 'web', availability: 1, count: 1000, needed: 989 }];
  const { out } = await attempt(['estimate', write('large.yaml', { parts, causes }), '--json']);
  const { steps } = JSON.parse(out.join('\n')) as { steps: { name: string; value: number }[] };
  // It is unavailable only when all 12 causes are down.
  expect(steps.find(({ name }) => name === 'available, with causes')?.value).toBeCloseTo(1 - 0.5 ** 12, 12);
});

test.each([[['replay']], [['merge']], [['run', 'two-tabs', '--faults']]])(
  '%j rejects deeply nested JSON',
  async (args) => {
    expect((await attempt([...args, write('deep.json', DEEP)])).code).toBe(2);
  },
);

test.each([
  'run two-tabs --jobs 1e9',
  'search two-tabs --jobs 1000',
  'search canary --futures 1e12',
  'search two-tabs --order pct --depth 1e12',
])('orrery %s is rejected with its limit', async (command) => {
  const args = command.split(' ');
  expect(await attempt(args)).toMatchObject({ code: 2, err: expect.stringContaining(`${args.at(-2)}: `) });
});

test('a scenario file that throws a value other than an error is a usage error', async () => {
  expect((await attempt(['run', write('throws.js', 'throw null;')])).code).toBe(2);
});

test.each(['{ jobs: 1e9 }', "{ get jobs() { throw new Error('unset'); } }"])(
  'the configuration %s is rejected',
  async (code) => {
    const project = mkdtempSync(join(folder, 'project-'));
    write('orrery.config.js', `export default ${code};`, project);
    await expect(configurationIn(project)).rejects.toThrow(ConfigError);
  },
);
