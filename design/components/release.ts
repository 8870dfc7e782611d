/** The `release` component, and the server that it deploys to. */
import { rollout } from '../../models/deployment/rollout.ts';
import { versionedServer, type DeployProtocol } from '../../models/deployment/versioned-server.ts';
import { field, isSet, valueOf, type Field } from '../core/field.ts';
import { FOREVER, never } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { after, anyText, duration, oneOf, percent } from '../core/value-types.ts';
import { downstreamCalls } from '../framework/calls.ts';
import { cpuOf, optionalServiceTimeField, SERVICE_TIME } from '../framework/standard-fields.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { asNode, componentsOfType, refsOf, type AnyNodeOptions, type Site } from '../framework/site.ts';
import { pathTo, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';

const TARGET = field('target', anyText, 'The server that gets the new version.', {
  isRequired: true,
  key: 'of',
  refersTo: 'server',
});
const AT = field('at', duration, 'The time at which the rollout starts.', {
  isRequired: true,
  keywords: never(FOREVER),
});
const STRATEGY = field(
  'strategy',
  oneOf('rolling', 'canary', 'all at once'),
  'How instances are updated. `rolling` updates one at a time. `canary` updates one first, and rolls back if more than 1% of its first 100 requests fail.',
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
const STARTUP_TIME = field('startup time', after, 'The time for which an updated instance serves no requests.', {
  default: '1s',
  key: 'starts',
  keywords: { none: 0, never: FOREVER },
});

/** The name of the version that runs before the release. */
const FIRST_VERSION = 'first';

export const RELEASE: ComponentType = {
  ...term('release', { synonyms: ['rollout'] }),
  description:
    'Deploys a new version to the instances of a server during the run. That server cannot set `threads` or `sessions`.',
  fields: [TARGET, AT, STRATEGY, ROLLBACK_ON, ERROR_RATE, NEW_SERVICE_TIME, STARTUP_TIME],
  notCallable: 'call the server that it deploys to',
  build(component, site) {
    const servers = refsOf<DeployProtocol>(site, valueOf(component, TARGET));
    const strategy = valueOf(component, STRATEGY);
    return asNode({
      actor: site.use({ rollout }).rollout({
        servers,
        from: FIRST_VERSION,
        to: component.name,
        at: valueOf(component, AT),
        ...(strategy === 'all at once' ? { batchSize: servers.length } : {}),
        // Under light traffic a canary takes long to collect its requests, which must not cause a rollback.
        ...(strategy === 'canary' ? { canary: {}, maxWait: site.duration } : {}),
        ...(isSet(component, ROLLBACK_ON) ? { bake: site.duration } : {}),
      }),
    });
  },
};

/** Returns the release that deploys to a server, if there is one. */
export const releaseOf = (server: Component, site: Site): Component | undefined =>
  componentsOfType(site, RELEASE.name).find((release) => valueOf(release, TARGET) === server.name);

/** Returns the releases that roll back when a monitor raises an alert. */
export const releasesWatchedBy = ({ name }: Component, site: Site): readonly Component[] =>
  componentsOfType(site, RELEASE.name).filter((release) => valueOf(release, ROLLBACK_ON) === name);

/** Builds a server that can run both the first version and the released one. */
export function releasedServer(server: Component, release: Component, site: Site): AnyNodeOptions {
  const present = valueOf(server, SERVICE_TIME);
  const next = { errorRate: valueOf(release, ERROR_RATE), serviceTime: valueOf(release, NEW_SERVICE_TIME) ?? present };
  return asNode({
    ...cpuOf(server),
    actor: site.use({ versionedServer }).versionedServer({
      versions: { [FIRST_VERSION]: { serviceTime: present }, [release.name]: next },
      version: FIRST_VERSION,
      startUp: valueOf(release, STARTUP_TIME),
      calls: downstreamCalls(server.calls, site),
    }),
  });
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
      : [{ path: pathTo(second, TARGET), message: `${conflict} already; use one release per server` }]),
  ];
}
