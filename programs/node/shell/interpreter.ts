/** Walks the syntax tree of a script along one path. It starts no process and writes no file. */
import { parse } from 'unbash';
import type * as Syntax from 'unbash';
import { BASH_BUILTINS, BUILTINS, inspectTrap, returning } from './builtins.ts';
import { holds, isMatch } from './conditions.ts';
import { arithmeticOf, documentOf, fieldsOf, patternOf, textOf } from './expansion.ts';
import { forwarded, type Script } from './model.ts';
import { executableOf, start } from './processes.ts';
import { Halt, Jump, type Context, type Interpreter, type Shell, type Variable } from './state.ts';
import { isUnknown, shown } from './unknown.ts';

type Node = Syntax.Statement['command'] | Syntax.CompoundList;

const MAX_ITERATIONS = 2_000;
const CONDITION = { ignoresErrors: true, isTested: true };
/** Assignments before these builtins outlast them. */
const SPECIAL = new Set([':', '.', 'eval', 'export', 'readonly', 'set', 'shift', 'unset']);
const TREES = new WeakMap<Script, Syntax.ParsedScript>();

export const INTERPRETER: Interpreter = {
  script(shell, script, isLast = false) {
    const { text } = script;
    if (!TREES.has(script)) TREES.set(script, parse(shell.run.counted(text)));
    // A script that reads `$?` can test the status of any command.
    const isTested = shell.context.isTested === true || text.includes('$?');
    return shell.within({ script, isTested }, () => runTree(shell, TREES.get(script) as Syntax.ParsedScript, isLast));
  },
  tree: (shell, tree) => runTree(shell, tree, false),
  process(shell, body) {
    let isReplaced = false;
    try {
      shell.status = shell.run.nested(body);
    } catch (error) {
      if (!(error instanceof Jump)) throw error;
      isReplaced = error.kind === 'exec';
      shell.status = error.kind === 'break' || error.kind === 'continue' ? 0 : error.count;
    } finally {
      for (const job of shell.jobs) job.parent = 'ignores';
    }
    if (!isReplaced) for (const signal of ['EXIT', 'TERM']) if (shell.traps.has(signal)) inspectTrap(shell, signal);
    return shell.status;
  },
};

function runTree(shell: Shell, { commands, errors = [] }: Syntax.ParsedScript, isLast: boolean): number {
  const [error] = errors;
  if (error === undefined) return runList(shell, commands, isLast);
  // A shell runs the lines before a syntax error.
  const lineStart = shell.context.script.text.lastIndexOf('\n', error.pos - 1);
  runList(
    shell,
    commands.filter(({ end }) => end <= lineStart && end < (commands.at(-1)?.end ?? 0)),
    false,
  );
  shell.position = error.pos;
  return shell.fail(`the script has a syntax error: ${error.message}`);
}

/** `isLast` means that the shell has nothing left to do, so that a program can replace it. */
function runList(shell: Shell, statements: readonly Syntax.Statement[], isLast: boolean): number {
  let status = 0;
  for (const [i, { command, background }] of statements.entries()) {
    status = background ? runInBackground(shell, command) : run(shell, command, isLast && i === statements.length - 1);
    shell.status = status;
  }
  return status;
}

function runInBackground(shell: Shell, node: Node): number {
  const { launches } = shell.run;
  const count = launches.length;
  const child = shell.fork({ isBackground: true, loops: 0 }, forwarded(shell.parent));
  try {
    INTERPRETER.process(child, () => run(child, node, true));
  } catch (error) {
    if (!(error instanceof Halt) || error.message !== '') throw error;
  }
  shell.jobs.push(...launches.slice(count));
  return 0;
}

function run(shell: Shell, node: Node, isLast = false): number {
  shell.position = node.pos;
  const status = shell.run.nested(() => statusOf(shell, node, isLast));
  shell.status = status;
  const isPipe = node.type === 'Pipeline' && !node.prefixes.some(({ type }) => type === 'Negation');
  const canAbort = isPipe || ['Command', 'Subshell', 'TestCommand', 'ArithmeticCommand'].includes(node.type);
  if (status !== 0 && canAbort && shell.options.has('e') && !shell.context.ignoresErrors)
    throw new Jump('exit', status);
  return status;
}

