/** The client requests for sessions and updates (paper §8, dissertation §6.3). */
import { reject, type Flow } from '../../sim/index.ts';
import type { Command, UpdateReply } from '../replication/command.ts';
import { requireExpected } from '../replication/component-requests.ts';
import { resultOf, isApplied, sessionName } from '../replication/session-machine.ts';
import type { SessionOpened } from '../replication/session-store.ts';
import { requireLeader } from '../replication/leadership.ts';
import { appendAsLeader } from './leading.ts';
import type { Content } from './raft-log.ts';
import type { RaftContext } from './raft-state.ts';
import type { RaftSettings } from './settings.ts';
import { shipAll } from './replication.ts';
import { until } from './waiting.ts';

/** Opens a client session. An unused session is eventually evicted. */
export function* open(settings: RaftSettings, ctx: RaftContext): Flow<SessionOpened> {
  const index = yield* committed({ kind: 'session' }, settings, ctx);
  return { session: sessionName(index) };
}

/** Appends and replicates the command, and responds once it is applied. */
export function* update(command: Command, settings: RaftSettings, ctx: RaftContext): Flow<UpdateReply> {
  requireLeader(ctx.state, ctx);
  const { machine, log, appliedIndex } = ctx.state;
  if (isApplied(machine, command)) return resultOf(machine, command);
  if (command.expected !== undefined) {
    const unapplied = log.entries.slice(appliedIndex - log.base.index);
    const pending = unapplied.flatMap(({ content }) => (content.kind === 'command' ? content.command : []));
    requireExpected(command, machine, pending, ctx);
  }
  yield* committed({ kind: 'command', command }, settings, ctx);
  return resultOf(ctx.state.machine, command);
}

function* committed(content: Content, settings: RaftSettings, ctx: RaftContext): Flow<number> {
  const { term, index } = ctx.update((state) => {
    requireLeader(state, ctx);
    if (state.transferTo !== '')
      throw reject('transferring', `${ctx.self.id} is transferring leadership to ${state.transferTo}`, { primary: '' });
    const at = appendAsLeader(state, content, settings, ctx);
    shipAll(state, settings, ctx);
    return { term: state.term, index: at };
  });
  yield* until({ term, effect: true }, settings, ctx, (state) => state.appliedIndex >= index);
  return index;
}
