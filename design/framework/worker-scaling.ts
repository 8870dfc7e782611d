/** The fields and the nodes by which workers scale: on a `scale` action, or with the depth of their queue. */
import { s } from '../../sim/index.ts';
import { queueAutoscaler } from '../../models/queue/queue-autoscaler.ts';
import { scalableWorker } from '../../models/queue/scalable-worker.ts';
import type { Design, Values } from '../core/design.ts';
import { field, isSet, valueOf, type Field } from '../core/field.ts';
import { MAX_DURATION, upTo, TICKS } from '../core/limits.ts';
import { record } from '../core/record-types.ts';
import { count, countFromZero, duration } from '../core/value-types.ts';
import { actionsOn, largestScale, NEW_SCALE, SCALE, type ActionHandler } from './actions.ts';
import { OFF } from './call-fields.ts';
import type { Companion, Component, Usage } from './component-type.ts';
import { controllerOf, initialInstances, withController } from './controller.ts';
import {
  AUTOSCALE,
  autoscaleOptions,
  autoscaleProblems,
  controllerInterval,
  SCALE_MAX,
  SCALING_RULES,
} from './lifecycle-fields.ts';
import { consumedBy } from './routes.ts';
import { asNode, defined, refOf, refsOf, type AnyNodeOptions, type Site } from './site.ts';
import { INSTANCES } from './standard-fields.ts';
import { pathTo, problemIf, type Inconsistency, type Validation } from './validation.ts';

const MIN = field(
  'min',
  countFromZero,
  'The minimum number of instances. With 0, none runs while the queue stays empty.',
  {
    default: '1',
    synonyms: ['min replicas'],
    limit: upTo(1_000),
  },
);
const QUEUE_DEPTH = field(
  'queue depth',
  count,
  "The target number of messages per instance, waiting or in progress, like KEDA's `queueLength`.",
  { default: '5', synonyms: ['queue length', 'backlog'] },
);
const AUTOSCALE_BY_QUEUE = field(
  AUTOSCALE.name,
  record([MIN, SCALE_MAX, QUEUE_DEPTH, ...SCALING_RULES]),
  'Scales the instances with the depth of their queue, like KEDA. `instances` is the number at the start, and is kept between `min` and `max`.',
  { absent: 'none', synonyms: ['autoscaling', 'keda'], keywords: OFF },
);
export const STARTUP_TIME = field(
  'startup time',
  duration,
  'The time until an instance that is added by scaling out takes its first job. It also applies after a release, where it is 1s unless it is set.',
  {
    default: '0',
    synonyms: ['start up time', 'boot time'],
    limit: MAX_DURATION,
  },
);

export const SCALING_FIELDS: readonly Field[] = [AUTOSCALE_BY_QUEUE, STARTUP_TIME];

const isAutoscaled = (workers: Component): boolean => isSet(workers, AUTOSCALE_BY_QUEUE);
export const isScaled = (workers: Component): boolean => isAutoscaled(workers) || actionsOn(workers, SCALE).length > 0;

/** Returns the values of workers with one node for each instance that they can have. */
export function withSpareWorkers(workers: Component): Values {
  const { min = 1, max } = autoscaleOptions(workers) ?? {};
  const initial = Math.min(max ?? Infinity, Math.max(min, initialInstances(workers)));
  const peak = Math.max(max ?? initial, largestScale(workers));
  return peak > initial || isAutoscaled(workers) ? withController(workers, initial, peak) : workers.values;
}

export function withScaling(node: AnyNodeOptions, workers: Component, site: Site, index: number): AnyNodeOptions {
  if (!isScaled(workers)) return node;
  const actor = site.use({ scalableWorker }).scalableWorker({
    worker: node.actor as never,
    running: index < initialInstances(workers),
    ...defined({ startUp: valueOf(workers, STARTUP_TIME) || undefined }),
  });
  return { ...node, actor: actor as never };
}

export const workerController: Companion = {
  isControlPlane: true,
  isPresent: isAutoscaled,
  build(workers, site) {
    const values = valueOf(workers, AUTOSCALE_BY_QUEUE) as Values;
    return asNode({
      actor: site.use({ queueAutoscaler }).queueAutoscaler({
        queue: refOf(site, consumedBy(workers) as string),
        workers: refsOf(site, workers.name),
        instances: initialInstances(workers),
        ...autoscaleOptions(workers),
        max: valueOf({ values }, SCALE_MAX),
        depth: valueOf({ values }, QUEUE_DEPTH),
      }),
    });
  },
};

export const scaleWorkers: ActionHandler = {
  type: SCALE,
  initialValue: (workers) => (isAutoscaled(workers) ? undefined : initialInstances(workers)),
  steps(action, workers, site) {
    const instances = valueOf(action, NEW_SCALE);
    const orders = isAutoscaled(workers)
      ? [{ target: refOf(site, controllerOf(workers)), message: 'scale', payload: { instances } }]
      : refsOf(site, workers.name).map((target, i) => ({
          target,
          message: 'setRunning',
          payload: { running: i < instances },
        }));
    return [{ label: `scale ${workers.name} to ${instances}`, orders }];
  },
};

export function scalingUsage(workers: Component, { run }: Design): readonly Usage[] {
  if (!isAutoscaled(workers)) return [];
  const amount = (run / controllerInterval(workers, s(1))) * valueOf(workers, INSTANCES);
  return [{ ...TICKS, path: pathTo(workers), amount }];
}

export const scalingProblems = (workers: Component, design: Validation): readonly Inconsistency[] => [
  ...autoscaleProblems(workers, design),
  ...problemIf(
    design.valuesOf(workers, AUTOSCALE).length > 0 &&
      consumedBy(workers) === undefined &&
      !design.isUnparsed(workers, workers.type.consumes as Field),
    pathTo(workers, AUTOSCALE),
    'workers scale with the depth of their queue; set `queue`',
  ),
];
