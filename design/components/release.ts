/** The `release` component, which deploys a new version to a server. */
import type { Micros } from '../../sim/index.ts';
import { controlledRollout } from '../../models/deployment/controlled-rollout.ts';
import { surgeOf } from '../../models/deployment/rolling-update.ts';
import { rollout } from '../../models/deployment/rollout.ts';
import type { ControllerProtocol } from '../../models/deployment/service-controller.ts';
import type { SurgeOptions } from '../../models/deployment/surge.ts';
import type { DeployProtocol, ServerVersion } from '../../models/deployment/versioned-server.ts';
import { field, isSet, valueOf, type Field } from '../core/field.ts';
import { upTo } from '../core/limits.ts';
import { either, mapped } from '../core/record-types.ts';
import { FOREVER, never, none } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { after, anyText, countFromZero, duration, factor, oneOf, percent } from '../core/value-types.ts';
import { ACTION_AT, actionsOn, ROLLBACK, type ActionHandler } from '../framework/actions.ts';
import { controllerOf, isControlled } from '../framework/controller.ts';
import { DRAIN, STARTUP_TIME as SERVER_STARTUP_TIME } from '../framework/lifecycle-fields.ts';
import { optionalServiceTimeField } from '../framework/standard-fields.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { asNode, componentsOfType, defined, refOf, refsOf, type Site } from '../framework/site.ts';
import { pathTo, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';

const TARGET = field('target', anyText, 'The server or the workers that get the new version.', {
  isRequired: true,
  key: 'of',
  refersTo: ['server', 'workers'],
});
const AT = field('at', duration, 'The time at which the rollout starts. It must be before the end of the run.', {
  isRequired: true,
  keywords: never(FOREVER),
});
const STRATEGY = field(
  'strategy',
  oneOf('rolling', 'canary', 'all at once'),
  'How instances are updated. `rolling` updates one at a time, or within the surge limits if the server has a controller. `canary` updates one first, and rolls back if more than 1% of its first 100 requests fail.',
  { default: 'rolling' },
);
const ROLLBACK_ON = field('rollback on', anyText, 'The monitor whose alert triggers a rollback.', {
  absent: 'none',
  key: 'heeds',
  refersTo: 'monitor',
});
const ERROR_RATE = field('error rate', percent, 'The percentage of requests that fail in the new version.', {
  default: '0%',
  key: 'errors',
});
const NEW_SERVICE_TIME = optionalServiceTimeField('The CPU time of one request in the new version.', 'unchanged');
const SLOWDOWN = field('slowdown', factor, 'The factor for the CPU time of every endpoint in the new version.', {
  absent: '1x',
});
const STARTUP_TIME = field('startup time', after, 'The time for which an updated instance serves no requests.', {
  absent: 'that of the server, or 1s',
  key: 'starts',
  keywords: { none: 0, never: FOREVER, '0': 0, '0s': 0 },
});

const surgeField = (name: string, description: string, synonym: string): Field<number | string | undefined> =>
  field(
    name,
    either<number | string>(
      countFromZero,
      mapped(percent, (share) => `${Number((share * 100).toFixed(4))}%`),
    ),
    description,
    {
      absent: '25% if the server has a controller',
      synonyms: [synonym],
      keywords: none(0),
      limit: upTo<number | string>(1_000, '', (value) => (typeof value === 'number' ? value : 0)),
    },
  );
const MAX_SURGE = surgeField(
  'max surge',
  'The number of extra instances during a rolling update, as in Kubernetes. It gives the server a controller.',
  'surge',
);
const MAX_UNAVAILABLE = surgeField(
  'max unavailable',
  'The number of instances that may be unavailable, as in Kubernetes. It gives the server a controller.',
  'unavailable',
);

/** The name of the version that runs before the release. */
export const FIRST_VERSION = 'first';

/** The operator raises the same alert as a monitor would. */
const rollback: ActionHandler = {
  type: ROLLBACK,
  validate: (action, release) =>
    valueOf(action, ACTION_AT) <= valueOf(release, AT) && valueOf(release, AT) !== FOREVER
      ? [{ field: ACTION_AT, message: `"${release.name}" has not started by then; use a later time` }]
      : [],
  steps: (_action, { name }, site) => [
    {
      label: `roll back ${name}`,
      orders: [{ target: refOf(site, name), message: 'alert', payload: { name: 'operator', isFiring: true } }],
    },
  ],
};

export const RELEASE: ComponentType = {
  ...term('release', { synonyms: ['rollout'] }),
  description:
    'Deploys a new version to the instances of a server or of workers during the run. That server cannot set `sessions`. Workers are replaced in place, each after its jobs have finished or its `grace period` has ended.',
  fields: [
    TARGET,
    AT,
    STRATEGY,
    ROLLBACK_ON,
    ERROR_RATE,
    NEW_SERVICE_TIME,
    SLOWDOWN,
    STARTUP_TIME,
    MAX_SURGE,
    MAX_UNAVAILABLE,
  ],
  notCallable: 'call the server that it deploys to',
  actions: [rollback],
  schedule(component) {
    const at = valueOf(component, AT);
    return at < FOREVER ? [{ field: AT, at, label: 'the release', isRequired: true }] : [];
  },
  validate: (component) => [
    ...problemIf(
      valueOf(component, STRATEGY) === 'all at once' && hasSurgeLimits(component),
      pathTo(component, STRATEGY),
      '`all at once` stops every instance first; remove `max surge` and `max unavailable`, or use `rolling`',
    ),
  ],
  build(component, site) {
    const use = site.use({ controlledRollout, rollout });
    const server = site.components.get(valueOf(component, TARGET)) as Component;
    const servers = refsOf<DeployProtocol>(site, valueOf(component, TARGET));
    const strategy = valueOf(component, STRATEGY);
    const canary = strategy === 'canary' ? { canary: {} } : {};
    const method =
      isControlled(server) && server.type.runsJobs !== true
        ? {
            strategy: use.controlledRollout({
              controller: refOf<ControllerProtocol>(site, controllerOf(server)),
              ...canary,
            }),
          }
        : {
            ...(strategy === 'all at once' ? { batchSize: servers.length } : {}),
            // A canary under light traffic takes long to collect its requests, and an instance may take long to drain and start.
            ...canary,
            ...(strategy === 'canary' || isSlowToReplace(server) ? { maxWait: site.duration } : {}),
          };
    return asNode({
      actor: use.rollout({
        servers,
        from: FIRST_VERSION,
        to: component.name,
        at: valueOf(component, AT),
        ...method,
        ...(isSet(component, ROLLBACK_ON) || actionsOn(component, ROLLBACK).length > 0 ? { bake: site.duration } : {}),
      }),
    });
  },
};

const isSlowToReplace = (server: Component): boolean =>
  server.type.runsJobs === true || isSet(server, DRAIN) || isSet(server, SERVER_STARTUP_TIME);

/** Returns the release that deploys to a server, if there is one. */
export const releaseOf = (server: Component, all: Iterable<Component>): Component | undefined =>
  [...all].find((one) => one.type === RELEASE && valueOf(one, TARGET) === server.name);

/** Returns the releases that roll back when a monitor raises an alert. */
export const releasesWatchedBy = ({ name }: Component, site: Site): readonly Component[] =>
  componentsOfType(site, RELEASE.name).filter((release) => valueOf(release, ROLLBACK_ON) === name);

/** Returns how the released version differs from the first. */
export const releasedVersion = (release: Component): ServerVersion => ({
  errorRate: valueOf(release, ERROR_RATE),
  ...defined({
    serviceTime: valueOf(release, NEW_SERVICE_TIME),
    slowdown: valueOf(release, SLOWDOWN),
    startUp: valueOf(release, STARTUP_TIME),
  }),
});

export const releaseStartupTime = (release: Component): Micros | undefined => valueOf(release, STARTUP_TIME);

export const hasSurgeLimits = (release: Component): boolean =>
  isSet(release, MAX_SURGE) || isSet(release, MAX_UNAVAILABLE);

export const surgeLimits = (release: Component): SurgeOptions =>
  valueOf(release, STRATEGY) === 'all at once'
    ? { surge: 0, unavailable: '100%' }
    : defined({ surge: valueOf(release, MAX_SURGE), unavailable: valueOf(release, MAX_UNAVAILABLE) });

/** Returns the number of extra nodes that a release needs. As in Kubernetes, draining instances do not count towards the surge. */
export function sparesForRelease(release: Component, instances: number, drains: boolean): number {
  const surge = Math.min(instances, surgeOf(surgeLimits(release).surge, instances, MAX_SURGE.name));
  return drains ? instances : Math.max(surge, Number(valueOf(release, STRATEGY) === 'canary'));
}

/** Workers are replaced in place, so their release has no surge limits. */
export function surgeProblems({ name }: Component, design: Validation): readonly Inconsistency[] {
  const releases = componentsOfType(design, RELEASE.name).filter((one) => design.valuesOf(one, TARGET).includes(name));
  return releases.flatMap((release) =>
    [MAX_SURGE, MAX_UNAVAILABLE].flatMap((one) =>
      problemIf(
        design.valuesOf(release, one).length > 0,
        pathTo(release, one),
        `the workers "${name}" are replaced in place; remove the field, and use \`strategy\``,
      ),
    ),
  );
}

/** Checks that a server is the target of at most one release, and that it then sets none of the `unsupported` fields. */
export function releaseProblems(
  server: Component,
  unsupported: readonly Field[],
  design: Validation,
): readonly Inconsistency[] {
  const { name } = server;
  const [release, second] = componentsOfType(design, RELEASE.name).filter((one) =>
    design.valuesOf(one, TARGET).includes(name),
  );
  if (release === undefined) return [];
  const conflict = `"${name}" is the target of the release "${release.name}"`;
  return [
    ...unsupported.flatMap((one) =>
      problemIf(
        design.valuesOf(server, one).length > 0,
        pathTo(server, one),
        `${conflict}, which does not support \`${one.name}\`; remove the field`,
      ),
    ),
    ...(second === undefined
      ? []
      : [{ path: pathTo(second, TARGET), message: `${conflict} already; use one release per component` }]),
  ];
}
