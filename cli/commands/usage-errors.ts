/** What is wrong with a command line: yargs' complaint, short and about what was typed. */
import { nearest } from '../../sim/base/nearest.ts';
import { COMMANDS, commandIn, type Command } from './registry.ts';
import { optionsOf } from '../args/known-options.ts';

interface Typed {
  readonly argv: readonly string[];
  readonly command: Command | undefined;
}

/** By the beginnings of what yargs says in English; `rest` is what follows. */
const COMPLAINTS: readonly (readonly [RegExp, (rest: string, typed: Typed) => string])[] = [
  [/^Unknown (?:argument|command)s?: /, (rest, typed) => unknownText(rest.split(', ')[0] ?? '', typed)],
  [/^Not enough arguments following: /, (name) => `${dashed(name)} needs a value`],
  [
    /^Missing required arguments?: /,
    (names, { command }) => `${command?.name} needs ${names.split(', ').map(dashed).join(' and ')}`,
  ],
  [
    /^Not enough non-option arguments: /,
    (_, { command }) => `${command?.name} needs ${command?.usage.replace(/^\S+ /, '').replaceAll('> <', '> and <')}`,
  ],
];

const dashed = (name: string): string => (name.length === 1 ? `-${name}` : `--${name}`);

export function usageText(message: string, argv: readonly string[]): string {
  const command = commandIn(argv);
  const choice = /^Invalid values:\s*Argument: (.*?), Given: (.*), Choices: (.*)/s.exec(message);
  if (choice !== null) {
    const [, name = '', given, choices = ''] = choice;
    return `${dashed(name)}: got ${given}, expected one of ${choices.split('\n')[0]?.replaceAll('"', '')}`;
  }
  const help = `(orrery ${command === undefined ? 'help' : `${command.name} --help`} says more)`;
  for (const [beginning, told] of COMPLAINTS) {
    const [found] = beginning.exec(message) ?? [];
    if (found !== undefined) return `${told(message.slice(found.length), { argv, command })} ${help}`;
  }
  return `${message.replace(/\s*\n\s*/g, ' ')} ${help}`;
}

/** An option, a command or a word that is not expected; with the one that was probably meant. */
function unknownText(name: string, { argv, command }: Typed): string {
  const isWord = argv.includes(name);
  if (isWord && command !== undefined) return `${JSON.stringify(name)} is one word too many: orrery ${command.usage}`;
  if (isWord) {
    const meant = nearest(name, ['help', ...COMMANDS.map((one) => one.name)]);
    return `there is no command ${JSON.stringify(name)}${meant === undefined ? '' : `. Did you mean ${meant}?`}`;
  }
  const names = optionsOf(command).flatMap((option) => [option.name, ...option.aliases, `no-${option.name}`]);
  const meant = name.length === 1 ? undefined : nearest(name, names);
  const hint = meant === undefined ? '' : `; did you mean --${meant}?`;
  return `${command === undefined ? 'orrery' : command.name} has no option ${dashed(name)}${hint}`;
}
