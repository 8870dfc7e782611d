/**
 * A machine's `console`. It is Node's Console on the machine's output streams, and its timers use the machine's clock.
 */
import { Console } from 'node:console';
import type { Output } from './output.ts';

const MS_IN_SECOND = 1_000;

export function makeConsole(stdout: Output, stderr: Output, now: () => number): Console {
  const own = new Console(stdout, stderr);
  const begun = new Map<string, number>();
  const tell = (label: string, ...more: readonly unknown[]): boolean => {
    const since = begun.get(label);
    if (since === undefined) return false;
    const ms = now() - since;
    own.log(`${label}: ${ms >= MS_IN_SECOND ? `${(ms / MS_IN_SECOND).toFixed(3)}s` : `${+ms.toFixed(3)}ms`}`, ...more);
    return true;
  };
  return Object.assign(own, {
    time: (label = 'default') => void begun.set(label, now()),
    timeLog: (label = 'default', ...more: unknown[]) => void tell(label, ...more),
    timeEnd: (label = 'default') => {
      if (tell(label)) begun.delete(label);
    },
    // Some packages use this constructor to create another console.
    Console,
  });
}
