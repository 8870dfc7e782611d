/**
 * In which way a check is violated. One check can be broken by different mistakes: an operation that took effect twice, and one that took none.
 * Minimising must not lead from the one to the other, and a search tells them apart.
 */
import { isCheckNamed } from '../check/core/check-id.ts';
import type { RunResult } from '../run/result.ts';

/** Kinds of witnesses that one mistake leaves behind, depending on who looks when. */
const ALIKE: readonly string[] = ['stale-read', 'new-old-inversion', 'unexplained', 'exhausted', 'order'];

/** '' when the check is not violated, or tells no ways apart. */
export function wayOf({ verdicts, nodes }: Pick<RunResult, 'verdicts' | 'nodes'>, property: string): string {
  const verdict = verdicts.find((one) => isCheckNamed(one, property));
  const witness = verdict?.witness;
  if (verdict === undefined || witness === undefined) return '';
  const kind = witness.facts?.['kind'];
  const told = typeof kind === 'string' && !ALIKE.includes(kind) ? kind : '';
  const by = witness.lost?.by?.kind ?? '';
  if (verdict.kind !== 'always' || told !== '') return [told, by].filter((part) => part !== '').join(' by ');
  return patternOf(witness.sentence, nodes);
}

/** The sentence without numbers, values and names: what is left says what is wrong, and not of whom. */
function patternOf(sentence: string, nodes: RunResult['nodes']): string {
  const names = new Set(nodes.map(({ id }) => id));
  return sentence
    .replaceAll(/"[^"]*"|“[^”]*”/g, '#')
    .replaceAll(/[\p{L}\p{N}_.-]+/gu, (word) => {
      const [bare] = /^.*[^.]/.exec(word) ?? [word];
      return names.has(bare) || /\d/.test(word) ? '#' : word;
    })
    .replaceAll(/#(\W+(and )?#)+/g, '#');
}
