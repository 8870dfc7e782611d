/** Reduces a container's command, with its entry scripts and wrappers, to the commands that it runs in order. */
import { posix } from 'node:path';
import type { Files } from '../design/import/base/sources.ts';
import { lineOf } from '../programs/node/project/launchers.ts';
import { commandsOf, wordsOf } from '../programs/node/project/shell.ts';
import type { Image } from './image.ts';
import type { Env } from './model.ts';

export interface Step {
  readonly words: readonly string[];
  /** The working directory in the container. */
  readonly cwd: string;
  readonly env: Env;
  /** Whether it is in a loop or a conditional, which only a real shell can evaluate. */
  readonly isConditional: boolean;
  /** Whether it is followed by `&`, so that the next step does not wait for it. */
  readonly isBackground?: boolean;
  /** Its standard input, if that is known: an expanded here-document or here-string, or what `echo` pipes to it. */
  readonly input?: string;
}

type Shell = Omit<Step, 'words'>;

/** Returns what a command would print, if that is known. */
type OutputOf = (words: readonly string[]) => string | undefined;

const WRAPPER = /^(?:exec|tini|dumb-init|docker-entrypoint\.sh|env|cross-env|gosu|su-exec)$/;
const WAITER = /^(?:wait(?:[-_][\w-]+)?(?:\.sh)?|dockerize)$/;
const NO_EFFECT =
  /^(?:echo|printf|set|sleep|true|:|exit|trap|shift|nc|pg_isready|test|\[\[?|chmod|chown|ls|pwd|return|break|continue|\})$/;
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s;
const SUBSTITUTION = /^(?:(?:export|local|readonly) +)?(\w+)=(?:"\$\((.*?)(?:\)")?|\$\((.*?)\)?)$/s;
const FUNCTION = /^[ \t]*(?:function +([\w-]+)(?: *\(\))?|([\w-]+) *\(\))\s*\{/gm;
const KEYWORD = /^(?:if|while|until|for|case|then|do|else|elif|!|\{)$/;
const MAX_DEPTH = 8;
const MAX_STEPS = 5_000;

/** Returns the commands of a script. Here-documents are dropped, arrays become lists of words, and subshells are inlined. */
function linesOf(text: string): readonly string[] {
  const script = text
    .replaceAll('\r\n', '\n')
    .replaceAll(/<<-? ?["']?(\w+)["']?(.*)\n[^]*?^\s*\1$/gm, '$2')
    .replaceAll(/^[ \t]*(?:\w+ (?:-a )?)?(\w+)=\(([^()]*)\)/gm, (_, name: string, items: string) => {
      const words = commandsOf(items).flatMap((line) => wordsOf(line.text));
      return `${name}="${words.join(' ')}"`;
    })
    .replaceAll(/"?\$\{(\w+)\[[@*]\]\}"?/g, '$$$1')
    .replaceAll(FUNCTION, 'function $1$2\n{\n');
  return commandsOf(script).map(({ text: line, operator }) => {
    const bare = line.includes('$(') ? line : line.replaceAll(/^[(\s]+|\)(?= do\b|$)/g, '');
    return operator === '&' ? `${bare} &` : bare;
  });
}

const withArguments = (line: string, args: readonly string[]): string =>
  line
    .replaceAll(/"\$\{?[@*]\}?"|\$[@*]/g, () => lineOf(args))
    .replaceAll(/\$([1-9])|\$\{([1-9])(?::?-[^}]*)?\}/g, (whole, bare?: string, braced?: string) => {
      const value = args[Number(bare ?? braced) - 1];
      return value !== undefined && /^[\w@%+=:,./-]+$/.test(value) ? value : whole;
    });

/** Returns the index of the line that closes the block which the line at `start` opens. */
function endOf(lines: readonly string[], start: number, opening: RegExp, closing: RegExp): number {
  for (let [i, nesting] = [start, 0]; i < lines.length; i++) {
    if (opening.test(lines[i] ?? '')) nesting++;
    if (closing.test(lines[i] ?? '') && --nesting === 0) return i;
  }
  return lines.length;
}

const LOOP = [/^(?:(?:do|then|else) +)?(?:for|while|until) /, /^done\b/] as const;
const GROUP = [/^\{/, /^\}/] as const;

const CONDITIONAL = [/^(?:(?:do|then|else) +)?if /, /^fi\b/] as const;

/** Evaluates a test of strings, unless it depends on a command or on a variable that the script assigns. */
function outcomeOf(
  [tool = '', ...rest]: readonly string[],
  line: string,
  lines: readonly string[],
): boolean | undefined {
  const isAssigned = [...line.matchAll(/\$\{?(\w+)/g)].some(([, name]) =>
    lines.some((one) => one.includes(`${name}=`)),
  );
  if (!/^\[\[?$/.test(tool) || isAssigned || /`|\$\(/.test(line) || /[$*]/.test(rest.join(''))) return undefined;
  const [first, second = '', third] = rest;
  if (rest.length === 3 && (first === '-z' || first === '-n')) return (second === '') === (first === '-z');
  return rest.length === 4 && /^[!=]?=$/.test(second) ? (first === third) === (second !== '!=') : undefined;
}

/** Replaces the branches of the conditional at `start` by the one that runs. */
function withBranch(lines: readonly string[], start: number, isTrue: boolean): readonly string[] {
  const end = endOf(lines, start, ...CONDITIONAL);
  let other = start + 1;
  for (; other < end && !/^el(?:se|if)\b/.test(lines[other] ?? ''); other++)
    if (CONDITIONAL[0].test(lines[other] ?? '')) other = endOf(lines, other, ...CONDITIONAL);
  const [first = '', ...rest] = isTrue ? lines.slice(start + 1, other) : lines.slice(other, end);
  const branch = first.startsWith('elif') ? [first.slice('el'.length), ...rest, 'fi'] : [first, ...rest];
  return [...lines.slice(0, start + 1), ...branch, ...lines.slice(end + 1)];
}

/** Returns the shell script that is equivalent to a tool which runs other commands. */
function scriptOfRunner(name: string, args: readonly string[]): string | undefined {
  if (name === 'tsc-watch' || name === 'tsup') return args.find((_, i) => args[i - 1] === '--onSuccess');
  if (name === 'concurrently')
    return args
      .map((word) => word.replace(/^(npm|yarn|pnpm):/, '$1 run '))
      .filter((word) => / |^nodemon$/.test(word))
      .join(' & ');
  if (!/^(?:npm-run-all|run-[sp])$/.test(name)) return undefined;
  const isParallel = [name, ...args].some((word) => /^(?:run-p|-p|--parallel)$/.test(word));
  return args.flatMap((word) => (word.startsWith('-') ? [] : `npm run ${word}`)).join(isParallel ? ' & ' : '\n');
}

export class StepReader {
  private readonly image: Image;
  private readonly files: Files;
  private readonly outputOf: OutputOf | undefined;
  private readonly functions = new Map<string, readonly string[]>();
  private count = 0;

  /** With `outputOf`, the commands in `NAME=$(…)` are steps too. */
  constructor(image: Image, files: Files, outputOf?: OutputOf) {
    this.outputOf = outputOf;
    this.image = image;
    this.files = files;
  }

  /** Returns the steps of the container's own command. */
  all(words = this.image.words): readonly Step[] {
    return this.ofWords(words, { cwd: this.image.workdir, env: this.image.env, isConditional: false }, 0);
  }

  ofScript(text: string, start: Shell, args: readonly string[] = [], depth = 0): readonly Step[] {
    return this.ofLines(linesOf(text), start, args, depth);
  }

  private ofLines(all: readonly string[], start: Shell, args: readonly string[], depth: number): readonly Step[] {
    const steps: Step[] = [];
    let [lines, shell, nesting] = [all, start, 0];
    for (let i = 0; i < lines.length && ++this.count <= MAX_STEPS; i++) {
      const line = withArguments(lines[i] ?? '', args);
      const words = wordsOf(line, shell.env);
      const isBackground = (words.at(-1) === '&' && words.pop() !== undefined) || start.isBackground === true;
      const keywords = words.splice(
        0,
        [...words, ''].findIndex((word) => !KEYWORD.test(word)),
      );
      const [name = '', operand = '.', ...values] = words;
      const [, variable, ...inner] = SUBSTITUTION.exec(line.replace(/^(?:do|then|else) +/, '')) ?? [];
      if (keywords.at(-1) === 'for' && operand === 'in') {
        const body = lines.slice(i + 1, (i = endOf(lines, i, ...LOOP)));
        for (const value of values) {
          const env = { ...shell.env, [name]: value };
          steps.push(...this.ofLines(body, { ...shell, env, isConditional: true }, args, depth));
        }
        continue;
      }
      const isTrue =
        keywords.at(-1) === 'if' && /^then\b/.test(lines[i + 1] ?? '') ? outcomeOf(words, line, lines) : undefined;
      if (isTrue !== undefined) {
        lines = withBranch(lines, i, isTrue);
        continue;
      }
      nesting += keywords.filter((word) => /^(?:if|while|until|for|case)$/.test(word)).length;
      const current = { ...shell, isBackground, isConditional: start.isConditional || nesting > 0 };
      if (name === 'function') this.functions.set(operand, lines.slice(i + 2, (i = endOf(lines, i + 1, ...GROUP))));
      else if (/^(?:fi|done|esac)$/.test(name)) nesting--;
      else if (name === 'cd') shell = { ...shell, cwd: posix.resolve(shell.cwd, operand) };
      else if (variable !== undefined) {
        const found =
          this.outputOf === undefined ? [] : this.ofWords(wordsOf(inner.join(''), shell.env), current, depth);
        const output = found[0] && this.outputOf?.(found[0].words);
        steps.push(...found);
        if (output !== undefined) shell = { ...shell, env: { ...shell.env, [variable]: output } };
      } else if (/^(?:export|local|readonly|declare)$/.test(name) || words.every((word) => ASSIGNMENT.test(word)))
        shell = nesting > 0 ? shell : { ...shell, env: withAssignments(shell.env, words) };
      else steps.push(...this.ofWords(words, current, depth));
    }
    return steps;
  }

  private ofWords(words: readonly string[], shell: Shell, depth: number): readonly Step[] {
    const [first = '', ...args] = words;
    const name = posix.basename(first);
    const next = (rest: readonly string[], env = shell.env): readonly Step[] =>
      this.ofWords(rest, { ...shell, env }, depth + 1);
    if (first === '' || NO_EFFECT.test(name) || ++this.count > MAX_STEPS) return [];
    if (ASSIGNMENT.test(first))
      return this.ofWords(args, { ...shell, env: withAssignments(shell.env, [first]) }, depth);
    if (depth > MAX_DEPTH) return [{ ...shell, words }];
    const body = this.functions.get(first);
    if (body !== undefined) return this.ofLines(body, shell, args, depth + 1);
    if (WAITER.test(name)) {
      const own = args.findIndex((word) =>
        /^(?:--|node|npm|npx|yarn|pnpm|sh|bash|go|air|make|\.?(?:\/[\w-]+)+)$/.test(word),
      );
      return own < 0 ? [] : next(args.slice(args[own] === '--' ? own + 1 : own));
    }
    if (/^(?:ba|a|da)?sh$/.test(name)) {
      const operands = args.filter((word) => !/^-\w+$|^pipefail$/.test(word));
      const isInline = args.some((word) => /^-\w*c\w*$/.test(word));
      return isInline ? this.ofScript(operands[0] ?? '', shell, operands.slice(2), depth + 1) : next(operands);
    }
    const inner = scriptOfRunner(name, args);
    if (inner !== undefined) return this.ofScript(inner, shell, [], depth + 1);
    const script = this.scriptAt(first, shell.cwd);
    if (script !== undefined) return this.ofScript(script, shell, args, depth + 1);
    if (WRAPPER.test(name)) {
      const rest = args.slice(/^(?:gosu|su-exec)$/.test(name) ? 1 : 0);
      return next(
        rest.slice(
          Math.max(
            0,
            rest.findIndex((word) => !word.startsWith('-')),
          ),
        ),
      );
    }
    const file = /^(?:pm2(?:-runtime|-dev|-docker)?|forever)$/.test(name)
      ? this.managedFile(args, shell.cwd)
      : undefined;
    return [{ ...shell, words: file === undefined ? words : ['node', file] }];
  }

  /** Returns the file that a process manager starts, if its arguments or its configuration name exactly one. */
  private managedFile(args: readonly string[], cwd: string): string | undefined {
    const file = args.find((word) => /\.(?:[cm]?[jt]s|json|ya?ml)$/.test(word)) ?? '';
    if (!/\.config\.|\.(?:json|ya?ml)$/.test(file)) return file || undefined;
    const text = this.image
      .sourcesOf(posix.resolve(cwd, file))
      .map((path) => this.files.read(path))
      .find(Boolean);
    const scripts = [...(text ?? '').matchAll(/\bscript["']?\s*:\s*["']?([\w./-]+\.[cm]?[jt]s)\b/g)];
    return scripts.length === 1 ? scripts[0]?.[1] : undefined;
  }

  private scriptAt(word: string, cwd: string): string | undefined {
    const paths = [cwd, '/usr/local/bin', '/usr/bin'].map((folder) => posix.resolve(folder, word));
    const texts = paths.flatMap((path) => this.image.sourcesOf(path)).map((path) => this.files.read(path));
    return texts.find((text) => text !== undefined && (word.endsWith('.sh') || /^#!.*sh\b/.test(text)));
  }
}

const withAssignments = (env: Env, words: readonly string[]): Env => ({
  ...env,
  // A command substitution has no known value.
  ...Object.fromEntries(
    words
      .map((word) => ASSIGNMENT.exec(word)?.slice(1))
      .filter((pair) => pair && !/\$\(|`/.test(`${pair}`)) as string[][],
  ),
});
