/** The options of a command, as the parser itself has them. */
import yargs, { type Argv } from 'yargs';

export interface KnownOption {
  /** Without dashes. */
  readonly name: string;
  readonly aliases: readonly string[];
  readonly isFlag: boolean;
  /** A flag that is on unless `--no-<name>` is given. */
  readonly isOn: boolean;
  readonly isRepeatable: boolean;
  /** The only values that it takes; absent: any. */
  readonly choices?: readonly string[];
}

/** Options that every command has, beside `--help` and `--version`. */
export const commonOptions = <T>(parser: Argv<T>) =>
  parser.alias('help', 'h').option('color', {
    type: 'boolean',
    describe: 'colours, also where the output is no terminal; --no-color: none',
  });

/** Without a command: what can stand before one. */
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

/** yargs lays out a command's help before it runs it, to show after a failure, and we never do. */
export function withoutHelpAhead<T>(parser: Argv<T>): Argv<T> {
  (parser as unknown as Inside).getInternalMethods().getUsageInstance().cacheHelpMessage = () => undefined;
  return parser;
}

/** What yargs has, and its types leave out. */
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
