/** The fields that describe a scenario to a reader. They do not affect runs, digests or repros. */
import { ConfigError } from '../base/errors.ts';

export const SCENARIO_NAME = /^[a-z0-9]+(-[a-z0-9]+)*$/;

/** The description that a scenario passes on to its results. A field is absent if the scenario does not set it. */
export interface Lesson {
  /** A short heading, such as `Retry storm`. */
  readonly title?: string;
  /** A few sentences that say what goes wrong and why, or why the design works. */
  readonly explanation?: string;
  /** The names of the scenarios that fix the failure of this one. */
  readonly fixedBy?: readonly string[];
  /** The names of the scenarios whose failure this one fixes. */
  readonly fixes?: readonly string[];
}

interface Labels extends Lesson {
  readonly tags?: readonly string[];
}

/** Returns the fields of the lesson that are set. The explanation applies only to a run with the scenario's own faults. */
export const lessonOf = (
  { title, explanation, fixedBy, fixes }: Lesson,
  hasOwnFaults = (): boolean => true,
): Lesson => ({
  ...(title !== undefined && { title }),
  ...(explanation !== undefined && hasOwnFaults() && { explanation }),
  ...(fixedBy !== undefined && { fixedBy: [...fixedBy] }),
  ...(fixes !== undefined && { fixes: [...fixes] }),
});

const isText = (value: unknown): value is string => typeof value === 'string' && value.trim() !== '';

const isOneLine = (value: unknown): value is string => isText(value) && !/[\n\r]/.test(value);

function checkLinks(names: unknown, own: string, field: string): void {
  if (names === undefined) return;
  if (!Array.isArray(names))
    throw new ConfigError(field, names, "a list of scenario names, such as ['retry-storm-budget']");
  for (const [i, name] of names.entries()) {
    if (typeof name !== 'string' || !SCENARIO_NAME.test(name))
      throw new ConfigError(`${field}[${i}]`, name, 'the kebab-case name of a scenario, such as split-brain');
    if (name === own) throw new ConfigError(`${field}[${i}]`, name, 'the name of another scenario');
  }
}

/** Validates the lesson and the tags, and returns the fields that are set. */
export function labelsFrom(spec: Labels & { readonly name: string }, where: string): Labels {
  const { title, explanation, tags } = spec;
  if (title !== undefined && !isOneLine(title))
    throw new ConfigError(`${where}: title`, title, "one line of text, such as 'Retry storm'");
  if (explanation !== undefined && !isText(explanation))
    throw new ConfigError(
      `${where}: explanation`,
      explanation,
      'a few sentences that say why the design fails or works',
    );
  checkLinks(spec.fixedBy, spec.name, `${where}: fixedBy`);
  checkLinks(spec.fixes, spec.name, `${where}: fixes`);
  if (tags !== undefined && !Array.isArray(tags))
    throw new ConfigError(`${where}: tags`, tags, "a list of strings, such as ['caching', 'TTL']");
  for (const [i, tag] of tags?.entries() ?? [])
    if (!isOneLine(tag)) throw new ConfigError(`${where}: tags[${i}]`, tag, "a word or phrase, such as 'caching'");
  return { ...lessonOf(spec), ...(tags !== undefined && { tags: [...tags] }) };
}
