/** A debugger client attaches to the executable, and finds the user's files through source maps, as an editor does. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { SourceMap } from 'node:module';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from '@jest/globals';
import { transformSync } from 'esbuild';
import { temporaryProjects } from '../programs/project.ts';
import { ORRERY, runOrrery } from '../support/command.ts';
import { attach } from './debugger-client.ts';

const DOUBLE = 'type N = number;\n\nexports.double = (n: N): N => {\n  return 2 * n;\n};';
const built = transformSync(DOUBLE, {
  loader: 'ts',
  sourcemap: true,
  sourcefile: '../src/double.ts',
  sourcesContent: false,
});

const cwd = temporaryProjects()({
  'main.mts': `import { check } from './plain.cjs';
    import { double } from './out/double.js';
    interface Tick {
      n: number;
    }
    const tick: Tick = { n: 0 };
    setInterval(() => {
      tick.n++;
      console.log(new Error('in the digest').stack, Date.now(), double(tick.n));
      check(tick.n);
    }, 1000);`,
  'plain.cjs': `exports.check = (n) => {
    if (process.env.PAUSE === 'true') debugger;
    if (n === 3) process.exit(1);
  };`,
  'src/double.ts': DOUBLE,
  'out/double.js': `${built.code}//# sourceMappingURL=double.js.map\n`,
  'out/double.js.map': built.map,
  ...Object.fromEntries(
    ['fails', 'pauses'].map((name) => [
      `${name}.ts`,
      `import { always, defineScenario, holds, s } from 'orrery';
      import { machines } from 'orrery/programs';
      export default defineScenario({ name: '${name}', question: 'Does it run?', duration: s(5), expect: holds(),
        build: ({ world }) => machines(world, { app: { main: 'main.mts', env: { PAUSE: '${name === 'pauses'}' } } }),
        checks: () => [always('runs', (view) => view.now < s(3))] });`,
    ]),
  ),
});

const children = [];
afterAll(() => children.forEach((child) => child.kill('SIGKILL')));

function start(...args) {
  const child = spawn(process.execPath, args, { cwd });
  children.push(child);
  let text = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (text += chunk));
  const closed = once(child, 'close').then(([status]) => ({ status, text }));
  async function attached(nth = 0) {
    const url = () => text.match(/(?<=listening on )ws:..127\.0\.0\.1\S+(?=\s)/g)?.[nth];
    while (url() === undefined) {
      if (child.exitCode !== null) throw new Error(text);
      await sleep(20);
    }
    return attach(url());
  }
  return { closed, attached };
}

let recorded;
function replay(...args) {
  recorded ??= runOrrery(['run', 'fails.ts'], { cwd });
  return start(ORRERY, 'replay', 'last', ...args);
}

/** Returns the place in a script to which a line of a file on the host was compiled. */
function locate({ scripts }, file, line) {
  const source = pathToFileURL(join(cwd, file)).href;
  for (const { scriptId, sourceMapURL, endLine } of scripts.filter((one) => one.sourceMapURL.startsWith('data:'))) {
    const map = new SourceMap(JSON.parse(Buffer.from(sourceMapURL.split(',')[1], 'base64').toString()));
    for (let lineNumber = 0; lineNumber < endLine; lineNumber++) {
      const { originalSource, originalLine } = map.findEntry(lineNumber, 999);
      if (originalSource === source && originalLine === line - 1) return { scriptId, lineNumber };
    }
  }
  throw new Error(`no script maps to ${file}:${line}`);
}

test('a replay stops before the failure, hits breakpoints in frozen time, and keeps its digest @slow', async () => {
  const { attached, closed } = replay('--inspect', '--inspect-port', '0');
  const client = await attached();
  expect(await (await client.paused()).evaluate('$orrery.seconds')).toBeCloseTo(3, 1);
  for (const [file, line, expression, value] of [
    ['main.mts', 8, 'tick.n', 2],
    ['src/double.ts', 4, 'n', 3],
    ['plain.cjs', 3, '$orrery.machine', 'app'],
  ]) {
    const location = locate(client, file, line);
    await client.send('Debugger.setBreakpoint', { location });
    await client.send('Debugger.resume');
    const pause = await client.paused();
    expect([pause.location, await pause.evaluate(expression)]).toMatchObject([location, value]);
    const clocks = () => pause.evaluate('[Date.now(), performance.now(), $orrery.seconds]');
    const before = await clocks();
    await sleep(50);
    expect(before[1] / 1000).toBeCloseTo(3, 1);
    expect(await clocks()).toEqual(before);
  }
  void client.send('Debugger.resume');
  expect(await closed).toEqual({ status: 0, text: expect.stringContaining('replay: identical') });
}, 120_000);

test('--at chooses the stop, and a change that the debugger makes is reported @slow @long', async () => {
  const { attached, closed } = replay('--inspect', '--inspect-port', '0', '--at', '1.5s');
  const client = await attached();
  expect(await (await client.paused()).evaluate('$orrery.seconds')).toBeCloseTo(2, 1);
  await client.send('Debugger.setBreakpoint', { location: locate(client, 'main.mts', 8) });
  await client.send('Debugger.resume');
  await (await client.paused()).evaluate('tick.n = 100');
  client.detach();
  const { status, text } = await closed;
  expect([status === 0, text]).toEqual([false, expect.stringContaining('changed under the debugger')]);
}, 120_000);

test('node --inspect-wait stops at a debugger statement in a program @slow', async () => {
  const { attached, closed } = start('--inspect-wait=127.0.0.1:0', ORRERY, 'run', 'pauses.ts', '--out', 'other');
  await attached();
  const client = await attached(1);
  expect((await client.paused()).location).toMatchObject(locate(client, 'plain.cjs', 2));
  client.detach();
  expect((await closed).status).toBe(1);
}, 120_000);

test('a time outside the run, a busy port and --at alone are rejected @slow', async () => {
  const server = createServer().listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  for (const args of [
    ['--at', '1s'],
    ['--at', '6s', '--inspect'],
    ['--inspect-port', String(server.address().port), '--inspect'],
  ])
    expect(await replay(...args).closed).toEqual({ status: 2, text: expect.stringContaining(args[0]) });
  server.close();
}, 120_000);
