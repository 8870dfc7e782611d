/** Leadership transfer (dissertation §3.10). */
import { reject, type Flow } from '../../sim/index.ts';
import { requireLeader } from '../replication/leadership.ts';
import { isVoter } from './configuration.ts';
import { lastIndex } from './raft-log.ts';
import { configurationOf, type RaftContext } from './raft-state.ts';
import { leaseEnd } from './roles.ts';
import { nodeNamed, type RaftSettings } from './settings.ts';
import { shipAll } from './replication.ts';
import { until } from './waiting.ts';

/**
 * Transfers leadership. The leader stops accepting updates, brings `to` up to date and tells it to start an election.
 * If that takes longer than an election timeout, it continues as leader. Returns the new term, as far as this server
 * knows it.
 */
export function* transfer(
  { to }: { readonly to: string },
  settings: RaftSettings,
  ctx: RaftContext,
): Flow<{ readonly term: number }> {
  const term = ctx.update((state) => {
    requireLeader(state, ctx);
    if (to === ctx.self.id || !isVoter(configurationOf(state), to))
      throw reject('bad-transfer', `${to} is not another voter of the group`);
    if (state.transferTo !== '')
      throw reject('transferring', `${ctx.self.id} is already transferring leadership to ${state.transferTo}`);
    state.transferTo = to;
    shipAll(state, settings, ctx);
    return state.term;
  });
  const transferSettings = { ...settings, maxWait: settings.electionTimeout };
  try {
    yield* until(
      { term, effect: false },
      transferSettings,
      ctx,
      ({ peers, log }) => peers[to]?.matched === lastIndex(log),
    );
    ctx.update((state) => {
      // From now on, another leader can be elected at any time.
      state.leaseVoid = true;
      state.leaseUntil = leaseEnd(state, settings, ctx);
      ctx.send(nodeNamed(settings, to), 'timeoutNow', { from: ctx.self.id, term });
    });
    yield* until({ term: null, effect: true }, transferSettings, ctx, (state) => state.term > term);
  } finally {
    ctx.update((state) => {
      if (state.term === term) state.transferTo = '';
    });
  }
  return { term: ctx.state.term };
}
