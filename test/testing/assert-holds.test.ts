import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { main } from '../../cli/main.ts';
import { assertHolds } from '../../entries/programs.ts';
import { ConfigError } from '../../sim/index.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('assert-holds');

const STORES = 'examples/own-suite/store.ts';
const quick = { seed: '1', jobs: 1, out: join(folder, 'out') };

const FORGETFUL = `import { always, defineScenario, holds } from 'orrery';
const actor = { role: 'store', init: () => ({ value: 1 }), recover: () => ({ value: 0 }) };
export default defineScenario({
  name: 'forgetful', question: 'Does the value survive?', duration: '1s', recovery: false,
  build: ({ world }) => ({ node: world.node('n1', { actor }) }),
  checks: ({ node }) => [always('the value is kept', (view) => view.state(node)?.value !== 0)],
  expect: holds(),
});`;

function messageOf(file, options) {
  try {
    assertHolds(file, { ...quick, ...options });
  } catch (error) {
    return error.message;
  }
  throw new Error('the search passed');
}

function written(name, text) {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

async function orrery(...words) {
  const lines = [];
  const code = await main(words, { out: (line) => void lines.push(line), err() {}, colour: false });
  return { code, text: lines.join('\n') };
}

describe('assertHolds', () => {
  test('fails with the findings of the command, a report and a replay command @slow', async () => {
    const file = written('forgetful.ts', FORGETFUL);
    const message = messageOf(file, { scenario: 'forgetful' });
    expect(message).toMatch(/^ +1\. /m);
    const [, report] = /report +(.*\.html)/.exec(message);
    const [, repro] = /npx orrery replay (.*)/.exec(message);
    const stored = readFileSync(repro, 'utf8');
    expect(existsSync(report)).toBe(true);
    expect((await orrery('replay', repro)).code).toBe(0);
    const flags = Object.entries(quick).map(([name, value]) => `--${name}=${value}`);
    const { text } = await orrery('search', relative('.', file), '--bail', ...flags);
    expect(message.replaceAll('npx orrery', 'orrery')).toContain(text);
    expect(readFileSync(repro, 'utf8')).toBe(stored);
  });

  test('passes a correct design, and gives the search its options @slow', () => {
    const design =
      'question: Does it recover?\ncomponents: { users: { type: clients, rate: 5/s, calls: api }, api: { type: server } }';
    const file = pathToFileURL(written('a design.yaml', `${design}\nchecks: { recovery: within 1s }\n`));
    const out = join(folder, 'options');
    const options = { schedules: 2, profile: ['crashes', 'pauses'], strategy: 'random', params: { duration: '10s' } };
    assertHolds(file, { ...quick, ...options, seed: '-1', time: '1m', timeout: '30s', out });
    const search = JSON.parse(
      readFileSync(
        join(
          out,
          readdirSync(out).find((name) => name.endsWith('.search.json')),
        ),
      ),
    );
    expect(search).toMatchObject({ seed: '-1', held: 2, profile: 'crashes+pauses', changed: { duration: '10s' } });
  });

  test('fails if the search is undecided @slow', () => {
    const file = written(
      'idle.ts',
      `import { defineScenario, holds, linearizable, register } from 'orrery';
      export default defineScenario({
        name: 'idle', question: 'Is a register without operations linearizable?', duration: '1s', recovery: false,
        build: ({ world }) => ({ node: world.node('n1', { actor: { role: 'idler', init: () => ({}) } }) }),
        checks: () => [linearizable(register())],
        expect: holds(),
      });`,
    );
    expect(messageOf(file, { schedules: 2 })).toMatch(/undecided[^]*linearizable register/);
  });

  test('fails with the error of a search that cannot start @slow', () => {
    expect(messageOf(STORES)).toMatch(/majority-store.*hasty-store/);
  });

  test.each([
    ['an object that is no scenario', { name: 'store' }, {}, 'assertHolds: file'],
    ['a missing file with the name of a bundled scenario', 'split-brain.ts', {}, 'assertHolds: file'],
    ['an unknown option', STORES, { numRuns: 5 }, 'assertHolds.numRuns'],
    ['an empty list of profiles', STORES, { profile: [] }, 'assertHolds.profile'],
    ['parameters as a string', STORES, { params: 'a=1' }, 'assertHolds.params'],
  ])('rejects %s', (_what, file, options, field) => {
    expect(() => assertHolds(file, options)).toThrow(ConfigError);
    expect(() => assertHolds(file, options)).toThrow(expect.objectContaining({ field }));
  });
});
