/**
 * Sessions held in the memory of web servers, modelled as an admission policy:
 * `server({ admission: [localSessions(…)] })`.
 *
 * A user who reaches a server that does not have their session is logged out once and logs in there. A load balancer
 * with consistent hashing (`consistentHash`) sends each user to the same server while it is reachable. A server loses
 * all its sessions when it crashes.
 */
import { checkOptions, type NodeRef, type OptionFields } from '../../sim/index.ts';
import { hashRing } from '../hashing/hash-ring.ts';
import type { Policy } from '../resilience/policy.ts';

export interface LocalSessionsOptions {
  /** All servers behind the load balancer. */
  readonly servers: readonly NodeRef[];
}

const OPTIONS: OptionFields<LocalSessionsOptions> = { servers: 'a list of at least one server' };

interface Sessions {
  /**
   * True until the first restart. Until then, the server has the sessions of all keys that it owns on the hash ring.
   */
  readonly isFirstLife: boolean;
  /** The users who have logged in since the server booted. */
  readonly since: Set<string>;
}

/** A ring depends only on its list of servers, so all servers in one list share it. */
const rings = new WeakMap<LocalSessionsOptions['servers'], ReturnType<typeof hashRing>>();

/**
 * Creates an admission policy that keeps sessions in a server's memory and counts the users who are logged out because
 * they reach another server. Counter: `logged-out`.
 * @throws ConfigError if an option is invalid.
 */
export function localSessions(options: LocalSessionsOptions): Policy<Sessions> {
  checkOptions(options, OPTIONS, 'localSessions');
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
