/** Defines how a register's history is shrunk to its core. See counterexample.ts. */
import type { Reduction } from './counterexample.ts';
import { decideRegister } from './register-decision.ts';
import { relaxedStep, withoutUnobserved } from './register-step.ts';
import type { RegisterStep } from './register-step.ts';
import type { UniqueConflict } from './unique-register.ts';

/** Creates the reduction for a register whose value numbers are all below `valueCount`. */
export const registerReduction = (valueCount: number): Reduction<RegisterStep, UniqueConflict> => ({
  decide: (steps, budget) => decideRegister(steps, valueCount, budget),
  relaxed: relaxedStep,
  trimmed: withoutUnobserved,
  rank: (step) => (step.kind === 'mismatch' ? 0 : step.kind === 'read' ? 1 : 2),
});