const succeeds = (shell: Shell, node: Node, more: Partial<Context> = {}): boolean =>
  shell.within({ ...CONDITION, ...more }, () => run(shell, node)) === 0;

function statusOf(shell: Shell, node: Node, isLast: boolean): number {
  // Only BusyBox lets a command inside a compound command replace the shell.
  const isLastInside = isLast && (shell.dialect === 'ash' || shell.context.isBackground === true);
  switch (node.type) {
    case 'Command':
      return runCommand(shell, node, isLast);
    case 'CompoundList':
      return runList(shell, node.commands, isLast);
    case 'BraceGroup':
      return run(shell, node.body, isLastInside);
    case 'Subshell': {
      const child = shell.fork({ loops: 0 }, isLastInside ? shell.parent : 'ignores');
      return INTERPRETER.process(child, () => run(child, node.body, true));
    }
    case 'Redirected':
      return redirected(shell, node.redirects, () => run(shell, node.command));
    case 'Pipeline':
      return runPipeline(shell, node);
    case 'AndOr':
      for (const [i, command] of node.commands.entries()) {
        if (i > 0 && (shell.status === 0) !== (node.operators[i - 1] === '&&')) continue;
        if (i < node.operators.length) succeeds(shell, command);
        else run(shell, command, isLast);
      }
      return shell.status;
    case 'If': {
      const branch = [node, ...node.elif].find(({ clause }) => succeeds(shell, clause))?.then ?? node.else;
      return branch === undefined ? 0 : run(shell, branch, isLastInside);
    }
    case 'Case':
      return runCase(shell, node, isLastInside);
    case 'For':
    case 'While':
    case 'ArithmeticFor':
      return runLoop(shell, node);
    case 'Function':
      shell.functions.set(node.name.value, { node, context: shell.context });
      return 0;
    case 'TestCommand':
      return shell.lacks('[[') ? 127 : Number(!holds(shell, node.expression));
    case 'ArithmeticCommand':
      return shell.lacks('((') ? 127 : Number(!isNonZero(shell, node.body));
    default:
      shell.report(`"${node.type.toLowerCase()}" is not evaluated, so its commands are left out`);
      return 0;
  }
}

function isNonZero(shell: Shell, text: string): boolean {
  const value = arithmeticOf(shell, text);
  return value === undefined ? shell.decide(`((${text}))`, `((${text}))`, false) : value !== 0n;
}

function runPipeline(shell: Shell, { commands, prefixes }: Syntax.Pipeline): number {
  const isNegated = prefixes.filter(({ type }) => type === 'Negation').length % 2 === 1;
  const runAll = (): number => {
    if (commands.length === 1) return run(shell, commands[0] as Node);
    let { input } = shell.context;
    const statuses = commands.map((command, i) => {
      const output = i < commands.length - 1 ? [] : shell.context.output;
      const child = shell.fork({ input, output, loops: 0 });
      const status = INTERPRETER.process(child, () => run(child, command));
      input = { text: output?.join('') ?? '' };
      return status;
    });
    return (shell.options.has('pipefail') ? statuses.findLast((status) => status !== 0) : statuses.at(-1)) ?? 0;
  };
  return isNegated ? Number(shell.within(CONDITION, runAll) === 0) : runAll();
}

function runCase(shell: Shell, { word, items }: Syntax.Case, isLast: boolean): number {
  const value = textOf(shell, word);
  let status = 0;
  let fallsThrough = false;
  for (const { pattern, body, terminator = ';;' } of items) {
    if (!fallsThrough && !pattern.some((one) => isMatch(shell, value, patternOf(shell, one)))) continue;
    status = run(shell, body, isLast && terminator === ';;');
    if (terminator === ';;') break;
    fallsThrough = terminator === ';&';
  }
  return status;
}

