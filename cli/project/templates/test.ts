/** Templates of the starter scenario's test, for each test runner. */
import type { RUNNERS } from '../../args/init-options.ts';

export type Runner = (typeof RUNNERS)[number];

const IMPORTS = `import fc from 'fast-check';
import { run } from 'orrery';
import { faultSchedules, orreryMatchers, seeds } from 'orrery/testing';`;

/** The test body for runners that have `expect.extend`. */
const withMatchers = (design: string): string => `
expect.extend(orreryMatchers);

test('the durable shop keeps every confirmed order, under any faults', () => {
  fc.assert(
    fc.property(faultSchedules(durableShop), seeds(), (faults, seed) => {
      expect(() => run(durableShop, { faults, seed })).toHold({ scenario: '${design}' });
    }),
    { numRuns: 25 },
  );
});

test('the unsafe shop loses orders in a crash', () => {
  expect(run(unsafeShop, { seed: 'crash' })).toViolate('confirmed orders are kept', { scenario: '${design}' });
});
`;

const vitest = (design: string): string => `import { expect, test } from 'vitest';
${IMPORTS}
import { durableShop, unsafeShop } from './${design}';
${withMatchers(design)}`;

const jest = (design: string, environment: string): string => `/** @jest-environment ${environment} */
const { expect, test } = require('@jest/globals');
const { durableShop, faultSchedules, fc, unsafeShop, orreryMatchers, run, seeds } = loaded;
${withMatchers(design)}`;

/** Returns the Jest test environment, which is written next to the design. */
export const environmentText = (
  design: string,
): string => `// Jest needs a flag to load ES modules, so this environment has Node load them for the test.
const { TestEnvironment } = require('jest-environment-node');

module.exports = class extends TestEnvironment {
  async setup() {
    await super.setup();
    const { default: fc } = await import('fast-check');
    this.global.loaded = {
      fc,
      ...(await import('orrery')),
      ...(await import('orrery/testing')),
      ...(await import('./${design}')),
    };
  }
};
`;

const node = (design: string): string => `import assert from 'node:assert/strict';
import { test } from 'node:test';
${IMPORTS}
import { durableShop, unsafeShop } from './${design}';

test('the durable shop keeps every confirmed order, under any faults', () => {
  fc.assert(
    fc.property(faultSchedules(durableShop), seeds(), (faults, seed) => {
      const held = orreryMatchers.toHold(run(durableShop, { faults, seed }), { scenario: '${design}' });
      assert.ok(held.pass, held.message());
    }),
    { numRuns: 25 },
  );
});

test('the unsafe shop loses orders in a crash', () => {
  const caught = orreryMatchers.toViolate(run(unsafeShop, { seed: 'crash' }), 'confirmed orders are kept');
  assert.ok(caught.pass, caught.message());
});
`;

const TEXTS: Readonly<Record<Runner, (design: string, environment: string) => string>> = { node, vitest, jest };

/**
 * Returns the test. `design` is the design's file in the same folder. `environment` is the path of the Jest environment
 * from the package root.
 */
export const testText = (runner: Runner, design: string, environment: string): string =>
  TEXTS[runner](design, environment);
