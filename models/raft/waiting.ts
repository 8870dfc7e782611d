/** Lets a request wait for progress on the leader. */
import { reject, type Flow } from '../../sim/index.ts';
import { untilSignalled } from '../base/wait-for-signal.ts';
import type { RaftContext, RaftState } from './raft-state.ts';
import { PROGRESS } from './roles.ts';
import type { RaftSettings } from './settings.ts';

/** Describes a request that is in progress. */
export interface Begun {
  /** The term in which this server must remain leader, or null if its role does not matter. */
  readonly term: number | null;
  /** True if the request may take effect even though it is rejected. */
  readonly effect: boolean;
}

/** Waits until `reached` is true. Rejects the request if leadership ends or the maximum wait is exceeded. */
export function* until(
  { term, effect }: Begun,
  { maxWait }: RaftSettings,
  ctx: RaftContext,
  reached: (state: RaftState) => boolean,
): Flow {
  yield* untilSignalled({ signal: PROGRESS, maxWait, effect }, ctx, (state) => {
    if (term !== null && (state.role !== 'leader' || state.term !== term)) {
      const what = `${ctx.self.id} is no longer leader of term ${term}`;
      throw reject('not-leader', what, { primary: state.leader }, !effect);
    }
    return reached(state);
  });
}
