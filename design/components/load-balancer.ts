/** The `load balancer` component. */
import { consistentHash } from '../../models/balancer/consistent-hash.ts';
import { leastConnections } from '../../models/balancer/least-connections.ts';
import { loadBalancer } from '../../models/balancer/load-balancer.ts';
import type { BalancerPolicy } from '../../models/balancer/policy.ts';
import { randomBackend } from '../../models/balancer/random-backend.ts';
import { requestKey } from '../../models/balancer/request-key.ts';
import { roundRobin } from '../../models/balancer/round-robin.ts';
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import { field, valueOf } from '../core/field.ts';
import { ABSENT, never, unlimited } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { countFromZero, every, oneOf } from '../core/value-types.ts';
import { INSTANCES, timeoutField } from '../framework/standard-fields.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { asNode, refsOf } from '../framework/site.ts';
import { hasLocalSessions } from './server.ts';

const POLICY = field(
  'policy',
  oneOf('round robin', term('least connections', { synonyms: ['least conn'] }), 'random'),
  'The algorithm that chooses a backend. It is replaced by consistent hashing if a backend keeps its sessions in memory.',
  { default: 'round robin', synonyms: ['algorithm'] },
);
const TIMEOUT = timeoutField('The maximum time to wait for each backend.', '1s');
const BACKEND_RETRIES = field(
  'retries',
  countFromZero,
  'The number of other backends that are tried after one rejects a request.',
  {
    absent: 'all',
    keywords: { ...never(0), ...unlimited(ABSENT), 'at every other backend': ABSENT },
  },
);
const HEALTH_CHECK = field(
  'health check',
  every,
  'The interval of active health checks. Without them, only failed requests mark a backend as down.',
  {
    absent: 'none',
    key: 'probes',
    synonyms: ['health checks', 'healthcheck'],
    ticks: 'per callee',
  },
);

export const LOAD_BALANCER: ComponentType = {
  ...term('load balancer', { key: 'balancer', synonyms: ['lb'] }),
  description: 'Distributes requests over the instances of the components that it calls.',
  fields: [INSTANCES, POLICY, TIMEOUT, BACKEND_RETRIES, HEALTH_CHECK],
  calls: { count: 'at least one' },
  picksOneCallee: true,
  probes: { needs: () => true, failsOver: true },
  build(component, site) {
    const use = site.use({ consistentHash, leastConnections, loadBalancer, randomBackend, requestKey, roundRobin });
    const policies = {
      'round robin': use.roundRobin,
      'least connections': use.leastConnections,
      random: use.randomBackend,
    };
    const interval = valueOf(component, HEALTH_CHECK);
    const retries = valueOf(component, BACKEND_RETRIES);
    const isSticky = component.calls.some(({ to }) => hasLocalSessions(site.components.get(to) as Component));
    return asNode({
      actor: use.loadBalancer<ComponentProtocol, unknown>({
        backends: component.calls.flatMap(({ to }) => refsOf<ComponentProtocol>(site, to)),
        policy: (isSticky ? use.consistentHash() : policies[valueOf(component, POLICY)]()) as BalancerPolicy<unknown>,
        ...(isSticky ? { keyOf: use.requestKey() } : {}),
        timeout: valueOf(component, TIMEOUT),
        ...(retries === undefined ? {} : { attempts: 1 + retries }),
        ...(interval === undefined ? {} : { active: { interval, timeout: interval } }),
      }),
    });
  },
};
