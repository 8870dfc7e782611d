/** Runs tests in plain Node. Each gets its own network namespace, so it can reach nothing but its own loopback. */
import { execFile, spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import { wordList } from '../../sim/base/word-list.ts';
import { SKIPPED, type NodeTest } from './select.ts';

const TIMEOUT_MS = 20_000;
/** Most tests wait more than they compute. */
const AT_ONCE = 3;

/** The inner namespace drops the privileges of root, as a simulated machine runs as user 1000. */
const ISOLATED = [
  ...wordList('--map-root-user --net --pid --fork --kill-child --mount-proc sh -c'),
  'ip link set lo up && unshare --map-user=1000 --map-group=1000 "$@"; exit $?',
  'sh',
];

function passes({ file }: NodeTest, lane: number): Promise<boolean> {
  const env = { PATH: `${process.env['PATH']}:/usr/sbin:/sbin`, TEST_SERIAL_ID: String(lane) };
  const options = { env, cwd: dirname(dirname(dirname(file))), timeout: TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
  return new Promise((resolve) => {
    execFile('unshare', [...ISOLATED, process.execPath, file], options, (error, stdout) =>
      resolve(error === null && !SKIPPED.test(stdout)),
    ).stdin?.end();
  });
}

/** Returns whether each test passes, by name. */
export async function runInNode(tests: readonly NodeTest[]): Promise<Record<string, boolean>> {
  if (tests.length === 0) return {};
  const { status, stderr, error } = spawnSync('unshare', [...ISOLATED, 'true'], { encoding: 'utf8' });
  if (status !== 0)
    throw new Error(`the baseline needs Linux with unshare, ip and user namespaces: ${error?.message ?? stderr}`);
  const results: Record<string, boolean> = {};
  const queue = [...tests];
  const work = async (lane: number): Promise<void> => {
    for (let test = queue.shift(); test !== undefined; test = queue.shift())
      results[test.name] = await passes(test, lane);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, (_, lane) => work(lane)));
  return results;
}