/** Returns a function that prepares the next iteration of a loop, or returns false at its end. */
function iteratorOf(shell: Shell, node: Syntax.For | Syntax.While | Syntax.ArithmeticFor): (i: number) => boolean {
  if (node.type === 'While') return () => succeeds(shell, node.clause, { isPolled: true }) === (node.kind === 'while');
  if (node.type === 'ArithmeticFor') {
    const codeOf = (part?: { pos: number; end: number }): string =>
      part === undefined ? '1' : shell.context.script.text.slice(part.pos, part.end);
    return (i) => {
      arithmeticOf(shell, codeOf(i === 0 ? node.initialize : node.update));
      return isNonZero(shell, codeOf(node.test));
    };
  }
  const values = node.wordlist?.flatMap((word) => fieldsOf(shell, word)) ?? shell.args;
  return (i) => {
    const value = values[i];
    // An unknown list can also be empty.
    if (value === undefined || (isUnknown(value) && !shell.decide(`-n ${value}`, `${shown(value)} has a value`, true)))
      return false;
    shell.set(node.name.value, value);
    return true;
  };
}

function runLoop(shell: Shell, node: Syntax.For | Syntax.While | Syntax.ArithmeticFor): number {
  const { launches, written, changed } = shell.run;
  const next = iteratorOf(shell, node);
  const stateOf = (): string =>
    shell.run.counted(
      JSON.stringify([[...shell.variables], shell.args, shell.context.input?.text.length, written.size, [...changed]]),
    );
  const first = launches.length;
  let status = 0;
  for (let i = 0; ; i++) {
    const before = node.type === 'For' ? undefined : stateOf();
    try {
      const goesOn = shell.within({ loops: (shell.context.loops ?? 0) + 1 }, () => {
        if (!next(i)) return false;
        status = run(shell, node.body);
        return true;
      });
      if (!goesOn) return status;
    } catch (error) {
      if (!(error instanceof Jump) || (error.kind !== 'break' && error.kind !== 'continue') || --error.count > 0)
        throw error;
      status = 0;
      if (error.kind === 'break') return status;
    }
    if (before === undefined || (i < MAX_ITERATIONS && before !== stateOf())) continue;
    const repeated = new Map(launches.splice(first).map((launch) => [launch.words.join(' '), launch]));
    launches.push(...repeated.values());
    if (repeated.size > 0) shell.report('this loop never ends, and its commands are run only once');
    // A loop that only sleeps keeps a container alive, which needs no message.
    throw new Halt('');
  }
}

function redirected(shell: Shell, redirections: readonly Syntax.Redirection[], body: () => number): number {
  if (redirections.length === 0) return body();
  const { written } = shell.run;
  let { input, output } = shell.context;
  let path: string | undefined;
  for (const one of redirections) {
    const isStandard =
      one.descriptor === undefined || (one.descriptor.type === 'FileDescriptor' && one.descriptor.value < 2);
    if (one.type === 'HereDoc') {
      const text = one.operator === '<<-' ? one.body.text.replaceAll(/^\t+/gm, '') : one.body.text;
      input = { text: one.delimiter?.quoted ? text : documentOf(shell, text) };
      continue;
    }
    const target = one.target === undefined ? '' : textOf(shell, one.target);
    if (one.operator === '<<<' || one.operator.startsWith('&')) shell.lacks(one.operator);
    if (!isStandard) continue;
    if (one.type === 'HereString') input = { text: `${target}\n` };
    else if (one.operator.startsWith('<'))
      input =
        target === '/dev/null' ? undefined : { text: shell.read(target)?.text ?? shell.unknown(`< ${shown(target)}`) };
    else if (target.startsWith('/dev/tcp/') && !shell.decide(target, `${shown(target)} accepts a connection`, true))
      return 1;
    else {
      path = one.operator === '>&' || /^\/(?:dev|proc)\//.test(target) ? undefined : shell.path(target);
      output = path === undefined ? undefined : [one.operator.endsWith('>>') ? (shell.run.read(path)?.text ?? '') : ''];
    }
  }
  const { place } = shell;
  try {
    return shell.within({ input, output }, body);
  } finally {
    if (path !== undefined) written.set(path, { text: output?.join('') ?? '', place });
  }
}

