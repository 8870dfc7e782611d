/** The `outbox service` component. */
import { outboxService } from '../../models/outbox/outbox-service.ts';
import { field, valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { oneOf } from '../core/value-types.ts';
import { CORES, cpuOf, INSTANCES, SERVICE_TIME, timeoutField } from '../framework/standard-fields.ts';
import { linearizabilityCheck } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import {
  asNode,
  calleeName,
  calleeOf,
  componentsOfType,
  refOf,
  refOrRefs,
  refsOf,
  type Topology,
} from '../framework/site.ts';
import { CALLS, pathTo, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';

const PUBLISH = field(
  'publish',
  oneOf(term('outbox', { key: 'by outbox' }), 'after commit', 'before commit'),
  'How events reach the queue: through a transactional outbox and a relay, or by a direct call after or before the commit (a dual write).',
  { default: 'outbox', key: 'tells' },
);
const TIMEOUT = timeoutField('The maximum time to wait for each SQL statement and each message.');

const PUBLISH_MODES = {
  'by outbox': 'outbox',
  'after commit': 'after-commit',
  'before commit': 'before-commit',
} as const;

const databaseOf = (component: Component, topology: Pick<Topology, 'components'>): Component | undefined =>
  calleeOf(topology, component, 'sql database');

/** Returns the components of the given type that call the same database as `service`. */
const sharingDatabase = (
  service: Component,
  type: string,
  topology: Pick<Topology, 'components'>,
): readonly Component[] =>
  componentsOfType(topology, type).filter((one) => databaseOf(one, topology) === databaseOf(service, topology));

// Services with the same database share their rows. A command, or a write that arrives as a job, gets a new row instead of the row of its key.
const reads = linearizabilityCheck((subject) => ({
  writtenAt: sharingDatabase(subject.component, OUTBOX_SERVICE.name, subject).flatMap(({ name }) =>
    refsOf(subject, name),
  ),
  ignoresCommands: true,
}));

/** Returns the components that send the events of a service to a queue: its relays, or the service itself. */
const publishersOf = (service: Component, topology: Pick<Topology, 'components'>): readonly Component[] =>
  valueOf(service, PUBLISH) === 'by outbox' ? sharingDatabase(service, 'outbox relay', topology) : [service];

export const OUTBOX_SERVICE: ComponentType = {
  ...term('outbox service'),
  description:
    'A service that commits each request to a SQL database, once for each idempotency key, and publishes an event about it to a queue.',
  fields: [INSTANCES, PUBLISH, TIMEOUT, SERVICE_TIME, CORES],
  calls: { only: ['sql database', 'queue'], options: [] },
  buffers: true,
  rekeys: true,
  sharesWork: true,
  probes: { needs: (callee) => callee.type.name === 'sql database' },
  forward: (component, routes) =>
    publishersOf(component, routes).map((one) => [
      one === component ? (calleeOf(routes, one, 'queue') as Component) : one,
      '',
    ]),
  handover: (component, context) => ({
    by: 'calls',
    from: refsOf(context, component.name),
    to: publishersOf(component, context).map((one) => refsOf(context, calleeName(context, one, 'queue'))),
    database: refsOf(context, calleeName(context, component, 'sql database')),
  }),
  checks: { reads },
  validate(component, design) {
    const callsQueue = design.valuesOf(component, PUBLISH).some((mode) => mode !== 'by outbox');
    const missing = [
      ...design.missingCallee(component, 'sql database', 'which stores the requests'),
      ...(callsQueue ? design.missingCallee(component, 'queue', 'which receives the events', PUBLISH) : []),
    ];
    return missing.length > 0 || !design.knowsCalleesOf(component) ? missing : missingRelay(component, design);
  },
  build(component, site) {
    const publish = PUBLISH_MODES[valueOf(component, PUBLISH)];
    return asNode({
      ...cpuOf(component),
      actor: site.use({ outboxService }).outboxService({
        store: refOrRefs(site, calleeName(site, component, 'sql database')),
        publish,
        ...(publish === 'outbox' ? {} : { queue: refOf(site, calleeName(site, component, 'queue')) }),
        serviceTime: valueOf(component, SERVICE_TIME),
        timeout: valueOf(component, TIMEOUT),
      }),
    });
  },
};

/** Without a relay, events would stay in the outbox forever. */
function missingRelay(service: Component, design: Validation): readonly Inconsistency[] {
  const modes = design.valuesOf(service, PUBLISH);
  if (design.unparsed.components.length > 0 || (modes.length > 0 && !modes.includes('by outbox'))) return [];
  const database = databaseOf(service, design)?.name;
  const hasRelay = componentsOfType(design, 'outbox relay').some(
    (relay) => relay.calls.some(({ to }) => to === database) || design.isUnparsed(relay, CALLS),
  );
  return problemIf(
    !hasRelay,
    pathTo(service),
    `no component reads the outbox; add an outbox relay that calls "${database}"`,
  );
}
