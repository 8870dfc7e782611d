/** The fields of an undecided verdict. */
import type { GapCode } from './diagnostic.ts';

/** Why a check is undecided. These codes are stable, unlike the messages. */
export type UndecidedCode =
  | 'nothing-to-evaluate'
  | 'no-progress'
  | 'state-unreadable'
  | 'fault-never-heals'
  | 'total-outage'
  | 'several-failures'
  | 'run-too-short'
  | 'no-baseline'
  | 'work-pending'
  | 'backlog-at-risk'
  | 'worsening'
  | 'unfinished-release'
  | 'start-up-failed'
  | 'unreachable'
  | 'only-errors'
  | 'stale-repro'
  | 'simulation-gap'
  | 'inconclusive'
  | GapCode;

interface Undecided {
  readonly status: 'undecided';
  readonly reason: UndecidedCode;
  readonly message: string;
  readonly unjudged?: true;
}

export const NOT_EVALUATED = 'not evaluated: ';

export const undecided = (reason: UndecidedCode, message: string): Undecided => ({
  status: 'undecided',
  reason,
  message,
});

/** For a check to which nothing in the run was relevant. `why` states what was missing. */
export const unevaluated = (why: string, reason: UndecidedCode = 'nothing-to-evaluate'): Undecided => ({
  ...undecided(reason, NOT_EVALUATED + why),
  unjudged: true,
});
