/** `run`, `replay` and `search` execute a run in the same way: one watchdog and one stack size. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';
import { temporaryProjects } from '../programs/project.ts';
import { ORRERY } from '../support/command.ts';

const project = temporaryProjects();

const scenarios = (...mains: string[]): string => `
import { always, defineScenario, holds, s } from 'orrery';
import { machines } from 'orrery/programs';
export default ${JSON.stringify(mains)}.map((main) => defineScenario({
  name: main.split('.')[0], question: 'Does it end?', duration: s(5), recovery: false, expect: holds(),
  build: ({ world }) => machines(world, { box: { main } }),
  checks: () => [always('is silent', ({ nodes }) => !nodes[0].state?.output.length)],
}));`;

/** The watchdog counts the ticks of an interval. This multiplies them once a run has reached its loop. */
const FAST_WATCHDOG = `
const { isMainThread, BroadcastChannel } = require('node:worker_threads');
const channel = new BroadcastChannel('loop');
if (isMainThread) {
  let watchdog;
  require('node:timers').setInterval = (tick, ms) => setInterval(ms === 250 ? (watchdog = tick) : tick, ms);
  require('node:module').syncBuiltinESMExports();
  channel.onmessage = () => { for (let i = 0; i < 3000; i++) watchdog(); };
} else Math.announceLoop = () => channel.postMessage('');
channel.unref();`;

function orrery(cwd: string, line: string): { status: number | null; text: string } {
  writeFileSync(join(cwd, 'fast.cjs'), FAST_WATCHDOG);
  const args = [...NODE_FLAGS, '--require', './fast.cjs', ORRERY, ...line.split(' ')];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8', timeout: 100_000 });
  return { status, text: stdout + stderr };
}

const looping = (loop: string): string => `setTimeout(async () => {\n  Math.announceLoop(); ${loop}\n}, 2250);`;

test('an endless loop ends only its run, and is located in the source @slow', () => {
  const cwd = project({
    'all.ts': scenarios('spins.ts', 'awaits.js', 'ends.js'),
    'spins.ts': `interface Erased {\n  a: 1;\n}\n${looping('while (true);')}`,
    'awaits.js': looping('while (true) await 0;'),
    'ends.js': '',
  });
  const { status, text } = orrery(cwd, 'run all.ts --jobs 1');
  expect(text).toMatch(/box at 2\.25\d* s, in spins\.ts:5\n[^]*box at 2\.25\d* s, in awaits\.js:2\n[^]*✓ ends/);
  expect(status).toBe(2);
});

test('a run and its replay have the stack of plain Node @slow', () => {
  const recursion = `let depth = 0;
    const descend = () => { depth++; descend(); };
    try { descend(); } catch {}`;
  const plain = Number(spawnSync(process.execPath, ['-p', `${recursion} String(depth)`]).stdout);
  const cwd = project({
    'all.ts': scenarios('deep.js'),
    'deep.js': `${recursion} if (Math.abs(depth / ${plain} - 1) < 0.3) console.log('as in Node');`,
  });
  expect(orrery(cwd, 'run all.ts').status).toBe(1);
  expect(orrery(cwd, 'replay last')).toEqual({ status: 0, text: expect.stringContaining('identical') });
});
