/**
 * A participant of two-phase commit (Gray, "Notes on data base operating systems", 1978).
 *
 * It votes yes once it can always commit: the accounts are locked and the changes are durable. From then on it is *in
 * doubt*. It may neither commit nor abort unilaterally, and keeps its locks, even across crashes, until it learns the
 * decision. If none arrives, it asks the coordinator and then the other participants (the cooperative termination
 * protocol: Bernstein, Hadzilacos and Goodman, 1987, §7.4). A participant that knows the outcome reports it, and one
 * that has not voted aborts permanently. If all are in doubt, they block until the coordinator returns, which two-phase
 * commit cannot avoid.
 *
 * Simplifications: the prepare request carries the changes, a held lock causes a no vote, and the log is never
 * truncated.
 */
import {
  CallError,
  checkOptions,
  defineModel,
  parseDuration,
  parsePeriod,
  type Actor,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { attempt } from '../base/attempt.ts';
import type { InquiryProtocol, CommitOutcome, ParticipantProtocol } from './commit-protocol.ts';
import {
  COMMIT_PARTICIPANT_OPTIONS,
  commitParticipant,
  othersOf,
  resolveInDoubt,
  type CommitParticipantOptions,
} from './commit-participant.ts';
import { block, rejectIfBroken, type CommitParticipantState, type ParticipantContext } from './participant-state.ts';
import { conclude, outcomeOrAbort, vote } from './participant-steps.ts';

export interface TwoPhaseParticipantOptions extends CommitParticipantOptions<ParticipantProtocol> {
  /**
   * The time in doubt before the participant asks for the outcome, and the interval between further inquiries.
   * @defaultValue `'250ms'`
   */
  readonly askAfter?: Duration;
  /**
   * The timeout for one inquiry.
   * @defaultValue `'100ms'`
   */
  readonly timeout?: Duration;
}

const TWO_PHASE_PARTICIPANT_OPTIONS: OptionFields<TwoPhaseParticipantOptions> = {
  ...COMMIT_PARTICIPANT_OPTIONS,
  askAfter: true,
  timeout: true,
};

interface Settings {
  readonly participants: readonly NodeRef<ParticipantProtocol>[];
  readonly askAfter: Micros;
  readonly timeout: Micros;
}

/**
 * Creates a participant of two-phase commit (2PC) that holds accounts and uses the cooperative termination protocol.
 *
 * @throws ConfigError if an option is invalid.
 */
export function twoPhaseParticipant(
  options: TwoPhaseParticipantOptions,
): Actor<CommitParticipantState, ParticipantProtocol> {
  checkOptions(options, TWO_PHASE_PARTICIPANT_OPTIONS, 'twoPhaseParticipant');
  const settings: Settings = {
    participants: options.participants,
    askAfter: parsePeriod(options.askAfter ?? '250ms', 'twoPhaseParticipant.askAfter'),
    timeout: parseDuration(options.timeout ?? '100ms', 'twoPhaseParticipant.timeout'),
  };
  const shared = commitParticipant(options, 'twoPhaseParticipant');
  return defineModel<CommitParticipantState, ParticipantProtocol>({
    ...shared,
    start: (_state, ctx) => ctx.setTimer('in-doubt', settings.askAfter),
    flows: {
      prepare: (proposal, ctx) => vote(proposal, ctx),
      commit: ({ id }, ctx) => conclude(id, 'committed', ctx),
      abort: ({ id }, ctx) => conclude(id, 'aborted', ctx),
      *outcomeOf({ id }, ctx) {
        rejectIfBroken(ctx.state);
        if (ctx.state.pending.has(id)) return 'uncertain';
        if (!ctx.state.outcomes.has(id)) ctx.note(`aborts ${id}, which it has not voted on`);
        return yield* outcomeOrAbort(id, ctx);
      },
    },
    timers: {
      'in-doubt'(state, ctx) {
        ctx.setTimer('in-doubt', settings.askAfter);
        resolveInDoubt(state, settings.askAfter, ctx, (id) => resolve(id, settings, ctx));
      },
    },
  });
}

/**
 * Asks the coordinator for the outcome of an in-doubt transaction, and the other participants if it does not respond.
 */
function* resolve(id: string, settings: Settings, ctx: ParticipantContext): Flow {
  const own = ctx.state.pending.get(id);
  if (own?.stage !== 'prepared') return;
  const coordinator = own.coordinator as NodeRef<InquiryProtocol>;
  const names = [...own.participants];
  let answer: CommitOutcome | 'undecided' | undefined;
  try {
    answer = yield* ctx.call(coordinator, 'inquire', { id, participants: names }, { timeout: settings.timeout });
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    answer = yield* askParticipants(id, names, settings, ctx);
  }
  if (answer === 'committed' || answer === 'aborted') yield* conclude(id, answer, ctx);
  else if (answer === undefined) ctx.update((state) => block(state, id, ctx));
}

/** Returns the outcome if another participant knows it. */
function* askParticipants(
  id: string,
  names: readonly string[],
  { participants, timeout }: Settings,
  ctx: ParticipantContext,
): Flow<CommitOutcome | undefined> {
  const others = othersOf(names, participants, ctx);
  const answers = yield* ctx.all(others.map((ref) => attempt(ctx.call(ref, 'outcomeOf', { id }, { timeout }))));
  return answers.find((answer) => answer === 'committed' || answer === 'aborted');
}
