/** Transfers between accounts held by three participants. Variants differ in the commit protocol. */
import {
  always,
  atomicCommitInvariants,
  crash,
  isolate,
  ms,
  s,
  sometimes,
  uniform,
  type Check,
  type Fault,
  type NemesisLimits,
  type NodeRef,
  type RandomSource,
  type RunView,
} from '../../sim/index.ts';
import {
  client,
  coordinatorView,
  openLoop,
  participantView,
  threePhaseCoordinator,
  threePhaseParticipant,
  twoPhaseCoordinator,
  twoPhaseParticipant,
  type AccountChange,
  type CommitCoordinatorState,
  type CommitParticipantState,
  type ParticipantProtocol,
  type ThreePhaseProtocol,
  type TransactionProtocol,
} from '../../models/index.ts';
import { HEALING_PROFILES, RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH } from './tolerated-faults.ts';
import { someSuccess } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface CommitGroup {
  readonly coordinator: NodeRef<TransactionProtocol>;
  readonly participants: readonly NodeRef[];
  readonly clients: readonly NodeRef[];
}

export interface CommitGroupOptions extends BuildContext {
  /** The commit protocol. `lazy` is two-phase commit without forcing the decision to disk. */
  readonly protocol: 'two-phase' | 'lazy' | 'three-phase';
  /** The number of transfers per second. */
  readonly rate: number;
}

const ACCOUNTS = 40;
const BALANCE = 1_000;
const CLIENTS = 2;

const accountAt = (participant: string, n: number): string => `${participant}/${n}`;

/**
 * Each participant has its own role. They do not form a quorum, so the loss of any one stops the system and must heal.
 */
const ROLES = ['participant-1', 'participant-2', 'participant-3'] as const;

function ownPart({ id }: NodeRef): { readonly balances: Readonly<Record<string, number>>; readonly role: string } {
  const balances = Object.fromEntries(Array.from({ length: ACCOUNTS }, (_, n) => [accountAt(id, n), BALANCE]));
  return { balances, role: `participant-${id.slice(1)}` };
}

/**
 * Adds the coordinator `tm`, participants p1…p3 with 15 to 25 ms of latency, and two clients that stop one second
 * before the end.
 */
export function commitGroup({ world, protocol, rate, duration }: CommitGroupOptions): CommitGroup {
  world.links({ latency: uniform(ms(15), ms(25)) });
  const coordinator = world.ref<TransactionProtocol>('tm');
  const participants = world.refs<ParticipantProtocol & ThreePhaseProtocol>('p', ROLES.length);
  // A crash is a power failure: all unsynced data is lost.
  const disk = { crashKeeps: 'nothing' } as const;
  if (protocol === 'three-phase') {
    world.node(coordinator, { actor: threePhaseCoordinator({ participants }), disk });
    for (const ref of participants)
      world.node(ref, { actor: threePhaseParticipant({ participants, ...ownPart(ref) }), disk });
  } else {
    const decision = protocol === 'lazy' ? 'lazy' : 'forced';
    world.node(coordinator, { actor: twoPhaseCoordinator({ participants, decision }), disk });
    for (const ref of participants)
      world.node(ref, { actor: twoPhaseParticipant({ participants, ...ownPart(ref) }), disk });
  }
  const actor = client<TransactionProtocol>({
    target: coordinator,
    workload: openLoop({ rate: rate / CLIENTS, until: duration - s(1) }),
    operation: (_ctx, _n, draws) => transfer(participants, draws),
    timeout: ms(600),
  });
  const clients = world.refs<Record<never, never>>('c', CLIENTS);
  for (const ref of clients) world.node(ref, { actor });
  return { coordinator, participants, clients };
}

/** Generates a transfer in which one account pays two others, each on a different participant. */
function transfer(participants: readonly NodeRef[], draws: RandomSource) {
  const below = (n: number): number => Math.floor(draws.next() * n);
  const payer = below(participants.length);
  const amount = 1 + below(25);
  const changes = participants.map(({ id }, place): AccountChange => {
    const by = place === payer ? -amount * (participants.length - 1) : amount;
    return { at: id, account: accountAt(id, below(ACCOUNTS)), by };
  });
  return { message: 'transact', payload: { changes }, f: 'transfer', input: changes } as const;
}

const roles = ['coordinator', ...ROLES];

/** Returns the checks that apply to every atomic commit protocol. */
function commitChecks({ participants }: CommitGroup, options: { readonly mayBlock: boolean }): readonly Check[] {
  return [
    ...atomicCommitInvariants<CommitCoordinatorState | CommitParticipantState>({
      view: (state) => ('pending' in state ? participantView(state) : coordinatorView(state)),
      roles,
      maxWait: '1500ms',
      mayBlock: options.mayBlock,
    }),
    locksHeld(participants),
    noMoneyLost(participants),
    someSuccess('a transfer is committed', 'transfer', { roles: ['client'] }),
  ];
}

const participantsOf = (view: RunView, participants: readonly NodeRef[]): CommitParticipantState[] =>
  participants.flatMap((ref) => view.state<CommitParticipantState>(ref) ?? []);

