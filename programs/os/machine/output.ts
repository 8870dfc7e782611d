/** Splits what a process writes to its standard output and error into lines. */
import { posix } from 'node:path';
import { isOwnCode } from '../base/in-build.ts';
import type { Program } from '../base/program.ts';
import type { ExitCause } from './exit-cause.ts';
import type { Host, OutputStream } from './host.ts';
import { pathFrom } from '../base/host-paths.ts';

/** Colours and cursor movements, which reports could only show as escapes. */
// oxlint-disable-next-line no-control-regex
const TERMINAL_CODES = /\u001b\[[\d;:?]*[A-Za-z]/g;
const STREAMS = { 1: 'stdout', 2: 'stderr' } as const;

/** Replaces the compiled positions in a line with those in the source. */
type SourceLines = { restore(line: string): string };

export class Output {
  private readonly host: Host;
  private readonly program: Program;
  private readonly cause: Pick<ExitCause, 'printed'>;
  private readonly sourceLines: SourceLines | undefined;
  /** The incomplete last line of each descriptor. */
  private readonly partial = { 1: '', 2: '' };

  constructor(host: Host, program: Program, cause: Pick<ExitCause, 'printed'>, sourceLines?: SourceLines) {
    this.host = host;
    this.program = program;
    this.cause = cause;
    this.sourceLines = sourceLines;
  }

  write(fd: 1 | 2, text: string): void {
    let start = 0;
    for (let end = text.indexOf('\n'); end >= 0; start = end + 1, end = text.indexOf('\n', start)) {
      const line = this.partial[fd] + text.slice(start, end);
      this.partial[fd] = '';
      this.print(line, STREAMS[fd]);
    }
    this.partial[fd] += text.slice(start);
  }

  /** Completes the last lines. */
  flush(): void {
    for (const fd of [1, 2] as const) if (this.partial[fd] !== '') this.write(fd, '\n');
  }

  plain(raw: string): string {
    return raw.replaceAll(TERMINAL_CODES, '');
  }

  private print(line: string, stream: OutputStream): void {
    const { host } = this;
    const { onStdout, root, mounts } = this.program;
    if (stream === 'stdout' && onStdout !== undefined) return host.pipe(line, onStdout);
    if (/^\s+at /.test(line) && isOwnCode(line)) return;
    const raw = this.plain(this.sourceLines?.restore(line) ?? line);
    const text = this.located(raw, (_, path) => posix.relative(root, path));
    this.cause.printed(text, stream, host.now());
    // The digest covers `text`. Only the user sees where the host has the files outside the project.
    host.print(text, stream, text === raw ? raw : this.located(raw, (file) => pathFrom(mounts.toHost(root), file)));
  }

  /** Makes the files in stack traces relative to the program's package. */
  private located(text: string, relative: (onHost: string, path: string) => string): string {
    const { mounts, wasi } = this.program;
    if (wasi !== undefined || !text.includes('/')) return text;
    return mounts.renameLocations(text, (...paths) => relative(...paths).replace(/^(?!\.\.\/|\w:)/, './'));
  }
}
