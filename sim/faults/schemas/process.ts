/** The schemas of process faults. */
import * as v from 'valibot';
import { s } from '../../base/time.ts';
import { duration, lasting, named, node, nodeList, timed } from './fields.ts';

/** Kubernetes' default of `terminationGracePeriodSeconds`. */
export const USUAL_GRACE: number = s(30);
const grace = v.optional(lasting, USUAL_GRACE);

const kill = v.strictObject({ kind: v.literal('kill'), ...timed, node });

const terminate = v.strictObject({ kind: v.literal('terminate'), ...timed, node, grace });

const rollingRestart = v.strictObject({
  kind: v.literal('rolling-restart'),
  ...named,
  nodes: nodeList,
  stagger: v.optional(duration, s(1)),
  grace,
});

const failover = v.strictObject({
  kind: v.literal('failover'),
  ...timed,
  node,
  mode: v.optional(v.picklist(['crash', 'terminate', 'pause'], '"crash", "terminate" or "pause"'), 'crash'),
});

export const processFaults = [kill, terminate, rollingRestart, failover] as const;
