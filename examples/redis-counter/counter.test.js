import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crash, ms, partitionOneWay } from 'orrery';
import { runFile } from 'orrery/programs';

const SCENARIO = new URL('counter.scenario.ts', import.meta.url);

/** The server counts a visitor, its response is lost, and then it crashes. */
const faults = [
  partitionOneWay({ from: 'db', to: 'visitors', at: '1s', for: ms(150) }),
  crash({ node: 'db', at: '1.1s', for: ms(300) }),
];

test('each visitor is counted once without faults', async () => {
  assert.equal((await runFile(SCENARIO)).status, 'held');
});

test('a visitor is counted twice when ioredis resends an INCR that got no response', async () => {
  const { status, output } = await runFile(SCENARIO, { faults });
  assert.equal(status, 'violated');
  assert.equal(output.lines.at(-1).text, '400 visitors came, 401 were counted');
});

test('no visitor is counted twice when resending is disabled', async () => {
  assert.equal((await runFile(SCENARIO, { faults, params: { resend: false } })).status, 'held');
});
