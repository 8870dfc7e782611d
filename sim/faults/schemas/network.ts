/** The schemas of network faults. */
import * as v from 'valibot';
import {
  bytesPerSecond,
  distribution,
  groups,
  linkEnd,
  lasting,
  named,
  node,
  nodeList,
  nodesOrAll,
  period,
  probability,
  rule,
  timed,
} from './fields.ts';

const partition = v.strictObject({ kind: v.literal('partition'), ...timed, groups });

const partitionOneWay = v.strictObject({
  kind: v.literal('partition-one-way'),
  ...timed,
  from: nodesOrAll,
  to: nodesOrAll,
});

const PAIR = 'a pair of two different nodes';

const partitionPartial = v.pipe(
  v.strictObject({
    kind: v.literal('partition-partial'),
    ...timed,
    pairs: v.pipe(
      v.array(v.strictTuple([node, node], PAIR), 'a list of pairs of nodes'),
      v.minLength(1, 'at least one pair of nodes'),
    ),
  }),
  rule((fault) => {
    const same = fault.pairs.findIndex(([a, b]) => a === b);
    return same < 0 ? undefined : { at: ['pairs', same], expected: PAIR };
  }),
);

const flapping = v.strictObject({ kind: v.literal('flapping'), ...timed, groups, up: period, down: period });

const isolate = v.strictObject({ kind: v.literal('isolate'), ...timed, node });

const clog = v.pipe(
  v.strictObject({
    kind: v.literal('clog'),
    ...timed,
    from: v.optional(nodesOrAll),
    to: v.optional(nodesOrAll),
    nodes: v.optional(nodeList),
  }),
  rule((fault) => {
    const ends = fault.from !== undefined || fault.to !== undefined;
    if (ends !== (fault.nodes !== undefined)) return undefined;
    return { at: ['nodes'], expected: 'either `nodes`, or `from` and `to` (one of them may be left out: any node)' };
  }),
);

const splitWrites = v.strictObject({
  kind: v.literal('split-writes'),
  ...timed,
  from: linkEnd,
  to: linkEnd,
  reset: v.optional(v.boolean('true or false')),
});

const connectionReset = v.strictObject({
  kind: v.literal('connection-reset'),
  ...named,
  from: linkEnd,
  to: linkEnd,
});

const connectionClose = v.strictObject({ ...connectionReset.entries, kind: v.literal('connection-close') });

const MESSAGE = 'a sender, a receiver and the number of a message on that link, such as ["n1", "n2", 7]';
const message = v.pipe(
  v.strictTuple([v.string(MESSAGE), v.string(MESSAGE), v.pipe(v.number(MESSAGE), v.safeInteger(MESSAGE))], MESSAGE),
  v.readonly(),
);
const messages = v.optional(
  v.pipe(v.array(message, 'a list of messages'), v.nonEmpty('at least one message'), v.readonly()),
);

const linkDelay = v.pipe(
  v.strictObject({
    kind: v.literal('link-delay'),
    ...timed,
    from: linkEnd,
    to: linkEnd,
    extra: v.optional(distribution),
    messages,
    factor: v.optional(
      v.pipe(
        v.number('a factor from 1 to 1000000'),
        v.check((x) => x >= 1 && x <= 1e6, 'a factor from 1 to 1000000'),
      ),
    ),
  }),
  rule((fault) =>
    fault.extra === undefined && fault.factor === undefined
      ? { at: ['extra'], expected: 'an extra delay, a factor, or both' }
      : undefined,
  ),
);

const jitter = v.strictObject({ kind: v.literal('jitter'), ...timed, from: linkEnd, to: linkEnd, extra: distribution });

const loss = v.strictObject({ kind: v.literal('loss'), ...timed, from: linkEnd, to: linkEnd, probability, messages });

const duplicate = v.strictObject({
  kind: v.literal('duplicate'),
  ...timed,
  from: linkEnd,
  to: linkEnd,
  probability,
  messages,
});

const reorder = v.strictObject({
  kind: v.literal('reorder'),
  ...timed,
  from: linkEnd,
  to: linkEnd,
  probability,
  window: lasting,
  messages,
});

const bandwidth = v.strictObject({
  kind: v.literal('bandwidth'),
  ...timed,
  from: linkEnd,
  to: linkEnd,
  bytesPerSecond,
});

const nodeBandwidth = v.strictObject({ kind: v.literal('node-bandwidth'), ...timed, node, bytesPerSecond });

export const networkFaults = [
  partition,
  partitionOneWay,
  partitionPartial,
  flapping,
  isolate,
  clog,
  connectionReset,
  connectionClose,
  linkDelay,
  jitter,
  loss,
  duplicate,
  reorder,
  bandwidth,
  nodeBandwidth,
  splitWrites,
] as const;
