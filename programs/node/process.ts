/** A simulated Node process: its threads, its output and the signals that it receives. */
import { inspect } from 'node:util';
import { UNCAUGHT_PREFIX } from '../../sim/base/text.ts';
import type { Program } from '../os/base/program.ts';
import type { TimeoutState, Wait } from '../os/base/timeout.ts';
import { timeoutIn } from './process/timeouts.ts';
import { SourceLines } from './runtime/source-lines.ts';
import { isProbingHost } from './runtime/probes.ts';
import { ThreadPool } from './runtime/thread-pool.ts';
import type { ProcessServices, StandardInput, Thread, ThreadStart } from './runtime/thread.ts';
import { ExitCause } from '../os/machine/exit-cause.ts';
import type { MachineProcess, Platform } from '../os/machine/host.ts';
import { Output } from '../os/machine/output.ts';
import { INTERRUPT, ProgramThread } from './thread.ts';
import { SIGNALS } from '../os/base/linux.ts';

/** The signals that do not end a process without a handler. Node ignores SIGPIPE and reserves SIGUSR1. */
const IGNORED: ReadonlySet<string> = new Set(['SIGCHLD', 'SIGCONT', 'SIGURG', 'SIGWINCH', 'SIGPIPE', 'SIGUSR1']);

/** The number of writes to stdout after which an abandoned program is considered to be in an endless loop. */
const MAX_LATE_WRITES = 1_000;

/** A process counts as loading for at most this long after its start, in microseconds. */
const MAX_LOADING = 1_000_000;
/** It also does for this long after a job, which covers the immediates between two jobs. */
const LOADING_GAP = 50;

export class ProgramProcess implements MachineProcess, ProcessServices {
  readonly program: Program;
  readonly pid: number;
  readonly main: ProgramThread;
  /** Absent while the process runs. */
  exitCode: number | undefined;
  /** The message about the unsupported feature that made the process fail, if one did. */
  refusal: string | undefined;
  hasCrashed = false;
  readonly cause: ExitCause = new ExitCause();
  readonly stdin: StandardInput = { unread: '' };
  readonly sourceLines: SourceLines = new SourceLines();
  readonly pool: ThreadPool = new ThreadPool(() => this.main.process.env);
  private readonly startedAt: number;
  private lateWrites = 0;
  private readonly platform: Platform;
  private readonly workers = new Set<ProgramThread>();
  private readonly releases: (() => void)[] = [];
  private readonly output: Output;

  constructor(platform: Platform, program: Program, pid: number) {
    this.platform = platform;
    this.program = program;
    this.pid = pid;
    this.startedAt = platform.host.monotonic();
    this.output = new Output(platform.host, program, this.cause, this.sourceLines);
    const start: ThreadStart = {
      program,
      ended: (code, why) => this.end(code, why),
      uncaught: (error) => this.cause.uncaught(error instanceof Error ? String(error.message) : ''),
    };
    this.main = new ProgramThread(platform, this, start, true);
  }

  get isEvaluating(): boolean {
    return this.main.isEvaluating;
  }

  get isLoading(): boolean {
    const { now } = this.main.loop;
    if (now - this.startedAt > MAX_LOADING || this.exitCode !== undefined) return false;
    return this.pool.isBusy || now - this.pool.completedAt < LOADING_GAP;
  }

  start(): void {
    const { main } = this;
    main.turn(() => main.boot());
    main.loop.isBeforePoll = false;
  }

  spawn(start: ThreadStart): Thread {
    const ended: ThreadStart['ended'] = (code, failure) => {
      this.workers.delete(worker);
      start.ended(code, failure);
    };
    const worker: ProgramThread = new ProgramThread(this.platform, this, { ...start, ended }, false);
    this.workers.add(worker);
    worker.loop.after(1, () => worker.boot());
    return worker;
  }

  /** Ends the threads whose event loops are empty. */
  proceed(): boolean {
    for (const worker of this.workers) worker.endIfIdle();
    if (this.platform.host.endsWhenIdle || this.main.process.exitCode) this.main.endIfIdle();
    return false;
  }

  input(text: string): void {
    if (this.exitCode !== undefined || this.program.hasInput !== true) return;
    this.stdin.unread += text;
    this.stdin.notify?.();
  }

  signal(name: string): void {
    const { main } = this;
    const number = SIGNALS[name] as number;
    if (name !== 'SIGKILL' && main.process.listenerCount(name) > 0)
      main.loop.after(0, () => main.process.emit(name, name, number));
    else if (this.program.isInit === true ? name === 'SIGKILL' : !IGNORED.has(name)) main.terminate(128 + number);
  }

  write(fd: 1 | 2, text: string): void {
    if (fd === 1 && this.program.isAbandoned?.() === true && ++this.lateWrites > MAX_LATE_WRITES) throw INTERRUPT;
    if (this.exitCode === undefined && this.lateWrites <= MAX_LATE_WRITES) this.output.write(fd, text);
  }

  isProbing(host: string): boolean {
    return isProbingHost(this.main, host);
  }

  timeoutOf(wait: Wait): TimeoutState {
    const states = new Set([this.main, ...this.workers].map((thread) => timeoutIn(thread, wait)));
    return states.has('pending') ? 'pending' : states.has('expired') ? 'expired' : 'none';
  }

  onEnd(release: () => void): void {
    this.releases.push(release);
  }

  private end(code: number, failure: { readonly error: unknown } | undefined): void {
    this.output.flush();
    const fatal = failure && textOf(failure.error);
    if (fatal !== undefined) this.write(2, `${UNCAUGHT_PREFIX}${fatal}\n`);
    const refusal = code === 0 ? undefined : this.cause.refusal(fatal, this.platform.host.now());
    this.refusal = refusal && this.output.plain(refusal);
    this.hasCrashed = fatal !== undefined;
    this.exitCode = code;
    for (const worker of this.workers) worker.terminate(1);
    for (const release of this.releases.splice(0)) release();
    this.platform.host.exited(code);
  }
}

/** Includes the errors that an error wraps, because a message such as "fetch failed" does not name the problem. */
function textOf(error: unknown, seen = new Set<unknown>()): string {
  if (!(error instanceof Error)) return typeof error === 'string' ? error : inspect(error);
  seen.add(error);
  const lines = [String(error.stack ?? error.message)];
  for (const cause of [error.cause, ...(error instanceof AggregateError ? [error.errors].flat() : [])])
    if (cause !== undefined && !seen.has(cause)) lines.push(`Caused by: ${textOf(cause, seen)}`.replace(/^/gm, '  '));
  return lines.join('\n');
}
