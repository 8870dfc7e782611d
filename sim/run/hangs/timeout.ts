/** Decides whether the user's code may be interrupted, and after how long. */
import { parsePeriod } from '../../base/time.ts';
import { DEFAULT_EVENT_TIMEOUT, type Limits } from '../../kernel/limits.ts';
import { canInterrupt, isDebugged } from './interrupt.ts';

let isDefault = true;

/** The command line calls it on its threads, because it has its own watchdog. Only a scenario's own limit then applies. */
export const disableDefaultHangGuard = (): void => void (isDefault = false);

/** Returns undefined if no code is interrupted. */
export function timeoutMsOf({ eventTimeout }: Partial<Limits>): number | undefined {
  if (!(isDefault || eventTimeout !== undefined) || !canInterrupt() || isDebugged()) return undefined;
  return parsePeriod(eventTimeout ?? DEFAULT_EVENT_TIMEOUT, 'limits.eventTimeout') / 1_000;
}
