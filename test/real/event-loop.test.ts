import { expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { ordersBeyond, ordersIn, POSSIBLE } from './event-loop-cases.ts';
import { recorded } from './recording.ts';

test('a program sees every order that is common in Node, and exactly those that are possible @slow', async () => {
  const programs = { probe: { main: 'event-loop.mjs', args: ['/tmp', '15'] } };
  const outputs = [];
  for (let seed = 1; seed <= 10; seed++)
    outputs.push((await simulate('test/real/probes', programs, { seed: String(seed), duration: '30s' })).lines());
  const seen = ordersIn(outputs);
  expect(ordersBeyond(recorded('event-loop'), seen)).toEqual([]);
  expect(ordersBeyond(seen, POSSIBLE)).toEqual([]);
  expect(ordersBeyond(POSSIBLE, seen)).toEqual([]);
}, 60_000);
