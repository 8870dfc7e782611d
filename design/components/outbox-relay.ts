/** The `outbox relay` component. */
import { outboxRelay } from '../../models/outbox/outbox-relay.ts';
import { field, valueOf } from '../core/field.ts';
import { FOREVER, never } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { oneOf, period } from '../core/value-types.ts';
import { timeoutField } from '../framework/standard-fields.ts';
import { nonEmpty } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { replicationModes } from '../framework/replication.ts';
import { asNode, calleeName, componentsOfType, refOf, refOrRefs, refsOf, type Site } from '../framework/site.ts';
import { pathTo, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';

const MODE = field(
  'mode',
  oneOf(term('polling', { key: 'table' }), term('cdc', { key: 'log' })),
  'How the relay finds new events: by polling the outbox table, or by change data capture (CDC). CDC does not work with `async` replicas.',
  { default: 'polling', key: 'reads' },
);
const POLL_INTERVAL = field('poll interval', period, 'The time between two reads of the outbox.', {
  default: '50ms',
  key: 'every',
  synonyms: ['interval'],
  keywords: never(FOREVER),
  ticks: 'per node',
});
const TIMEOUT = timeoutField('The maximum time to wait for each SQL statement and each message.');

export const OUTBOX_RELAY: ComponentType = {
  ...term('outbox relay', { key: 'relay' }),
  description: 'Moves events from the outbox table of a SQL database to a queue. It must call both.',
  fields: [MODE, POLL_INTERVAL, TIMEOUT],
  calls: { only: ['sql database', 'queue'], options: [] },
  notCallable: 'call the outbox service that writes to its database',
  forward: (_component, _routes, usual) => usual.filter(([{ type }]) => type.buffers === true),
  lag(component, topology) {
    const database = calleeName(topology, component, 'sql database');
    const writers = componentsOfType(topology, 'outbox service').filter(({ calls }) =>
      calls.some(({ to }) => to === database),
    );
    const relays = componentsOfType(topology, OUTBOX_RELAY.name).filter(
      (one) => one !== component && one.calls.some(({ to }) => to === database),
    );
    return {
      from: writers.flatMap(({ name }) => refsOf(topology, name)),
      ...nonEmpty({ sharedWith: relays.map(({ name }) => refOf(topology, name)) }),
    };
  },
  backlog: (component, context) => ({
    kind: 'outbox',
    relay: refOf(context, component.name),
    database: refsOf(context, calleeName(context, component, 'sql database')),
  }),
  validate: (component, design) => [
    ...design.missingCallee(component, 'sql database', 'which holds the outbox'),
    ...design.missingCallee(component, 'queue', 'which receives the events'),
    ...changeFeedProblems(component, design),
  ],
  build: (component, site) =>
    asNode({
      actor: site.use({ outboxRelay }).outboxRelay({
        store: refOrRefs(site, calleeName(site, component, 'sql database')),
        queue: refOf(site, calleeName(site, component, 'queue')),
        reads: valueOf(component, MODE),
        interval: valueOf(component, POLL_INTERVAL),
        timeout: valueOf(component, TIMEOUT),
      }),
    }),
};

/** Returns whether a relay reads the change feed of a database. */
export const needsChangeFeed = ({ name }: Component, site: Site): boolean =>
  componentsOfType(site, OUTBOX_RELAY.name).some(
    (relay) => valueOf(relay, MODE) === 'log' && relay.calls.some(({ to }) => to === name),
  );

/** An asynchronous failover can truncate the log before the relay's position, and the relay would then skip events. */
function changeFeedProblems(relay: Component, design: Validation): readonly Inconsistency[] {
  if (!design.valuesOf(relay, MODE).includes('log')) return [];
  return relay.calls.flatMap(({ to }) => {
    const database = design.components.get(to);
    return problemIf(
      database?.type.name === 'sql database' && replicationModes(database, design).includes('async'),
      pathTo(relay, MODE),
      `a position in the log of "${to}" does not survive an asynchronous failover; use \`mode: polling\`, or \`sync\` or \`semi-sync\` replicas`,
    );
  });
}
