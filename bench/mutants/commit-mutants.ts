/** Mutants of atomic commitment: two phases, three phases, sagas. */
import type { Mutant } from './mutant.ts';

const COORDINATOR = 'models/transactions/two-phase-coordinator.ts';
const VOTES = 'models/transactions/coordinator-steps.ts';
const PARTICIPANT = 'models/transactions/two-phase-participant.ts';
const STEPS = 'models/transactions/participant-steps.ts';
const STATE = 'models/transactions/participant-state.ts';
const THREE = 'models/transactions/three-phase-participant.ts';
const ORCHESTRATOR = 'models/transactions/saga-orchestrator.ts';
const SERVICE = 'models/transactions/saga-participant.ts';
const TWO_PHASE = { scenario: 'two-phase-commit-forced-log', profile: 'mixed' } as const;
const THREE_PHASE = { scenario: 'blocked-commit-three-phase', profile: 'crashes' } as const;
const SAGA = {
  scenario: 'saga-orchestration-durable-log',
  profile: 'mixed',
  property: 'each saga completes or is fully compensated',
} as const;

export const COMMIT_MUTANTS: readonly Mutant[] = [
  {
    ...TWO_PHASE,
    name: 'decision-not-forced',
    bug: 'The coordinator announces its decision before it is durable.',
    file: COORDINATOR,
    find: '  if (forced) yield* syncOrStop(ctx, stopCoordinator);\n',
    replace: '  void syncOrStop;\n  void stopCoordinator;\n  void forced;\n',
    property: 'all nodes reach the same decision',
  },
  {
    ...TWO_PHASE,
    name: 'vote-not-forced',
    bug: 'A participant votes yes before that is on disk.',
    profile: 'crashes',
    file: STEPS,
    find: "return 'no';\n  yield* syncOrStop(ctx, stopParticipant);\n",
    replace: "return 'no';\n",
    property: 'decisions and votes are final',
  },
  {
    ...TWO_PHASE,
    name: 'in-doubt-aborts-alone',
    bug: 'An in-doubt participant aborts if it cannot learn the outcome.',
    file: PARTICIPANT,
    find: 'else if (answer === undefined) ctx.update((state) => block(state, id, ctx));',
    replace: "else if (answer === undefined) { void block; yield* conclude(id, 'aborted', ctx); }",
    property: 'a prepared participant does not abort unilaterally',
  },
  {
    ...TWO_PHASE,
    name: 'presumed-commit-without-its-records',
    bug: 'The coordinator presumes commit for an unknown transaction, although it does not log the participants.',
    file: COORDINATOR,
    find: `        keepOutcome(state, id, 'aborted', participants, ctx.clock.monotonic);
        return 'aborted';`,
    replace: `        keepOutcome(state, id, 'committed', participants, ctx.clock.monotonic);
        return 'committed';`,
    property: 'all nodes reach the same decision',
  },
  {
    ...TWO_PHASE,
    name: 'undecided-taken-for-aborted',
    bug: 'A query during the voting phase is answered with abort.',
    file: COORDINATOR,
    find: "return known.stage === 'committed' ? 'committed' : 'undecided';",
    replace: "return known.stage === 'committed' ? 'committed' : 'aborted';",
    property: 'a prepared participant does not abort unilaterally',
  },
  {
    ...TWO_PHASE,
    name: 'decisions-not-read-back',
    bug: 'A restarted coordinator forgets its decisions and presumes abort.',
    file: COORDINATOR,
    find: "        if (record.event === 'committed')\n          state.transactions.set",
    replace: "        if (record.event === 'committed' && ctx.self.id === '')\n          state.transactions.set",
    property: 'all nodes reach the same decision',
  },
  {
    ...TWO_PHASE,
    name: 'any-vote-will-do',
    bug: 'One yes vote is treated as a unanimous vote.',
    file: VOTES,
    find: "votes.every((vote) => vote === 'yes')",
    replace: "votes.some((vote) => vote === 'yes')",
    property: 'committed only if all voted yes',
  },
  {
    ...TWO_PHASE,
    name: 'locks-lost-in-a-crash',
    bug: 'Recovery knows what is in doubt, and does not lock its accounts again.',
    file: STATE,
    find: '      lock(state, id, changes);\n      const fresh',
    replace: '      const fresh',
    property: 'locks are held from vote to decision',
  },
  {
    ...THREE_PHASE,
    name: 'precommitted-aborted',
    bug: 'A backup coordinator aborts although it knows that all have voted yes.',
    file: THREE,
    find: '  yield* conclude(id, outcome, ctx, true);\n',
    replace: "  yield* conclude(id, 'aborted', ctx, true);\n",
    property: 'all nodes reach the same decision',
  },
  {
    ...THREE_PHASE,
    name: 'recovered-backs-up',
    bug: 'A recovered participant takes part in termination as if it had never been down.',
    file: THREE,
    find: '  if (recovered) return yield* afterTotalFailure(id, answers, ctx);\n',
    replace: '  void recovered;\n  void afterTotalFailure;\n',
    property: 'all nodes reach the same decision',
  },
  {
    ...SAGA,
    name: 'compensated-twice',
    bug: 'A repeated compensation is applied again.',
    file: SERVICE,
    find: "          if (known === 'done') settle",
    replace: "          if (known === 'done' || known === 'undone') settle",
  },
  {
    ...SAGA,
    name: 'late-step-not-refused',
    bug: 'A step that arrives after its cancellation is still executed.',
    file: SERVICE,
    find: '          if (known !== undefined) return known;\n          return settle(state, saga, step, state.stock',
    replace:
      "          if (known !== undefined && known !== 'cancelled') return known;\n          return settle(state, saga, step, state.stock",
  },
  {
    ...SAGA,
    name: 'step-not-forced',
    bug: 'The next step starts before the completion of the previous one is durable.',
    file: ORCHESTRATOR,
    find: "keep({ event: 'step', id, done: done + 1 }, true, settings, ctx)",
    replace: "keep({ event: 'step', id, done: done + 1 }, false, settings, ctx)",
  },
  {
    ...SAGA,
    name: 'saga-begun-not-forced',
    bug: 'The first step starts before the start of the saga is durable.',
    file: ORCHESTRATOR,
    find: "keep({ event: 'begun', id }, true, settings, ctx)",
    replace: "keep({ event: 'begun', id }, false, settings, ctx)",
  },
  {
    ...SAGA,
    name: 'failed-step-not-undone',
    bug: 'A step that timed out is assumed not to have run, so it is not compensated.',
    file: ORCHESTRATOR,
    find: "keep({ event: 'turned', id, done: done + 1 }, false",
    replace: "keep({ event: 'turned', id, done }, false",
  },
];
