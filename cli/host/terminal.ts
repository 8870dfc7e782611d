/** Where the command line writes: data to stdout, progress to stderr. */
import { takesColour } from './colour.ts';
import { harmless } from './sanitise.ts';

export interface Terminal {
  /** A line of data. */
  out(text: string): void;
  /** Data without the end of a line, for what is too long for one text. Absent: it has to go into one. */
  readonly part?: (text: string) => void;
  /** A line of progress or of trouble. */
  err(text: string): void;
  /** A line in place of the one that it showed before; there only where stderr is a terminal. */
  readonly live?: (text: string) => void;
  /** Whether stdout takes colour. */
  readonly colour: boolean;
  /** Whether stderr does; absent: no. */
  readonly errColour?: boolean;
}

/** What a terminal is made of: the process, or what a test puts in its place. */
interface Host {
  readonly stdout: Output;
  readonly stderr: Output;
  readonly env: NodeJS.ProcessEnv;
}

interface Output {
  /** Node leaves it out where the output is a file or a pipe. */
  readonly isTTY?: boolean;
  write(text: string): unknown;
}

/** Back to the beginning of the line, and erases it. */
const RENEW = '\r\u001b[2K';

export function terminalOf({ stdout, stderr, env }: Host, argv: readonly string[]): Terminal {
  const colour = takesColour(stdout.isTTY === true, env, argv);
  const errColour = takesColour(stderr.isTTY === true, env, argv);
  // What goes to a file or another program stays as it is.
  const data = (text: string): void => void stdout.write(stdout.isTTY === true ? harmless(text, colour) : text);
  return {
    out: (text) => data(`${text}\n`),
    part: data,
    err: (text) => void stderr.write(`${harmless(text, errColour)}\n`),
    ...(stderr.isTTY === true
      ? { live: (text: string) => void stderr.write(`${RENEW}${harmless(text, errColour)}`) }
      : {}),
    colour,
    errColour,
  };
}
