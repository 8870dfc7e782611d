/** Templates of the test of a starter scenario or a tutorial, for each test runner. */
import type { RUNNERS } from '../../args/init-options.ts';

export type Runner = (typeof RUNNERS)[number];

/** The subject of a starter in code: an actor, or a class on an async node. */
export type Starter = 'actor' | 'async';

export interface JestSetup {
  readonly typed: boolean;
  /** The preset to configure, in a TypeScript project without a configuration. */
  readonly preset?: string;
  /** The extension with which a test imports a TypeScript file. */
  readonly importExtension: '' | '.js';
  /** Whether the global `test` has types. */
  readonly hasGlobals: boolean;
}

const MODULES: Readonly<Record<Runner, string>> = { node: 'node:test', vitest: 'vitest', jest: '@jest/globals' };

function header(runner: Runner, asserts: boolean): string {
  const names = asserts && runner !== 'node' ? 'expect, test' : 'test';
  const assert = asserts && runner === 'node' ? "import assert from 'node:assert';\n" : '';
  return `${assert}import { ${names} } from '${MODULES[runner]}';\n`;
}

const TITLE = 'the durable shop keeps every confirmed order, under any faults';

const propertyTest = (design: string, module: string): string => `import * as fc from 'fast-check';
import { run } from 'orrery';
import { expectRun, faultSchedules, seeds } from 'orrery/testing';
import { durableShop, unsafeShop } from './${module}';

test('${TITLE}', async () => {
  await fc.assert(
    fc.property(faultSchedules(durableShop), seeds(), (faults, seed) => {
      expectRun(() => run(durableShop, { faults, seed })).toHold({ scenario: '${design}' });
    }),
    // A bug that needs two well-timed faults can take thousands of runs.
    { numRuns: 1000 },
  );
});

test('the unsafe shop loses orders in a crash', () => {
  expectRun(run(unsafeShop, { seed: 'crash' })).toViolate('confirmed orders are kept', { scenario: '${design}' });
});
`;

/** Without a transformer, Jest cannot import the scenario, which is an ES module. The search loads it itself. */
function searchTest(runner: Runner, design: string, jest: JestSetup | undefined): string {
  const unsafe = "() => assertHolds(file, { scenario: 'unsafe-shop', seed: 'crash' })";
  const check = '/confirmed orders are kept/';
  const entry =
    jest?.typed === false
      ? "const { assertHolds } = require('orrery/test');"
      : "import { assertHolds } from 'orrery/test';";
  return `${entry}

const file = ${located(design, runner)};

test('${TITLE}', () => {
  // A bug that needs two well-timed faults can take thousands of schedules.
  assertHolds(file, { scenario: 'durable-shop', schedules: 1000 });
});

test('the unsafe shop loses orders in a crash', () => {
  ${runner === 'node' ? `assert.throws(${unsafe}, ${check})` : `expect(${unsafe}).toThrow(${check})`};
});
`;
}

const located = (file: string, runner: Runner): string =>
  runner === 'jest' ? `require.resolve('./${file}')` : `new URL('${file}', import.meta.url)`;

/** Returns the test of a starter. `design` is the design's file in the same folder. */
export function testText(runner: Runner, design: string, jest: JestSetup | undefined, starter: Starter): string {
  if (jest?.typed === false) return searchTest(runner, design, jest);
  const module = jest === undefined ? design : design.replace(/\.ts$/, jest.importExtension);
  const imports = jest?.hasGlobals ? '' : header(runner, starter === 'async');
  return imports + (starter === 'async' ? searchTest(runner, design, jest) : propertyTest(design, module));
}

/**
 * Adapts a tutorial's test, which is written for `node --test`, to a runner. The tests of a package start in its root, so a
 * test in a subfolder has to locate its scenario.
 */
export function tutorialTest(text: string, runner: Runner, jest: JestSetup | undefined, isInRoot: boolean): string {
  const test = isInRoot ? text : text.replace(/(?<=assertHolds\()'(.*?)'/, located('$1', runner));
  const body = test.replace(header('node', false), '');
  if (jest?.typed === false) return body.replace(/import (.*) from (.*);/, 'const $1 = require($2);');
  const imports = jest?.hasGlobals ? '' : header(runner, false);
  return imports + body;
}
