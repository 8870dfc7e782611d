/** The coordinator's side of a fleet: what `orrery search --fleet` puts in the place of its threads. */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, relative, sep } from 'node:path';
import type { LoadedScenario } from '../load/load-scenario.ts';
import type { SearchSetting } from '../search/search-task.ts';
import type { Workers } from '../search/workers.ts';
import { fleetAddress } from './address.ts';
import { Announcer, searchIdFrom } from './announcer.ts';
import { openBroker } from './broker.ts';
import { codeOf } from './code-digest.ts';
import { FleetWorkers } from './fleet-workers.ts';
import { Journal } from './journal.ts';
import { Recollection } from './result-cache.ts';
import { Seal } from './signature.ts';
import { TaskQueue } from './task-queue.ts';

export interface FleetPlan {
  readonly one: LoadedScenario;
  /** Where the answers are kept until the search is over. */
  readonly journalPath: string;
  /** Threads of the fleet that the search may keep busy, about. */
  readonly most: number;
  readonly tell: (line: string) => void;
}

export interface Fleet {
  workersFor(setting: SearchSetting): Workers;
  /** The search is over and its report written: nobody will go on with it. */
  forget(): void;
}

const posix = (path: string): string => path.split(sep).join('/');

/** Throws Exit. */
export async function openFleet({ one, journalPath, most, tell }: FleetPlan): Promise<Fleet> {
  const address = fleetAddress(process.env);
  const seal = new Seal(address.secret);
  const code = codeOf(one);
  const broker = await openBroker(address, tell);
  const way = one.file === undefined ? '' : posix(relative(dirname(one.file), '.'));
  let journal: Journal | undefined;
  return {
    workersFor(whole) {
      const { source: _, stop: __, ...setting } = whole;
      const search = searchIdFrom(randomBytes(6));
      const isAgain = existsSync(journalPath);
      journal = new Journal(journalPath, JSON.stringify({ code, setting }));
      if (isAgain && journal.size > 0) tell(`goes on with what ${journalPath} holds`);
      if (isAgain && journal.size === 0) tell(`${journalPath} was of other code: begins anew`);
      return new FleetWorkers({
        setting: whole,
        tasks: new TaskQueue({ broker, seal, search, seed: setting.seed, tell }),
        announcer: new Announcer(broker, seal, search, { code, setting, way }),
        recollection: new Recollection(journal, seal, tell),
        most,
        tell,
      });
    },
    forget: () => journal?.remove(),
  };
}
