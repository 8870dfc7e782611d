/** Rejects option values that yargs produces from invalid input. */
import { ConfigError } from '../../sim/base/errors.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { checkOptionLimit } from '../../harness/host/option-limits.ts';

/**
 * A yargs `check`. yargs parses a non-numeric value as NaN, and `--no-seed` as `false`.
 * @throws ConfigError or Exit in these cases.
 */
export function rejectMisparsedOptions(
  given: Readonly<Record<string, unknown>>,
  options: unknown,
  argv: readonly string[],
): true {
  const { key: names, number: numbers, boolean: flags, alias } = options as YargsOptions;
  for (const name of Object.keys(names)) {
    const value = given[name];
    if (numbers.includes(name) && Number.isNaN(value))
      throw new ConfigError(`--${name}`, typedFor([name, ...(alias[name] ?? [])], argv), 'a number');
    checkOptionLimit(name, value);
    if (value === false && !flags.includes(name)) throw new Exit(ExitCode.usage, `unknown option --no-${name}`);
  }
  return true;
}

/** Returns the text given for an option, either as the next argument or after `=`. */
function typedFor(names: readonly string[], argv: readonly string[]): string | undefined {
  for (const [i, word] of argv.entries()) {
    for (const name of names) {
      const option = name.length === 1 ? `-${name}` : `--${name}`;
      if (word === option) return argv[i + 1];
      if (word.startsWith(`${option}=`)) return word.slice(option.length + 1);
    }
  }
  return undefined;
}

/** The object that yargs passes to a check. Its type declarations describe something else. */
interface YargsOptions {
  readonly key: Readonly<Record<string, unknown>>;
  readonly number: readonly string[];
  readonly boolean: readonly string[];
  readonly alias: Readonly<Record<string, readonly string[]>>;
}
