/** A mutant is a correct design with one realistic bug in its source. */
import { ConfigError } from '../../sim/index.ts';

export interface Mutant {
  readonly name: string;
  /** A one-sentence description of the bug. */
  readonly bug: string;
  /** The file to change, relative to the package root. */
  readonly file: string;
  /** The original text. It must occur exactly once in the file. */
  readonly find: string;
  /** The replacement text. */
  readonly replace: string;
  /** The bundled scenario to search, with its non-default parameters and the fault profile. */
  readonly scenario: string;
  readonly params?: Readonly<Record<string, unknown>>;
  readonly profile: string;
  /** A seed that finds the mutant within the limit, if the default seed does not. */
  readonly seed?: string;
  /** The check that must be violated. */
  readonly property: string;
}

/**
 * Returns the file's text with the mutation applied.
 * @throws ConfigError if the mutant does not match the file.
 */
export function mutated(source: string, { name, file, find, replace }: Mutant): string {
  const field = `mutant ${name}: find`;
  const parts = source.split(find);
  if (parts.length !== 2)
    throw new ConfigError(field, find, `a text that ${file} has exactly once, not ${parts.length - 1} times`);
  if (replace === find) throw new ConfigError(`mutant ${name}: replace`, replace, 'something else than `find`');
  return parts.join(replace);
}
