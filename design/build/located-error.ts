/** Traces errors of the engine and the models back to the YAML source. */
import { ConfigError } from '../../sim/index.ts';
import type { Design } from '../core/design.ts';
import { displayPath } from '../language/field-address.ts';

/** Returns the path of an entry, after its line if the file has the entry. */
export function formatLocation(design: Design, path: string): string {
  const line = design.places[path]?.line;
  return `${line === undefined ? '' : `line ${line}, `}${displayPath(design, path)}`;
}

/** Returns a copy of `error` whose field starts with the line and the path of the entry that caused it. */
export function locatedError(
  design: Design,
  path: string,
  { field: option, value, expected }: ConfigError,
): ConfigError {
  return new ConfigError(`${formatLocation(design, path)}: ${option.replace(/^\./, '')}`, value, expected);
}
