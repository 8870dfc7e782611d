import { Coordinator } from '../../sim/search/coordinator.ts';
import { subjectOf } from '../../sim/search/results/tally.ts';

/** Returns the summary of a search before its first schedule. It takes the arguments of `subjectOf`. */
export const emptySummary = (...subject) =>
  new Coordinator({ nodes: [], count: 0, minimised: true }).summary(subjectOf(...subject));
