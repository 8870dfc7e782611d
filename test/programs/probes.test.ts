/** A package that tries a tool or a host while it loads leaves no gap. The same attempt on behalf of the application does. */
import { describe, expect, test } from '@jest/globals';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();
const IDLE = 'setInterval(() => {}, 1000);';

async function gapsOf(app, library, { type = 'commonjs', intended } = {}) {
  const header = type === 'module' ? 'const require = (id) => process.getBuiltinModule(id);' : '';
  const folder = project({
    [`app.${type === 'module' ? 'mjs' : 'cjs'}`]: app + IDLE,
    'node_modules/lib/package.json': JSON.stringify({ type, main: 'index.js' }),
    'node_modules/lib/index.js': header + library,
    'node_modules/lib/fast.node': '',
  });
  const main = type === 'module' ? 'app.mjs' : 'app.cjs';
  const { verdicts } = await simulate(folder, { app: { main } }, { duration: '2s', intended });
  return verdicts.map(({ reason }) => reason);
}

describe.each([
  ['a tool', "try { require('child_process').execSync('git log'); } catch {}", 'unsupported-feature'],
  ['a profiler', "try { require('v8').writeHeapSnapshot(); } catch {}", 'unsupported-feature'],
  ['a host', "require('http').get('http://stats/').on('error', () => {});", 'unknown-host'],
  ['an outside API', "fetch('https://stats.example.test/').catch(() => {});", 'missing-stub'],
])('an attempt to use %s', (_, attempt, code) => {
  test('is no gap while a package loads', async () => {
    expect(await gapsOf("require('lib');", attempt)).toEqual([]);
    expect(await gapsOf("import 'lib';", attempt, { type: 'module' })).toEqual([]);
  });

  test('is a gap if the application asks the package for it, also after a probe', async () => {
    const library = `exports.use = () => { ${attempt} };`;
    expect(await gapsOf("require('lib').use();", library)).toEqual([code]);
    expect(await gapsOf("setTimeout(require('lib').use, 500);", `${library} exports.use();`)).toEqual([code]);
  });

  test('is a gap in the application, unless it is intended', async () => {
    expect(await gapsOf(attempt, '')).toEqual([code]);
    expect(await gapsOf(attempt, '', { intended: { [`${code} app`]: 'It is optional.' } })).toEqual([]);
  });
});

test('an addon is a probe only if its package loads without it', async () => {
  const addon = "require('./fast.node');";
  const optional = "try { require('lib'); } catch {}";
  expect(await gapsOf(optional, `try { ${addon} } catch {}`)).toEqual([]);
  expect(await gapsOf(optional, `try { ${addon} } catch { throw new Error('none'); }`)).toEqual([
    'unsupported-feature',
  ]);
  const spawn = "require('child_process').execSync('git log');";
  expect(await gapsOf("await import('lib').catch(() => {});", spawn, { type: 'module' })).toEqual([
    'unsupported-feature',
  ]);
});

test.each([
  ['unknown-host app (stats)', (name) => `require('dns').lookup('${name}', () => {});`, 'unknown-host'],
  [
    'unsupported-feature app (stats)',
    (name) => `require('child_process').exec('${name} 1', () => {});`,
    'unsupported-feature',
  ],
])('the exception %s hides no other gap', async (key, attempt, code) => {
  const intended = { [key]: 'It is optional.' };
  expect(await gapsOf(attempt('stats'), '', { intended })).toEqual([]);
  expect(await gapsOf(attempt('stats') + attempt('payments'), '', { intended })).toEqual([code]);
});
