/** The `server` component. */
import { s } from '../../sim/index.ts';
import { localSessions } from '../../models/applications/local-sessions.ts';
import { serviceController } from '../../models/deployment/service-controller.ts';
import { versionedServerNode, type InstanceProtocol } from '../../models/deployment/versioned-server.ts';
import type { Policy } from '../../models/resilience/policy.ts';
import { serverNode } from '../../models/server/server.ts';
import type { Design, Values } from '../core/design.ts';
import { givenValue, isSet, valueOf } from '../core/field.ts';
import { TICKS } from '../core/limits.ts';
import { term } from '../core/terms.ts';
import { actionsOn, largestScale, NEW_SCALE, SCALE, type ActionHandler } from '../framework/actions.ts';
import type { Component, ComponentType, Usage } from '../framework/component-type.ts';
import { controllerOf, initialInstances, isControlled, withController } from '../framework/controller.ts';
import {
  AUTOSCALE,
  autoscaleOptions,
  controllerInterval,
  DRAIN,
  ENDPOINT_DELAY,
  FIRST_RESTART,
  firstScalingDecision,
  GRACE_PERIOD,
  LIFECYCLE_FIELDS,
  lifecycleProblems,
  LIVENESS,
  probeHandling,
  probeSchedule,
  READINESS,
  RESTART_BACKOFF,
  STARTUP_TIME,
  WARM_UP_TIME,
} from '../framework/lifecycle-fields.ts';
import {
  endpointNames,
  hasLocalSessions,
  MEMORY_PER_REQUEST,
  memoryProblems,
  OVERLOAD_FIELDS,
  priorityUseOf,
  PROCESSING_FIELDS,
  serverOptions,
  SESSIONS,
  sheddingWarnings,
} from '../framework/server-fields.ts';
import { asNode, defined, refOf, refsOf, type AnyNodeOptions, type Site } from '../framework/site.ts';
import { CORES, INSTANCES } from '../framework/standard-fields.ts';
import { pathTo, problemIf } from '../framework/validation.ts';
import {
  FIRST_VERSION,
  hasSurgeLimits,
  releasedVersion,
  releaseOf,
  releaseProblems,
  releaseStartupTime,
  sparesForRelease,
  surgeLimits,
} from './release.ts';

const DEFAULT_STARTUP_TIME = s(1);
const MAX_BACKOFF = s(300);

const scale: ActionHandler = {
  type: SCALE,
  initialValue: (server) => (isSet(server, AUTOSCALE) ? undefined : initialInstances(server)),
  steps(action, component, site) {
    const instances = valueOf(action, NEW_SCALE);
    const order = { target: refOf(site, controllerOf(component)), message: 'scale', payload: { instances } };
    return [{ label: `scale ${component.name} to ${instances}`, orders: [order] }];
  },
};

export const SERVER: ComponentType = {
  ...term('server', { synonyms: ['service', 'app'] }),
  description:
    'An application server that spends CPU time on each request and makes its calls in order. It responds to a read with the response to its last call, so list the store last, or give the other calls `for: writes`. Autoscaling, `scale` actions, probes and rollouts with surge give it a controller.',
  fields: [INSTANCES, CORES, ...PROCESSING_FIELDS, SESSIONS, ...OVERLOAD_FIELDS, ...LIFECYCLE_FIELDS],
  calls: { routesToShards: true },
  probes: {},
  endpoints: endpointNames,
  priorityUse: priorityUseOf,
  schedule: firstScalingDecision,
  derive,
  actions: [scale],
  companions: { controller: { isControlPlane: true, isPresent: isControlled, build: buildController } },
  usage,
  validate: (component, design) => [
    ...releaseProblems(component, [SESSIONS], design),
    ...memoryProblems(component, design),
    ...sheddingWarnings(component, design),
    ...lifecycleProblems(component, design),
    ...problemIf(
      hasLocalSessions(component) &&
        isControlled(component) &&
        initialInstances(component) < valueOf(component, INSTANCES),
      pathTo(component, SESSIONS),
      'sessions in memory need a fixed number of instances; use `sessions: shared`, or do not scale',
    ),
  ],
  isUniform: (component, site) => !hasLifecycle(component, site),
  build(component, site, index) {
    const use = site.use({ localSessions, serverNode });
    const sessions = hasLocalSessions(component)
      ? [use.localSessions({ servers: refsOf(site, component.name) }) as Policy]
      : [];
    const node = hasLifecycle(component, site)
      ? buildInstance(component, site, index, sessions)
      : asNode(use.serverNode(serverOptions(component, site, sessions)));
    // A failed liveness probe or a lack of memory kills an instance, so it needs a supervisor that restarts it.
    if (!isControlled(component) && !isSet(component, MEMORY_PER_REQUEST)) return node;
    const first = valueOf(component, RESTART_BACKOFF);
    const immediate = valueOf(component, FIRST_RESTART) === 'immediate';
    return { ...node, supervisor: { immediate, first, max: Math.max(first, MAX_BACKOFF) } };
  },
};

