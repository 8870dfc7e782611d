/**
 * Tracks when load balancers ejected each backend. Only their state has this information, and recording the state of
 * all nodes would take longer than the run. A check that always holds therefore observes only the load balancers.
 */
import type { Check } from '../../../sim/index.ts';
import { backendsOf, type EjectionLog } from '../../map/ejections.ts';

export const EJECTIONS = 'load balancer ejections';

/** Returns the check to add to a run. It does not change the digest. */
export const ejectionsCheck = (log: EjectionLog): Check => ({
  name: EJECTIONS,
  kind: 'always',
  promise: 'nothing',
  watches: ({ nodes }) =>
    nodes.filter(({ role }) => role === 'balancer' || role === 'embedded balancer').map(({ id }) => id),
  begin: (view) => ({
    handled(balancer) {
      for (const { id, ejectedUntil, up } of backendsOf(balancer.state) ?? [])
        log.note(balancer.id, id, view.now, up ? ejectedUntil : view.end);
    },
    finish: () => ({ check: EJECTIONS, kind: 'always', status: 'held', message: '' }),
  }),
});