function assign(shell: Shell, { name, value, append, index, text }: Syntax.Assignment, exports: boolean): void {
  const old = shell.variables.get(name)?.values ?? [];
  if (value.type === 'ArrayValue') {
    if (shell.lacks(`${name}=(…)`)) shell.fail('the script has a syntax error');
    shell.run.spend(old.length / 10);
    shell.set(name, [...(append ? old : []), ...value.elements.flatMap((word) => fieldsOf(shell, word))]);
  } else if (index === undefined) shell.set(name, (append ? (old[0] ?? '') : '') + textOf(shell, value), exports);
  else {
    const at = Number(arithmeticOf(shell, index.text));
    shell.set(name, at <= old.length ? old.toSpliced(at, 1, textOf(shell, value)) : shell.unknown(text));
  }
}

function runCommand(shell: Shell, node: Syntax.Command, isLast: boolean): number {
  shell.substitutionStatus = 0;
  const arrays: Syntax.Assignment[] = [];
  const words = [node.name ?? [], node.args].flat().flatMap((word) => {
    if (word.type === 'Word') return fieldsOf(shell, word);
    if (word.value.type === 'Word')
      return `${word.name}=${word.append ? (shell.get(word.name) ?? '') : ''}${textOf(shell, word.value)}`;
    arrays.push(word);
    return word.name;
  });
  const isTemporary = words.length > 0 && (shell.dialect === 'bash' || !SPECIAL.has(words[0] as string));
  const saved = new Map<string, Variable | undefined>();
  for (const one of node.prefix) {
    if (one.type !== 'Assignment') continue;
    if (isTemporary && !saved.has(one.name)) saved.set(one.name, shell.variables.get(one.name));
    assign(shell, one, isTemporary);
  }
  shell.run.place = shell.place;
  try {
    const replaces =
      isLast &&
      shell.traps.size === 0 &&
      (shell.dialect !== 'bash' || node.redirects.length === 0 || shell.context.isBackground === true);
    const status = redirected(shell, node.redirects, () => runWords(shell, words, replaces));
    for (const one of arrays) assign(shell, one, false);
    return status;
  } finally {
    shell.restore(saved);
  }
}

function runWords(shell: Shell, words: readonly string[], isLast: boolean, usesFunctions = true): number {
  const [name, ...args] = words;
  if (name === undefined) return shell.substitutionStatus;
  const definition = usesFunctions ? shell.functions.get(name) : undefined;
  if (definition !== undefined) {
    const outer = shell.args;
    const hidden = new Map<string, Variable | undefined>();
    const { script, place } = definition.context;
    shell.args = args;
    try {
      return shell.within({ script, place, hidden, loops: 0 }, () =>
        returning(shell, () => run(shell, definition.node.body)),
      );
    } finally {
      shell.args = outer;
      shell.restore(hidden);
    }
  }
  if (['which', 'type', 'hash'].includes(name) || (name === 'command' && /^-[vV]$/.test(args[0] ?? '')))
    return lookUp(shell, args.at(-1) ?? '');
  if (name === 'command' || name === 'builtin') return shell.run.nested(() => runWords(shell, args, isLast, false));
  if (BASH_BUILTINS.has(name) && shell.lacks(name)) return 127;
  const builtin = BUILTINS.get(name);
  if (builtin !== undefined) return builtin(args, shell) ?? 0;
  const { cwd, env, parent } = shell;
  if (name !== 'exec') return start(shell, { words, cwd, env, parent: isLast ? parent : 'ignores' });
  const rest = args.slice({ '--': 1, '-a': 2 }[args[0] ?? ''] ?? 0);
  if (rest.length === 0) return 0;
  throw new Jump('exec', start(shell, { words: rest, cwd, env, parent }));
}

function lookUp(shell: Shell, name: string): number {
  const isOwn = shell.functions.has(name) || BUILTINS.has(name);
  const path = isOwn ? name : executableOf(shell, { words: [name], cwd: shell.cwd, env: shell.env });
  if (path === undefined && !shell.decide(`installed ${name}`, `${shown(name)} is installed`, true)) return 1;
  shell.print(`${path ?? name}\n`);
  return 0;
}
