/** Distinguishes runs of programs and services from runs of models. */
import type { RunResult } from '../../sim/run/result.ts';

/** A custom actor may have the role `program` too, but programs and services also declare their versions in `uses`. */
export const hasPrograms = ({ nodes, uses }: RunResult): boolean =>
  uses !== undefined && nodes.some(({ role, service }) => role === 'program' || service !== undefined);
