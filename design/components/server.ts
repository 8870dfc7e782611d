/** The `server` component. */
import { localSessions } from '../../models/applications/local-sessions.ts';
import type { Policy } from '../../models/resilience/policy.ts';
import { serverNode } from '../../models/server/server.ts';
import { field, valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { count, oneOf } from '../core/value-types.ts';
import { downstreamCalls } from '../framework/calls.ts';
import { CORES, INSTANCES, SERVICE_TIME } from '../framework/standard-fields.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { asNode, defined, refsOf } from '../framework/site.ts';
import { releasedServer, releaseOf, releaseProblems } from './release.ts';

const THREADS = field(
  'threads',
  count,
  'The size of the thread pool of each instance. A request holds its thread while it waits for calls.',
  {
    absent: 'no limit',
  },
);
const SESSIONS = field(
  'sessions',
  oneOf('shared', term('in memory', { synonyms: ['sticky'] })),
  'Where user sessions are kept. With `in memory`, a load balancer uses sticky sessions, and users are logged out when their instance fails.',
  { default: 'shared' },
);

export const hasLocalSessions = (component: Component): boolean => valueOf(component, SESSIONS) === 'in memory';

export const SERVER: ComponentType = {
  ...term('server', { synonyms: ['service', 'app'] }),
  description:
    'An application server that spends CPU time on each request and makes its calls in order. It responds to a read with the response to its last call, so list the store last, or give the other calls `for: writes`.',
  fields: [INSTANCES, CORES, THREADS, SERVICE_TIME, SESSIONS],
  calls: { routesToShards: true },
  probes: {},
  validate: (component, design) => releaseProblems(component, [THREADS, SESSIONS], design),
  build(component, site) {
    const release = releaseOf(component, site);
    if (release !== undefined) return releasedServer(component, release, site);
    const use = site.use({ localSessions, serverNode });
    return asNode(
      use.serverNode({
        servers: valueOf(component, CORES),
        serviceTime: valueOf(component, SERVICE_TIME),
        calls: downstreamCalls(component.calls, site),
        ...defined({ threads: valueOf(component, THREADS) }),
        ...(hasLocalSessions(component)
          ? { admission: [use.localSessions({ servers: refsOf(site, component.name) }) as Policy] }
          : {}),
      }),
    );
  },
};
