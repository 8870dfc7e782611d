/** Runs a member of a fleet as a child process. */
import { spawn, type ChildProcess } from 'node:child_process';
import { inPackage } from '../../harness/host/package-paths.ts';

const BIN = inPackage('dist/cli/orrery.js');

export class Member {
  readonly process: ChildProcess;
  /** The exit code, or null if the process was killed. */
  readonly ended: Promise<number | null>;
  out = '';
  err = '';
  private readonly watching = new Set<() => void>();

  constructor(args: readonly string[], cwd: string, env: Readonly<Record<string, string>> = {}) {
    const { GITHUB_ACTIONS: _, ...own } = process.env;
    this.process = spawn(process.execPath, [BIN, ...args], { cwd, env: { ...own, ...env } });
    this.process.stdout?.on('data', (part) => (this.out += String(part)));
    this.process.stderr?.on('data', (part) => {
      this.err += String(part);
      for (const look of this.watching) look();
    });
    this.ended = new Promise((done) => this.process.on('close', done));
  }

  /** Waits until the process prints `text` on stderr. Throws if it exits first. */
  async says(text: string): Promise<void> {
    const printed = new Promise<boolean>((done) => {
      const look = (): void => {
        if (this.err.includes(text)) done(true);
      };
      this.watching.add(look);
      look();
    });
    if (await Promise.race([printed, this.ended.then(() => false)])) return;
    throw new Error(`it ended without saying ${text}: ${this.err}`);
  }
}
