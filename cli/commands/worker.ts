/** `orrery worker`: offers this machine's threads to searches started with `--fleet`. */
import { randomBytes } from 'node:crypto';
import { availableParallelism } from 'node:os';
import type { workerOptions } from '../args/worker-options.ts';
import type { ArgumentsOf } from '../args/shared-options.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { fleetAddress } from '../fleet/address.ts';
import { openBroker } from '../fleet/broker.ts';
import { FleetMember } from '../fleet/fleet-member.ts';
import { Signer } from '../fleet/signature.ts';
import { resolveScenarios } from '../load/load-scenario.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { untilSignal } from '../search/coordinator/interruptible.ts';
import type { Terminal } from '../host/terminal.ts';
import { requireInteger } from '../../harness/host/parse-values.ts';

export type WorkerArguments = ArgumentsOf<typeof workerOptions>;

/** The timeout for a graceful shutdown, in milliseconds. The shutdown cannot complete while the broker is down. */
const LEAVE_MS = 5_000;

export async function workForFleet({ scenarios = [], jobs }: WorkerArguments, terminal: Terminal): Promise<ExitCode> {
  const threads = requireInteger('--jobs', jobs ?? availableParallelism(), 1);
  const address = fleetAddress(process.env);
  // Report scenarios that fail to load now, rather than when a search requests them.
  if (scenarios.length > 0) await resolveScenarios(scenarios);
  const broker = await openBroker(address, terminal.err);
  const name = randomBytes(4).toString('hex');
  const member = new FleetMember({
    broker,
    seal: new Signer(address.secret),
    name,
    threads,
    find: (scenario) => find(scenario, scenarios),
    notify: terminal.err,
  });
  terminal.err(`worker ${name} · ${threads} ${threads === 1 ? 'thread' : 'threads'} · waiting for searches`);
  await untilSignal();
  terminal.err('shutting down; unfinished tasks go to other workers');
  await Promise.race([member.leave().catch(() => undefined), new Promise((done) => setTimeout(done, LEAVE_MS))]);
  return ExitCode.asExpected;
}

/** Loads the current version of a scenario from disk. */
async function find(name: string, words: readonly string[]): Promise<LoadedScenario | undefined> {
  try {
    const loaded = await resolveScenarios(words.length === 0 ? [name] : words);
    return loaded.find(({ scenario }) => scenario.name === name);
  } catch (error) {
    if (error instanceof Exit) return undefined;
    throw error;
  }
}
