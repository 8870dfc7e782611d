/** Visitors use a website with three servers. Variants differ in where the servers keep sessions. */
import { s, type Check, type NodeRef, type RunView } from '../../sim/index.ts';
import { kvStore, visitor, webServer, type KvProtocol, type WebProtocol } from '../../models/index.ts';
import { endCheck, held, violated, type CheckOutcome } from '../../models/base/end-check.ts';
import { RECOVERABLE_FAULTS, healingNemesis } from './tolerated-faults.ts';
import { someSuccess } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface WebTier {
  readonly servers: readonly NodeRef<WebProtocol>[];
}

export interface WebTierOptions extends BuildContext {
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
  const evaluate = (view: RunView): CheckOutcome => {
    const pages = view.operations.filter(({ f }) => f === 'page');
    const unknown = pages.find(({ error }) => error === 'no-session');
    if (unknown === undefined) return held(`${pages.length} pages`);
    const login = view.operations.findLast(({ id, f, key }) => f === 'login' && key === unknown.key && id < unknown.id);
    const sentence = `${unknown.key} was logged in, but the session was lost`;
    const operations = login === undefined ? [unknown.id] : [login.id, unknown.id];
    return violated(sentence, { at: unknown.completedAt, operations });
  };
  return endCheck({
    name: STAYS_LOGGED_IN,
    kind: 'history',
    promise: 'no page request is rejected because of a missing session',
    evaluate,
  });
}

export const webTierChecks = (): readonly Check[] => [
  staysLoggedIn(),
  someSuccess('a page is served', 'page', { roles: ['client'] }),
];

/**
 * The only store must restart with its disk. Disk faults are excluded, because it stops after a failed fsync until it
 * is restarted.
 */
export const webTierNemesis = healingNemesis({
  roles: { store: RECOVERABLE_FAULTS.filter((family) => family !== 'disk'), web: RECOVERABLE_FAULTS },
});
