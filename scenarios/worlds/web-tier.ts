/** Visitors use a website with three servers. Variants differ in where the servers keep sessions. */
import { s } from '../../sim/index.ts';
import type { Check, Micros, NemesisLimits, NodeRef, RunView, Verdict, WorldBuilder } from '../../sim/index.ts';
import { kvStore, visitor, webServer } from '../../models/index.ts';
import type { KvProtocol, WebProtocol } from '../../models/index.ts';
import { HEALING_PROFILES, RECOVERABLE_FAULTS } from './tolerated-faults.ts';
import { someOperation } from './stateful-checks.ts';

export interface WebTier {
  readonly servers: readonly NodeRef<WebProtocol>[];
}

export interface WebTierOptions {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  readonly visitors: number;
  /** Whether sessions are in a store that all servers share. */
  readonly shared: boolean;
}

export function webTier({ world, duration, visitors, shared }: WebTierOptions): WebTier {
  const sessions = shared ? world.node<unknown, KvProtocol>('store', { actor: kvStore() as never }) : 'in-memory';
  const servers = world.refs<WebProtocol>('w', 3);
  for (const ref of servers) world.node(ref, { actor: webServer({ sessions }) });
  const actor = visitor({ servers, until: duration - s(1) });
  for (const ref of world.refs<Record<never, never>>('c', visitors)) world.node(ref, { actor });
  return { servers };
}

export const STAYS_LOGGED_IN = 'a logged-in visitor stays logged in';

function staysLoggedIn(): Check {
  const verdict = (view: RunView): Verdict => {
    const base = { check: STAYS_LOGGED_IN, kind: 'history' } as const;
    const pages = view.operations.filter(({ f }) => f === 'page');
    const unknown = pages.find(({ error }) => error === 'no-session');
    if (unknown === undefined) return { ...base, status: 'held', message: `${pages.length} pages` };
    const login = view.operations.findLast(({ id, f, key }) => f === 'login' && key === unknown.key && id < unknown.id);
    const sentence = `${unknown.key} was logged in, but the session was lost`;
    const operations = login === undefined ? [unknown.id] : [login.id, unknown.id];
    const witness = { sentence, at: unknown.completedAt, operations };
    return { ...base, status: 'violated', message: sentence, witness };
  };
  return {
    name: STAYS_LOGGED_IN,
    kind: 'history',
    promise: 'no page request is rejected because of a missing session',
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

export const webTierChecks = (): readonly Check[] => [
  staysLoggedIn(),
  someOperation('a page is served', ({ f, outcome }) => f === 'page' && outcome === 'ok', {
    roles: ['client'],
  }),
];

/**
 * The only store must restart with its disk. Disk faults are excluded, because it stops after a failed fsync until it
 * is restarted.
 */
const limits: NemesisLimits = {
  roles: { store: RECOVERABLE_FAULTS.filter((family) => family !== 'disk'), web: RECOVERABLE_FAULTS },
};

export const webTierNemesis = { profiles: HEALING_PROFILES, limits };
