/**
 * Small models of published bugs, for measuring how soon a search finds them. Each scenario's own faults trigger its
 * bug, and its parameter `fixed` removes it.
 */
import type { Scenario } from '../../sim/index.ts';
import { acknowledgedRetry } from './acknowledged-retry.ts';
import { clockRestart } from './clock-restart.ts';
import { consistentIndex } from './consistent-index.ts';
import { crashInRecovery } from './crash-in-recovery.ts';
import { duplicateVote } from './duplicate-vote.ts';
import { earlyAck } from './early-ack.ts';
import { figure8 } from './figure-8.ts';
import { forgottenVote } from './forgotten-vote.ts';
import { highWatermark } from './high-watermark.ts';
import { hungDisk } from './hung-disk.ts';
import { isrExpansion } from './isr-expansion.ts';
import { orphanLock } from './orphan-lock.ts';
import { ownerAgain } from './owner-again.ts';
import { preVoteDeadlock } from './pre-vote-deadlock.ts';
import { readIndex } from './read-index.ts';
import { recoveringVoter } from './recovering-voter.ts';
import { serialRead } from './serial-read.ts';
import { siblingConfigs } from './sibling-configs.ts';
import { skewedLease } from './skewed-lease.ts';
import { skewedTakeover } from './skewed-takeover.ts';
import { stateTransfer } from './state-transfer.ts';
import { tornTail } from './torn-tail.ts';
import { unawaitedRepair } from './unawaited-repair.ts';
import { unraisedPromise } from './unraised-promise.ts';

/** No search ran on these bugs while they were written. Storms with bare quorums are tuned on them, and nothing else is. */
export const HELD_OUT_BUGS: readonly Scenario[] = [
  siblingConfigs,
  isrExpansion,
  preVoteDeadlock,
  readIndex,
  stateTransfer,
  recoveringVoter,
  unraisedPromise,
  serialRead,
];

export const DEEP_BUGS: readonly Scenario[] = [
  earlyAck,
  crashInRecovery,
  highWatermark,
  ownerAgain,
  figure8,
  consistentIndex,
  tornTail,
  clockRestart,
  duplicateVote,
  orphanLock,
  ...HELD_OUT_BUGS,
  forgottenVote,
  skewedLease,
  skewedTakeover,
];

/** Async nodes whose bugs need a slow world. They have no faults of their own. */
export const SLOW_BUGS: readonly Scenario[] = [unawaitedRepair, acknowledgedRetry, hungDisk];

export const ALL_BUGS: readonly Scenario[] = [...DEEP_BUGS, ...SLOW_BUGS];
