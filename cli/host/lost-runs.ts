/** Reports a run whose worker has died or hung. */
import { optionName } from '../../harness/host/option-names.ts';
import { LostWorker } from '../../harness/threads/watchdog.ts';
import { CALLER } from './caller.ts';
import { Exit, ExitCode } from './exit-codes.ts';

/** Continues a sentence about the run, and adds the remedy if it was only slow. */
export function lossText({ message, code }: LostWorker): string {
  if (code === 'timeout') return `${message}; use ${optionName(CALLER, 'timeout')} to allow more time`;
  if (code !== 'busy-goroutine') return message;
  return `${message}; Orrery cannot preempt its loop, so make it block or call runtime.Gosched()`;
}

/** Returns the Exit of a command that needed a lost run of `scenario`, and any other error as it is. */
export function exitIfLost(error: unknown, scenario?: string): unknown {
  if (!(error instanceof LostWorker)) return error;
  const message = `${scenario === undefined ? '' : `${scenario}: `}the run ${lossText(error)}`;
  return new Exit(error.isSlow ? ExitCode.undecided : ExitCode.usage, message);
}
