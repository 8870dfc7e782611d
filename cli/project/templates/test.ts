/** Templates of the starter scenario's test, for each test runner. */
import type { RUNNERS } from '../../args/init-options.ts';

export type Runner = (typeof RUNNERS)[number];

const IMPORTS = `import fc from 'fast-check';
import { run } from 'orrery';
import { faultSchedules, orreryMatchers, seeds } from 'orrery/testing';`;

/** The test body for runners that have `expect.extend`. */
const withMatchers = (design: string): string => `
expect.extend(orreryMatchers);

test('the careful shop keeps every confirmed order, whatever breaks', () => {
  fc.assert(
    fc.property(faultSchedules(carefulShop), seeds(), (faults, seed) => {
      expect(run(carefulShop, { faults, seed })).toHold({ scenario: '${design}' });
    }),
    { numRuns: 25 },
  );
});

test('the hasty shop forgets orders in a crash', () => {
  expect(run(hastyShop, { seed: 'crash' })).toViolate('confirmed orders are kept', { scenario: '${design}' });
});
`;

const vitest = (design: string): string => `import { expect, test } from 'vitest';
${IMPORTS}
import { carefulShop, hastyShop } from './${design}';
${withMatchers(design)}`;

const jest = (design: string, environment: string): string => `/** @jest-environment ${environment} */
const { expect, test } = require('@jest/globals');
const { carefulShop, faultSchedules, fc, hastyShop, orreryMatchers, run, seeds } = loaded;
${withMatchers(design)}`;

/** Returns the Jest test environment, which is written next to the design. */
export const environmentText = (
  design: string,
): string => `// Jest needs a flag for ES modules, and Node does not: so Node loads them here, for the test.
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
import { carefulShop, hastyShop } from './${design}';

test('the careful shop keeps every confirmed order, whatever breaks', () => {
  fc.assert(
    fc.property(faultSchedules(carefulShop), seeds(), (faults, seed) => {
      const held = orreryMatchers.toHold(run(carefulShop, { faults, seed }), { scenario: '${design}' });
      assert.ok(held.pass, held.message());
    }),
    { numRuns: 25 },
  );
});

test('the hasty shop forgets orders in a crash', () => {
  const caught = orreryMatchers.toViolate(run(hastyShop, { seed: 'crash' }), 'confirmed orders are kept');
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
