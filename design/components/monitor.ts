/** The `monitor` component. */
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import { failingAlert } from '../../models/monitoring/alert.ts';
import { monitor, type AlertProtocol } from '../../models/monitoring/monitor.ts';
import { field, valueOf } from '../core/field.ts';
import { ABSENT, never } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { every, period, within } from '../core/value-types.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { asNode, refOf, refsOf } from '../framework/site.ts';
import { releasesWatchedBy } from './release.ts';

const PROBE_INTERVAL = field('probe interval', every, 'The time between two probes of each node.', {
  default: '1s',
  key: 'probes',
  synonyms: ['interval'],
  ticks: 'per callee',
});
const TIMEOUT = field('timeout', period, 'The time after which a probe without a response has failed.', {
  absent: 'the `probe interval`',
});
const REPAIR_TIME = field(
  'repair time',
  within,
  'The time within which the failures that the monitor detects are repaired, for `orrery journey`.',
  {
    absent: 'the mttr of each component',
    key: 'repairs',
    keywords: never(ABSENT),
  },
);

export const MONITOR: ComponentType = {
  ...term('monitor'),
  description:
    'Probes the components that it calls with reads, as a user would. It raises an alert when more than half of the probes in three intervals fail.',
  fields: [PROBE_INTERVAL, TIMEOUT, REPAIR_TIME],
  calls: { count: 'at least one', options: [], routesToShards: true },
  notCallable: 'a monitor only sends probes',
  repairTime(component) {
    const repair = valueOf(component, REPAIR_TIME);
    return repair === undefined ? undefined : Math.max(repair, valueOf(component, PROBE_INTERVAL));
  },
  build(component, site) {
    const use = site.use({ failingAlert, monitor });
    const interval = valueOf(component, PROBE_INTERVAL);
    const releases = releasesWatchedBy(component, site).map(({ name }) => refOf<AlertProtocol>(site, name));
    return asNode({
      actor: use.monitor({
        targets: component.calls.flatMap(({ to }) => refsOf<ComponentProtocol>(site, to)),
        alerts: [use.failingAlert({ name: 'down', share: 0.5, over: interval * 3 })],
        every: interval,
        timeout: valueOf(component, TIMEOUT) ?? interval,
        ...(releases.length === 0 ? {} : { notify: releases }),
      }),
    });
  },
};
