/** Runs tests in the simulation, one after the other. A test that hangs or crashes the child process gets a new one. */
import { fork, type ChildProcess } from 'node:child_process';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';
import type { Outcome } from './simulator.ts';

const TIMEOUT_MS = 60_000;

export class Simulation {
  private child: ChildProcess | undefined;

  run(file: string): Promise<Outcome> {
    const child = (this.child ??= fork(new URL('simulator.ts', import.meta.url), {
      execArgv: [...process.execArgv, ...NODE_FLAGS],
    }));
    return new Promise((resolve) => {
      const finish = (outcome: Outcome): void => {
        clearTimeout(timer);
        child.off('message', finish).off('exit', died);
        resolve(outcome);
      };
      const abandon = (failure: string): void => {
        this.end();
        finish({ failure, output: [] });
      };
      const died = (code: number | null, signal: string | null): void =>
        abandon(`the simulator died with ${signal ?? code}`);
      const timer = setTimeout(abandon, TIMEOUT_MS, 'the simulator did not finish');
      child.on('message', finish).on('exit', died).send(file);
    });
  }

  end(): void {
    this.child?.kill('SIGKILL');
    this.child = undefined;
  }
}
