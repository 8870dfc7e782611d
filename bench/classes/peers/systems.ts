/** Connects both classes to the hand-made harness. */
import { Refill, type Store } from '../refill.ts';
import { Voter, type Ballot } from '../voter.ts';
import { below, type ClusterNode, type Mains } from './cluster.ts';
import { watchStaleReads } from './stale-reads.ts';

interface System {
  readonly durationMs: number;
  /** The nodes that get faults. */
  readonly targets: readonly string[];
  readonly mains: Mains;
}

type Fail = (text: string) => void;

function election(isFixed: boolean, fail: Fail): System {
  const leaders = new Map<number, string>();
  const main = async ({ id, peers, call, storage, listen }: ClusterNode): Promise<void> => {
    const voter = new Voter({ id, peers, isFixed, request: call, storage });
    let leads = false;
    const set = (value: boolean): void => {
      leads = value;
      if (!leads) return;
      if (!leaders.has(voter.term)) leaders.set(voter.term, id);
      if (leaders.get(voter.term) !== id) fail(`two leaders in term ${voter.term}`);
    };
    Object.defineProperty(voter, 'leads', { get: () => leads, set });
    await voter.load();
    listen({ vote: (body: Ballot) => voter.vote(body), beat: (body: Ballot) => voter.beat(body) });
    await voter.run();
  };
  return { durationMs: 10_000, targets: ['a', 'b', 'c'], mains: { a: main, b: main, c: main } };
}

function cache(isFixed: boolean, fail: Fail): System {
  const operation = watchStaleReads(fail);
  const db = ({ listen, storage }: ClusterNode): void =>
    listen({
      get: (key: string) => storage.get(key),
      put: ([key, value]: [string, unknown]) => storage.put(key, value),
    });
  const cached = ({ call, listen }: ClusterNode): void => {
    const store: Store = {
      get: (key) => call('db', 'get', key),
      put: (key, value) => call('db', 'put', [key, value]) as Promise<void>,
    };
    const refill = new Refill(store, isFixed);
    listen({ read: () => refill.read('x'), write: (value: string) => refill.write('x', value) });
  };
  const client = async ({ id, call }: ClusterNode): Promise<void> => {
    for (let n = 1; n <= 20; n++) {
      await new Promise((resolve) => setTimeout(resolve, below(200)));
      const input = n % 2 === 0 ? undefined : `${id}${n}`;
      await operation(input, () => call('cache', input ? 'write' : 'read', input, 2_000)).catch(() => {});
    }
  };
  return { durationMs: 5_000, targets: ['db', 'cache'], mains: { db, cache: cached, ann: client, bob: client } };
}

export const SYSTEMS = { election, cache } as const;
