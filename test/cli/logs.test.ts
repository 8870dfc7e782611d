import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';
import { beforeFirst } from '../support/before-first.ts';

const FILES = {
  'shop.ts': `
import { always, defineScenario, holds, s } from 'orrery';
import { machines, redis } from 'orrery/programs';
export default defineScenario({
  name: 'shop', question: 'Does the cache stay up?', params: {}, duration: s(3), recovery: false, expect: holds(),
  build: ({ world }) => machines(world, { cache: redis(), api: { main: 'api.cjs', instances: 2 }, user: { main: 'user.cjs' } }),
  checks: () => [always('time stands still', (view) => view.now < 2_500_000)],
});`,
  'api.cjs': `
require('http').createServer((request, response) => {
  require('net').connect(6379, 'cache').on('data', () => response.end('größe')).write('INCR visits' + 's'.repeat(2000) + '\\r\\n');
}).listen(80);
setInterval(() => {}, 100);
require('net').connect(6379, 'cache').write('BLPOP jobs 0\\r\\n');`,
  'user.cjs': `
for (let i = 0; i < 4500; i++) console.log('line ' + i);
console.error('\\x07\\u202e\\x9b\\x1b');
setTimeout(() => require('http').get('http://api-1/visit', () => process.exit(3)), 1000);`,
  'ticks.ts': `
import { always, defineScenario, holds, s } from 'orrery';
const tick = (_state, ctx) => { ctx.note('tick'); ctx.setTimer('tick', 400_000); };
export default defineScenario({
  name: 'ticks', question: 'Does time pass?', params: {}, duration: s(1), recovery: false, expect: holds(),
  build({ world }) { world.node(world.ref('n'), { actor: { role: 'clock', init: () => ({}), start: tick, timers: { tick } } }); },
  checks: () => [always('time stands still', (view) => view.now === 0)],
});`,
};

describe('orrery logs @slow', () => {
  const folder = temporaryFolder('logs');
  const orrery = (...args) => runOrrery(args, { cwd: folder });
  const entries = (...args) =>
    orrery('logs', '--json', ...args)
      .stdout.trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
  beforeFirst(() => {
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
    expect(orrery('run', 'shop.ts', '--faults', '[{"kind":"restart","node":"api-2","at":"2s"}]').status).toBe(1);
    expect(orrery('run', 'ticks.ts', '-o', 'ticks', '-r', 'html').status).toBe(1);
  });

  test('merges all output, requests, exits and faults in time order, and escapes control characters', () => {
    const { stdout, stderr, status } = orrery('logs', 'last');
    expect([status, stderr.includes('differs')]).toEqual([0, false]);
    expect(stdout.match(/stdout +line \d+$/gm)).toHaveLength(4_500);
    expect(stdout).toContain('\\u{7}\\u{202e}\\u{9b}\\u{1b}');
    expect(stdout).toMatch(/GET \/visit.*INCR visits{2001}\n.*→ 1\n.*größe.*exit code 3.*restart api-2.*violated/s);
    expect(stdout).toMatch(/api-1 +call +→ cache .* at api.cjs:3$/m);
    expect(stdout).toMatch(/api-1 +pending +→ cache BLPOP/);
    const times = stdout
      .trimEnd()
      .split('\n')
      .map((line) => Number.parseFloat(line));
    expect(times).toEqual(times.toSorted((a, b) => a - b));
  });

  test('filters by machine, including its requests, by pattern and by time', () => {
    const kinds = (...args) =>
      entries('last', '--grep', 'request .*incr|begins|exit code', ...args).map(({ kind }) => kind);
    expect(kinds('--machine', 'api', '--from', '1s', '--to', '2s')).toEqual(['request', 'fault']);
    expect(kinds('--machine', 'api-1', '--machine', 'user')).toEqual(['request', 'exit']);
    expect(entries('last', '-o', 'ticks', '--grep', 'tick$', '--from', '1ms', '--to', '500ms')).toEqual([
      { at: 400_000, machine: 'n', kind: 'note', text: 'tick' },
    ]);
  });

  test('reads the repro in a Markdown report, and prints the log up to an error', () => {
    const [, repro] = /```json\n(.*)/.exec(readFileSync(join(folder, 'ticks/ticks-ticks.md'), 'utf8'));
    writeFileSync(join(folder, 'repro.json'), repro);
    expect(entries('repro.json').filter(({ kind }) => kind === 'violated')).toHaveLength(1);
    writeFileSync(
      join(folder, 'broken.ts'),
      FILES['ticks.ts'].replace('{ tick }', "{ tick() { throw new Error('oops'); } }"),
    );
    const { stdout, stderr, status } = orrery('logs', 'repro.json', '--scenario', 'broken.ts');
    expect([stdout.includes('tick'), stderr.includes('oops'), status > 0]).toEqual([true, true, true]);
  });

  test('suggests only times that it accepts', () => {
    expect(orrery('logs', 'last', '--from', 'abc').stderr).not.toMatch(/\b\d+ /);
  });

  test.each(
    [
      ['--machine', 'm'],
      ['--grep', '('],
      ['--to', '1s', '--from', '2s'],
    ].map((args) => [args]),
  )('rejects %j', (args) => {
    expect(orrery('logs', 'last', '-o', 'ticks', ...args)).toMatchObject({
      status: 2,
      stdout: '',
      stderr: expect.stringContaining(args[0]),
    });
  });
});
