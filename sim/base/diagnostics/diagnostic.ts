/**
 * Whatever Orrery notices beside the scenario's checks is a diagnostic, and its code makes it a violation, a gap or advice.
 * `run/judge.ts` turns the first two into verdicts, so only advice can stand beside a pass. A run throws the fourth kind, an error.
 */
import type { Micros } from '../time.ts';
import type { Warning } from './warning.ts';
import { OF_DESIGNS } from './of-designs.ts';
import { OF_NODES } from './of-nodes.ts';
import { OF_PROGRAMS } from './of-programs.ts';
import { OF_RUNS } from './of-runs.ts';
import { ADVICE, type DiagnosticRule, type DiagnosticRules } from './rule.ts';

export const DIAGNOSTIC_RULES = { ...OF_RUNS, ...OF_NODES, ...OF_PROGRAMS, ...OF_DESIGNS };

type Rules = typeof DIAGNOSTIC_RULES;
type CodesOf<Severity> = {
  [Code in keyof Rules]: Rules[Code]['severity'] extends Severity ? Code : never;
}[keyof Rules];

export type AdviceCode = CodesOf<'advice'>;
export type GapCode = CodesOf<'gap'>;
export type ViolationCode = CodesOf<'violation'>;

/** A code that the scenario's own `warnings` or `audits` have chosen is advice. */
export const ruleOf = (code: string): DiagnosticRule =>
  (Object.hasOwn(DIAGNOSTIC_RULES, code) && (DIAGNOSTIC_RULES as DiagnosticRules)[code]) || ADVICE;

/** Where a violation shows in its run. The steps of its report lead there. */
export interface Evidence {
  readonly at: Micros;
  readonly operations?: readonly number[];
  readonly nodes?: readonly string[];
}

export interface Diagnostic extends Warning {
  readonly evidence?: Evidence;
}

/** Creates a violation or a gap. `warning` creates advice. */
export const diagnostic = (
  code: ViolationCode | GapCode,
  subject: string,
  message: string,
  details: Pick<Diagnostic, 'cause' | 'evidence'> = {},
): Diagnostic => ({ code, subject, message, ...details });
