/** The schemas of process faults. */
import * as v from 'valibot';
import { s } from '../../base/time.ts';
import { duration, lasting, named, node, nodeList, timed } from './fields.ts';

/** The default is Kubernetes' `terminationGracePeriodSeconds`. */
const grace = v.optional(lasting, s(30));

const kill = v.strictObject({ kind: v.literal('kill'), ...timed, node });

const terminate = v.strictObject({ kind: v.literal('terminate'), ...timed, node, grace });

const rollingRestart = v.strictObject({
  kind: v.literal('rolling-restart'),
  ...named,
  nodes: nodeList,
  stagger: v.optional(duration, s(1)),
  grace,
});

export const processFaults = [kill, terminate, rollingRestart] as const;
