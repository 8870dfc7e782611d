/**
 * The parts that participants of two-phase and three-phase commit share. Each protocol has its own termination
 * protocol.
 */
import type { Actor, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import {
  checkedBalances,
  emptyParticipant,
  phaseOf,
  recoveredParticipant,
  type CommitParticipantState,
  type ParticipantContext,
} from './participant-state.ts';

export interface CommitParticipantOptions<P> {
  /** All participants, including this one. They are queried when the coordinator does not respond. */
  readonly participants: readonly NodeRef<P>[];
  /** The initial balance of each account. At least 0. */
  readonly balances: Readonly<Record<string, number>>;
  /**
   * The role of the node.
   * @defaultValue `'participant'`
   */
  readonly role?: string;
}

export const COMMIT_PARTICIPANT_OPTIONS: OptionFields<CommitParticipantOptions<never>> = {
  participants: 'a list of participants',
  balances: 'the initial balance of each account',
  role: true,
};

type Shared = Pick<Actor<CommitParticipantState, unknown>, 'role' | 'init' | 'recover' | 'phase'>;

/**
 * Returns the shared fields of a participant actor. Its phases are `participant`, `in-doubt` (it voted yes and does not
 * know the outcome), `blocked` and `broken`. `field` names the caller in errors.
 * @throws ConfigError if a balance is invalid.
 */
export function commitParticipant<P>(options: CommitParticipantOptions<P>, field: string): Shared {
  const balances = checkedBalances(options.balances, `${field}.balances`);
  return {
    role: options.role ?? 'participant',
    init: () => emptyParticipant(balances),
    recover: (disk, ctx) => recoveredParticipant(balances, disk, ctx),
    phase: phaseOf,
  };
}

/**
 * Starts resolving each transaction that has been in doubt for `maxWait`, and immediately each one that was recovered
 * after a crash.
 */
export function resolveInDoubt(
  state: CommitParticipantState,
  maxWait: Micros,
  ctx: ParticipantContext,
  resolve: (id: string) => Flow,
): void {
  if (state.broken) return;
  const before = ctx.clock.monotonic - maxWait;
  for (const [id, { stage, since, recovered }] of state.pending) {
    const waits = stage === 'prepared' || stage === 'precommitted';
    if (waits && (recovered || since <= before)) ctx.spawn(resolve(id));
  }
}

/** Returns the other participants with these names. */
export const othersOf = <P>(
  names: readonly string[],
  participants: readonly NodeRef<P>[],
  { self }: ParticipantContext,
): NodeRef<P>[] => participants.filter(({ id }) => id !== self.id && names.includes(id));
