/** Adds the causes of an unexpected violation that only further runs can establish. */
import type { RunResult, Scenario } from '../../sim/index.ts';
import { withHostGuard } from '../host/host-guard.ts';
import { isDebugged } from '../host/run-thread.ts';
import { withDatedLoss } from './date-loss.ts';
import { withUnneededFaults } from './unneeded-faults.ts';

/** Under a debugger there are no further runs, because they would hit its breakpoints with other faults. */
export const withCauses = (result: RunResult, scenario: Scenario): RunResult =>
  result.expectation.met || isDebugged()
    ? result
    : withHostGuard(() => withUnneededFaults(withDatedLoss(result, scenario), scenario));
