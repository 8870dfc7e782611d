/** Options for which yargs has a value that nobody typed. */
import { ConfigError } from '../../sim/base/errors.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { checkOptionLimit } from './option-limits.ts';

/** For yargs' `check`: it makes NaN of what is no number, and `false` of `--no-seed`. Throws ConfigError or Exit. */
export function refuseMisread(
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
    if (value === false && !flags.includes(name)) throw new Exit(ExitCode.usage, `there is no option --no-${name}`);
  }
  return true;
}

/** The word that was given to an option: after it, or after its `=`. */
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

/** What yargs, against its types, hands to a check. */
interface YargsOptions {
  readonly key: Readonly<Record<string, unknown>>;
  readonly number: readonly string[];
  readonly boolean: readonly string[];
  readonly alias: Readonly<Record<string, readonly string[]>>;
}
