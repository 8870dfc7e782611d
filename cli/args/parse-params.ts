/**
 * Parses `--param name=value` arguments.
 * @throws ConfigError if one is malformed or repeats a name.
 */
import { byName, ConfigError } from '../../sim/index.ts';
import { withoutSecrets } from '../../harness/load/secrets.ts';

export function parseParamArguments(words: readonly string[]): Readonly<Record<string, unknown>> {
  const params = byName<unknown>();
  for (const word of words) {
    const at = word.indexOf('=');
    if (at < 1) throw new ConfigError('--param', word, 'name=value');
    const name = word.slice(0, at);
    if (Object.hasOwn(params, name)) throw new ConfigError('--param', word, `${name} only once`);
    params[name] = word.slice(at + 1);
  }
  return Object.assign(params, withoutSecrets(params));
}
