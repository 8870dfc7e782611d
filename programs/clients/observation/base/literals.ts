/**
 * A comparison of strings cannot be observed. As a fuzzer's dictionary does, this offers the literals near a read as
 * values to try, such as those of `type !== 'in' && type !== 'out'`.
 */

const MAX_DISTANCE = 30;
const COMPARISON = /[!=]=|\.(?:includes|has|indexOf)\(|= *(?:new Set\()?\[/;
const LITERAL = /(?:[!=]=|[[,]|\bcase) *(['"])([\w-]{1,30})\1/g;
const TYPE_TEST = /typeof [^&|]*/g;

/** Returns the strings that the code around `line` compares the field with, the nearest first. */
export function literalsNear(text: string, line: number, field: string): string[] {
  const lines = text.split('\n');
  const following = lines.slice(line - 1, line + MAX_DISTANCE);
  const isAbout = (one: string): boolean => one.toLowerCase().includes(field.toLowerCase());
  const hasSwitch = following.some((one) => /\bswitch\b/.test(one) && isAbout(one));
  const clauses = [
    ...following.filter((one) => hasSwitch && /\bcase\b/.test(one)),
    // A list of the allowed values may be declared anywhere above.
    ...[...following, ...lines.slice(0, line - 1).filter((one) => one.includes('= ['))]
      .flatMap((one) => one.replace(TYPE_TEST, '').split(/&&|\|\||;|\) *(?=[\w{])/))
      .filter((one) => isAbout(one) && COMPARISON.test(one)),
  ];
  return [...new Set(clauses.flatMap((one) => [...one.matchAll(LITERAL)].map((match) => match[2] as string)))];
}
