/** The `lock service` component. */
import { lockServer } from '../../models/lease/lock-server.ts';
import { field, valueOf } from '../core/field.ts';
import { FOREVER, forever, noLimit } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { period } from '../core/value-types.ts';
import { CLOCK, clockOptionOf, instancesField } from '../framework/standard-fields.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { asNode, refsOf } from '../framework/site.ts';

const MEMBERS = instancesField('The number of nodes in the Raft group. A majority must be available.', {
  usual: 3,
  max: 100,
});
const LEASE = field('lease', period, 'The time after which a lock that has not been released expires.', {
  default: '15s',
  source: 'Kubernetes: leader election lease duration',
  synonyms: ['ttl'],
  keywords: { ...noLimit(FOREVER), ...forever(FOREVER) },
});

export const LOCK_SERVICE: ComponentType = {
  ...term('lock service', { synonyms: ['lock server'] }),
  description: 'A replicated service that grants locks with leases and fencing tokens to workers that set `lock`.',
  fields: [MEMBERS, LEASE, CLOCK],
  isConsensusGroup: true,
  isRequiredBy: ['locks'],
  build: (component, site) =>
    asNode({
      actor: site.use({ lockServer }).lockServer({
        nodes: refsOf(site, component.name),
        term: valueOf(component, LEASE),
        ...clockOptionOf(component),
      }),
    }),
};
