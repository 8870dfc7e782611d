/** The gate through which every call from a program passes in a run with experiments. */
import type { Micros } from '../../sim/index.ts';
import type { ExperimentCall } from '../../sim/world/clients/experiment.ts';
import type { Access } from '../os/protocols/decoder.ts';

export interface GatedCall extends ExperimentCall {
  /** The key of the caller in `machines()`, which its instances share. */
  readonly component: string;
  /** Whether the callee is a program and not a service. */
  readonly isToProgram: boolean;
  /** Distinguishes calls of the same name without their values: the text of a statement, or what a COMMIT commits. */
  readonly detail: string;
  /** The text of an SQL statement, with its literals. */
  readonly statement?: string | undefined;
  readonly access: Access;
  /** The time at which the callee responded. */
  readonly repliedAt?: Micros;
}

/**
 * - `hold`: the callee gets the call only after `release`.
 * - `hold reply`: the callee executes the call, and the caller gets the response only after `release`.
 * - `hold commit`: like `hold reply`, but a single SQL statement outside a transaction block also commits only after
 *   `release`. Until then, it keeps its locks and its writes are invisible.
 * - `drop`: the connection is reset, and the callee never gets the call.
 * - `lose reply`: the callee executes the call, and the connection is reset in place of the response.
 * - `kill`: the callee executes the call, and the caller's process is killed before the response, and restarted.
 */
export type GateAction = 'hold' | 'hold reply' | 'hold commit' | 'drop' | 'lose reply' | 'kill';

export interface Trap {
  /** The call that matched, once one has. */
  readonly caught: GatedCall | undefined;
  /** Lets a held call continue. If no call has matched yet, none will. */
  release(): void;
}

export interface Gate {
  /** The calls in the order of their arrival. Logins and the requests of load generators are left out. */
  readonly calls: GatedCall[];
  /** The number of times that the process of any program has started. */
  readonly starts: number;
  /** Applies the action to the next call that matches. `matches` sees each call once. */
  trap(action: GateAction, matches: (call: GatedCall) => boolean): Trap;
  /** Kills the processes of a component and starts them again. */
  restart(component: string): void;
}
