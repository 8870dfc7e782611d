/**
 * What can stand where the cursor is, for the scripts of completion-scripts.ts.
 *
 * Scripts ask with `orrery --get-yargs-completions orrery run --se`: the words up to the cursor, the last of them unfinished.
 * The answer is a word a line. An empty line first says that a file can stand there too; which ones there are, the shell knows.
 */
import { basename } from 'node:path';
import { bundledList } from '../load/bundled-list.ts';
import { COMMANDS, commandIn, type Command } from './registry.ts';
import { optionsOf, type KnownOption } from '../args/known-options.ts';
import type { ListedParam, ListedScenario } from '../load/scenario-list.ts';

/** The first word of a question; the name is that of yargs' own scripts, which ask the same way. */
export const ASKS_COMPLETION = '--get-yargs-completions';

const FILES = '';

/** Answers with nothing where anything goes wrong: an error would end up in the middle of what somebody types. */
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
  if (current.startsWith('-')) return optionWords(options, before);
  if (command !== undefined) return await wordsAfter(command, options, before);
  return before.some((word) => !word.startsWith('-') && word !== 'help') ? [] : [...COMMANDS.map(nameOf), 'help'];
}

const nameOf = ({ name }: Command): string => name;

const optionNamed = (word: string, options: readonly KnownOption[]): KnownOption | undefined =>
  options.find(({ name, aliases }) =>
    [name, ...aliases].some((one) => word === `${one.length === 1 ? '-' : '--'}${one}`),
  );

/** Those that can still be given. */
function optionWords(options: readonly KnownOption[], before: readonly string[]): string[] {
  const given = new Set(before.map((word) => optionNamed(word.replace(/=.*/s, ''), options)));
  return options
    .filter((option) => option.isRepeatable || !given.has(option))
    .map(({ name, isOn }) => (isOn ? `--no-${name}` : `--${name}`));
}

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
  // The command itself is one of those that are taken.
  if (taken.length > places.length && !places.at(-1)?.includes('..')) return optionWords(options, before);
  if (command.takes === 'scenarios') return [FILES, ...(await scenarioNames())];
  return command.name === 'completion' ? (command.takes ?? []) : [FILES, ...(command.takes ?? [])];
}

/** What an option can be given; where nothing is known of that, perhaps a file. */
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

/** `name=`, and after it the values of flags and choices. */
function paramWords(params: readonly ListedParam[], current: string): string[] {
  const [, given] = /^([^=]*)=/.exec(current) ?? [];
  const param = params.find(({ name }) => name === given);
  if (param === undefined) return params.map(({ name }) => `${name}=`);
  const values = param.kind === 'flag' ? [true, false] : (param.choices ?? []);
  return values.map((value) => `${param.name}=${String(value)}`);
}

/** Of the first bundled scenario among the words. A user's own file is not run only because a key was pressed. */
async function paramsOf(words: readonly string[]): Promise<readonly ListedParam[]> {
  return (await bundledScenarios()).find(({ name }) => words.includes(name))?.params ?? [];
}

const bundledScenarios = async (): Promise<readonly ListedScenario[]> => (await bundledList()).flat();

const scenarioNames = async (): Promise<string[]> => (await bundledScenarios()).map(({ name }) => name).sort();
