/** The errors that the simulated server raises in PostgreSQL's place. */
import type { Fields } from '../engine/wire.ts';

const error = (C: string, M: string): Fields => ({ S: 'ERROR', V: 'ERROR', C, M });
export const fatal = (C: string, M: string): Fields => ({ S: 'FATAL', V: 'FATAL', C, M });

export const CANCELED: Fields = error('57014', 'canceling statement due to user request');
export const STATEMENT_TIMEOUT: Fields = error('57014', 'canceling statement due to statement timeout');
export const LOCK_TIMEOUT: Fields = error('55P03', 'canceling statement due to lock timeout');
export const DEADLOCK: Fields = { ...error('40P01', 'deadlock detected'), H: 'See server log for query details.' };
export const TERMINATED: Fields = fatal('57P01', 'terminating connection due to administrator command');
export const IDLE_IN_TRANSACTION: Fields = fatal('25P03', 'terminating connection due to idle-in-transaction timeout');
export const IDLE_SESSION: Fields = fatal('57P05', 'terminating connection due to idle-session timeout');
export const TRANSACTION_TIMEOUT: Fields = fatal('25P04', 'terminating connection due to transaction timeout');
export const TOO_MANY_CLIENTS: Fields = fatal('53300', 'sorry, too many clients already');
