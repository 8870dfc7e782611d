/** The `card provider` component. */
import { cardProvider } from '../../models/applications/card-provider.ts';
import { field, valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { every } from '../core/value-types.ts';
import { CORES, cpuOf, SERVICE_TIME } from '../framework/standard-fields.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { asNode, componentsOfType, defined, refOf, type Topology } from '../framework/site.ts';

const SETTLEMENT_INTERVAL = field(
  'settlement interval',
  every,
  'The time between two settlement files that the provider sends to its ledger.',
  {
    absent: 'once a day',
    key: 'settles',
    ticks: 'per node',
  },
);

/** Returns the ledger that receives the provider's settlement files. */
const ledgerOf = ({ name }: Component, topology: Pick<Topology, 'components'>): Component | undefined =>
  componentsOfType(topology, 'card ledger').find(({ calls }) => calls.some(({ to }) => to === name));

export const CARD_PROVIDER: ComponentType = {
  ...term('card provider'),
  description: 'An external card processor. It can be called only by one card ledger.',
  fields: [SETTLEMENT_INTERVAL, SERVICE_TIME, CORES],
  rejectCaller: (caller, provider, design) =>
    ledgerOf(provider, design) === caller
      ? undefined
      : 'a card provider can be called only by one card ledger; call that ledger',
  ignoresClocks: ['wall'],
  isManaged: () => true,
  build(component, site) {
    const ledger = ledgerOf(component, site);
    return asNode({
      ...cpuOf(component),
      actor: site.use({ cardProvider }).cardProvider({
        ...(ledger === undefined ? {} : { merchant: refOf(site, ledger.name) }),
        ...defined({ settleEvery: valueOf(component, SETTLEMENT_INTERVAL) }),
        serviceTime: valueOf(component, SERVICE_TIME),
      }),
    });
  },
};
