/** The commands that a shell runs itself. */
import { test } from './conditions.ts';
import { arithmeticOf } from './expansion.ts';
import { Jump, type Shell } from './state.ts';
import { isUnknown, originIn, shown } from './unknown.ts';
import { withEscapes } from './utilities.ts';
import { assignmentOf, isName } from './words.ts';

/** Returns the exit status. Returning nothing means success. */
type Builtin = (args: readonly string[], shell: Shell) => number | void;

const isOption = (word: string): boolean => /^-./.test(word);

const operandsOf = (args: readonly string[]): string[] => args.filter((word) => !isOption(word));

const countOf = (word: string | undefined, fallback: number): number =>
  /^\d+$/.test(word ?? '') ? Number(word) : fallback;

const OPTION_LETTERS = new Map(Object.entries({ errexit: 'e', nounset: 'u', allexport: 'a', noglob: 'f' }));

/** Applies the options of `set` or of `sh`, and returns the words after them. */
export function applyOptions(args: readonly string[], shell: Shell): readonly string[] {
  let i = 0;
  while (/^[-+]./.test(args[i] ?? '') && args[i] !== '--') {
    const word = args[i++] as string;
    for (const letter of word.startsWith('--') ? [] : word.slice(1)) {
      const name = letter === 'o' ? (args[i++] ?? '') : letter;
      shell.options[word.startsWith('-') ? 'add' : 'delete'](OPTION_LETTERS.get(name) ?? name);
    }
  }
  return args.slice(i);
}

const declaration =
  (kind: 'export' | 'local' | 'readonly'): Builtin =>
  (args, shell) => {
    const flags = args.filter(isOption).join('');
    if (/[Ainlu]/.test(flags)) shell.report(`the option ${flags} of a declaration is not evaluated`);
    const { hidden } = shell.context;
    for (const [name, value] of /[fFp]/.test(flags) ? [] : operandsOf(args).map(assignmentOf)) {
      if (isUnknown(name)) shell.report(`the variables that ${originIn(name)?.code} sets are unknown`);
      else if (!isName(name) && shell.dialect !== 'bash') shell.fail('the script exits at an invalid variable name');
      if (!isName(name)) continue;
      const outer = shell.variables.get(name);
      const isNew = kind === 'local' && !flags.includes('g') && hidden?.has(name) === false;
      if (isNew) hidden.set(name, outer);
      const kept = isNew && shell.dialect !== 'dash' ? undefined : outer?.values;
      shell.set(name, value ?? kept ?? [], kind === 'export' || flags.includes('x'));
    }
  };

const cd: Builtin = (args, shell) => {
  const [word = shell.get('HOME') ?? shell.unknown('$HOME')] = operandsOf(args);
  const target = word === '-' ? (shell.get('OLDPWD') ?? '.') : word;
  if (isUnknown(target)) return shell.report(`the folder ${shown(target)} is unknown, so "cd" is left out`);
  const path = shell.path(target);
  if ((shell.run.kindOf(path) ?? 'folder') !== 'folder') {
    if (!shell.context.isTested) shell.report(`"cd" fails, because there is no folder ${path}`);
    return shell.dialect === 'bash' ? 1 : 2;
  }
  shell.set('OLDPWD', shell.cwd);
  shell.set('PWD', path);
  shell.cwd = path;
  return 0;
};

const source: Builtin = ([word = '', ...args], shell) => {
  const script = isUnknown(word) ? undefined : shell.read(word);
  if (script === undefined || isUnknown(script.text))
    return shell.report(`${shown(word)} cannot be read, so the variables and commands in it are left out`);
  const outer = shell.args;
  if (args.length > 0) shell.args = args;
  try {
    return shell.within({ place: undefined }, () =>
      returning(shell, () => shell.run.interpreter.script(shell, script)),
    );
  } finally {
    if (args.length > 0) shell.args = outer;
  }
};

/** Runs a function or a sourced file, which `return` can leave. */
export function returning(shell: Shell, body: () => number): number {
  try {
    return shell.run.nested(body);
  } catch (error) {
    if (error instanceof Jump && error.kind === 'return') return error.count;
    throw error;
  }
}

