/** Classifies and prints the error that ended a run or a command. */
import { Chalk } from 'chalk';
import { ConfigError, SimulationError } from '../../sim/base/errors.ts';
import { messageOf } from '../../harness/host/error-location.ts';
import { Exit, ExitCode } from './exit-codes.ts';
import { sanitise } from './sanitise.ts';
import type { Terminal } from './terminal.ts';

export function exitOf(error: unknown): Exit {
  if (error instanceof Exit) return error;
  if (error instanceof SimulationError && error.rule === 'determinism')
    return new Exit(ExitCode.diverged, error.message);
  if (error instanceof ConfigError || error instanceof SimulationError)
    return new Exit(ExitCode.usage, messageOf(error));
  return new Exit(ExitCode.internal, `internal error: ${(error as Error).stack ?? String(error)}`);
}

/** Prints the error to stderr, and returns its exit code. */
export function printError(error: unknown, terminal: Terminal): ExitCode {
  const { red } = new Chalk({ level: terminal.errColour === true ? 1 : 0 });
  const { code, message } = exitOf(error);
  terminal.err(`${red('orrery:')} ${sanitise(message)}`);
  return code;
}

/** Names the part of a command, such as a fault or a file, in the error of `work`. */
export const withContext = <T>(part: string, work: Promise<T>): Promise<T> =>
  work.catch((error: unknown) => {
    const { code, message } = exitOf(error);
    throw new Exit(code, `${part}: ${message}`);
  });
