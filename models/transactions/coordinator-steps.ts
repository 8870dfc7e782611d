/** The voting phase and the abort path, which the coordinators of two-phase and three-phase commit share. */
import { reject, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';
import { attempt } from '../base/attempt.ts';
import type { AccountChange, VoterProtocol } from './commit-protocol.ts';
import type { Begun, CoordinatorContext } from './coordinator-state.ts';

/** Returns the participants with these names, omitting any that the coordinator does not know. */
export const refsOf = <P>(names: readonly string[], participants: readonly NodeRef<P>[]): NodeRef<P>[] =>
  participants.filter(({ id }) => names.includes(id));

/**
 * Returns whether all participants vote yes. An unknown participant, or one that does not respond in time, counts as a
 * no.
 */
export function* allVoteYes(
  { id, participants }: Begun,
  changes: readonly AccountChange[],
  asked: readonly NodeRef<VoterProtocol>[],
  timeout: Micros,
  ctx: CoordinatorContext,
): Flow<boolean> {
  const coordinator = ctx.self;
  const votes = yield* ctx.all(
    asked.map((ref) => {
      const own = changes.filter(({ at }) => at === ref.id);
      return attempt(ctx.call(ref, 'prepare', { id, coordinator, participants, changes: own }, { timeout }));
    }),
  );
  return asked.length === participants.length && votes.every((vote) => vote === 'yes');
}

/** Sends one abort message to each participant, and rejects the client's request. */
export function abortAndReject(id: string, asked: readonly NodeRef<VoterProtocol>[], ctx: CoordinatorContext): never {
  for (const ref of asked) ctx.send(ref, 'abort', { id });
  throw reject('aborted', `${id} was aborted`);
}
