/**
 * Measures the overhead of a fleet on Linux. It runs many short schedules through a private Redis, records the memory
 * and CPU time of all processes, and compares them with a local search.
 *
 * Usage: npm run bench:fleet -- [schedules] [worker threads]
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Member } from './fleet/member.ts';
import { Redis } from './fleet/redis.ts';

/** A scenario that takes about a millisecond and always holds. */
const SHORT = `
import { always, defineScenario, holds, s } from 'orrery';
export default defineScenario({
  name: 'short',
  question: 'How long does it take when there is nothing to find?',
  params: {},
  duration: s(10),
  recovery: false,
  expect: holds(),
  build({ world }) {
    for (const ref of world.refs('n', 3)) {
      world.node(ref, {
        actor: {
          role: 'server',
          init: () => ({ beats: 0 }),
          start: (_state, ctx) => ctx.setTimer('beat', 100_000),
          timers: { beat(state, ctx) { state.beats++; ctx.setTimer('beat', 100_000); } },
        },
      });
    }
    return {};
  },
  checks: () => [always('there are three nodes', (view) => view.nodes.length === 3)],
});
`;

const LOOK_MS = 250;
/** The number of samples between two progress lines. */
const QUIET = 20;

interface Usage {
  readonly megabytes: number;
  /** The CPU time. */
  readonly seconds: number;
}

/** Samples a process periodically, because its statistics disappear when it exits. */
class Watched {
  readonly pid: number;
  last: Usage = { megabytes: 0, seconds: 0 };

  constructor(pid = 0) {
    this.pid = pid;
  }

  look(): void {
    try {
      // This assumes Linux's usual 100 clock ticks per second and 4 kB pages.
      const words = readFileSync(`/proc/${this.pid}/stat`, 'utf8')
        .replace(/^.*\) /s, '')
        .split(' ')
        .map(Number);
      const user = words[11] ?? 0;
      const system = words[12] ?? 0;
      const pages = words[21] ?? 0;
      this.last = { megabytes: Math.round((pages * 4_096) / 1e6), seconds: (user + system) / 100 };
    } catch {
      // The process has exited.
    }
  }
}

/** Returns the last schedule count that the search printed. */
const doneOf = ({ err }: Member): string => [...err.matchAll(/^ +([\d,]+) schedules? /gm)].at(-1)?.[1] ?? '0';

/** Samples the processes until the search ends. Returns their CPU time in seconds. */
async function follow(search: Member, others: Readonly<Record<string, number | undefined>>): Promise<number> {
  const watched = Object.entries({ coordinator: search.process.pid, ...others }).map(
    ([name, pid]) => [name, new Watched(pid)] as const,
  );
  let looks = 0;
  const timer = setInterval(() => {
    for (const [, one] of watched) one.look();
    if (++looks % QUIET > 0) return;
    const usage = watched.map(([name, { last }]) => `${name} ${last.megabytes} MB, ${last.seconds.toFixed(1)} s`);
    console.log(`${doneOf(search).padStart(9)} schedules  ${usage.join('  ')}`);
  }, LOOK_MS);
  const code = await search.ended;
  clearInterval(timer);
  if (code !== 0) throw new Error(`the search has ended with exit code ${code}: ${search.err}`);
  for (const [name, { last }] of watched) console.log(`${name}: ${last.seconds.toFixed(1)} s of processor time`);
  return watched.reduce((sum, [, { last }]) => sum + last.seconds, 0);
}

async function measure(schedules: number, threads: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-fleet-'));
  writeFileSync(join(folder, 'short.ts'), SHORT);
  const redis = await Redis.begin();
  const worker = new Member(['worker', 'short.ts', '--jobs', threads], folder, redis.env);
  const search = ['search', 'short.ts', '--seed', 'x', '--schedules', String(schedules), '--profile', 'crashes'];
  try {
    await worker.says('waiting for searches');
    console.log('through a fleet');
    const fleet = new Member([...search, '--fleet'], folder, redis.env);
    const shared = await follow(fleet, { worker: worker.process.pid, broker: redis.pid });
    worker.process.kill('SIGKILL');
    console.log('on one machine');
    const alone = await follow(new Member([...search, '--jobs', threads], folder), {});
    const [each, more] = [alone, shared - alone].map((seconds) => ((seconds * 1_000) / schedules).toFixed(2));
    console.log(`a schedule takes ${each} ms of processor time on one machine, and ${more} ms more through a fleet`);
  } finally {
    worker.process.kill('SIGKILL');
    await redis.kill();
    rmSync(folder, { recursive: true, force: true });
  }
}

const [schedules = '100000', threads = '1'] = process.argv.slice(2);
await measure(Number(schedules), threads);
