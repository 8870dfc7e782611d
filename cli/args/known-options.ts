/** Reads the options of a command back from the yargs parser. */
import yargs, { type Argv } from 'yargs';

export interface KnownOption {
  /** The name, without dashes. */
  readonly name: string;
  readonly aliases: readonly string[];
  readonly isFlag: boolean;
  /** Whether it is a flag that is on unless `--no-<name>` is given. */
  readonly isOn: boolean;
  readonly isRepeatable: boolean;
  /** The allowed values, if they are restricted. */
  readonly choices?: readonly string[];
  readonly isRequired: boolean;
  /** The help text. */
  readonly description: string;
  readonly defaultValue: unknown;
  /** The help text for a default that is not a fixed value. */
  readonly defaultDescription: string | undefined;
}

/** Adds the options that every command has, besides `--help` and `--version`. */
export const commonOptions = <T>(parser: Argv<T>) =>
  parser.alias('help', 'h').option('color', {
    type: 'boolean',
    describe: 'Force coloured output; --no-color disables it',
  });

interface Declaring {
  readonly options: (parser: Argv) => unknown;
}

/** Returns the options of a command, or the global options if none is given. */
export const optionsOf = (command?: Declaring): readonly KnownOption[] => declared(command, false);

/** Returns the positional arguments of a command. */
export const positionalsOf = (command: Declaring): readonly KnownOption[] => declared(command, true);

/** Returns the names of a command's options by the heading that they have in its help. */
export function optionGroupsOf(command: Declaring): Readonly<Record<string, readonly string[]>> {
  const { 'Positionals:': _, ...groups } = parserOf(command).getGroups();
  return groups;
}

function parserOf(command: Declaring | undefined): Inside {
  const parser = commonOptions(yargs([]).locale('en'));
  command?.options(parser);
  return parser as unknown as Inside;
}

function declared(command: Declaring | undefined, isPositional: boolean): readonly KnownOption[] {
  const inside = parserOf(command);
  const { key, alias, boolean: flags, array, choices, default: defaults, defaultDescription } = inside.getOptions();
  const descriptions = inside.getInternalMethods().getUsageInstance().getDescriptions();
  const positionals = inside.getGroups()['Positionals:'] ?? [];
  const aliases = Object.values(alias).flat();
  return Object.keys(key)
    .filter((name) => !aliases.includes(name) && positionals.includes(name) === isPositional)
    .map((name) => ({
      name,
      aliases: alias[name] ?? [],
      isFlag: flags.includes(name),
      isOn: defaults[name] === true,
      isRepeatable: array.includes(name),
      ...(choices[name] === undefined ? {} : { choices: choices[name] }),
      isRequired: Object.hasOwn(inside.getDemandedOptions(), name),
      // yargs marks its own texts for translation.
      description: (descriptions[name] ?? '').replace('__yargsString__:', ''),
      defaultValue: defaults[name],
      defaultDescription: defaultDescription[name],
    }));
}

/**
 * Stops yargs from formatting a command's help before each run. yargs caches it to show after a failure, which orrery
 * never does.
 */
export function withoutHelpCache<T>(parser: Argv<T>): Argv<T> {
  (parser as unknown as Inside).getInternalMethods().getUsageInstance().cacheHelpMessage = () => undefined;
  return parser;
}

/** The yargs internals that its type declarations omit. */
interface Inside {
  getInternalMethods(): {
    getUsageInstance(): { cacheHelpMessage(): void; getDescriptions(): Readonly<Record<string, string>> };
  };
  getDemandedOptions(): Readonly<Record<string, unknown>>;
  getGroups(): Readonly<Record<string, readonly string[]>>;
  getOptions(): {
    readonly key: Readonly<Record<string, unknown>>;
    readonly alias: Readonly<Record<string, readonly string[]>>;
    readonly boolean: readonly string[];
    readonly array: readonly string[];
    readonly choices: Readonly<Record<string, readonly string[]>>;
    readonly default: Readonly<Record<string, unknown>>;
    readonly defaultDescription: Readonly<Record<string, string>>;
  };
}
