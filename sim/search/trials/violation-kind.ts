/**
 * Classifies the way in which a check is violated. Different bugs can violate one check: an operation may take effect
 * twice, or not at all. Shrinking must not turn one into the other, and a search reports them separately.
 */
import { stableName } from '../../base/violation-names.ts';
import type { ViolationIdentity } from '../../base/violation-identity.ts';
import { isCheckNamed } from '../../check/core/check-id.ts';
import type { Verdict, Witness } from '../../check/core/verdict.ts';
import { aftermathOf } from '../../run/aftermath.ts';
import type { RunResult } from '../../run/result.ts';

/** Witness kinds that a single bug can produce, depending on which client reads when. */
const ALIKE: readonly string[] = ['stale-read', 'new-old-inversion', 'unexplained', 'exhausted', 'order'];

/** A longer message quotes data, such as a log, after its first colon or line. That part differs from run to run. */
const MAX_DESCRIPTION = 300;

/** The kind of an SLO violation after which the system stays down although all faults have healed. */
export const NOT_RECOVERED = 'not recovered';

/** A kind of violation, as fields and as the key by which a search compares failures. */
interface Classification {
  readonly violation: ViolationIdentity;
  /** Absent if the check is not violated or has no distinct kinds. */
  readonly way?: string;
}

/** Returns the kind of violation, or '' if the check is not violated or has no distinct kinds. */
export const violationKind = (result: RunResult, property: string): string =>
  classifyViolation(result, property).way ?? '';

export function classifyViolation(result: RunResult, property: string): Classification {
  const verdict = result.verdicts.find((one) => isCheckNamed(one, property));
  const isMissedSlo = verdict?.kind === 'slo' && verdict.status === 'violated';
  if (isMissedSlo && aftermathOf(result).status === 'not recovered')
    return { way: NOT_RECOVERED, violation: { code: 'not-recovered' } };
  const { facts, subject, lost, isFinalState } = verdict?.witness ?? {};
  const kind = facts?.['kind'];
  const reported = typeof kind === 'string' && !ALIKE.includes(kind) ? kind : '';
  const code = reported.toLowerCase().replaceAll(' ', '-') || 'unclassified';
  if (subject !== undefined) return { way: `${reported}: ${subject}`, violation: { code, subject } };
  // The sentence about a final state consists of the user's data, which differs from run to run.
  if (verdict?.kind === 'always' && verdict.witness !== undefined && reported === '' && !isFinalState)
    return classifyInvariant(verdict, verdict.witness, result.nodes);
  const lostBy = lost?.by?.kind;
  const way = [reported, lostBy].filter(Boolean).join(' by ');
  return { ...(way && { way }), violation: { code, ...(lostBy && { lostBy }) } };
}

/** A built-in invariant identifies its violation. A scenario's own predicate only returns a message. */
function classifyInvariant(verdict: Verdict, witness: Witness, nodes: RunResult['nodes']): Classification {
  const mask = (text: string): string => {
    const pattern = patternOf(text, nodes);
    return pattern.length > MAX_DESCRIPTION ? (pattern.split(/: |\n/, 1)[0] as string) : pattern;
  };
  if (witness.violation?.code === undefined) {
    const way = mask(witness.sentence);
    return { ...(way && { way }), violation: { code: 'custom', pattern: way } };
  }
  const scopes = violatedScopes(verdict);
  const { code, ...values } = { ...witness.violation, ...(scopes.length > 0 && { scope: scopes.join(': ') }) };
  const masked = Object.entries(values).map(([field, value]) => [field, mask(String(value))]);
  const distinguishing = masked.filter(([, value]) => value !== '#' && value !== '');
  const way = mask([...scopes, stableName(witness.violation)].join(': '));
  return { way, violation: { code, ...Object.fromEntries(distinguishing) } };
}

/** Returns the scopes from which the witness of an invariant comes, outermost first. */
function violatedScopes({ scopes }: Verdict): string[] {
  const violated = scopes?.find(({ status }) => status === 'violated');
  return violated === undefined ? [] : [violated.scope, ...violatedScopes(violated)];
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
