/** Searches a class with a hand-made harness on fake timers. Its arguments are the class, the seed, the runs and `fixed` or `broken`. */
import { install } from '@sinonjs/fake-timers';
import alea from 'seedrandom/lib/alea.js';
import { below, Cluster } from './cluster.ts';
import { SYSTEMS } from './systems.ts';

const [name, seed, runs, variant] = process.argv.slice(2);

/** Returns the first violation. A run has up to eight crashes and partitions. */
async function runOnce(): Promise<string | undefined> {
  const clock = install({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  let failure: string | undefined;
  const system = SYSTEMS[name as keyof typeof SYSTEMS](variant === 'fixed', (text) => void (failure ??= text));
  const { durationMs, targets, mains } = system;
  const cluster = new Cluster(mains);
  for (let left = 1 + below(8); left > 0; left--) {
    const kind = below(2) === 0 ? 'crash' : 'isolate';
    const target = targets[below(targets.length)] as string;
    setTimeout(() => cluster[kind](target, 1 + below(1_000)), below(durationMs));
  }
  await clock.tickAsync(durationMs);
  clock.uninstall();
  return failure;
}

for (let run = 0; run < Number(runs); run++) {
  Math.random = alea(`${seed}/${run}`);
  const failure = await runOnce();
  if (failure === undefined) continue;
  process.stderr.write(`found ${failure} in run ${run}\n`);
  process.exitCode = 1;
  break;
}
