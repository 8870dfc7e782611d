/** A run in which a node never got past its start-up tested nothing of that node, so it must not pass. */
import type { Micros } from '../base/time.ts';

export interface StartUpFailure {
  readonly at: Micros;
  /** Whether the node failed while the world was booting, which precedes even a fault at time 0. */
  readonly isAtBoot: boolean;
  /** For example `exit code 1: SyntaxError: Unexpected token`. */
  readonly reason: string;
}

/** The key under which an actor reports start-up failures. The actor that runs Node programs uses it. */
export const START_UP_FAILURE: unique symbol = Symbol.for('orrery.startUpFailure');

export interface ReportsStartUp {
  /** Called when the run ends. Returns the first failure of a node that never started successfully. */
  [START_UP_FAILURE](node: string, now: Micros): StartUpFailure | undefined;
}
