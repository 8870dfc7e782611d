import { reject, type Context } from '../../sim/index.ts';

interface Led {
  readonly role: string;
  readonly leader: string;
}

/** Returns the known leader, or '' if this server is the leader or knows of none. */
export const otherLeader = ({ role, leader }: Led): string => (role === 'leader' ? '' : leader);

/** Rejects the request with a leader hint, unless this server believes that it is the leader. */
export function requireLeader<S>({ role, leader }: Led, ctx: Context<S>): void {
  if (role === 'leader') return;
  throw reject('not-leader', `${ctx.self.id} is not leader`, { primary: leader });
}
