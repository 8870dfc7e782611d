/** The runner has no timeouts, so a test that hangs would stop its file without a name. This makes it fail instead. */
import { Script } from 'node:vm';
import { addEventHandler } from 'jest-circus';

const MINUTE = 60_000;
/** A fast test takes a fraction of a second. The others start processes, which a busy machine slows down. */
const FAST_LIMIT = 2 * MINUTE;
const SLOW_LIMIT = 20 * MINUTE;

const CALL = Symbol.for('orrery.test');
const script = new Script(`globalThis[Symbol.for('orrery.test')]()`);
const { setTimeout, clearTimeout } = globalThis;

/** Calls `body`, and fails if it neither returns nor settles within `limit` ms. Only `vm` can stop an endless loop. */
export async function withinLimit(body, limit) {
  const message = `The test has not ended within ${limit / 1_000} s.`;
  let timer;
  try {
    globalThis[CALL] = () => (delete globalThis[CALL], body());
    const result = script.runInThisContext({ timeout: limit, displayErrors: false });
    if (typeof result?.then !== 'function') return result;
    const expired = new Promise((_, reject) => (timer = setTimeout(() => reject(new Error(message)), limit)));
    return await Promise.race([result, expired]);
  } catch (error) {
    throw error?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT' ? new Error(message) : error;
  } finally {
    clearTimeout(timer);
  }
}

const titleOf = (entry) => (entry === undefined ? '' : `${titleOf(entry.parent)} ${entry.name}`);

export default function limitEachTest() {
  const isUnitSuite = ['test', 'fast', 'slow'].includes(process.env['ORRERY_SUITE'] ?? 'test');
  addEventHandler(({ name }, { currentDescribeBlock }) => {
    if (name !== 'add_test') return;
    const entry = currentDescribeBlock.children.at(-1);
    const { fn, timeout = 0 } = entry;
    // A function with a parameter takes the runner's callback.
    if (fn.length > 0) return;
    const isFast = isUnitSuite && !titleOf(entry).includes('@slow');
    entry.fn = () => withinLimit(fn, Math.max(timeout, isFast ? FAST_LIMIT : SLOW_LIMIT));
  });
}
