/** Decides whether a message on a link is lost or duplicated, by the link's own settings and by faults. */
import type { Link, LinkCondition, MessageShare } from './link.ts';

export const messageKey = (from: string, to: string, index: number): string => `${from}\n${to}\n${index}`;

/** Returns whether a fault affects message `index`, and counts it. `draws` then has the message's further random values. */
export function affects(
  { from, to }: Link,
  { condition, draws }: LinkCondition,
  share: MessageShare,
  index: number,
): boolean {
  if (draws.at(index).next() >= share.probability || share.messages?.has(messageKey(from.id, to.id, index)) === false)
    return false;
  condition.effect.count++;
  from.world.network.onAffected?.(condition.name, [from.id, to.id, index]);
  return true;
}

/** Returns true if message `index` is lost. */
export function isLost(link: Link, index: number): boolean {
  if (link.law.loss > 0 && link.fate.at(index).next() < link.law.loss) return true;
  for (const bent of link.bent) {
    const { disturbance } = bent.condition;
    if (disturbance.kind === 'loss' && affects(link, bent, disturbance, index)) return true;
  }
  return false;
}

/** Returns the number of duplicates of message `index`. */
export function copiesOf(link: Link, index: number): number {
  let copies = 0;
  if (link.law.duplicate > 0) {
    const fate = link.fate.at(index);
    fate.next();
    if (fate.next() < link.law.duplicate) copies++;
  }
  for (const bent of link.bent) {
    const { disturbance } = bent.condition;
    if (disturbance.kind === 'duplicate' && affects(link, bent, disturbance, index)) copies++;
  }
  return copies;
}
