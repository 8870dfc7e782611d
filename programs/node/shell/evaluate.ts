/**
 * Finds the programs that a command would start, by evaluating its shell scripts without running anything.
 *
 * Some conditions are unknown, such as the status of `pg_isready`. The evaluation takes their likely result, and is then
 * repeated with other results. A condition is reported if another result starts other programs. It is not reported if
 * another result only makes the script fail or wait, as in `until pg_isready; do sleep 1; done`.
 */
import { INTERPRETER } from './interpreter.ts';
import type { Condition, Env, Host, Launch, Problem } from './model.ts';
import { start, type Process } from './processes.ts';
import { Halt, Run, Shell } from './state.ts';

export interface Evaluation {
  /** The commands on the likely path, in order. */
  readonly launches: readonly Launch[];
  /** The same, and between them the commands that run only on other paths. */
  readonly possible: readonly Launch[];
  /** The unknown conditions that decide what runs. */
  readonly conditions: readonly Condition[];
  readonly problems: readonly Problem[];
  /** The exit status, if the script ends. */
  readonly status: number | undefined;
  /** The place of the last command. */
  readonly place: string;
  /** The effort of the evaluation, in units of about one command. */
  readonly work: number;
  readonly written: Run['written'];
  readonly inputs: Run['inputs'];
}

export interface Start extends Process {
  /** The place of the command, for messages. */
  readonly place?: string;
  /** Variables that scripts can read, but that are not reported as part of a command's environment. */
  readonly variables?: Env;
}

interface Path {
  readonly run: Run;
  readonly status: number | undefined;
  /** The distinct commands, by everything that describes them. */
  readonly commands: ReadonlyMap<string, Launch>;
}

const MAX_PATHS = 200;
const MAX_TOTAL_WORK = 600_000;

function follow(host: Host, process: Start, inverted: ReadonlySet<string>): Path {
  const run = new Run(host, INTERPRETER, inverted, process.variables ?? {});
  let status: number | undefined;
  try {
    status = start(new Shell(run, process, { script: { file: '', text: '' }, place: process.place ?? '' }), process);
  } catch (error) {
    // The parser is recursive, so very deep nesting overflows the stack.
    if (!(error instanceof Halt || error instanceof RangeError)) throw error;
    const text = error instanceof Halt ? error.message : 'the script is nested too deeply';
    if (text !== '') run.problems.push({ place: run.place, text });
  }
  const keyOf = ({ words, cwd, env, isBackground }: Launch): string => JSON.stringify([words, cwd, env, isBackground]);
  return { run, status, commands: new Map(run.launches.map((launch) => [keyOf(launch), launch])) };
}

/** Whether a path starts the same commands as `main`, or fails after some of them. */
function agrees(path: Path, main: Path): boolean {
  const keys = [...path.commands.keys()];
  if (path.status !== 0) return keys.every((key) => main.commands.has(key));
  return keys.join() === [...main.commands.keys()].join();
}

const toggled = (set: ReadonlySet<string>, item: string): Set<string> =>
  new Set(set.has(item) ? [...set].filter((one) => one !== item) : [...set, item]);

class Explorer {
  private readonly host: Host;
  private readonly process: Start;
  private paths = 0;
  work = 0;

  constructor(host: Host, process: Start) {
    this.host = host;
    this.process = process;
  }

  get isExhausted(): boolean {
    return this.paths >= MAX_PATHS || this.work > MAX_TOTAL_WORK;
  }

  follow(inverted: ReadonlySet<string>): Path {
    const path = follow(this.host, this.process, inverted);
    this.paths++;
    this.work += path.run.work;
    return path;
  }

  /** A container is expected to start, so a guess that makes its script fail or wait forever is replaced. */
  likelyPath(path = this.follow(new Set())): Path {
    const { conditions, inverted, place } = path.run;
    if (path.status === 0) return path;
    for (const question of [...conditions.keys()].toReversed()) {
      if (inverted.has(question) || this.isExhausted) continue;
      const other = this.follow(toggled(inverted, question));
      const added = other.commands.size - path.commands.size;
      const getsFurther = other.run.place !== place && (added > 0 || other.run.conditions.size > conditions.size);
      if (added >= 0 && (other.status === 0 || getsFurther)) return this.likelyPath(other);
    }
    return path;
  }

  /** Returns the paths that differ from `main`, by the first condition at which they leave it. Fewer changes come first. */
  otherPaths(main: Path): Map<string, Path | undefined> {
    const found = new Map<string, Path | undefined>();
    const queue = [...main.run.conditions.keys()].map((question) => [question]);
    for (const questions of queue) {
      const [first = ''] = questions;
      if (questions.some((question) => found.has(question))) continue;
      if (this.isExhausted) {
        if (questions.length === 1) found.set(first, undefined);
        continue;
      }
      const path = this.follow(questions.reduce(toggled, main.run.inverted));
      const asked = [...path.run.conditions.keys()];
      if (!agrees(path, main)) found.set(first, path);
      else
        for (const later of asked.slice(asked.indexOf(questions.at(-1) ?? '') + 1)) queue.push([...questions, later]);
    }
    return found;
  }
}

export function evaluate(host: Host, process: Start): Evaluation {
  const explorer = new Explorer(host, process);
  const main = explorer.likelyPath();
  const others = explorer.otherPaths(main);
  const { launches, conditions, failures, problems, place, written, inputs } = main.run;
  const possible = [...launches];
  for (const path of others.values()) {
    let at = 0;
    for (const launch of path?.commands.values() ?? []) {
      const index = possible.findIndex(({ words }) => words.join(' ') === launch.words.join(' '));
      if (index < 0) possible.splice(at++, 0, launch);
      else at = index + 1;
    }
  }
  return {
    launches,
    possible,
    conditions: [...conditions].flatMap(([question, one]) =>
      others.has(question) || failures.has(question) ? one : [],
    ),
    problems: [...new Map(problems.map((problem) => [problem.place + problem.text, problem])).values()],
    status: main.status,
    place,
    work: explorer.work,
    written,
    inputs,
  };
}
