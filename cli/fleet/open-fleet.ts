/** The coordinator's side of a fleet, which `orrery search --fleet` uses instead of local threads. */
import { randomBytes } from 'node:crypto';
import { dirname, relative } from 'node:path';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { effectiveStrategy } from '../../sim/search/strategies/strategy.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { differences, differencesText } from '../search/base/code-digest.ts';
import type { Code } from '../../harness/search/shard-record.ts';
import type { SearchSetting } from '../search/base/search-task.ts';
import type { Workers } from '../search/base/workers.ts';
import { fleetAddress } from './address.ts';
import { Announcer, searchIdFrom } from './announcer.ts';
import { openBroker } from './broker.ts';
import { FleetWorkers } from './fleet-workers.ts';
import { Journal } from './journal.ts';
import { ResultCache } from './result-cache.ts';
import { Signer } from './signature.ts';
import { TaskQueue } from './task-queue.ts';
import { withSlashes } from '../../programs/os/base/host-paths.ts';

export interface FleetPlan {
  readonly one: LoadedScenario;
  readonly code: Code;
  /** The timeout of one run, in milliseconds. */
  readonly limit: number;
  /** The file that stores results until the search is over. */
  readonly journalPath: string;
  /** The approximate maximum number of fleet threads that the search may use. */
  readonly most: number;
  readonly notify: (line: string) => void;
}

export interface Fleet {
  workersFor(setting: SearchSetting): Workers;
  /** Deletes the journal. Called when the search is complete and its report is written. */
  forget(): void;
}

/** Describes how the search in a journal's title differs from this one. */
function changeSince(title: string, code: Code): string {
  try {
    const before = (JSON.parse(title) as { readonly code: Code }).code;
    const names = differences(before, code);
    if (names.length > 0) return `other code (${differencesText(names)})`;
  } catch {
    // The title is corrupt.
  }
  return 'different code or another strategy';
}

/**
 * Connects to the broker.
 * @throws Exit if the broker is not configured or cannot be used.
 */
export async function openFleet({ one, code, limit, journalPath, most, notify }: FleetPlan): Promise<Fleet> {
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
  let journal: Journal | undefined;
  return {
    workersFor(whole) {
      const { source: _, stop: __, ...setting } = whole;
      const search = searchIdFrom(randomBytes(6));
      journal = new Journal(journalPath, JSON.stringify({ code, setting }));
      if (journal.size > 0) notify(`resuming from ${journalPath}`);
      if (journal.discarded !== undefined)
        notify(`${journalPath} was written for ${changeSince(journal.discarded, code)}; starting from the beginning`);
      return new FleetWorkers({
        setting: whole,
        baseline,
        tasks: new TaskQueue({
          broker,
          seal,
          search,
          seed: setting.seed,
          strategy: effectiveStrategy(setting.strategy, setting.profiles),
          notify,
        }),
        announcer: new Announcer(broker, seal, search, { code, setting, way, limit }),
        resultCache: new ResultCache(journal, seal, notify),
        most,
        notify,
      });
    },
    forget: () => journal?.remove(),
  };
}
