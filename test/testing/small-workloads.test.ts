/** fast-check removes the operations that only shift the random values of a fault, and keeps the others. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { transformSync } from 'esbuild';
import * as fc from 'fast-check';
import {
  asyncNodes,
  defineScenario,
  holds,
  inOwnTurn,
  linearizable,
  parseSchedule,
  register,
  run,
} from '../../sim/index.ts';
import { expectRun, faultSchedules, workloads } from '../../testing/index.ts';
import { runDetails } from '../support/run-details.ts';

/** A store that applies the late duplicate of a write again. */
const storeWith = (planned) =>
  defineScenario({
    name: 'retry',
    question: 'Can a repeated write undo a later one?',
    duration: '5s',
    recovery: false,
    build({ world }) {
      asyncNodes(world, 'store', ['db'], ({ listen }) => {
        let stored = null;
        listen({ read: () => stored, write: (value) => void (stored = value) });
      });
      asyncNodes(world, 'client', ['app'], ({ call, operation }) => {
        planned.forEach(async ({ at, key, f }, n) => {
          await sleep(at / 1000);
          const input = f === 'write' ? `v${n}` : undefined;
          await operation({ f, key, input }, () => call('db', f, input)).catch(() => {});
        });
      });
    },
    checks: () => [linearizable(register())],
    expect: holds(),
  });

const planned = (f, at) => ({ at, key: 'k1', f });
const NEEDED = [planned('write', 1_000_000), planned('write', 1_020_000), planned('read', 1_500_000)];
const LINK = { at: '990ms', for: '20ms', from: ['app'], to: ['db'] };
const FAULTS = parseSchedule([
  { ...LINK, kind: 'duplicate', id: 'F1', probability: 0.3 },
  { ...LINK, kind: 'reorder', id: 'F2', probability: 0.3, window: '40ms' },
]);

const padded = (count) => [...Array.from({ length: count }, (_, i) => planned('read', 1_000 * (i + 1))), ...NEEDED];
const fails = (operations, faults) => run(storeWith(operations), { faults }).status === 'violated';
const schedules = () => faultSchedules(storeWith(NEEDED), { strategy: 'random' });

/** Returns the shortest workload whose first write gets the random values that break the store. */
const firstFailing = () => Array.from({ length: 200 }, (_, count) => padded(count)).find((one) => fails(one, FAULTS));

test('a counterexample keeps only the operations that its failure needs @slow', () =>
  inOwnTurn(async () => {
    const operations = firstFailing();
    expect(operations.length).toBeGreaterThan(NEEDED.length + 3);
    const arbitrary = workloads({ within: '2s', operations: 200, keys: ['k1'] });
    const property = fc.property(arbitrary, schedules(), (...inputs) => !fails(...inputs));
    const { counterexample } = await runDetails(property, { examples: [[operations, FAULTS]], numRuns: 1 });
    expect(counterexample[0].map(({ f }) => f)).toEqual(['write', 'write', 'read']);
    expect(await inOwnTurn(() => fails(...counterexample))).toBe(true);
  }));

test('a schedule is not left stronger or renamed if no other input has shrunk', async () => {
  const isLossy = (faults) => faults.some(({ kind, probability }) => kind === 'duplicate' && probability > 0.1);
  const property = fc.property(schedules(), (faults) => !isLossy(faults));
  const { counterexample } = await runDetails(property, { examples: [[FAULTS]], numRuns: 1 });
  expect(counterexample[0]).toMatchObject([{ id: 'F1', probability: 0.15 }]);
});

test('a workload keeps the operations that its failure needs, even at time 0', async () => {
  const property = fc.property(workloads(), (operations) => operations.length < 7);
  expect((await runDetails(property)).counterexample[0]).toHaveLength(7);
});

test("the guide's plugin starts the error with the steps, and keeps fast-check's seed and path", () =>
  inOwnTurn(async () => {
    const guide = readFileSync(new URL('../../docs/guides/write-property-based-tests.md', import.meta.url), 'utf8');
    const [declaration] = /^const stepsFirst[^]*?^}\);/m.exec(guide);
    const plugins = [new Function(`${transformSync(declaration, { loader: 'ts' }).code} return stepsFirst;`)()];
    const operations = firstFailing();
    const property = fc.property(fc.constant(FAULTS), (faults) => {
      expectRun(run(storeWith(operations), { faults })).toHold();
    });
    await expect(async () => fc.assert(property, { seed: 7, plugins })).rejects.toThrow(
      /violates “linearizable register”[^]*seed: 7, path: 0/,
    );
    const passing = fc.property(fc.constant(0), () => true);
    await fc.assert(passing, { plugins });
  }));

test('a failure has a replay command only if the matcher knows the file of its scenario', () =>
  inOwnTurn(() => {
    const result = run(storeWith(firstFailing()), { faults: FAULTS });
    expect(() => expectRun(result).toHold({ scenario: 'store.ts' })).toThrow('orrery run store.ts#retry');
    expect(() => expectRun(result).toHold()).toThrow(
      expect.objectContaining({ message: expect.not.stringContaining('orrery run') }),
    );
  }));
