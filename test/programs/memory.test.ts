/** A search runs thousands of schedules in one thread. */
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';

const TWENTY_RUNS = `
  import { inOwnTurn, machines } from './dist/programs/index.js';
  import { defineScenario, holds, run } from './dist/sim/index.js';
  const build = ({ world }) => machines(world, { hoarder: { main: 'test/programs/hoard/main.mjs' } });
  const scenario = defineScenario({ name: 'hoard', question: 'What stays?', duration: '1s', build, checks: () => [], expect: holds() });
  let said;
  for (let i = 0; i < 20; i++) said = (await inOwnTurn(() => run(scenario, { seed: String(i) }))).output.lines[0].text;
  for (let i = 0; i < 4; i++) await inOwnTurn(() => gc());
  console.log(JSON.stringify({ said, machines: process.memoryUsage().arrayBuffers / 10e6 }));
`;

test('the machines of earlier runs are garbage-collected, with their ES modules and open requests @slow', () => {
  const args = [...NODE_FLAGS, '--expose-gc', '--input-type=module', '--eval', TWENTY_RUNS];
  const { said, machines } = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' }));
  expect(said).toBe('asked');
  expect(machines).toBeLessThan(5);
});
