import { inOwnTurn } from '../../sim/async/own-turn.ts';
import { rejectUnhandled, withHostGuard } from './host-guard.ts';

/** Executes work that runs a user's scenario, whose code must neither end the process nor outlive the run. */
export const simulate = async <T>(work: () => T): Promise<T> =>
  inOwnTurn(() => rejectUnhandled(() => withHostGuard(work)));
