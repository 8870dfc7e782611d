/** The coordinator's side of a fleet, which `orrery search --fleet` uses instead of local threads. */
import { randomBytes } from 'node:crypto';
import { dirname, relative } from 'node:path';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { effectiveStrategy } from '../../sim/search/strategies/strategy.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import type { Code } from '../../harness/search/shard-record.ts';
import type { SearchSetting } from '../search/base/search-task.ts';
import type { Workers } from '../search/base/workers.ts';
import { fleetAddress } from './address.ts';
import { Announcer, searchIdFrom } from './announcer.ts';
import { openBroker } from './broker.ts';
import { FleetWorkers } from './fleet-workers.ts';
import { Signer } from './signature.ts';
import { TaskQueue } from './task-queue.ts';
import { withSlashes } from '../../programs/os/base/host-paths.ts';

export interface FleetPlan {
  readonly one: LoadedScenario;
  readonly code: Code;
  /** The timeout of one run, in milliseconds. */
  readonly limit: number;
  /** The approximate maximum number of fleet threads that the search may use. */
  readonly most: number;
  readonly notify: (line: string) => void;
}

/**
 * Connects to the broker, and returns the function that announces a search to its workers.
 * @throws Exit if the broker is not configured or cannot be used.
 */
export async function openFleet({
  one,
  code,
  limit,
  most,
  notify,
}: FleetPlan): Promise<(setting: SearchSetting) => Workers> {
  const address = fleetAddress(process.env);
  const seal = new Signer(address.secret);
  const { baseline } = code;
  if (baseline === undefined)
    throw new Exit(
      ExitCode.undecided,
      'the run without faults, which identifies the code for the workers, did not end; use --timeout to allow more time, or search without --fleet',
    );
  const broker = await openBroker(address, notify);
  const way = one.file === undefined ? '' : withSlashes(relative(dirname(one.file), '.'));
  return (whole) => {
    const { source: _, stop: __, ...setting } = whole;
    const search = searchIdFrom(randomBytes(6));
    const strategy = effectiveStrategy(setting.strategy, setting.profiles);
    return new FleetWorkers({
      setting: whole,
      baseline,
      tasks: new TaskQueue({ broker, seal, search, seed: setting.seed, strategy, notify }),
      announcer: new Announcer(broker, seal, search, { code, setting, way, limit }),
      most,
      notify,
    });
  };
}
