/**
 * The speed budget limits the work per request. It counts and never times, so the machine and its load do not matter.
 * If a change is worth its cost, or saves work, update the budget to the value in the failure message.
 */
import { execFileSync } from 'node:child_process';
import { describe, expect, test } from '@jest/globals';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';
import { beforeFirst } from '../support/before-first.ts';

/** Simulated events, executed blocks of Orrery's code, and bytes allocated on the JavaScript heap. */
const BUDGETS = {
  design: { events: 9, blocks: 1_465, bytes: 19_800 },
  actors: { events: 3, blocks: 339, bytes: 5_510 },
  program: { events: 2, blocks: 1_155, bytes: 39_800 },
};

/**
 * The accepted multiples of a budget. The lower limit detects a stale budget or a broken measurement. It is wide for
 * bytes, because they include Node's own library, which allocates less in some versions.
 */
const LIMITS = [
  ['events', 0.98, 1.02],
  ['blocks', 0.9, 1.05],
  ['bytes', 0.7, 1.1],
] as const;

/** Optimised code allocates less, from a moment that depends on other threads. The interpreter is repeatable. */
const V8_FLAGS = ['--no-opt', '--no-maglev', '--no-sparkplug', '--no-flush-bytecode'];
/** A collection blurs the count of bytes, so each run starts with an empty young generation in which it fits. */
const HEAP_FLAGS = ['--single-threaded-gc', '--min-semi-space-size=64', '--max-semi-space-size=64'];

let costs: typeof BUDGETS;

beforeFirst(() => {
  const args = [...NODE_FLAGS, ...V8_FLAGS, ...HEAP_FLAGS, 'test/bench/request-costs.mjs'];
  const env = { ...process.env, NODE_OPTIONS: '', NODE_V8_COVERAGE: '', NODE_DISABLE_COMPILE_CACHE: '1' };
  costs = JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8', env })) as typeof BUDGETS;
});

describe.each(['design', 'actors', 'program'] as const)('the %s workload @slow', (workload) => {
  test.each(LIMITS)('keeps its budget of %s per request', (metric, least, most) => {
    expect(costs[workload][metric]).toBeLessThanOrEqual(most * BUDGETS[workload][metric]);
    expect(costs[workload][metric]).toBeGreaterThanOrEqual(least * BUDGETS[workload][metric]);
  });
});
