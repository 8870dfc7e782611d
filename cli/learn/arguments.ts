/** Parsers for the values of `orrery learn` and `orrery predict`. Each throws ConfigError for an invalid value. */
import { byName, ConfigError } from '../../sim/index.ts';

const NUMBER = String.raw`(\d+(?:\.\d+)?|\.\d+)`;
const FACTORS = { min: 0.001, max: 1_000 };

/** Parses `2x`. A bare number is rejected, because it could be meant as a rate. */
export function parseFactor(option: string, word: string, shown = word): number {
  const factor = Number(new RegExp(`^${NUMBER} ?[x×]$`, 'i').exec(word.trim())?.[1]);
  if (factor >= FACTORS.min && factor <= FACTORS.max) return factor;
  const isRate = option === '--load' && word.includes('/');
  const advice = isRate ? `; to set a rate, use --param <clients>.rate=${word}` : '';
  throw new ConfigError(option, shown, `a factor from ${FACTORS.min}x to ${FACTORS.max}x, such as 2x${advice}`);
}

/** Parses `10%` or `0.1`. */
export function parseSampling(word: string): number {
  const [, amount, percent] = new RegExp(`^${NUMBER} ?(%?)$`).exec(word.trim()) ?? [];
  const share = Number(amount) / (percent === '%' ? 100 : 1);
  if (share > 0 && share <= 1) return share;
  throw new ConfigError('--sampling', word, 'a share above 0% and at most 100%, such as 10%');
}

function parsePairs(
  option: string,
  words: readonly string[],
  example: string,
  parse: (value: string, word: string) => number,
): Record<string, number> {
  const values = byName<number>();
  for (const word of words) {
    const at = word.lastIndexOf('=');
    if (at < 1) throw new ConfigError(option, word, `a name and a value, such as ${example}`);
    const name = word.slice(0, at);
    if (Object.hasOwn(values, name)) throw new ConfigError(option, word, `${name} only once`);
    values[name] = parse(word.slice(at + 1), word);
  }
  return values;
}

export const parseSlower = (words: readonly string[]): Record<string, number> =>
  parsePairs('--slower', words, 'db=3x', (value, word) => parseFactor('--slower', value, word));

export const parseLimits = (option: string, words: readonly string[]): Record<string, number> =>
  parsePairs(option, words, 'api=4', (value, word) => {
    if (/^[1-9]\d{0,3}$/.test(value)) return Number(value);
    throw new ConfigError(option, word, 'an integer from 1 to 9999 after the =, such as api=4');
  });
