/** Tests that need a real system, which not every machine can run. */
import { test } from '@jest/globals';

/** Declares a test of a real system. If one of `needs` is false, the test is skipped, and its title names what is missing. */
export function realTest(title: string, needs: Record<string, boolean>, body: () => void | Promise<void>): void {
  const missing = Object.keys(needs).filter((need) => !needs[need]);
  if (missing.length === 0) test(title, body, 180_000);
  else test.skip(`${title} (needs ${missing.join(' and ')})`, body);
}
