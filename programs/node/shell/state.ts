/** The state of one evaluation, and of each shell process in it. */
import { posix } from 'node:path';
import type { Function as Definition, ParsedScript } from 'unbash';
import type { Condition, Dialect, Env, Host, Launch, Parent, Problem, Script } from './model.ts';
import { unknown } from './unknown.ts';

/** Leaves a loop, a function or a shell. `exec` leaves a shell without running its traps. */
export class Jump extends Error {
  readonly kind: 'break' | 'continue' | 'return' | 'exit' | 'exec';
  /** The number of loops to leave, or the exit status. */
  count: number;

  constructor(kind: Jump['kind'], count: number) {
    super(kind);
    this.kind = kind;
    this.count = count;
  }
}

/** Ends the whole evaluation, because the script never ends or exceeds a limit. */
export class Halt extends Error {}

/** A unit of work is a command, a word, or about 100 characters. */
const MAX_WORK = 200_000;
const MAX_DEPTH = 150;
const MAX_TEXT = 1_000_000;

/** The functions of the evaluator that expansions and builtins call in turn. */
export interface Interpreter {
  /** Runs a script in a shell. `isLast` lets its last command replace the shell. */
  script(shell: Shell, script: Script, isLast?: boolean): number;
  /** Runs a parsed part of the current script. */
  tree(shell: Shell, tree: ParsedScript): number;
  /** Runs the whole life of a shell process, and returns its exit status. */
  process(shell: Shell, body: () => number): number;
}

/** One path through a script. */
export class Run {
  readonly host: Host;
  readonly interpreter: Interpreter;
  /** The questions that get the opposite of their likely answer. */
  readonly inverted: ReadonlySet<string>;
  /** The variables that each shell has without exporting them. */
  readonly variables: Env;
  readonly conditions = new Map<string, Condition>();
  readonly launches: Launch[] = [];
  /** The questions about the launches that are assumed to fail. */
  readonly failures = new Set<string>();
  readonly problems: Problem[] = [];
  /** The files that the script has written, and where. */
  readonly written = new Map<string, { readonly text: string; readonly place: string }>();
  /** The paths that the script has created or removed by other means than a redirection. */
  readonly changed = new Map<string, 'file' | 'folder' | 'missing'>();
  /** The paths of the files whose text the script has read as data or with `.`. */
  readonly inputs = new Set<string>();
  /** The place of the command that ran last. */
  place = '';
  kills = 0;
  work = 0;
  private depth = 0;

  constructor(host: Host, interpreter: Interpreter, inverted: ReadonlySet<string>, variables: Env) {
    this.variables = variables;
    this.host = host;
    this.interpreter = interpreter;
    this.inverted = inverted;
  }

  spend(units: number): void {
    this.work += units;
    if (this.work > MAX_WORK) throw new Halt('the script takes too many steps to evaluate');
  }

  /** Counts a string's length against the limit on work, and returns the string. */
  counted(text: string): string {
    if (text.length > MAX_TEXT) throw new Halt('a string is longer than 1,000,000 characters');
    this.spend(1 + text.length / 100);
    return text;
  }

  nested<T>(body: () => T): T {
    this.spend(1);
    if (this.depth >= MAX_DEPTH) throw new Halt('commands are nested too deeply, or call each other in a cycle');
    this.depth++;
    try {
      return body();
    } finally {
      this.depth--;
    }
  }

  kindOf(path: string): ReturnType<Host['kindOf']> {
    return this.written.has(path) ? 'file' : (this.changed.get(path) ?? this.host.kindOf(path));
  }

  read(path: string): Script | undefined {
    const text = this.written.get(path)?.text;
    if (text !== undefined) return { file: path, text };
    return this.changed.get(path) === 'missing' ? undefined : this.host.read(path);
  }
}

export interface Variable {
  /** A scalar has one value, an array any number, and a variable that is only declared has none. */
  readonly values: readonly string[];
  readonly isExported: boolean;
}

/** The part of a shell's state that a command changes only while it runs. */
export interface Context {
  readonly script: Script;
  /** The place of all commands of a script that is no file, such as the text after `sh -c`. */
  readonly place?: string | undefined;
  /** What is left of the standard input. */
  readonly input?: { text: string } | undefined;
  /** The standard output, if anything reads it. */
  readonly output?: string[] | undefined;
  /** Whether `set -e` is suspended, as it is in a condition. */
  readonly ignoresErrors?: boolean;
  /** Whether the exit status of a command can decide what runs next. */
  readonly isTested?: boolean;
  readonly isBackground?: boolean;
  readonly isCaptured?: boolean;
  readonly isPolled?: boolean;
  /** The number of loops around the command. */
  readonly loops?: number;
  /** The outer variables that `local` has hidden in the current function. */
  readonly hidden?: Map<string, Variable | undefined> | undefined;
}

