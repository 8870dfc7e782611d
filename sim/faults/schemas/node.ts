/** The schemas of node faults. */
import * as v from 'valibot';
import { distribution, factor, node, period, rule, timed, named } from './fields.ts';

const crash = v.pipe(
  v.strictObject({
    kind: v.literal('crash'),
    ...timed,
    node,
    restart: v.optional(v.boolean('true or false')),
  }),
  rule((fault) =>
    fault.restart === true && fault.for === undefined
      ? { at: ['restart'], expected: 'a fault with `for`: that is when the node restarts' }
      : undefined,
  ),
);

const restart = v.strictObject({ kind: v.literal('restart'), ...named, node });

const wipe = v.strictObject({ kind: v.literal('wipe'), ...timed, node });

const crashLoop = v.pipe(
  v.strictObject({ kind: v.literal('crash-loop'), ...timed, node, every: period, down: period }),
  rule((fault) =>
    fault.down >= fault.every
      ? { at: ['down'], expected: '`down` shorter than `every`, so that the node can restart between crashes' }
      : undefined,
  ),
);

const pause = v.strictObject({ kind: v.literal('pause'), ...timed, node });

const stall = v.strictObject({ kind: v.literal('stall'), ...timed, node });

const slow = v.pipe(
  v.strictObject({
    kind: v.literal('slow'),
    ...timed,
    node,
    factor: v.optional(factor),
    delay: v.optional(distribution),
  }),
  rule((fault) =>
    fault.factor === undefined && fault.delay === undefined
      ? { at: ['factor'], expected: 'a factor, a delay, or both' }
      : undefined,
  ),
);

const destroy = v.strictObject({ kind: v.literal('destroy'), ...named, node });

export const nodeFaults = [crash, restart, wipe, crashLoop, pause, stall, slow, destroy] as const;
