import { ConfigError, nearest } from '../../sim/internal.ts';

/**
 * Parses `--reporter name[=path]`.
 * @throws ConfigError if the name is unknown or the path is empty.
 */
export function parseReporter<N extends string>(word: string, names: readonly N[]): { name: N; path?: string } {
  const [given = '', ...rest] = word.split('=');
  const name = names.find((known) => known === given);
  if (name === undefined) {
    const meant = nearest(given, names);
    const hint = meant === undefined ? '' : `; did you mean ${meant}?`;
    throw new ConfigError('--reporter', given, `one of ${names.join(', ')}${hint}`);
  }
  const path = rest.join('=');
  if (rest.length > 0 && path === '') throw new ConfigError('--reporter', word, 'a path after the =');
  return path === '' ? { name } : { name, path };
}