export class Shell {
  readonly run: Run;
  dialect: Dialect;
  parent: Parent;
  cwd: string;
  context: Context;
  /** `$0`. */
  name = 'sh';
  args: readonly string[] = [];
  status = 0;
  /** The status of the last command substitution of the current command. */
  substitutionStatus = 0;
  /** The position of the current command in its script. */
  position = 0;
  variables = new Map<string, Variable>();
  functions = new Map<string, { readonly node: Definition; readonly context: Context }>();
  /** The letters of `set`, and `pipefail`. */
  options = new Set<string>();
  readonly traps = new Map<string, { readonly text: string; readonly place: string }>();
  /** The background commands to which this shell has not been seen to pass SIGTERM on. */
  jobs: Launch[] = [];

  constructor(run: Run, { cwd, env, parent }: Pick<Launch, 'cwd' | 'env' | 'parent'>, context: Context) {
    this.run = run;
    this.dialect = run.host.sh;
    this.parent = parent;
    this.cwd = cwd;
    this.context = context;
    for (const [name, value] of Object.entries(run.variables)) this.set(name, value);
    for (const [name, value] of Object.entries(env)) this.variables.set(name, { values: [value], isExported: true });
    this.set('PWD', cwd);
    this.set('IFS', ' \t\n');
  }

  /** Returns a subshell. */
  fork(context: Partial<Context> = {}, parent: Parent = 'ignores'): Shell {
    this.run.spend(this.variables.size / 20);
    const child = new Shell(this.run, { cwd: this.cwd, env: {}, parent }, { ...this.context, ...context });
    const { dialect, name, args, status, position } = this;
    const variables = new Map(this.variables);
    const copies = { variables, functions: new Map(this.functions), options: new Set(this.options) };
    return Object.assign(child, { dialect, name, args, status, position }, copies);
  }

  within<T>(context: Partial<Context>, body: () => T): T {
    const { context: outer, position } = this;
    this.context = { ...outer, ...context };
    try {
      return body();
    } finally {
      this.context = outer;
      this.position = position;
    }
  }

  get(name: string): string | undefined {
    return this.variables.get(name)?.values[0];
  }

  set(name: string, value: string | readonly string[], exports = false): void {
    const isExported = exports || this.options.has('a') || this.variables.get(name)?.isExported === true;
    this.variables.set(name, { values: typeof value === 'string' ? [this.run.counted(value)] : value, isExported });
  }

  restore(saved: ReadonlyMap<string, Variable | undefined>): void {
    for (const [name, variable] of saved)
      if (variable === undefined) this.variables.delete(name);
      else this.variables.set(name, variable);
  }

  get env(): Env {
    this.run.spend(this.variables.size / 20);
    const exported = [...this.variables].filter(([, { values, isExported }]) => isExported && values.length === 1);
    return Object.fromEntries(exported.map(([name, { values }]) => [name, values[0] as string]));
  }

  get place(): string {
    const { script, place } = this.context;
    return place ?? `${script.file}:${lineAt(script, this.position)}`;
  }

  path(word: string): string {
    return posix.resolve(this.cwd, word);
  }

  /** Returns the text of a file that the script uses as data. */
  read(word: string): Script | undefined {
    if (word === '/dev/null') return { file: word, text: '' };
    const script = this.run.read(this.path(word));
    if (script !== undefined) this.run.inputs.add(this.path(word));
    this.run.counted(script?.text ?? '');
    return script;
  }

  print(text: string): void {
    this.context.output?.push(this.run.counted(text));
  }

  unknown(code: string): string {
    return unknown({ code: code.replaceAll('\0', ''), place: this.place });
  }

  /** Answers a question that only a real run could answer. The same question always gets the same answer. */
  decide(question: string, code: string, isLikely: boolean): boolean {
    const isTrue = isLikely !== this.run.inverted.has(question);
    if (!this.run.conditions.has(question)) this.run.conditions.set(question, { place: this.place, code, isTrue });
    return isTrue;
  }

  report(text: string): void {
    this.run.problems.push({ place: this.place, text });
  }

  /** Reports an error after which a real shell exits. */
  fail(text: string): never {
    this.report(text);
    throw new Jump('exit', 2);
  }

  /** Reports syntax of Bash in a script that dash runs, and returns whether it did. */
  lacks(code: string): boolean {
    if (this.dialect === 'dash') this.report(`the image's sh is dash, which does not have "${code}"`);
    return this.dialect === 'dash';
  }
}

const LINE_STARTS = new WeakMap<Script, readonly number[]>();

function lineAt(script: Script, position: number): number {
  const starts = LINE_STARTS.get(script) ?? Array.from(script.text.matchAll(/\n/g), ({ index }) => index + 1);
  LINE_STARTS.set(script, starts);
  let low = 0;
  for (let high = starts.length; low < high;) {
    const middle = (low + high) >> 1;
    if ((starts[middle] as number) <= position) low = middle + 1;
    else high = middle;
  }
  return low + 1;
}
