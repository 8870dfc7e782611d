/**
 * Parses `--grid` ranges, with or without units: `1..5:1`, `50/s..90/s:10/s`, `500ms..2s:500ms`,
 * `exponential 5ms..20ms:5ms`.
 */
import { ConfigError } from '../../sim/index.ts';

const AMOUNT = String.raw`(-?\d+(?:\.\d+)?) ?([a-zµ%/]*)`;
const RANGE = new RegExp(String.raw`^((?:[a-z]+ )*)${AMOUNT}\.\.\1?${AMOUNT}(?::${AMOUNT})?$`);
const MAX_VALUES = 10_000;

/** Units that can be mixed in one range, each as a multiple of the smallest. */
const FAMILIES: readonly ReadonlyMap<string, number>[] = [
  new Map(Object.entries({ us: 1, µs: 1, ms: 1e3, s: 1e6, m: 6e7, min: 6e7, h: 3.6e9 })),
  new Map(Object.entries({ '/h': 1, '/m': 60, '/min': 60, '/s': 3600 })),
];

/**
 * Returns the values of a range in the unit of its start, or as numbers if it has no unit. Returns undefined if `text`
 * is not a range.
 * @throws ConfigError naming `word` if the range is invalid.
 */
export function expandRange(text: string, word: string): readonly (number | string)[] | undefined {
  const [, prefix, ...found] = RANGE.exec(text) ?? [];
  if (prefix === undefined) return undefined;
  if (found[4] === undefined) throw new ConfigError('--grid', word, 'a range with a step: from..to:step');
  const unit = [found[1], found[3], found[5]].find((one) => one !== '') ?? '';
  const [from, to, step] = [0, 2, 4].map((i) => {
    const own = found[i + 1] || unit;
    if (own === unit) return Number(found[i]);
    const family = FAMILIES.find((units) => units.has(own) && units.has(unit));
    if (family === undefined) throw new ConfigError('--grid', word, `compatible units, not ${unit} and ${own}`);
    return (Number(found[i]) * (family.get(own) as number)) / (family.get(unit) as number);
  }) as [number, number, number];
  if (!(step > 0 && from <= to))
    throw new ConfigError('--grid', word, 'from..to:step with from <= to and a step above 0');
  const count = Math.floor((to - from) / step + 1e-9) + 1;
  if (!(count <= MAX_VALUES)) throw new ConfigError('--grid', word, `at most ${MAX_VALUES} values`);
  // Decimal steps such as 0.1 are not exact as doubles, so the rounding error is removed.
  const amounts = Array.from({ length: count }, (_, i) => Number((from + i * step).toPrecision(12)));
  return prefix + unit === '' ? amounts : amounts.map((amount) => `${prefix}${amount}${unit}`);
}
