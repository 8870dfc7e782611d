/**
 * Distributed transactions: two-phase commit with presumed abort, three-phase commit and orchestrated sagas.
 *
 * Two-phase commit is atomic, but participants in doubt block until the coordinator returns. Three-phase commit never
 * blocks on crashes, but is not atomic under network partitions. A saga either performs all its steps once or
 * compensates those that it performed. The models follow Gray 1978, Mohan et al. 1986, Skeen 1981, and Garcia-Molina
 * and Salem 1987.
 *
 * Checks only see the participant state that is durable. Simplifications: a participant votes no instead of waiting for
 * a lock, and logs are never truncated.
 *
 * @module orrery/models/transactions
 */
export type {
  AccountChange,
  Committed,
  ParticipantProtocol,
  ThreePhaseProtocol,
  TransactionProtocol,
} from './commit-protocol.ts';
export { coordinatorView, type CommitCoordinatorState } from './coordinator-state.ts';
export { participantView, type CommitParticipantState } from './participant-state.ts';
export {
  sagaOrchestrator,
  type SagaOrchestratorOptions,
  type SagaOrchestratorState,
  type SagaProtocol,
  type SagaStep,
} from './saga-orchestrator.ts';
export {
  sagaParticipant,
  type SagaParticipantOptions,
  type SagaParticipantState,
  type SagaStepProtocol,
} from './saga-participant.ts';
export { threePhaseCoordinator, type ThreePhaseCoordinatorOptions } from './three-phase-coordinator.ts';
export { threePhaseParticipant, type ThreePhaseParticipantOptions } from './three-phase-participant.ts';
export { twoPhaseCoordinator, type TwoPhaseCoordinatorOptions } from './two-phase-coordinator.ts';
export { twoPhaseParticipant, type TwoPhaseParticipantOptions } from './two-phase-participant.ts';
