/** Runs the body of a YAML design, and reads its results. */
import { parseDesign } from '../../../design/index.ts';
import { runDesign } from '../../support/short-timers.ts';

const complete = (body) => `question: q\n${/^duration:/m.test(body) ? '' : 'duration: 8s'}${body}`;

export const simulate = (body, options = {}) => runDesign(complete(body), options);
export const statusOf = (body) => simulate(body).status;
export const errorsIn = (body) => parseDesign(complete(body), 'design').problems.map(({ path }) => path);

/** Adds up a counter of one node, or of all nodes of a component. */
export const total = ({ metrics }, owner, counter) =>
  metrics.counters
    .filter(({ scope, name }) => name === counter && (scope === owner || scope.startsWith(`${owner}.`)))
    .reduce((sum, { value }) => sum + value, 0);

export const BOTH_WAYS = ['violated', 'held'];
