/** Templates of the starter scenario's test, for each test runner. */
import type { RUNNERS } from '../../args/init-options.ts';

export type Runner = (typeof RUNNERS)[number];

export interface JestSetup {
  readonly typed: boolean;
  /** The preset to configure, in a TypeScript project without a configuration. */
  readonly preset?: string;
  /** The extension with which a test imports a TypeScript file. */
  readonly importExtension: '' | '.js';
  /** Whether the global `test` has types. */
  readonly hasGlobals: boolean;
}

const HEADERS: Readonly<Record<Runner, string>> = {
  node: "import { test } from 'node:test';\n",
  vitest: "import { test } from 'vitest';\n",
  jest: "import { test } from '@jest/globals';\n",
};

const TITLE = 'the durable shop keeps every confirmed order, under any faults';

const propertyTest = (runner: Runner, design: string, module: string): string => `import fc from 'fast-check';
import { run } from 'orrery';
import { expectRun, faultSchedules, seeds } from 'orrery/testing';
import { durableShop, unsafeShop } from './${module}';

test('${TITLE}', ${runner === 'vitest' ? '{ timeout: 0 }, ' : ''}() => {
  fc.assert(
    fc.property(faultSchedules(durableShop), seeds(), (faults, seed) => {
      expectRun(() => run(durableShop, { faults, seed })).toHold({ scenario: '${design}' });
    }),
    // A bug that needs two well-timed faults can take thousands of runs.
    { numRuns: 1000, includeErrorInReport: true },
  );
});

test('the unsafe shop loses orders in a crash', () => {
  expectRun(run(unsafeShop, { seed: 'crash' })).toViolate('confirmed orders are kept', { scenario: '${design}' });
});
`;

const asyncPropertyTest = (runner: Runner, design: string, module: string): string => `import fc from 'fast-check';
import { inOwnTurn, run } from 'orrery';
import { expectRun, faultSchedules, seeds } from 'orrery/testing';
import { durableShop, unsafeShop } from './${module}';

// Async nodes need their own turn of the event loop, so inOwnTurn wraps each test.
test('${TITLE}', async () => {
  const property = fc.property(faultSchedules(durableShop), seeds(), (faults, seed) => {
    expectRun(() => run(durableShop, { faults, seed })).toHold({ scenario: '${design}' });
  });
  // A bug that needs two well-timed faults can take thousands of runs.
  await inOwnTurn(() => fc.assert(property, { numRuns: 1000, includeErrorInReport: true }));
}${runner === 'node' ? '' : ', 600_000'});

test('the unsafe shop loses orders in a crash', async () => {
  await inOwnTurn(() => {
    expectRun(run(unsafeShop, { seed: 'crash' })).toViolate('confirmed orders are kept', { scenario: '${design}' });
  });
});
`;

/** Without a transformer, Jest cannot import the scenario, which is an ES module. The search loads it itself. */
const searchTest = (design: string): string => `const { assertHolds } = require('orrery/test');

const file = require.resolve('./${design}');

test('${TITLE}', () => {
  // A bug that needs two well-timed faults can take thousands of schedules.
  assertHolds(file, { scenario: 'durable-shop', schedules: 1000 });
});

test('the unsafe shop loses orders in a crash', () => {
  expect(() => assertHolds(file, { scenario: 'unsafe-shop', seed: 'crash' })).toThrow('confirmed orders are kept');
});
`;

/** Returns the test. `design` is the design's file in the same folder. */
export function testText(runner: Runner, design: string, jest: JestSetup | undefined, isAsync = false): string {
  const template = isAsync ? asyncPropertyTest : propertyTest;
  if (jest === undefined) return HEADERS[runner] + template(runner, design, design);
  if (!jest.typed) return searchTest(design);
  const module = design.replace(/\.ts$/, jest.importExtension);
  return (jest.hasGlobals ? '' : HEADERS.jest) + template(runner, design, module);
}
