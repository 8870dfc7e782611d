/** Rewrites yargs' usage errors as short messages about what the user typed. */
import { nearest } from '../../sim/base/nearest.ts';
import { COMMANDS, commandIn, type Command } from './registry.ts';
import { optionsOf } from '../args/known-options.ts';

interface Typed {
  readonly argv: readonly string[];
  readonly command: Command | undefined;
}

/** Message builders, keyed by the prefix of yargs' English message. `rest` is the text after the prefix. */
const ERROR_REWRITES: readonly (readonly [RegExp, (rest: string, typed: Typed) => string])[] = [
  [/^Unknown (?:argument|command)s?: /, (rest, typed) => unknownText(rest.split(', ')[0] ?? '', typed)],
  [/^Not enough arguments following: /, (name) => `${dashed(name)} needs a value`],
  [
    /^Missing required arguments?: /,
    (names, { command }) =>
      `${command?.name} needs ${names
        .split(', ')
        .map((name) => withChoices(name, command))
        .join(' and ')}`,
  ],
  [
    /^Not enough non-option arguments: /,
    (_, { command }) => `${command?.name} needs ${command?.usage.match(/<.*?>/g)?.join(' and ')}`,
  ],
];

const dashed = (name: string): string => (name.length === 1 ? `-${name}` : `--${name}`);

function withChoices(name: string, command: Command | undefined): string {
  const choices = optionsOf(command).find((option) => option.name === name)?.choices;
  return choices === undefined ? dashed(name) : `${dashed(name)} ${choices.join('|')}`;
}

export function usageText(message: string, argv: readonly string[]): string {
  const command = commandIn(argv);
  const choice = /^Invalid values:\s*Argument: (.*?), Given: (.*), Choices: (.*)/s.exec(message);
  if (choice !== null) {
    const [, name = '', given, choices = ''] = choice;
    return `${dashed(name)}: got ${given}, expected one of ${choices.split('\n')[0]?.replaceAll('"', '')}`;
  }
  const help = `(see orrery ${command === undefined ? 'help' : `${command.name} --help`})`;
  for (const [beginning, reported] of ERROR_REWRITES) {
    const [found] = beginning.exec(message) ?? [];
    if (found !== undefined) return `${reported(message.slice(found.length), { argv, command })} ${help}`;
  }
  return `${message.replace(/\s*\n\s*/g, ' ')} ${help}`;
}

/** Describes an unknown option, command or extra argument, and suggests the nearest known name. */
function unknownText(name: string, { argv, command }: Typed): string {
  const isWord = argv.includes(name);
  if (isWord && command !== undefined)
    return `unexpected argument ${JSON.stringify(name)}. Usage: orrery ${command.usage}`;
  if (isWord) {
    // Almost any short word is two edits away from a name of two letters.
    const commands = COMMANDS.map((one) => one.name).filter((one) => one.length > 2 || name.startsWith(one));
    const meant = nearest(name, ['help', ...commands]);
    return `unknown command ${JSON.stringify(name)}${meant === undefined ? '' : `. Did you mean ${meant}?`}`;
  }
  const names = optionsOf(command).flatMap((option) => [option.name, ...option.aliases, `no-${option.name}`]);
  const meant = name.length === 1 ? undefined : nearest(name, names);
  const hint = meant === undefined ? '' : `; did you mean --${meant}?`;
  return `${command === undefined ? 'orrery' : command.name} has no option ${dashed(name)}${hint}`;
}
