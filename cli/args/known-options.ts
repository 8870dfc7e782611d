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
}

/** Adds the options that every command has, besides `--help` and `--version`. */
export const commonOptions = <T>(parser: Argv<T>) =>
  parser.alias('help', 'h').option('color', {
    type: 'boolean',
    describe: 'Force coloured output; --no-color disables it',
  });

/** Returns the options of a command, or the global options if none is given. */
export function optionsOf(command?: { readonly options: (parser: Argv) => unknown }): readonly KnownOption[] {
  const parser = commonOptions(yargs([]));
  command?.options(parser);
  const { key, alias, boolean: flags, array, choices, default: defaults } = (parser as unknown as Inside).getOptions();
  const positionals = (parser as unknown as Inside).getGroups()['Positionals:'] ?? [];
  const others = new Set([...positionals, ...Object.values(alias).flat()]);
  return Object.keys(key)
    .filter((name) => !others.has(name))
    .map((name) => ({
      name,
      aliases: alias[name] ?? [],
      isFlag: flags.includes(name),
      isOn: defaults[name] === true,
      isRepeatable: array.includes(name),
      ...(choices[name] === undefined ? {} : { choices: choices[name] }),
    }));
}

/**
 * Stops yargs from formatting a command's help before each run. yargs caches it to show after a failure, which orrery
 * never does.
 */
export function withoutHelpAhead<T>(parser: Argv<T>): Argv<T> {
  (parser as unknown as Inside).getInternalMethods().getUsageInstance().cacheHelpMessage = () => undefined;
  return parser;
}

/** The yargs internals that its type declarations omit. */
interface Inside {
  getInternalMethods(): { getUsageInstance(): { cacheHelpMessage(): void } };
  getGroups(): Readonly<Record<string, readonly string[]>>;
  getOptions(): {
    readonly key: Readonly<Record<string, unknown>>;
    readonly alias: Readonly<Record<string, readonly string[]>>;
    readonly boolean: readonly string[];
    readonly array: readonly string[];
    readonly choices: Readonly<Record<string, readonly string[]>>;
    readonly default: Readonly<Record<string, unknown>>;
  };
}
