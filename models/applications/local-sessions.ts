/**
 * Sessions in the memory of web servers, as a policy of their admission (`server({ admission: [ownSessions(…)] })`): whoever is sent to a server that does not have
 * his session is logged out, once, and logs in there. Balancers that place requests by their key on a hash ring (`consistentHash`) send everybody to his own server
 * while it can be reached. A server that has crashed has nobody's session any more.
 */
import { checkOptions, type NodeRef, type OptionFields } from '../../sim/index.ts';
import { hashRing } from '../hashing/hash-ring.ts';
import type { Policy } from '../resilience/policy.ts';

export interface OwnSessionsOptions {
  /** All that the balancer knows. */
  readonly servers: readonly NodeRef[];
}

const OWN_SESSIONS_OPTIONS: OptionFields<OwnSessionsOptions> = { servers: 'a list of at least one server' };

interface Sessions {
  /** In its first life it has those of all that belong to it. */
  readonly isFirstLife: boolean;
  /** Who has logged in since it booted. */
  readonly since: Set<string>;
}

/** A ring depends only on its list of servers, so all servers in one list share it. */
const rings = new WeakMap<OwnSessionsOptions['servers'], ReturnType<typeof hashRing>>();

/** Counter: logged-out. Throws ConfigError. */
export function ownSessions(options: OwnSessionsOptions): Policy<Sessions> {
  checkOptions(options, OWN_SESSIONS_OPTIONS, 'ownSessions');
  const { servers } = options;
  const ring = rings.get(servers) ?? hashRing({ members: servers.map(({ id }) => id) });
  rings.set(servers, ring);
  return {
    name: 'sessions',
    init: (booted = 0) => ({ isFirstLife: booted === 0, since: new Set() }),
    *around(call, scope, { ctx, read, update }) {
      const { key } = scope;
      const { isFirstLife, since } = read();
      const isKnown = since.has(key) || (isFirstLife && ring.owner(key) === ctx.self.id);
      if (key !== '' && !isKnown) {
        update((sessions) => sessions.since.add(key));
        ctx.count('logged-out');
      }
      return yield* call(scope);
    },
  };
}
