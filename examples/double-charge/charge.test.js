import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ms, partitionOneWay } from 'orrery';
import { runFile } from 'orrery/programs';

const SCENARIO = new URL('charge.scenario.ts', import.meta.url);

/** A one-way partition: the bank receives the shop's requests, but its responses do not arrive. */
const faults = [partitionOneWay({ from: 'bank', to: 'shop', at: '1s', for: ms(800) })];

test('a purchase is charged again when its response is late', async () => {
  const { status, output } = await runFile(SCENARIO, { faults });
  assert.equal(status, 'violated');
  assert.match(output.lines.at(-1).text, /^30 purchases, 3[1-9] charges$/);
});

test('an idempotent bank charges each purchase once', async () => {
  const { status, output } = await runFile(SCENARIO, { faults, params: { idempotent: true } });
  assert.equal(status, 'held');
  assert.equal(output.lines.at(-1).text, '30 purchases, 30 charges');
});
