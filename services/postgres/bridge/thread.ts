/** The thread that hosts the engines of one simulation thread. */
import { workerData } from 'node:worker_threads';
import { createServerEngine } from '../cluster/engine.ts';
import type { Engine, EngineConfig } from '../engine/engine.ts';
import { replayJournal } from './journal.ts';
import { migrate, type MigrationFailure } from './migrate.ts';
import type { Blueprint, EngineRequest, EngineResponse, ThreadData } from './protocol.ts';

const { port, flag } = workerData as ThreadData;
const engines = new Map<number, Engine>();

async function engineFor(config: EngineConfig): Promise<Engine> {
  if (config.kind === 'server') return createServerEngine(config);
  return (await import('../pglite/engine.ts')).createPgliteEngine(config);
}

async function create(
  id: number,
  { config, migrations, epoch, journal }: Blueprint,
): Promise<MigrationFailure | undefined> {
  const engine = await engineFor(config);
  engines.set(id, engine);
  const failure = await migrate(engine, config, migrations, epoch);
  if (failure !== undefined) return failure;
  if (journal !== undefined) await replayJournal(engine, journal);
  await engine.snapshot();
  return undefined;
}

async function perform(request: EngineRequest): Promise<unknown> {
  if (request.method === 'create') return create(request.id, request.blueprint);
  const engine = engines.get(request.id);
  if (request.method === 'dispose') engines.delete(request.id);
  else if (engine === undefined) throw new Error('the engine has been lost');
  return engine && Reflect.apply(engine[request.method], engine, request.args);
}

/** Ends the current request. Later calls have no effect. */
let finish: (response: EngineResponse) => void = () => {};

const failure = (error: unknown): EngineResponse => ({ error: error instanceof Error ? error.message : String(error) });

// Otherwise the simulation would wait for a thread that has ended.
process.on('uncaughtException', (error) => finish(failure(error)));

port.on('message', (request: EngineRequest) => {
  void new Promise<EngineResponse>((resolve) => {
    finish = resolve;
    perform(request).then(
      (result) => resolve({ result }),
      (error: unknown) => resolve(failure(error)),
    );
  }).then((response) => {
    port.postMessage(response);
    Atomics.store(flag, 0, 1);
    Atomics.notify(flag, 0);
  });
});
