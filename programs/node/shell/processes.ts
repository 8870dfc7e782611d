/** Follows a command that is no builtin through wrappers and scripts, and records the programs that it starts. */
import { posix } from 'node:path';
import { applyOptions } from './builtins.ts';
import { forwarded, type Dialect, type Launch, type Script } from './model.ts';
import { Shell } from './state.ts';
import { isUnknown, shown } from './unknown.ts';
import { UTILITIES } from './utilities.ts';
import { assignmentOf, lineOf } from './words.ts';

export type Process = Pick<Launch, 'words' | 'cwd' | 'env' | 'parent'>;

interface Wrapper {
  /** Its options that take a value. */
  readonly valued?: readonly string[];
  /** The number of operands before the command. */
  readonly operands?: number;
  /** Whether it stays as the command's parent. The others replace themselves with the command. */
  readonly stays?: boolean;
  /** Whether it takes `NAME=value` words. */
  readonly assigns?: boolean;
}

/** The programs that only start another one. */
const WRAPPERS = new Map(
  Object.entries<Wrapper>({
    catatonit: { stays: true },
    'cross-env': { stays: true, assigns: true },
    'dumb-init': { stays: true, valued: ['-r', '--rewrite'] },
    env: { assigns: true, valued: ['-u', '--unset', '-C', '--chdir'] },
    gosu: { operands: 1 },
    nice: { valued: ['-n'] },
    nohup: {},
    setpriv: { valued: ['--reuid', '--regid'] },
    'su-exec': { operands: 1 },
    timeout: { stays: true, operands: 1, valued: ['-s', '-k'] },
    tini: { stays: true, valued: ['-p', '-e'] },
    'tini-static': { stays: true, valued: ['-p', '-e'] },
  }),
);

const SHELL = /^(?:ba|a|da)?sh$/;
const USUAL_PATH = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];

function unwrapped(process: Process, { valued = [], operands = 0, stays, assigns }: Wrapper): Process {
  const { words } = process;
  let { cwd } = process;
  const env = new Map(Object.entries(process.env));
  let i = 1;
  while (words[i]?.startsWith('-')) {
    const [option, attached] = assignmentOf(words[i++] as string);
    if (option === '--') break;
    const value = attached ?? (valued.includes(option) ? (words[i++] ?? '') : '');
    if (!assigns) continue;
    if (['-', '-i', '--ignore-environment'].includes(option)) env.clear();
    if (option === '-u' || option === '--unset') env.delete(value);
    if (option === '-C' || option === '--chdir') cwd = posix.resolve(cwd, value);
  }
  for (; assigns && /^[^=\0]+=/.test(words[i] ?? ''); i++) {
    const [name, value = ''] = assignmentOf(words[i] as string);
    env.set(name, value);
  }
  const parent = stays ? forwarded(process.parent) : process.parent;
  return { words: words.slice(i + operands), cwd, env: Object.fromEntries(env), parent };
}

/** Returns the path of the executable that a command names, if it is a known file. */
export function executableOf(
  { run }: Shell,
  { words: [name = ''], cwd, env }: Omit<Process, 'parent'>,
): string | undefined {
  const folders = name.includes('/') ? ['.'] : [...(env['PATH']?.split(':') ?? []), ...USUAL_PATH, '.'];
  const paths = folders.filter((folder) => !isUnknown(folder)).map((folder) => posix.resolve(cwd, folder, name));
  // The base image's PATH is not known, and may contain the working directory. Only a script is looked up there.
  return paths
    .slice(0, name.includes('/') || name.endsWith('.sh') ? undefined : -1)
    .find((path) => run.kindOf(path) === 'file');
}

/** Returns the words of the interpreter, if a file is a shell script. */
function interpreterOf(path: string, { text }: Script): readonly string[] | undefined {
  if (!text.startsWith('#!')) return path.endsWith('.sh') ? ['sh'] : undefined;
  const words = (text.slice(2, 200).split('\n')[0] ?? '').trim().split(/\s+/);
  const start = words.findIndex((word) => SHELL.test(posix.basename(word)));
  return start < 0 ? undefined : words.slice(start);
}

