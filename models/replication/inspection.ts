/** Exposes a replica's log to the log invariants in sim/check/invariants. */
import { ArrayLogView, type LogView } from '../../sim/index.ts';
import type { LogEntry, ReplicaState } from './replica-state.ts';

const termOf = ({ term }: LogEntry): number => term;
const commandOf = ({ command }: LogEntry): unknown => command ?? null;

/** Returns a view of a replica's log for use with the log invariants. */
export const replicaLogView = ({ log }: Pick<ReplicaState, 'log'>): LogView => new ArrayLogView(log, termOf, commandOf);