const echo: Builtin = (args, shell) => {
  const count = [...args, ''].findIndex((word) => !(shell.dialect === 'dash' ? /^-n$/ : /^-[neE]+$/).test(word));
  const flags = args.slice(0, count).join('');
  const text = args.slice(count).join(' ');
  const hasEscapes = shell.dialect === 'dash' || flags.includes('e');
  shell.print((hasEscapes ? withEscapes(text) : text) + (flags.includes('n') ? '' : '\n'));
};

const printf: Builtin = (args, shell) => {
  if (args[0] === '-v') return shell.set(args[1] ?? '', shell.unknown('printf -v'));
  const [format = '', ...values] = args[0] === '--' ? args.slice(1) : args;
  if (isUnknown(format) || /%[^sd]/.test(format.replaceAll('%%', ''))) return shell.print(shell.unknown('printf'));
  let used = 0;
  do shell.print(withEscapes(format).replaceAll(/%./g, (code) => (code === '%%' ? '%' : (values[used++] ?? ''))));
  while (used > 0 && used < values.length);
};

const read: Builtin = (args, shell) => {
  const { input } = shell.context;
  const names = operandsOf(args).filter(isName);
  if (input === undefined || input.text === '') {
    for (const name of names) shell.set(name, '');
    return 1;
  }
  if (isUnknown(input.text) || args.some((word) => isOption(word) && !/^-(?:r|r?a)$/.test(word))) {
    // One unknown line stands for all of them.
    const origin = originIn(input.text)?.code ?? 'read';
    for (const name of names) shell.set(name, shell.unknown(origin));
    input.text = '';
    return 0;
  }
  const end = input.text.indexOf('\n');
  const line = end < 0 ? input.text : input.text.slice(0, end);
  input.text = input.text.slice(line.length + 1);
  const separators = (shell.get('IFS') ?? ' \t\n').split('');
  const isSpace = (char: string): boolean => separators.includes(char) && char.trim() === '';
  const rest = shell.run.counted(args.some((word) => word.startsWith('-r')) ? line : line.replaceAll(/\\(.)/g, '$1'));
  let last = rest.length;
  while (isSpace(rest.charAt(last - 1))) last--;
  let i = 0;
  const field = (isFinal: boolean): string => {
    while (isSpace(rest.charAt(i))) i++;
    const start = i;
    while (i < last && (isFinal || !separators.includes(rest.charAt(i)))) i++;
    const text = rest.slice(start, i);
    while (isSpace(rest.charAt(i))) i++;
    if (separators.includes(rest.charAt(i))) i++;
    return text;
  };
  if (args.some((word) => /^-r?a$/.test(word))) {
    const values: string[] = [];
    for (; i < last;) values.push(field(false));
    shell.set(names[0] ?? 'REPLY', values);
  } else
    for (const [n, name] of (names.length > 0 ? names : ['REPLY']).entries())
      shell.set(name, field(n >= names.length - 1));
  return Number(end < 0);
};

const getopts: Builtin = ([letters = '', name = '', ...given], shell) => {
  const args = given.length > 0 ? given : shell.args;
  const index = countOf(shell.get('OPTIND'), 1);
  const word = args[index - 1] ?? '';
  shell.set('OPTIND', String(isOption(word) ? index + 1 : index));
  if (!isOption(word) || word === '--') return 1;
  const letter = word.charAt(1);
  shell.set(name, letters.includes(letter) ? letter : '?');
  if (!letters.includes(`${letter}:`))
    return word.length > 2 ? shell.report(`getopts reads only the first option of ${word}`) : 0;
  shell.set('OPTARG', word.slice(2) || (args[index] ?? ''));
  return shell.set('OPTIND', String(word.length > 2 ? index + 1 : index + 2));
};

const trap: Builtin = (args, shell) => {
  const [text = '', ...signals] = args[0] === '--' ? args.slice(1) : args;
  for (const signal of signals) {
    const name = signal.toUpperCase().replace(/^SIG/, '').replace(/^15$/, 'TERM').replace(/^0$/, 'EXIT');
    if (text === '-') shell.traps.delete(name);
    else shell.traps.set(name, { text, place: shell.place });
  }
};