/** Starts a process from a shell, and returns its exit status. */
export function start(shell: Shell, process: Process): number {
  const { run, context } = shell;
  const [first, ...args] = process.words;
  if (first === undefined) {
    shell.print(shell.unknown('env'));
    return 0;
  }
  const next = (changes: Partial<Process>): number => run.nested(() => start(shell, { ...process, ...changes }));
  const name = isUnknown(first) ? '' : posix.basename(first);
  const launch: Launch = {
    ...process,
    place: shell.place,
    isBackground: context.isBackground === true,
    isCaptured: context.isCaptured === true,
    isPolled: context.isPolled === true,
    hasInput: context.input !== undefined,
    ...(context.input !== undefined && !isUnknown(context.input.text) && { input: context.input.text }),
  };
  const path = name === '' ? undefined : executableOf(shell, process);
  const file = path === undefined ? undefined : run.read(path);
  const interpreter = path === undefined || file === undefined ? undefined : interpreterOf(path, file);
  const translated = name === '' ? undefined : run.host.translate?.(launch, interpreter !== undefined);
  if (typeof translated === 'string')
    return next({ words: ['bash', '-c', translated], parent: forwarded(process.parent) });
  if (translated !== undefined) return translated.length === 0 ? 0 : next({ words: translated });
  if (interpreter !== undefined)
    return next({ words: [...interpreter, first.includes('/') ? first : (path as string), ...args] });
  const wrapper = WRAPPERS.get(name);
  if (wrapper !== undefined) return next(unwrapped(process, wrapper));
  return SHELL.test(name) ? startShell(shell, launch) : startProgram(shell, launch, name);
}

function startShell(outer: Shell, launch: Launch): number {
  const { run, context } = outer;
  const [first = '', ...words] = launch.words;
  const fresh = { ...context, ignoresErrors: false, loops: 0, hidden: undefined, place: outer.place };
  const shell = new Shell(run, launch, fresh);
  const name = posix.basename(first);
  if (name !== 'sh') shell.dialect = name as Dialect;
  const rest = applyOptions(words, shell);
  const [operand, ...args] = rest[0] === '--' ? rest.slice(1) : rest;
  const isInline = shell.options.has('c');
  const isFile = !isInline && operand !== undefined;
  const text = isInline ? operand : context.input?.text;
  const path = posix.resolve(launch.cwd, operand ?? '');
  const script = isFile ? run.read(path) : text === undefined ? undefined : { file: '', text };
  if (script === undefined || isUnknown(script.text)) {
    // A shell without a script or input exits at once.
    if (operand !== undefined || text !== undefined)
      outer.report(
        `the script ${isFile ? shown(operand) : `of "${name}"`} cannot be read, so its commands are left out`,
      );
    return 0;
  }
  shell.name = (isInline ? args.shift() : operand) ?? first;
  shell.args = args;
  if (isFile) shell.context = { ...fresh, place: undefined };
  if (isFile && shell.dialect === 'bash') shell.set('BASH_SOURCE', operand);
  // Bash and BusyBox replace themselves with the last command after `-c`. Debian's dash does not, and neither does
  // BusyBox if a line break follows.
  const replaces = isInline && (shell.dialect === 'bash' || (shell.dialect === 'ash' && !script.text.endsWith('\n')));
  return run.interpreter.process(shell, () => run.interpreter.script(shell, script, replaces));
}

/** Records what these commands do to files, for later tests. */
function applyToFiles({ run }: Shell, name: string, { words, cwd }: Launch): void {
  const paths = words.slice(1).flatMap((word) => (word.startsWith('-') ? [] : posix.resolve(cwd, word)));
  const [source = '', target] = paths;
  const copied = (name === 'cp' || name === 'mv') && paths.length === 2 ? run.read(source) : undefined;
  if (copied !== undefined && target !== undefined && run.kindOf(target) !== 'folder')
    run.written.set(target, { text: copied.text, place: run.place });
  if (name !== 'mkdir' && name !== 'touch' && name !== 'rm') return;
  for (const path of paths) {
    if (name === 'rm') run.written.delete(path);
    run.changed.set(path, ({ mkdir: 'folder', touch: 'file', rm: 'missing' } as const)[name]);
  }
}

function startProgram(shell: Shell, launch: Launch, name: string): number {
  const { run, context } = shell;
  const { words } = launch;
  const known = run.host.outputOf?.(words, context.input?.text);
  const utility = known === undefined && !words.some(isUnknown) ? UTILITIES.get(name) : undefined;
  const result = utility?.(words.slice(1), shell);
  if (typeof result === 'number') return result;
  const code = lineOf(words.map(shown));
  shell.print(result ?? known ?? shell.unknown(code));
  if (result !== undefined) return 0;
  applyToFiles(shell, name, launch);
  if (name === 'pkill' || name === 'killall') run.kills++;
  const question = `${code} < ${context.input?.text.slice(0, 200)}`;
  if (run.host.matters?.(launch) ?? true) {
    run.spend(20);
    run.launches.push(launch);
    if (run.inverted.has(question)) run.failures.add(question);
  }
  return !context.isTested || shell.decide(question, `"${code}" succeeds`, true) ? 0 : 1;
}
