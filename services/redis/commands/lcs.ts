/** LCS: the longest common subsequence of two strings, by dynamic programming. */
import type { Call } from '../core/call.ts';
import { TWO_KEYS, type Args, type CommandTable } from '../core/command.ts';
import { isString } from '../data/value.ts';
import { integer } from '../protocol/numbers.ts';
import { fail, failSyntax, fields, type Reply } from '../protocol/reply.ts';
import { Options } from './arguments.ts';

export const LCS_COMMANDS: CommandTable = { lcs: [-3, 'readonly', TWO_KEYS, lcs] };

/** Adjacent characters of the subsequence, which start at `a` in the first string and at `b` in the second. */
interface Match {
  a: number;
  b: number;
  length: number;
}

/** Returns the matches from last to first. */
function matchesOf(first: string, second: string): Match[] {
  const width = second.length + 1;
  const lengths = new Uint32Array((first.length + 1) * width);
  const at = (a: number, b: number): number => lengths[a * width + b] as number;
  for (let a = 1; a <= first.length; a++)
    for (let b = 1; b < width; b++)
      lengths[a * width + b] =
        first[a - 1] === second[b - 1] ? at(a - 1, b - 1) + 1 : Math.max(at(a - 1, b), at(a, b - 1));
  const matches: Match[] = [];
  for (let a = first.length, b = second.length; a > 0 && b > 0;) {
    const last = matches.at(-1);
    if (first[a - 1] !== second[b - 1]) {
      if (at(a - 1, b) > at(a, b - 1)) a--;
      else b--;
    } else if (last?.a === a && last.b === b) Object.assign(last, { a: --a, b: --b, length: last.length + 1 });
    else matches.push({ a: --a, b: --b, length: 1 });
  }
  return matches;
}

function lcs(call: Call, args: Args): Reply {
  const read = (key: string): string => {
    const value = call.value(key) ?? '';
    return isString(value) ? value.slice() : fail('ERR The specified keys must contain string values');
  };
  const first = read(args[0]);
  const second = read(args[1]);
  const options = new Options(args, 2);
  const flags = new Set<string>();
  let minLength = 0;
  while (options.remaining > 0) {
    if (options.accept('minmatchlen', 1)) minLength = integer(options.next());
    else flags.add(options.acceptAny(['idx', 'len', 'withmatchlen']) ?? failSyntax());
  }
  if (flags.has('idx') && flags.has('len')) fail('ERR If you want both the length and indexes, please just use IDX.');
  if (4 * (first.length + 1) * (second.length + 1) > call.server.config.number('proto-max-bulk-len'))
    fail('ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len');
  const matches = matchesOf(first, second);
  const text = matches.reduceRight((start, { a, length }) => start + first.slice(a, a + length), '');
  if (!flags.has('idx')) return flags.has('len') ? text.length : text;
  const describe = ({ a, b, length }: Match): Reply => [
    [a, a + length - 1],
    [b, b + length - 1],
    ...(flags.has('withmatchlen') ? [length] : []),
  ];
  return fields({ matches: matches.filter(({ length }) => length >= minLength).map(describe), len: text.length });
}
