/**
 * A worker saves its progress, and then renews its permit, while a timer does the work. A pause stops both. Only a disk that
 * hangs stops the renewal alone.
 */
import { always, asyncNodes, defineScenario, flag, holds } from '../../sim/index.ts';
import { sleep } from './waiting.ts';

const MOST_JOBS = 20;

export const hungDisk = defineScenario({
  name: 'hung-disk',
  question: 'Does a worker stop when its permit has run out?',
  duration: '10s',
  params: { fixed: flag(false) },
  build({ world, params: { fixed } }) {
    const workers = asyncNodes<{ jobs: number }>(world, 'worker', ['worker'], async ({ show, storage }) => {
      const permit = { jobs: 0 };
      show(() => permit);
      setInterval(() => {
        if (!fixed || permit.jobs < MOST_JOBS) permit.jobs++;
      }, 100);
      for (let n = 0; ; n++) {
        await storage.put('progress', n);
        permit.jobs = 0;
        await sleep(100);
      }
    });
    return { workers };
  },
  checks: ({ workers }) => [
    always('a permit covers every job', (view) => (view.state(workers[0]!)?.jobs ?? 0) <= MOST_JOBS),
  ],
  expect: holds(),
});
