import { expect, test } from '@jest/globals';
import scenarios from '../../scenarios/double-charge.ts';
import { ConfigError, run } from '../../sim/index.ts';
import { expectRun } from '../../testing/index.ts';

const scenario = [scenarios].flat().find(({ name }) => name === 'double-charge');

test('each assertion of expectRun throws exactly if its matcher fails @slow', () => {
  const failed = run(scenario);
  const held = run(scenario, { seed: 'a', faults: [] });
  expect(expectRun(held).toHold()).toBeUndefined();
  expectRun(() => failed).toViolate('no order is charged twice');
  expectRun(held).toBeIdenticalTo(held);
  expect(() => expectRun(failed).toHold({ scenario: 'mine.ts' })).toThrow('mine.ts#double-charge');
  expect(() => expectRun(held).toViolate()).toThrow('violates no check');
  expect(() => expectRun(held).toBeIdenticalTo(failed)).toThrow(failed.digest);
});

test('expectRun rejects a result that was not awaited', () => {
  expect(() => expectRun(Promise.resolve()).toHold()).toThrow(ConfigError);
});