/** Finds out what a trap would do, without any effect. Returns whether it sends a signal. */
export function inspectTrap(shell: Shell, signal: string): boolean {
  const { run } = shell;
  const { text = '', place = '' } = shell.traps.get(signal) ?? {};
  const { kills, place: last } = run;
  const count = run.launches.length;
  const child = shell.fork({ place, output: undefined });
  if (isUnknown(text)) return /\bp?kill/.test(text);
  run.interpreter.process(child, () => run.interpreter.script(child, { file: '', text }));
  for (const { words } of run.launches.splice(count))
    run.problems.push({ place, text: `"${words.map(shown).join(' ')}" is left out, because it is in a trap` });
  run.place = last;
  return run.kills > kills;
}

/** A shell runs a trap at once only while it is in `wait`, so only then can it pass a signal on. */
const wait: Builtin = (_, shell) => {
  for (const job of shell.jobs) job.isAwaited = true;
  if (shell.traps.has('TERM') && inspectTrap(shell, 'TERM')) shell.jobs = [];
};

const loopJump =
  (kind: 'break' | 'continue'): Builtin =>
  ([count], { context: { loops = 0 } }) => {
    if (loops > 0) throw new Jump(kind, Math.min(countOf(count, 1), loops));
  };

const leaving =
  (kind: 'exit' | 'return'): Builtin =>
  ([status], shell) => {
    const isZero = isUnknown(status ?? '') && shell.decide(`${status} = 0`, `${shown(status ?? '')} is 0`, true);
    throw new Jump(kind, status === undefined ? shell.status : countOf(status, isZero ? 0 : 1) % 256);
  };

const nothing: Builtin = () => 0;

export const BUILTINS: ReadonlyMap<string, Builtin> = new Map(
  Object.entries<Builtin>({
    ':': nothing,
    '.': source,
    '[': (args, shell) => (args.at(-1) === ']' ? test(shell, args.slice(0, -1)) : 2),
    break: loopJump('break'),
    cd,
    continue: loopJump('continue'),
    declare: declaration('local'),
    echo,
    eval(args, shell) {
      const text = args.join(' ');
      if (isUnknown(text)) return shell.report(`the commands that ${originIn(text)?.code} gives to "eval" are unknown`);
      return shell.within({ place: shell.place }, () => shell.run.interpreter.script(shell, { file: '', text }));
    },
    exit: leaving('exit'),
    export: declaration('export'),
    false: () => 1,
    getopts,
    kill: (_, { run }) => void run.kills++,
    let: (args, shell) => Number(args.map((text) => arithmeticOf(shell, text)).at(-1) === 0n),
    local: declaration('local'),
    popd(_, shell) {
      const [folder = '.', ...rest] = shell.variables.get('DIRSTACK')?.values ?? [];
      shell.set('DIRSTACK', rest);
      return cd([folder], shell);
    },
    printf,
    pushd(args, shell) {
      shell.set('DIRSTACK', [shell.cwd, ...(shell.variables.get('DIRSTACK')?.values ?? [])]);
      return cd(args, shell);
    },
    pwd: (_, shell) => shell.print(`${shell.cwd}\n`),
    read,
    readonly: declaration('readonly'),
    return: leaving('return'),
    set(args, shell) {
      const rest = applyOptions(args, shell);
      if (shell.run.host.hasWindowsSet && /^\w+=/.test(rest[0] ?? '')) return declaration('export')(rest, shell);
      if (rest.length > 0) shell.args = rest[0] === '--' || rest[0] === '-' ? rest.slice(1) : rest;
      return 0;
    },
    shift([word], shell) {
      const count = countOf(word, 1);
      if (isUnknown(word ?? '')) shell.report('the number of arguments that "shift" removes is unknown');
      if (count > shell.args.length)
        return shell.dialect === 'dash' ? shell.fail('the script exits, because "shift" has too few arguments') : 1;
      shell.args = shell.args.slice(count);
      return 0;
    },
    shopt: nothing,
    source,
    test: (args, shell) => test(shell, args),
    trap,
    true: nothing,
    typeset: declaration('local'),
    ulimit: nothing,
    umask: nothing,
    unset(args, shell) {
      for (const name of operandsOf(args)) (args.includes('-f') ? shell.functions : shell.variables).delete(name);
    },
    wait,
  }),
);

export const BASH_BUILTINS: ReadonlySet<string> = new Set('declare let popd pushd shopt source typeset'.split(' '));
