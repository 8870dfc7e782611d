/** The command restarts itself with Node's flags for programs. The two processes must behave as one. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from '@jest/globals';
import { temporaryProjects } from '../programs/project.ts';
import { ORRERY } from '../support/command.ts';

const project = temporaryProjects();

const block = (ms: number): string => `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${ms});`;

/** Runs a scenario file, which only the restarted process loads. `closed` waits for all processes that share its output. */
function start(code: string, flags: readonly string[] = []) {
  const cwd = project({ 'one.ts': `export { machines } from 'orrery/programs';\n${code}` });
  const args = [...flags, ORRERY, 'run', 'one.ts', '--timeout', '1ms'];
  const parent = spawn(process.execPath, args, { cwd });
  let text = '';
  for (const stream of [parent.stdout, parent.stderr]) stream.on('data', (chunk) => (text += chunk));
  return { parent, closed: once(parent, 'close').then(([status]) => ({ status, text })) };
}

test.each([
  ['SIGKILL', null],
  ['SIGINT', 130],
] as const)('it ends when its parent gets %s, even if its main thread is blocked @slow', async (signal, status) => {
  const { parent, closed } = start(`console.log('loading'); ${block(20_000)} console.log('survived');`);
  await once(parent.stdout, 'data');
  parent.kill(signal);
  expect(await closed).toEqual({ status, text: expect.not.stringContaining('survived') });
});

test('the signal that ends it is named @slow', async () => {
  const { closed } = start("process.kill(process.pid, 'SIGKILL');");
  expect(await closed).toEqual({ status: 137, text: expect.stringContaining('SIGKILL') });
});

test('it takes over the port of the debugger, under which a run does not time out @slow', async () => {
  const scenario = `import { always, defineScenario, holds, s } from 'orrery';
    export default defineScenario({ name: 'paused', question: 'Does it wait?', duration: s(1), recovery: false, expect: holds(),
      build({ world }) { ${block(800)} world.node('n', { actor: { role: 'idle', init: () => ({}) } }); }, checks: () => [always('true', () => true)] });`;
  const { status, text } = await start(scenario, ['--inspect=127.0.0.1:0']).closed;
  const [first, ...others] = text.match(/(?<=listening on ws:..)[\d.:]+/g) ?? [];
  expect([status, others]).toEqual([0, [first]]);
});
