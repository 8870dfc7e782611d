/**
 * Classifies the way in which a check is violated. Different bugs can violate one check: an operation may take effect
 * twice, or not at all. Shrinking must not turn one into the other, and a search reports them separately.
 */
import { isCheckNamed } from '../../check/core/check-id.ts';
import { aftermathOf } from '../../run/aftermath.ts';
import type { RunResult } from '../../run/result.ts';

/** Witness kinds that a single bug can produce, depending on which client reads when. */
const ALIKE: readonly string[] = ['stale-read', 'new-old-inversion', 'unexplained', 'exhausted', 'order'];

/** A longer message quotes data, such as a log, after its first colon or line. That part differs from run to run. */
const MAX_DESCRIPTION = 300;

/** The kind of an SLO violation after which the system stays down although all faults have healed. */
export const NOT_RECOVERED = 'not recovered';

/** Returns the kind of violation, or '' if the check is not violated or has no distinct kinds. */
export function violationKind(result: RunResult, property: string): string {
  const { verdicts, nodes } = result;
  const verdict = verdicts.find((one) => isCheckNamed(one, property));
  const isMissedSlo = verdict?.kind === 'slo' && verdict.status === 'violated';
  if (isMissedSlo && aftermathOf(result).status === 'not recovered') return NOT_RECOVERED;
  const witness = verdict?.witness;
  if (verdict === undefined || witness === undefined) return '';
  const kind = witness.facts?.['kind'];
  const reported = typeof kind === 'string' && !ALIKE.includes(kind) ? kind : '';
  if (witness.subject !== undefined) return `${reported}: ${witness.subject}`;
  const by = witness.lost?.by?.kind ?? '';
  // The sentence about a final state consists of the user's data, which differs from run to run.
  if (verdict.kind !== 'always' || reported !== '' || witness.isFinalState)
    return [reported, by].filter((part) => part !== '').join(' by ');
  const pattern = patternOf(witness.sentence, nodes);
  return pattern.length > MAX_DESCRIPTION ? (pattern.split(/: |\n/, 1)[0] as string) : pattern;
}

/** Masks the numbers, values and node names in a sentence, leaving only the description of the problem. */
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
