/** Finds out from a WebAssembly program's output and unsupported calls why it has failed. */
import { clipped, ExitCause, RECENT } from '../../os/machine/exit-cause.ts';
import type { OutputStream } from '../../os/machine/host.ts';
import { refusalText } from '../../os/base/refusals.ts';

/** The first line of a panic in Go or Rust. A stack trace or a hint follows it. */
const PANIC = /^(panic: |fatal error: |thread '.*' .*panicked at )/;
/** The second line of a frame in a Go stack trace. The first names the function. */
const GO_LOCATION = /^\t(\S.*\.(?:go|s):\d+)(?: |$)/;
/** The functions that raise a panic on behalf of their caller. */
const GO_RAISER = /^(panic\(|runtime[./]|internal\/|sync\.|log\.)/;
/** The errors of Go's, Rust's and C's libraries for features that their WASI ports lack, with a name and a remedy. */
const MISSING: readonly (readonly [error: RegExp, what: string, instead: string])[] = [
  [/failed to spawn thread|can't spawn worker thread/, 'a thread', 'use a single-threaded runtime'],
  [/executable file not found in|fork\/exec /, 'a child process', 'run the other program on a machine of its own'],
  [/requires cgo/, 'code that needs cgo', 'use a pure Go version'],
  [/unknown time zone [A-Z]\w+\//, "the system's time zone database", 'import time/tzdata'],
  [
    /not implemented (on|for) wasip1|not supported on this platform|function not implemented/i,
    'a feature that WASI lacks',
    'avoid the code that uses it',
  ],
];

function frameOf(call: string, next: string): string | undefined {
  const location = GO_LOCATION.exec(next)?.[1];
  if (location === undefined || GO_RAISER.test(call)) return undefined;
  return clipped(`in ${call.replace(/\([^()]*\)$/, '')} at ${location}`);
}

export class WasiExitCause {
  private readonly output = new ExitCause();
  private panic: { text: string; frame?: string | undefined; readonly at: number } | undefined;
  private previous = '';
  private lastRefusal: { readonly text: string; readonly at: number } | undefined;
  private lastPrintedAt = 0;

  /** The panic that the output ends with and its place, or else the last error message. */
  get error(): string | undefined {
    const { panic } = this;
    if (panic === undefined) return this.output.error;
    return panic.frame === undefined ? panic.text : `${panic.text} (${panic.frame})`;
  }

  explain(now: number): string | undefined {
    return this.hasPanicked ? this.error : this.output.explain(now);
  }

  get hasPanicked(): boolean {
    return this.panic !== undefined;
  }

  printed(line: string, stream: OutputStream, now: number): void {
    if (this.panic !== undefined && now - this.panic.at > RECENT) this.panic = undefined;
    this.lastPrintedAt = now;
    this.output.printed(line, stream, now);
    if (stream !== 'stderr') return;
    // Rust prints the message on a line of its own.
    if (this.panic?.text.endsWith(':') === true) this.panic.text = clipped(`${this.panic.text} ${line}`);
    else if (PANIC.test(line)) this.panic = { text: clipped(line), at: now };
    else if (this.panic !== undefined) this.panic.frame ??= frameOf(this.previous, line);
    this.previous = line;
  }

  refused(text: string, now: number): void {
    this.lastRefusal = { text, at: now };
  }

  /** Returns the refusal of an unsupported feature, if the program's last error or its silence points to one. */
  refusal(now: number): string | undefined {
    const { lastRefusal: last } = this;
    const error = now - this.lastPrintedAt <= RECENT ? this.error : undefined;
    const recent = last !== undefined && now - last.at <= RECENT ? last.text : undefined;
    if (error === undefined) return recent;
    const missing = MISSING.find(([pattern]) => pattern.test(error));
    return missing && (recent ?? `${refusalText(missing[1], missing[2])} (${error})`);
  }
}
