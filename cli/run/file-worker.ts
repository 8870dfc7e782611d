/** A worker thread that runs one scenario file repeatedly, for tests. See entries/run-file.ts. */
import { workerData } from 'node:worker_threads';
import { inOwnTurn } from '../../sim/async/own-turn.ts';
import type { FileAnswer, RunFileOptions } from '../../entries/run-file.ts';
import { ConfigError, run } from '../../sim/index.ts';
import { messageOf } from '../../harness/host/error-location.ts';
import { serve, watched } from '../host/run-activity.ts';
import { loadFile } from '../load/load-scenario.ts';

const loading = loadFile(workerData as string);
// A load failure is reported by the first run that awaits it.
loading.catch(() => undefined);

async function answerTo({ scenario: name, seed, ...options }: RunFileOptions): Promise<FileAnswer> {
  try {
    const loaded = await loading;
    const one = name === undefined ? loaded[0] : loaded.find(({ scenario }) => scenario.name === name);
    if (one === undefined) {
      const names = loaded.map(({ scenario }) => scenario.name).join(', ');
      throw new ConfigError('scenario', name, `one of ${names}`);
    }
    const scenario = watched(one.scenario, { hasMilestones: true });
    return { result: await inOwnTurn(() => run(scenario, { ...options, seed: seed ?? scenario.seed })) };
  } catch (error) {
    return { error: messageOf(error as Error) };
  }
}

serve(answerTo);
