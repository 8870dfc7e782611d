/** Compares the verdicts and witnesses of the session models with brute force. */
import { checkGuarantee } from '../../sim/check/consistency/check-guarantee.ts';
import { checkCausal, checkSequential } from '../../sim/check/consistency/check-sessions.ts';
import type { ConsistencyResult } from '../../sim/check/consistency/consistency-witness.ts';
import type { Operation } from '../../sim/history/operation.ts';
import { bruteCausal, bruteGuarantees, brutePram, bruteSequential } from './session-oracle.ts';

const CAUSAL = ['causal', 'causal+', 'causal memory', 'pram'] as const;
const GUARANTEES = ['read your writes', 'monotonic reads', 'monotonic writes', 'writes follow reads'] as const;

/** Describes what is wrong with the results, or returns undefined if they are correct. Values must be unique. */
export function evaluateSessions(operations: readonly Operation[], withWitness: boolean): string | undefined {
  const evaluated: [
    string,
    ConsistencyResult,
    boolean | undefined,
    (part: readonly Operation[]) => boolean | undefined,
  ][] = [];
  evaluated.push(['sequential', checkSequential(operations), bruteSequential(operations), bruteSequential]);
  for (const model of CAUSAL) {
    const brute = (part: readonly Operation[]): boolean =>
      model === 'pram' ? brutePram(part) : bruteCausal(part, model);
    evaluated.push([model, checkCausal(operations, model), brute(operations), brute]);
  }
  const all = bruteGuarantees(operations);
  for (const guarantee of GUARANTEES) {
    const brute = (part: readonly Operation[]): boolean | undefined => bruteGuarantees(part)?.[guarantee];
    evaluated.push([guarantee, checkGuarantee(operations, guarantee), all?.[guarantee], brute]);
  }
  for (const [name, { status, message, witness }, expected, brute] of evaluated) {
    const wanted = expected === undefined ? 'undecided' : expected ? 'held' : 'violated';
    if (status !== wanted) return `${name}: ${status}, brute force says ${wanted}: ${message}`;
    if (!withWitness || witness === undefined) continue;
    const shown = new Set(witness.operations);
    // Removing a failed write leaves its value unwritten, so the subset without it is the stronger claim.
    const part = operations.filter((op) => shown.has(op.id));
    if (brute(part) !== false) return `${name}: the operations shown do not suffice: ${message}`;
  }
  return undefined;
}
