/** The schema of release faults. */
import * as v from 'valibot';
import { s } from '../../base/time.ts';
import { duration, factor, nameOf, nodesOrAll, period, probability, rule, timed } from './fields.ts';

const badVersion = v.pipe(
  v.strictObject({
    kind: v.literal('bad-version'),
    ...timed,
    nodes: nodesOrAll,
    version: v.optional(nameOf('version')),
    stagger: v.optional(duration, 0),
    errors: v.optional(probability),
    factor: v.optional(factor),
    diesAfter: v.optional(period),
    down: v.optional(period, s(1)),
  }),
  rule(({ errors, factor: slower, diesAfter }) =>
    errors === undefined && slower === undefined && diesAfter === undefined
      ? { at: ['errors'], expected: 'at least one of errors, factor and diesAfter' }
      : undefined,
  ),
  rule((fault) =>
    fault.for !== undefined && fault.nodes !== '*' && fault.stagger * (fault.nodes.length - 1) >= fault.for
      ? { at: ['stagger'], expected: 'a duration short enough that the last node is affected before the fault ends' }
      : undefined,
  ),
);

export const releaseFaults = [badVersion] as const;