/** Whether an instance can be starting, draining or replaced. Other servers get a simpler model. */
const hasLifecycle = (component: Component, site: Site): boolean =>
  isControlled(component) ||
  releaseOf(component, site.components.values()) !== undefined ||
  [STARTUP_TIME, WARM_UP_TIME].some((one) => isSet(component, one));

/** A server that changes its instances gets a controller, and one node for each instance that it can have at a time. */
function derive(component: Component, all: readonly Component[]): Values {
  const release = releaseOf(component, all);
  const needsController =
    [AUTOSCALE, READINESS, LIVENESS].some((one) => isSet(component, one)) ||
    actionsOn(component, SCALE).length > 0 ||
    (release !== undefined && hasSurgeLimits(release));
  if (!needsController) return component.values;
  const { min = 1, max = Infinity } = autoscaleOptions(component) ?? {};
  const initial = Math.min(max, Math.max(min, valueOf(component, INSTANCES)));
  const peak = Math.max(max === Infinity ? initial : max, largestScale(component));
  const spares = release === undefined ? 0 : sparesForRelease(release, peak, (valueOf(component, DRAIN) ?? 0) > 0);
  return withController(component, initial, peak + spares);
}

function usage(component: Component, { run }: Design): readonly Usage[] {
  if (!isControlled(component)) return [];
  const amount = (run / controllerInterval(component, s(1))) * valueOf(component, INSTANCES);
  return [{ ...TICKS, path: pathTo(component), amount }];
}

/** Builds an instance that can be started, stopped and given another version. */
function buildInstance(component: Component, site: Site, index: number, admission: readonly Policy[]): AnyNodeOptions {
  const release = releaseOf(component, site.components.values());
  const warmUp = valueOf(component, WARM_UP_TIME);
  // Watching for the end of the grace period costs time for each request.
  const canStop = release !== undefined || isSet(component, AUTOSCALE) || isSet(component, GRACE_PERIOD);
  return asNode(
    site.use({ versionedServerNode }).versionedServerNode({
      server: serverOptions(component, site, admission),
      versions: { [FIRST_VERSION]: {}, ...(release && { [release.name]: releasedVersion(release) }) },
      version: FIRST_VERSION,
      startUp: valueOf(component, STARTUP_TIME) ?? (release && releaseStartupTime(release)) ?? DEFAULT_STARTUP_TIME,
      ...defined({
        spare: index >= initialInstances(component) || undefined,
        drain: valueOf(component, DRAIN),
        grace: canStop ? valueOf(component, GRACE_PERIOD) : undefined,
        warmUp: warmUp && { ...warmUp, afterStartUp: true },
        readiness: probeHandling(valueOf(component, READINESS), component, site),
        liveness: probeHandling(valueOf(component, LIVENESS), component, site),
      }),
    }),
  );
}

function buildController(component: Component, site: Site): AnyNodeOptions {
  const release = releaseOf(component, site.components.values());
  return asNode({
    actor: site.use({ serviceController }).serviceController({
      servers: refsOf<InstanceProtocol>(site, component.name),
      instances: initialInstances(component),
      version: FIRST_VERSION,
      endpointDelay: valueOf(component, ENDPOINT_DELAY),
      ...(release && surgeLimits(release)),
      ...defined({
        drain: valueOf(component, DRAIN),
        grace: givenValue(component, GRACE_PERIOD),
        autoscale: autoscaleOptions(component),
        readiness: probeSchedule(valueOf(component, READINESS)),
        liveness: probeSchedule(valueOf(component, LIVENESS)),
        livenessDelay: probeHandling(valueOf(component, LIVENESS), component, site)?.initialDelay || undefined,
      }),
    }),
  });
}
