/**
 * Computes completion candidates for the scripts in args/completion-scripts.ts.
 *
 * A script calls `orrery --get-yargs-completions orrery run --se` with the words up to the cursor; the last word is
 * incomplete. The output has one candidate per line. An empty first line means that file names are valid too, which the
 * shell completes itself.
 */
import { basename } from 'node:path';
import { bundledList } from '../load/bundled-list.ts';
import { COMMANDS, commandIn, type Command } from './registry.ts';
import { optionsOf, type KnownOption } from '../args/known-options.ts';
import type { ListedParam, ListedScenario } from '../load/scenario-list.ts';

/** The first argument of a completion request. The scripts that yargs generates use the same one. */
export const COMPLETION_FLAG = '--get-yargs-completions';

const FILES = '';

/**
 * Returns the candidates. Returns none on any error, because a message would appear in the middle of the user's input.
 */
export async function completions(words: readonly string[]): Promise<readonly string[]> {
  try {
    const typed = /^orrery(\.js)?$/.test(basename(words[0] ?? '')) ? words.slice(1) : words;
    const current = typed.at(-1) ?? '';
    const candidates = await candidatesFor(typed.slice(0, -1), current);
    return [...new Set(candidates)].filter((word) => word === FILES || word.startsWith(current));
  } catch {
    return [];
  }
}

async function candidatesFor(before: readonly string[], current: string): Promise<readonly string[]> {
  const command = commandIn(before);
  const options = optionsOf(command);
  const [, name, given] = /^(--?[^=]+)=(.*)$/s.exec(current) ?? [];
  if (name !== undefined && given !== undefined) {
    const option = optionNamed(name, options);
    const values = option === undefined ? [] : await valuesOf(option, command, before, given);
    return values.map((value) => (value === FILES ? value : `${name}=${value}`));
  }
  const last = optionNamed(before.at(-1) ?? '', options);
  if (last !== undefined && !last.isFlag) return await valuesOf(last, command, before, current);
  if (current.startsWith('-')) {
    const preferred = optionWords(options, before);
    // Other names of an option are offered only if no preferred name matches.
    return preferred.some((word) => word.startsWith(current)) ? preferred : optionWords(options, before, longAliases);
  }
  if (command !== undefined) return await wordsAfter(command, options, before);
  return before.some((word) => !word.startsWith('-') && word !== 'help') ? [] : [...COMMANDS.map(nameOf), 'help'];
}

const nameOf = ({ name }: Command): string => name;

function optionNamed(word: string, options: readonly KnownOption[]): KnownOption | undefined {
  return options.find(({ name, aliases }) =>
    [name, ...aliases].some((one) => word === `${one.length === 1 ? '-' : '--'}${one}`),
  );
}

/** Returns the options that are repeatable or not yet given. */
function optionWords(
  options: readonly KnownOption[],
  before: readonly string[],
  namesOf = ({ name }: KnownOption): readonly string[] => [name],
): string[] {
  const given = new Set(before.map((word) => optionNamed(word.replace(/=.*/s, ''), options)));
  return options
    .filter((option) => option.isRepeatable || !given.has(option))
    .flatMap((option) => namesOf(option).map((name) => (option.isOn ? `--no-${name}` : `--${name}`)));
}

const longAliases = ({ aliases }: KnownOption): readonly string[] => aliases.filter((alias) => alias.length > 1);

async function wordsAfter(
  command: Command,
  options: readonly KnownOption[],
  before: readonly string[],
): Promise<readonly string[]> {
  const places = command.usage.split(' ').slice(1);
  const taken = before.filter((word, i) => {
    const previous = optionNamed(before[i - 1] ?? '', options);
    return !word.startsWith('-') && (previous === undefined || previous.isFlag);
  });
  // `taken` includes the command name.
  if (taken.length > places.length && !places.at(-1)?.includes('..')) return optionWords(options, before);
  if (command.name === 'maelstrom' && taken.length > 1) return optionWords(options, before);
  if (command.takes === 'scenarios') return [FILES, ...(await scenarioNames())];
  return command.name === 'completion' || command.name === 'maelstrom'
    ? (command.takes ?? [])
    : [FILES, ...(command.takes ?? [])];
}

/** Returns the known values of an option. Falls back to file names. */
async function valuesOf(
  { name, choices }: KnownOption,
  command: Command | undefined,
  before: readonly string[],
  current: string,
): Promise<readonly string[]> {
  const known = choices ?? command?.values?.[name];
  if (known !== undefined) return known;
  if (name === 'scenario') return [FILES, ...(await scenarioNames())];
  if (name === 'load') return (await paramsOf(before)).map((param) => param.name);
  if (name === 'param' || name === 'with' || name === 'grid') return paramWords(await paramsOf(before), current);
  return [FILES];
}

/** Completes `name=`, and then the values of boolean and choice parameters. */
function paramWords(params: readonly ListedParam[], current: string): string[] {
  const [, given] = /^([^=]*)=/.exec(current) ?? [];
  const param = params.find(({ name }) => name === given);
  if (param === undefined) return params.map(({ name }) => `${name}=`);
  const values = param.kind === 'flag' ? [true, false] : (param.choices ?? []);
  return values.map((value) => `${param.name}=${String(value)}`);
}

/** Returns the parameters of the first bundled scenario named in `words`. Completion never executes a user's file. */
async function paramsOf(words: readonly string[]): Promise<readonly ListedParam[]> {
  return (await bundledScenarios()).find(({ name }) => words.includes(name))?.params ?? [];
}

const bundledScenarios = async (): Promise<readonly ListedScenario[]> => (await bundledList()).flat();

const scenarioNames = async (): Promise<string[]> => (await bundledScenarios()).map(({ name }) => name).sort();
