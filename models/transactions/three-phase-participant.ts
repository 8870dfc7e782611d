/**
 * A participant of three-phase commit (Skeen, "Nonblocking commit protocols", SIGMOD 1981), with the termination
 * protocol of Bernstein, Hadzilacos and Goodman (1987, §7.5).
 *
 * A `precommitted` phase, meaning that all have voted yes, lies between the vote and the commit. No process commits
 * while a live process is uncertain, so the live processes can always terminate a transaction: the protocol is
 * *nonblocking*. A participant that hears nothing for `timeout` queries all others, and the first one that has never
 * crashed becomes the backup coordinator. It adopts any known outcome. Otherwise, if a process is precommitted, it
 * precommits the others and commits; if not, it aborts. A participant that has crashed only asks, because others may
 * have decided without it, unless all have crashed.
 *
 * This assumes a perfect failure detector: a process that does not respond within `requestTimeout` *is* down. A
 * partition, a lost message, a pause or a slow machine breaks that assumption. Each side can then decide differently,
 * which violates atomicity where two-phase commit would have blocked. The guarantee only covers crashes, with all
 * messages arriving in time.
 */
import {
  ConfigError,
  checkOptions,
  defineModel,
  parseDuration,
  reject,
  type Actor,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { attempt } from '../base/attempt.ts';
import type { CommitOutcome, Standing, StandingProtocol, ThreePhaseProtocol } from './commit-protocol.ts';
import {
  COMMIT_PARTICIPANT_OPTIONS,
  commitParticipant,
  othersOf,
  resolveInDoubt,
  type CommitParticipantOptions,
} from './commit-participant.ts';
import {
  block,
  DECISIONS,
  rejectIfBroken,
  PARTICIPANT_LOG,
  reached,
  type CommitParticipantState,
  type ParticipantContext,
  type ParticipantRecord,
  type Stage,
} from './participant-state.ts';
import { conclude, outcomeOrAbort, stopParticipant, vote } from './participant-steps.ts';

export interface ThreePhaseParticipantOptions extends CommitParticipantOptions<ThreePhaseProtocol> {
  /**
   * The time to wait for the coordinator before the termination protocol starts. It should be well above twice the
   * coordinator's `timeout`.
   * @defaultValue `'300ms'`
   */
  readonly timeout?: Duration;
  /**
   * The time after which a node that has not responded is treated as crashed.
   * @defaultValue `'60ms'`
   */
  readonly requestTimeout?: Duration;
}

const THREE_PHASE_PARTICIPANT_OPTIONS: OptionFields<ThreePhaseParticipantOptions> = {
  ...COMMIT_PARTICIPANT_OPTIONS,
  timeout: true,
  requestTimeout: true,
};

interface Settings {
  readonly participants: readonly NodeRef<ThreePhaseProtocol>[];
  readonly timeout: Micros;
  readonly requestTimeout: Micros;
}

/**
 * Creates a participant of three-phase commit (3PC) that holds accounts and can terminate a transaction without the
 * coordinator.
 *
 * @throws ConfigError if an option is invalid.
 */
export function threePhaseParticipant(
  options: ThreePhaseParticipantOptions,
): Actor<CommitParticipantState, ThreePhaseProtocol> {
  checkOptions(options, THREE_PHASE_PARTICIPANT_OPTIONS, 'threePhaseParticipant');
  const settings: Settings = {
    participants: options.participants,
    timeout: parseDuration(options.timeout ?? '300ms', 'threePhaseParticipant.timeout'),
    requestTimeout: parseDuration(options.requestTimeout ?? '60ms', 'threePhaseParticipant.requestTimeout'),
  };
  const { timeout } = settings;
  if (timeout < 2) throw new ConfigError('threePhaseParticipant.timeout', timeout, 'a duration of at least 2us');
  const shared = commitParticipant(options, 'threePhaseParticipant');
  return defineModel<CommitParticipantState, ThreePhaseProtocol>({
    ...shared,
    start: (_state, ctx) => ctx.setTimer('silence', Math.floor(timeout / 2)),
    flows: {
      prepare: (proposal, ctx) => vote(proposal, ctx),
      *precommit({ id }, ctx) {
        if (ctx.state.pending.get(id)?.recovered === true)
          throw reject('recovering', `${ctx.self.id} has restarted since its vote`);
        yield* precommit(id, ctx);
        if (ctx.state.outcomes.get(id) === 'aborted') throw reject('aborted', `${id} was aborted`);
      },
      commit: ({ id }, ctx) => conclude(id, 'committed', ctx),
      abort: ({ id }, ctx) => conclude(id, 'aborted', ctx),
      stateOf: ({ id }, ctx) => stateOf(id, ctx),
    },
    timers: {
      silence(state, ctx) {
        ctx.setTimer('silence', Math.floor(timeout / 2));
        resolveInDoubt(state, timeout, ctx, (id) => terminate(id, settings, ctx));
      },
    },
  });
}

function* precommit(id: string, ctx: ParticipantContext): Flow {
  ctx.update((state) => {
    rejectIfBroken(state);
    const own = state.pending.get(id);
    if (own?.stage !== 'prepared') return;
    ctx.disk.append(PARTICIPANT_LOG, { event: 'precommitted', id } satisfies ParticipantRecord);
    own.stage = 'precommitting';
  });
  yield* syncOrStop(ctx, stopParticipant);
  ctx.update((state) => reached(state, id, 'precommitted', 'precommitting', ctx));
}

/** A participant that is still writing its commit record must not seem uncertain, or another one could abort. */
const isCommittable = (stage: Stage | undefined): boolean => stage === 'precommitted' || stage === 'committing';

function* stateOf(id: string, ctx: ParticipantContext): Flow<Standing> {
  rejectIfBroken(ctx.state);
  const own = ctx.state.pending.get(id);
  if (own !== undefined) {
    const { stage, recovered } = own;
    return { knows: isCommittable(stage) ? 'precommitted' : 'uncertain', recovered };
  }
  return { knows: yield* outcomeOrAbort(id, ctx), recovered: false };
}

interface Answer {
  readonly name: string;
  readonly standing: Standing | undefined;
}

/** Runs the termination protocol for a transaction whose outcome has not arrived. */
function* terminate(id: string, settings: Settings, ctx: ParticipantContext): Flow {
  const own = ctx.state.pending.get(id);
  if (own === undefined) return;
  const { recovered } = own;
  const coordinator = own.coordinator as NodeRef<StandingProtocol>;
  const others = othersOf(own.participants, settings.participants, ctx);
  const answers = yield* ctx.all([coordinator, ...others].map((ref) => ask(ref, id, settings.requestTimeout, ctx)));
  const known = answers.find(({ standing }) => standing?.knows === 'committed' || standing?.knows === 'aborted');
  if (known?.standing !== undefined) return yield* conclude(id, known.standing.knows as CommitOutcome, ctx);
  if (recovered) return yield* afterTotalFailure(id, answers, ctx);
  const up = answers.filter(({ standing }) => standing?.recovered === false);
  if (up.some(({ name }) => name === coordinator.id || name < ctx.self.id)) return;
  yield* backUp(id, up, others, settings, ctx);
}

/**
 * Handles a total failure. Once every process has recovered, their combined state is complete, so a decision is safe.
 */
function* afterTotalFailure(id: string, answers: readonly Answer[], ctx: ParticipantContext): Flow {
  if (!answers.every(({ standing }) => standing?.recovered === true)) {
    ctx.update((state) => block(state, id, ctx));
    return;
  }
  yield* conclude(id, isPrecommitted(id, answers, ctx) ? 'committed' : 'aborted', ctx, true);
}

/** Returns whether this participant or any that responded knows that all have voted yes. */
const isPrecommitted = (id: string, answers: readonly Answer[], { state }: ParticipantContext): boolean =>
  isCommittable(state.pending.get(id)?.stage) || answers.some(({ standing }) => standing?.knows === 'precommitted');

/** Acts as the backup coordinator, and ends the transaction for all live participants. */
function* backUp(
  id: string,
  up: readonly Answer[],
  others: readonly NodeRef<ThreePhaseProtocol>[],
  { requestTimeout }: Settings,
  ctx: ParticipantContext,
): Flow {
  const outcome = isPrecommitted(id, up, ctx) ? 'committed' : 'aborted';
  ctx.note(`ends ${id} as backup coordinator: ${DECISIONS[outcome]}`);
  if (outcome === 'committed') {
    yield* precommit(id, ctx);
    const uncertain = others.filter((ref) =>
      up.some(({ name, standing }) => name === ref.id && standing?.knows === 'uncertain'),
    );
    yield* ctx.all(uncertain.map((ref) => attempt(ctx.call(ref, 'precommit', { id }, { timeout: requestTimeout }))));
  }
  yield* conclude(id, outcome, ctx, true);
  for (const ref of others) ctx.send(ref, DECISIONS[outcome], { id });
}

function* ask(
  ref: NodeRef<StandingProtocol>,
  id: string,
  requestTimeout: Micros,
  ctx: ParticipantContext,
): Flow<Answer> {
  return { name: ref.id, standing: yield* attempt(ctx.call(ref, 'stateOf', { id }, { timeout: requestTimeout })) };
}
