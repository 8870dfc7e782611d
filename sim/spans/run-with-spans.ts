/** Runs a scenario and collects its spans. */
import { ConfigError } from '../base/errors.ts';
import { run } from '../run/run.ts';
import type { RunOptions } from '../run/run-options.ts';
import type { RunResult } from '../run/result.ts';
import type { Scenario } from '../run/scenario.ts';
import type { World } from '../world/world.ts';
import type { ResultWithSpans } from './run-span.ts';
import { SpanTracer } from './span-tracer.ts';
import { abortedResult } from '../run/aborted-run.ts';

/**
 * Runs a scenario like `run`, and also collects the spans of its operations, calls and messages for `otlpSpans`. The
 * digest is the same, and the number of spans has no limit.
 *
 * @throws ConfigError if `record` is set.
 */
export function runWithSpans(scenario: Scenario, options: Omit<RunOptions, 'record'>): RunResult {
  const { record = false } = (options ?? {}) as RunOptions;
  if (record !== false) throw new ConfigError('runWithSpans.record', record, 'no trace; use run() to record one');
  const tracers = new Map<World, SpanTracer>();
  const build: Scenario['build'] = (context) => {
    const world = context.world as World;
    // A pilot run watches steps to find the times of faults.
    if (world.steps === undefined) {
      const tracer = new SpanTracer(world);
      world.trace = tracer;
      world.steps = tracer.programs;
      tracers.set(world, tracer);
    }
    return scenario.build(context);
  };
  const spansOfRun = (): Pick<ResultWithSpans, 'spans'> => {
    // A check can compare the run with another one that has no faults.
    const [, tracer] = [...tracers].find(([world]) => world.running) ?? [];
    tracer?.programs.finish();
    return { spans: tracer?.spans.all ?? [] };
  };
  try {
    return { ...run({ ...scenario, build }, options), ...spansOfRun() };
  } catch (error) {
    const aborted = abortedResult(error);
    if (aborted !== undefined) Object.assign(aborted, spansOfRun());
    throw error;
  }
}
