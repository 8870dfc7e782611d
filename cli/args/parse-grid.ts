/** Parses `--grid name=v1,v2` and `--grid name=from..to:step`. */
import { isAccepted } from '../../sim/base/errors.ts';
import { byName, ConfigError, findParam, type Param, type ParamSpecs } from '../../sim/internal.ts';
import { expandRange } from './parse-range.ts';

/**
 * Returns the values by parameter name. The scenario's parameters, `specs`, decide whether a comma is part of a value.
 * @throws ConfigError if an argument is invalid.
 */
export function parseGridArguments(
  words: readonly string[],
  specs?: ParamSpecs,
): Readonly<Record<string, readonly unknown[]>> {
  const grid = byName<readonly unknown[]>();
  for (const word of words) {
    const at = word.indexOf('=');
    if (at < 1) throw new ConfigError('--grid', word, 'name=v1,v2,… or name=from..to:step');
    const name = word.slice(0, at);
    const text = word.slice(at + 1);
    if (Object.hasOwn(grid, name)) throw new ConfigError('--grid', word, `${name} only once`);
    const param = specs && findParam(specs, name, text, `grid.${name}`).param;
    const items = text.includes('|') ? text.split('|') : rejoined(splitAtCommas(text), param);
    const values = items.map((item) => item.trim());
    if (values.includes('')) throw new ConfigError('--grid', word, 'a value between each pair of commas');
    grid[name] = values.flatMap((value) => expandRange(value, word) ?? [value]);
  }
  return grid;
}

/** Commas inside brackets, braces and quotes do not separate values. */
function splitAtCommas(text: string): readonly string[] {
  const items = [''];
  let depth = 0;
  for (const [token] of text.matchAll(/"[^"]*"|[^]/g)) {
    if (token === '[' || token === '{') depth++;
    if (token === ']' || token === '}') depth--;
    if (token === ',' && depth <= 0) items.push('');
    else items[items.length - 1] += token;
  }
  return items;
}

/** Joins neighbours that are valid only together, as in `1, async`. A digit always starts a new value: `1,5ms` is not 1.5 ms. */
function rejoined(items: readonly string[], param: Param<unknown> | undefined): readonly string[] {
  const values: string[] = [];
  for (const item of items) {
    const joined = `${values.at(-1)},${item}`;
    const continues =
      param !== undefined &&
      values.length > 0 &&
      /^\s*\p{L}/u.test(item) &&
      !isValid(param, item) &&
      isValid(param, joined);
    if (continues) values[values.length - 1] = joined;
    else values.push(item);
  }
  return values;
}

function isValid(param: Param<unknown>, text: string): boolean {
  return isAccepted(() => param.parse(text.trim(), ''));
}
