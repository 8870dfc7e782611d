/** The direction of a gossip exchange between two members. */
import { oneOf } from '../../sim/index.ts';

/** Whether the initiator sends its state (push), requests the peer's state (pull), or both. */
export type Direction = 'push' | 'pull' | 'push-pull';

/**
 * Validates a direction.
 * @throws ConfigError if it is invalid.
 */
export function checkDirection(direction: Direction, field: string): void {
  oneOf(direction, ['push', 'pull', 'push-pull'], field);
}