function locksHeld(participants: readonly NodeRef[]): Check {
  return always(
    'locks are held from vote to decision',
    (view) => {
      for (const ref of participants) {
        const state = view.state<CommitParticipantState>(ref);
        for (const [id, { changes }] of state?.pending ?? []) {
          const open = changes.find(({ account }) => state?.locks[account] !== id);
          if (open === undefined) continue;
          const sentence = `${ref.id} does not know the outcome of ${id}, and ${open.account} is not locked`;
          return { sentence, nodes: [ref.id], facts: { transaction: id, account: open.account } };
        }
      }
      return true;
    },
    { roles: ROLES },
  );
}

/**
 * Checks the total balance in the last 500 ms of the run, whenever all participants are up and no transfer is in
 * progress.
 */
function noMoneyLost(participants: readonly NodeRef[]): Check {
  return always(
    'the total balance is conserved',
    (view) => {
      if (view.now < view.end - ms(500)) return true;
      const states = participantsOf(view, participants);
      if (states.length < ROLES.length || states.some(({ pending }) => pending.size > 0)) return true;
      const sum = states.flatMap(({ balances }) => Object.values(balances)).reduce((total, one) => total + one, 0);
      return (
        sum === ROLES.length * ACCOUNTS * BALANCE ||
        `the accounts total ${sum} instead of ${ROLES.length * ACCOUNTS * BALANCE}`
      );
    },
    { roles: ROLES },
  );
}

/** Checks that the run exercised blocking: a participant waited for an outcome that no reachable node could tell it. */
export const isBlocked = (participants: readonly NodeRef[]): Check =>
  sometimes(
    'a participant is blocked',
    (view) => participants.some((ref) => (view.state<CommitParticipantState>(ref)?.timesBlocked ?? 0) > 0),
    { roles: ROLES },
  );

export const OUTCOME_KNOWN = 'the outcome is known within 1500ms';

/**
 * Checks that a participant that has stayed up never holds its locks for more than 1.5 s while it waits for an outcome,
 * whichever other nodes are down.
 */
const outcomeKnown = (participants: readonly NodeRef[]): Check =>
  always(
    OUTCOME_KNOWN,
    (view) => {
      for (const ref of participants) {
        for (const [id, { since, recovered }] of view.state<CommitParticipantState>(ref)?.pending ?? []) {
          if (recovered || view.now - since <= ms(1_500)) continue;
          const sentence = `${ref.id} has been waiting for the outcome of transaction ${id} since ${since / 1_000_000} s`;
          return { sentence, nodes: [ref.id], facts: { transaction: id, since } };
        }
      }
      return true;
    },
    { roles: ROLES },
  );

/**
 * Crashes each participant in turn while the others receive decisions, and restarts it after the coordinator has lost
 * power.
 */
export function lostDecisionFaults({ coordinator, participants }: CommitGroup): Fault[] {
  return participants.flatMap((node, i) => [
    crash({ node, at: ms(1_000 + 1_600 * i), for: ms(1_200) }),
    crash({ node: coordinator, at: ms(1_200 + 1_600 * i), for: ms(600) }),
  ]);
}

export const lostDecisionChecks = (group: CommitGroup): readonly Check[] => commitChecks(group, { mayBlock: true });

/** Crashes the coordinator three times, for 1.7 s each. */
export const blockedFaults = ({ coordinator }: CommitGroup): Fault[] =>
  [800, 2_800, 4_800].map((at) => crash({ node: coordinator, at: ms(at), for: ms(1_700) }));

export const blockedChecks = (group: CommitGroup, mayBlock: boolean): readonly Check[] => [
  ...commitChecks(group, { mayBlock }),
  outcomeKnown(group.participants),
];

/** Isolates participant p3 five times. */
export function splitFaults({ participants }: CommitGroup): Fault[] {
  const [, , p3] = participants;
  if (p3 === undefined) return [];
  return [1_000, 1_900, 2_800, 3_700, 4_600].map((at) => isolate({ node: p3, at: ms(at), for: ms(650) }));
}

export const splitChecks = (group: CommitGroup, mayBlock: boolean): readonly Check[] =>
  commitChecks(group, { mayBlock });

/**
 * The only coordinator must restart with its disk. Disk faults are excluded, because a node stops after a failed fsync
 * until it is restarted. Bandwidth limits are excluded, because queued proposals arrive long after they were aborted
 * and lock accounts until the participants ask for the outcome.
 */
const withoutDisks = RECOVERABLE_FAULTS.filter((family) => family !== 'disk');
const limits: NemesisLimits = {
  roles: Object.fromEntries(roles.map((role) => [role, withoutDisks])),
  families: EXCEPT_BANDWIDTH,
  quietAfter: s(4),
};

/** The faults that two-phase commit tolerates. */
export const commitNemesis = { profiles: HEALING_PROFILES.filter((profile) => profile !== 'disks'), limits };

/** The same limits, with only the profiles that partition the network. */
export const splitNemesis = { profiles: ['partitions', 'mixed'], limits };

/** The faults that three-phase commit tolerates: crashes, but nothing that makes a live process look dead. */
export const crashesOnly = {
  profiles: ['crashes'],
  limits: { ...limits, families: ['crash'] } satisfies NemesisLimits,
};
