/** What the shell evaluator needs from its caller, and what it reports. */

export type Env = Readonly<Record<string, string>>;

/** `ash` is the shell of BusyBox and Alpine, and `dash` is the `sh` of Debian and Ubuntu. */
export type Dialect = 'dash' | 'ash' | 'bash';

/** Whether a process is process 1, or else whether all processes above it pass SIGTERM on to it. */
export type Parent = 'none' | 'forwards' | 'ignores';

/** Returns the parent of a child process, if the process that starts it passes signals on. */
export const forwarded = (parent: Parent): Parent => (parent === 'ignores' ? parent : 'forwards');

/** A command that the evaluator cannot look into. Its words and variables can contain unknown text. */
export interface Launch {
  readonly words: readonly string[];
  readonly cwd: string;
  readonly env: Env;
  /** The file and line of the command. It is empty for a command that is in no script. */
  readonly place: string;
  parent: Parent;
  /** Whether the next command does not wait for it, as after `&`. */
  readonly isBackground: boolean;
  /** Whether a later `wait` waits for it. */
  isAwaited?: boolean;
  /** Whether it is in a command substitution. */
  readonly isCaptured: boolean;
  /** Whether it is in the condition of `while` or `until`. */
  readonly isPolled: boolean;
  /** Whether its standard input is a pipe, a file or a here-document. */
  readonly hasInput: boolean;
  /** The text of that input, if all of it is known. */
  readonly input?: string;
}

export interface Script {
  /** Its name in messages. */
  readonly file: string;
  readonly text: string;
}

/** The machine on which a script would run. All paths are absolute. */
export interface Host {
  /** The shell that `sh` is. */
  readonly sh: Dialect;
  /** Whether `set NAME=value` exports a variable, as it does in package scripts on Windows. */
  readonly hasWindowsSet?: boolean;
  /** Returns undefined if it is not known whether the path exists. */
  kindOf(path: string): 'file' | 'folder' | 'missing' | undefined;
  read(path: string): Script | undefined;
  /** Returns the names in a folder, or undefined if they are not known. */
  list(folder: string): readonly string[] | undefined;
  /** Returns what a tool would run in its place: other words, or a script. `isScript` says that the tool is a shell script. */
  translate?(launch: Launch, isScript: boolean): readonly string[] | string | undefined;
  /** Returns what a command prints, if that is known. */
  outputOf?(words: readonly string[], input: string | undefined): string | undefined;
  /** Whether a command is worth reporting. By default, each is. */
  matters?(launch: Launch): boolean;
}

/** Something that the evaluator could not evaluate. */
export interface Problem {
  readonly place: string;
  /** A clause without a full stop. */
  readonly text: string;
}

/** A condition whose result only a real run would know. */
export interface Condition {
  readonly place: string;
  readonly code: string;
  /** The result that the evaluation has used. */
  readonly isTrue: boolean;
}
