/** Vitest and Jest see the code that `assertHolds` has searched in another process. */
import { spawn } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { temporaryFolder } from '../support/folders.ts';
import { attempt, command, pack } from './commands.ts';

const scratch = temporaryFolder('searched-code');
const root = join(scratch, 'root');
const bin = (name) => join(root, 'node_modules/.bin', name);
const fixture = (name) => readFileSync(`test/fixtures/evidence/${name}`, 'utf8');

function project(name, files) {
  const folder = join(root, name);
  mkdirSync(folder);
  for (const [file, text] of Object.entries({ 'package.json': '{}', ...files }))
    writeFileSync(join(folder, file), text);
  return folder;
}

beforeAll(() => {
  const packages = ['vitest@5', '@vitest/coverage-v8@5', 'jest@30', 'fast-check@5'];
  command(project('', {}), 'npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', pack(scratch), ...packages);
});

const SYSTEM = {
  'store.ts': `export class Store {
  count = 0;
  add(): number {
    return ++this.count;
  }
  clear(): void {
    this.count = 0;
  }
  undo(): void {
    this.count--;
  }
}
`,
  'node.ts': `import { Store } from './store.js';
export default async (node, { period }) => {
  const store = new Store();
  node.show(() => store);
  setInterval(() => store.add(), period);
};
`,
  'period.txt': '100\n',
  'a.orrery.ts': `import { readFileSync } from 'node:fs';
import { always, asyncNodes, defineScenario, holds } from 'orrery';
const config = { period: Number(readFileSync('period.txt', 'utf8')) };
export default defineScenario({
  name: 'a', question: 'Does it stay low?', duration: '1s', expect: holds(),
  build: ({ world }) => void asyncNodes(world, 'store', ['a'], { main: './node.ts', config }),
  checks: () => [always('it is low', (view) => !(view.state('a')?.count > 1000))],
});
`,
};

const searchTest = (runner, options = '') => `import { test } from '${runner}';
import { assertHolds } from 'orrery/test';
test('holds', ${options}() => assertHolds('a.orrery.ts', { schedules: 3, seed: '1', jobs: 1 }));`;

const propertyTest = (runner) => `import { expect, test } from '${runner}';
import * as fc from 'fast-check';
import { inOwnTurn, run } from 'orrery';
import { faultSchedules, orreryMatchers } from 'orrery/testing';
import scenario from './error-path.orrery';
expect.extend(orreryMatchers);
const holds = (profile) => inOwnTurn(() => fc.assert(
  fc.property(faultSchedules(scenario, { profile }), (faults) => { expect(() => run(scenario, { faults })).toHold(); }),
  { numRuns: 40, seed: 1 },
));
test('pauses', () => holds('pauses'));
test('disks', () => expect(holds('disks')).rejects.toThrow(/Shrunk [1-9]/));`;

/** Returns the lines of a file on which a statement has not run. */
function uncovered(folder, file) {
  const { s, statementMap } = JSON.parse(readFileSync(join(folder, 'coverage/coverage-final.json'), 'utf8'))[
    join(folder, file)
  ];
  return Object.keys(s).flatMap((id) => (s[id] === 0 ? statementMap[id].start.line : []));
}

describe('Vitest', () => {
  const files = { ...SYSTEM, 'a.test.ts': searchTest('vitest') };

  test('repeats the test after an edit of any file that the search has used', async () => {
    const cwd = project('watch', { ...files, 'store.ts': `${SYSTEM['store.ts']}}` });
    const vitest = spawn(bin('vitest'), ['--watch'], { cwd, env: { PATH: process.env.PATH, NO_COLOR: '1' } });
    const chunks = vitest.stdout.setEncoding('utf8')[Symbol.asyncIterator]();
    vitest.stderr.resume();
    async function resultAfter(edit) {
      edit();
      let output = '';
      while (!/(PASS|FAIL) +(Waiting|Tests failed)/.test(output)) output += (await chunks.next()).value;
      return /(PASS|FAIL) +(Waiting|Tests failed)/.exec(output)[1];
    }
    try {
      expect(await resultAfter(() => {})).toBe('FAIL');
      expect(await resultAfter(() => writeFileSync(join(cwd, 'store.ts'), SYSTEM['store.ts']))).toBe('PASS');
      for (const name of ['a.orrery.ts', 'node.ts', 'period.txt'])
        expect(await resultAfter(() => appendFileSync(join(cwd, name), '\n'))).toBe('PASS');
      expect(await resultAfter(() => appendFileSync(join(cwd, 'store.ts'), "throw new Error('on import');"))).toBe(
        'FAIL',
      );
    } finally {
      vitest.kill();
    }
  });

  test("covers the lines that the search has run, together with another test's", () => {
    const unit =
      "import { test } from 'vitest'; import { Store } from './store.ts'; test('undo', () => new Store().undo());";
    const cwd = project('covered', { ...files, 'unit.test.ts': unit });
    const coverage = ['--coverage', '--coverage.include=store.ts', '--coverage.reporter=json'];
    command(cwd, bin('vitest'), 'run', 'a.test', ...coverage);
    expect(uncovered(cwd, 'store.ts')).toEqual([7, 10]);
    command(cwd, bin('vitest'), 'run', ...coverage);
    expect(uncovered(cwd, 'store.ts')).toEqual([7]);
  });

  test("does not apply its default timeout to a search, but to other tests, and applies a test's own", () => {
    const other = "\ntest('other', () => new Promise((done) => setTimeout(done, 200)));";
    const cwd = project('timeouts', {
      ...SYSTEM,
      'a.test.ts': searchTest('vitest') + other,
      'own.test.ts': searchTest('vitest', '{ timeout: 30 }, '),
      'property.test.ts': propertyTest('vitest'),
      'error-path.orrery.ts': fixture('error-path.ts'),
    });
    attempt(cwd, bin('vitest'), 'run', '--testTimeout=50', '--reporter=json', '--outputFile=out.json');
    const { testResults } = JSON.parse(readFileSync(join(cwd, 'out.json'), 'utf8'));
    const statuses = testResults
      .toSorted((a, b) => a.name.localeCompare(b.name))
      .map(({ assertionResults }) => assertionResults.map(({ status }) => status));
    expect(statuses).toEqual([['passed', 'failed'], ['failed'], ['passed', 'passed']]);
  });
});

describe('the Jest preset', () => {
  const jest = (cwd, ...args) => command(cwd, bin('jest'), '--preset=orrery', ...args);

  test('finds the test from any file of its search', () => {
    const cwd = project('related', {
      ...SYSTEM,
      'a.test.ts': searchTest('@jest/globals'),
      'sign.ts': fixture('sign.ts'),
    });
    const related = (file) => jest(cwd, '--listTests', '--findRelatedTests', file).trim();
    expect(['store.ts', 'sign.ts'].map(related)).toEqual([join(cwd, 'a.test.ts'), '']);
  });

  test("reports coverage with the source's lines", () => {
    const own = "import { sign } from './sign'; test('one', () => expect(sign(1)).toBe('plus'));";
    const cwd = project('sign', { 'sign.ts': fixture('sign.ts'), 'sign.test.ts': own });
    jest(cwd, '--coverage');
    expect(uncovered(cwd, 'sign.ts')).toEqual([6]);
  });

  test('loads fast-check 5, which passes one property and shrinks the failure of another', () => {
    const files = {
      'a.test.ts': propertyTest('@jest/globals'),
      'error-path.orrery.ts': fixture('error-path.ts'),
    };
    expect(JSON.parse(jest(project('property', files), '--json'))).toMatchObject({ numPassedTests: 2 });
  });
});
