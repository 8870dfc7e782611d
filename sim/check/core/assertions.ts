/** Collects the verdicts of the assertions inside programs. Their names are known only once they have run. */
import type { World } from '../../world/world.ts';
import type { Verdict } from './verdict.ts';

/** The key under which the actors of programs provide the log of assertions that they share. */
export const ASSERTIONS: unique symbol = Symbol.for('orrery.assertions');

export interface ReportsAssertions {
  readonly [ASSERTIONS]: { results(): AssertionResults };
}

export interface AssertionResults {
  readonly verdicts: readonly Verdict[];
  /** The `sometimes` assertions that were only false. One run need not meet them, so they have no verdict. */
  readonly unmet: readonly { readonly check: string; readonly id: string; readonly unmet: true }[];
}

export function assertionsIn({ nodes }: World): AssertionResults {
  const reporter = nodes.find(({ actor }) => ASSERTIONS in actor.spec)?.actor.spec as ReportsAssertions | undefined;
  return reporter?.[ASSERTIONS].results() ?? { verdicts: [], unmet: [] };
}

/** Whether a check's name is that of an assertion, which a run that does not reach it cannot know. */
export const isAssertionName = (name: string): boolean => /^(always|sometimes|unreachable): /.test(name);
