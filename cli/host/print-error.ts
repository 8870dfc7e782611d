/** Prints the error that ended a command to stderr, and returns its exit code. */
import { Chalk } from 'chalk';
import { ConfigError, SimulationError } from '../../sim/base/errors.ts';
import { messageOf } from './error-location.ts';
import { Exit, ExitCode } from './exit-codes.ts';
import { sanitise } from './sanitise.ts';
import type { Terminal } from './terminal.ts';

export function printError(error: unknown, terminal: Terminal): ExitCode {
  const { red } = new Chalk({ level: terminal.errColour === true ? 1 : 0 });
  const notify = (who: string, message: string): void => terminal.err(`${red(who)} ${sanitise(message)}`);
  if (error instanceof Exit) {
    notify('orrery:', error.message);
    return error.code;
  }
  if (error instanceof ConfigError || error instanceof SimulationError) {
    notify('orrery:', messageOf(error));
    return ExitCode.usage;
  }
  notify('orrery: internal error:', (error as Error).stack ?? String(error));
  return ExitCode.internal;
}
