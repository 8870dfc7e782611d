/** The output streams of the command line: data goes to stdout, and progress to stderr. */
import { supportsColour } from './colour.ts';
import { sanitise } from './sanitise.ts';

export interface Terminal {
  /** Writes a line of data. */
  out(text: string): void;
  /**
   * Writes data without a newline, for output that is too long for one string. If absent, the output must fit in one
   * string.
   */
  readonly part?: (text: string) => void;
  /** Writes a line of progress or an error message. */
  err(text: string): void;
  /** Replaces the current status line. It is only present if stderr is a terminal. */
  readonly live?: (text: string) => void;
  /** Sets whether stdout is only for `out` and `part`. What other code writes there then goes to stderr. */
  readonly reserve?: (isReserved: boolean) => void;
  /** Whether stdout supports colour. */
  readonly colour: boolean;
  /** Whether stderr supports colour. Absent means false. */
  readonly errColour?: boolean;
  /** The columns of stdout and of stderr. A pipe or a file has none. */
  readonly width?: number | undefined;
  readonly errWidth?: number | undefined;
}

/** The streams and environment behind a terminal: the process, or a test double. */
interface Host {
  readonly stdout: Output;
  readonly stderr: Output;
  readonly env: NodeJS.ProcessEnv;
}

interface Output {
  /** Node omits this for files and pipes. */
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

/** Moves the cursor to the start of the line and erases the line. */
const RENEW = '\r\u001b[2K';

export function terminalOf({ stdout, stderr, env }: Host, argv: readonly string[]): Terminal {
  const colour = supportsColour(stdout.isTTY === true, env, argv);
  const errColour = supportsColour(stderr.isTTY === true, env, argv);
  const write = stdout.write.bind(stdout);
  // Output to a file or a pipe is not sanitised.
  const data = (text: string): void => void write(stdout.isTTY === true ? sanitise(text, colour) : text);
  let hasStatus = false;
  const live = (text: string): void => {
    hasStatus = text !== '';
    // Only the last row of a wrapped line could be erased.
    stderr.write(`${RENEW}${sanitise(text, errColour).slice(0, (stderr.columns || Infinity) - 1)}`);
  };
  return {
    out: (text) => data(`${text}\n`),
    part: data,
    err(text) {
      if (hasStatus) live('');
      stderr.write(`${sanitise(text, errColour)}\n`);
    },
    ...(stderr.isTTY === true ? { live } : {}),
    colour,
    errColour,
    width: stdout.columns || undefined,
    errWidth: stderr.columns || undefined,
  };
}

/** Returns the terminal of the executable, which owns the process's stdout. It starts reserved. */
export function ownTerminal(argv: readonly string[]): Terminal {
  const terminal = terminalOf(process, argv);
  const { stdout, stderr } = process;
  const direct = stdout.write.bind(stdout);
  let isDiverted = true;
  stdout.write = (...args: unknown[]): boolean => {
    if (!isDiverted) return Reflect.apply(direct, stdout, args) as boolean;
    Reflect.apply(stderr.write, stderr, args);
    // After `false`, the pipe from a worker thread would wait for stdout to drain.
    return true;
  };
  return { ...terminal, reserve: (isReserved) => void (isDiverted = isReserved) };
}
