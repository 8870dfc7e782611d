/** Runs small programs on simulated machines, from the sources, in one worker thread that has Node's internals. */
import { execFile } from 'node:child_process';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';

const workers = [];
let last = Promise.resolve();

function ask({ thread = 0, env, ...request }) {
  if (workers[thread] === undefined) {
    const hooks = JSON.stringify(new URL('../runner/register.mjs', import.meta.url).href);
    const code = JSON.stringify(new URL('simulate-worker.ts', import.meta.url).href);
    const execArgv = ['--conditions=orrery-source', ...NODE_FLAGS];
    workers[thread] = new Worker(`import(${hooks}).then(() => import(${code}));`, {
      eval: true,
      execArgv,
      env: env && { ...process.env, ...env },
    });
  }
  const worker = workers[thread];
  return new Promise((answer, reject) => {
    worker.ref();
    worker.removeAllListeners('error').once('error', reject);
    worker.once('message', ({ result, error }) => {
      worker.unref();
      if (error === undefined) answer(result);
      else reject(new Error(error));
    });
    worker.postMessage(request);
  });
}

/**
 * Runs `machines(world, programs, settings)` with paths relative to `folder`. The other options are those of `run`,
 * `duration`, `recovery`, `intended`, `spans` (uses `runWithSpans`), `explain` (records `callLog`), `thread` (the number of the worker thread),
 * `env` (further variables of a new thread), and `generated: { profile, index, limits }`, which runs a
 * schedule of a search. If that has a `strategy`, `outcome` is the search's own result.
 * With `watch`, a pilot run comes first: `pilot.steps` are its steps, and `pilot.trail` should equal `trail`.
 * With `randomOrders`, `orders` is the summary of that many random orders.
 * The result also has `states`, the last state of each machine, and `lines(node)`, its output.
 */
export async function simulate(folder, programs, options = {}) {
  const asked = last.then(() => ask({ folder: resolve(folder), programs, ...options }));
  last = asked.catch(() => undefined);
  const result = await asked;
  const lines = (node) =>
    (result.output?.lines ?? []).flatMap((line) => (node === undefined || line.node === node ? line.text : []));
  return { ...result, lines };
}

/** Returns the lines that a program prints to stdout in plain Node, whatever its exit code. */
export async function inPlainNode(file, options = {}) {
  const { stdout } = await promisify(execFile)(process.execPath, [file], options).catch((error) => error);
  return stdout.trimEnd().split('\n');
}
