import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { cacheOf } from '../../cli/host/cached-script.ts';
import { inPackage } from '../../cli/host/package-paths.ts';
import { isStandaloneRun, standaloneFile } from '../../cli/host/standalone-run.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-standalone-'));
afterAll(() => rmSync(folder, { recursive: true }));

const DESIGN = `question: Is a service that uses one server fast enough?
duration: 5s
components:
  users: { type: clients, rate: 20/s, calls: api }
  api: { type: server, service time: 5ms }
checks:
  latency: 99% within 250ms
`;

function write(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

const design = write('plain.yaml', DESIGN);

test.each([[[]], [['-p', 'duration=4s', '--seed=a', '--json']], [['-r', 'html', '--no-summary']]])(
  'one design with the options %j uses the standalone script',
  (options) => expect(isStandaloneRun(['run', design, ...options], folder)).toBe(true),
);

test.each([[['--watch']], [['--help']], [['split-brain']], [['mine.ts']], [['--seed', '-w']], [['--json', 'other']]])(
  'one design with %j uses the modules',
  (words) => expect(isStandaloneRun(['run', design, ...words], folder)).toBe(false),
);

test.each([
  'uses: { mine: ./mine.ts }',
  '"Uses" :\n  mine: ./mine.ts',
  '"u\\x73es": { mine: ./mine.ts }',
  '\uff55ses: { mine: ./mine.ts }',
  Buffer.from('\ufeffuses: { mine: ./mine.ts }', 'utf16le'),
])('a design that may have custom components uses the modules (%#)', (content) => {
  expect(isStandaloneRun(['run', write('custom.yaml', content)], folder)).toBe(false);
});

test('a missing file and a configuration module use the modules', () => {
  expect(isStandaloneRun(['run', join(folder, 'missing.yaml')], folder)).toBe(false);
  mkdirSync(join(folder, 'project'));
  write('project/orrery.config.ts', 'export default {};');
  expect(isStandaloneRun(['run', design], join(folder, 'project'))).toBe(false);
});

const node = (...args: string[]): unknown => {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });
  return { status, stdout, stderr };
};

test.each([
  [0, []],
  [1, ['-p', 'api.service time=2s']],
  [2, ['-p', 'api.nothing=1']],
])('the script and the modules give the same output with exit code %i', (status, options) => {
  const command = [inPackage('dist/cli/orrery.js'), 'run', design, ...options];
  const standalone = node(...command);
  expect(standalone).toMatchObject({ status });
  // `--no-watch` changes nothing, but it selects the modules.
  expect(standalone).toEqual(node(...command, '--no-watch'));
});

test('V8 accepts the code cache that the build has written', () => {
  const check = `const [file, cache] = process.argv.slice(1).map((path) => fs.readFileSync(path));
    process.exitCode = Number(new vm.Script(require('module').wrap(String(file)), { cachedData: cache }).cachedDataRejected);`;
  expect(readFileSync(standaloneFile(), 'utf8')).not.toMatch(/[\u0080-\uffff]/);
  expect(node('-e', check, standaloneFile(), cacheOf(standaloneFile()))).toMatchObject({ status: 0 });
});
