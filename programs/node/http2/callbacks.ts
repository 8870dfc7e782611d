/** How the `http2` binding calls Node's library. */
import type { AsyncResource } from 'node:async_hooks';
import type { Thread } from '../runtime/thread.ts';

/** The callbacks in the order in which the library passes them to `setCallbackFunctions`. */
export const CALLBACKS = [
  'error',
  'priority',
  'settings',
  'ping',
  'headers',
  'frameError',
  'goaway',
  'altsvc',
  'origin',
  'trailers',
  'streamClose',
] as const;

export type Callback = (...args: unknown[]) => unknown;
export type Callbacks = Record<(typeof CALLBACKS)[number], Callback>;

/**
 * Works like Node's `MakeCallback`: outside a turn, ticks and promise jobs run after the callback. An error goes to the
 * thread, so it never leaves a session between two states.
 */
export function makeCallback(thread: Thread, resource: AsyncResource | undefined, act: () => void): void {
  try {
    thread.turn(resource === undefined ? act : () => resource.runInAsyncScope(act));
  } catch (error) {
    thread.uncaught(error);
    thread.assertRunning();
  }
}
