/** Splits what a process writes to its standard output and error into lines. */
import { dirname } from 'node:path';
import { isOwnCode } from '../base/in-build.ts';
import type { Program } from '../base/program.ts';
import type { ExitCause } from './exit-cause.ts';
import type { Host, OutputStream } from './host.ts';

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

  /** Removes terminal codes, and makes paths relative so that output does not depend on the program's location. */
  plain(raw: string): string {
    const text = raw.replaceAll(TERMINAL_CODES, '');
    const { root, workspace, wasi } = this.program;
    return wasi === undefined && text.includes('/') ? withRelativePaths(text, root, workspace) : text;
  }

  private print(line: string, stream: OutputStream): void {
    const { host } = this;
    const { onStdout } = this.program;
    if (stream === 'stdout' && onStdout !== undefined) return host.pipe(line, onStdout);
    if (/^\s+at /.test(line) && isOwnCode(line)) return;
    const text = this.plain(this.sourceLines?.restore(line) ?? line);
    this.cause.printed(text, stream, host.now());
    host.print(text, stream);
  }
}

/** Rewrites paths inside the program's folder, and inside the `node_modules` folders and workspace above it. */
function withRelativePaths(line: string, root: string, workspace: string): string {
  let text = line;
  for (
    let folder = root, up = './';
    folder !== dirname(folder);
    folder = dirname(folder), up = up === './' ? '../' : `${up}../`
  ) {
    const inside = folder === root || folder.startsWith(workspace) ? '' : 'node_modules/';
    text = text.replaceAll(`file://${folder}/${inside}`, up + inside).replaceAll(`${folder}/${inside}`, up + inside);
  }
  return text;
}
