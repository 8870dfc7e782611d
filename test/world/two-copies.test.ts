/** A process can load the engine twice, so a scenario may be run by a different copy than the one that defined it. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { bundledScenarios } from '../../scenarios/index.ts';
import splitBrainDesigns from '../../scenarios/split-brain.ts';
import * as own from '../../sim/index.ts';
import { designOf } from '../support/design.ts';
import { secondCopy } from '../support/second-copy.ts';

const splitBrain = designOf(splitBrainDesigns, 'split-brain');

const other = await secondCopy();

const golden = JSON.parse(readFileSync(new URL('../scenarios/golden-digests.json', import.meta.url), 'utf8')) as Record<
  string,
  string
>;

test('a scenario runs identically in another copy of the engine @slow', async () => {
  expect(other.run).not.toBe(own.run);
  await fc.assert(
    fc.property(fc.constantFrom(...bundledScenarios), fc.boolean(), (scenario, record) => {
      const { digest, expectation } = other.run(scenario, { seed: scenario.seed, record });
      expect({ digest, met: expectation.met }).toEqual({ digest: golden[scenario.name], met: true });
    }),
    { numRuns: 5 },
  );
});

test('a search in another copy of the engine finds and shrinks the same failure @slow', () => {
  const options = {
    seed: 'copies',
    profile: own.profileNamed('mixed'),
    strategy: 'random' as const,
    count: 3,
    minimiseRuns: 10,
    bail: true,
  };
  const found = [...other.explore(splitBrain, options)];
  expect(found.some(({ kind }) => kind === 'finding')).toBe(true);
  expect(found).toEqual([...own.explore(splitBrain, options)]);
});
