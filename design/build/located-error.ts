/** Traces errors of the engine and the models back to the YAML source. */
import { ConfigError } from '../../sim/index.ts';
import type { Design } from '../core/design.ts';
import { displayPath } from '../language/field-address.ts';

/** Returns a copy of `error` whose field starts with the line and the path of the entry that caused it. */
export function locatedError(
  design: Design,
  path: string,
  { field: option, value, expected }: ConfigError,
): ConfigError {
  const line = design.places[path]?.line;
  const location = `${line === undefined ? '' : `line ${line}, `}${displayPath(design, path)}`;
  return new ConfigError(`${location}: ${option.replace(/^\./, '')}`, value, expected);
}
