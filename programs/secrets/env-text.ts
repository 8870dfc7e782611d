/** Recognises env files, reads and edits their text, and finds their secrets. */
import { parseEnvFile } from '../../project/compose/env-file.ts';
import { ConfigError } from '../../sim/index.ts';
import { isSecret, secretsOf, URL_START, type Secret } from '../../sim/secrets/values.ts';

const EXAMPLE = /[._-](?:example|sample|template|dist|defaults?)(?=[._-]|$)|^(?:example|sample|template)(?=\.env)/i;
/** A character of Unicode's private use area, which stands for `$` while a file is parsed without interpolation. */
const DOLLAR = '\ue024';

export const isEnvFile = (name: string): boolean =>
  /(?:^|\.)env(?:[._-]|$)/.test(name) && !/\.(?:[cm]?[jt]s|md|go|sh|json)$/.test(name);

/** Returns the name of the file of which this one is an example, such as `.env` for `env.sample`. */
export const originalOf = (name: string): string | undefined =>
  EXAMPLE.test(name) ? name.replace(EXAMPLE, '').replace(/^env(?:-.*)?$/, '.env') : undefined;

/** Whether the first line that is not a comment sets an upper-case variable. Padded Base64 is not an assignment. */
export const startsLikeEnvFile = (text: string): boolean =>
  /^(?:export +)?[A-Z][A-Z\d_]* *=(?!=)/.test(/^[ \t]*([^\s#].*)/m.exec(text)?.[1] ?? '') && !/^\w+=\s*$/.test(text);

const parsed = (text: string, isRaw = false): ReadonlyMap<string, string> =>
  parseEnvFile(text, () => undefined, 'env file', { isRaw });

/** Returns the variables of an env file. Other loaders accept a `$` that Compose rejects, and then keep it. */
export function variablesIn(text: string): ReadonlyMap<string, string> {
  try {
    return parsed(text);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return literalVariablesIn(text);
  }
}

/** Returns everything after each `=`, as `format: raw` and the simplest loaders do. */
const rawVariablesIn = (text: string): ReadonlyMap<string, string> => parsed(text, true);

/** Returns the variables without interpolation, as Node and dotenv give them to a program. */
export const literalVariablesIn = (text: string): ReadonlyMap<string, string> =>
  new Map([...parsed(text.replaceAll('$', DOLLAR))].map(([name, value]) => [name, value.replaceAll(DOLLAR, '$')]));

/** Returns an env file in which the lines of some variables are replaced. All other lines stay as they are. */
export function withChanges(text: string, changes: Readonly<Record<string, string>>): string {
  return text.replaceAll(/^([ \t]*(?:export[ \t]+)?)([\w.-]+)[ \t]*[=:].*/gm, (line, start: string, name: string) => {
    if (!Object.hasOwn(changes, name)) return line;
    const value = changes[name] as string;
    const quote = /^[\w@:/.+=-]*$/.test(value) ? '' : '"';
    return `${start}${name}=${quote}${value}${quote}`;
  });
}

/** Returns the secrets of an env file. Any other file, such as one of Compose's `secrets`, is a single secret. */
export function secretsIn(file: string, text: string): readonly Secret[] {
  const expanded = variablesIn(text);
  const isAssignments = isEnvFile(file) || startsLikeEnvFile(text) || /^[\w.-]+ *=.*\n+[\w.-]+ *=/m.test(text);
  if (!isAssignments) return secretsOf(file, text.trim(), isSecret('secret', text.trim()) && !URL_START.test(text));
  // Loaders disagree about `$`, about comments and about a missing quote. The quotes around a value hide nothing.
  const literal = literalVariablesIn(text);
  const raw = [...rawVariablesIn(text)].filter(([name, value]) => literal.has(name) !== /^["']/.test(value));
  const others = (reading: string, variables: Iterable<readonly [string, string]>): readonly Secret[] =>
    [...variables]
      .filter(([name, value]) => expanded.get(name) !== value)
      .flatMap(([name, value]) => secretsOf(name, value))
      .map((one) => ({ ...one, part: `${reading} ${one.part ?? 'value'}` }));
  return [
    ...[...expanded].flatMap(([name, value]) => secretsOf(name, value)),
    ...others('literal', literal),
    ...others('raw', raw),
  ];
}
