/** Gives the exporters access to a run's trace. */
import { ConfigError } from '../../sim/base/errors.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { TraceData } from '../../sim/trace/trace.ts';

/**
 * Returns the trace of a run.
 *
 * @throws ConfigError if the run was not recorded.
 */
export function recordedTrace({ scenario, trace }: RunResult): TraceData {
  if (trace === undefined) throw new ConfigError('result', scenario, 'a recorded run: use run(…, { record: true })');
  return trace;
}
