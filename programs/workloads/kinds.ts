/** The machines, adapter functions and checks of each workload. */
import { linearizable, register, type Check } from '../../sim/index.ts';
import { deliveryChecks, mutualExclusion, succeedAgain } from './checks.ts';
import { counterChecks } from './counter.ts';
import { consume, contend, produce, readAnd, type Driver } from './driver.ts';
import type { Plan } from './plan.ts';

export interface Role {
  readonly name: string;
  readonly driver: Driver;
}

interface Kind {
  readonly question: string;
  readonly functions: readonly string[];
  /** A role with one machine. It only generates load, so a search spares it. */
  readonly source?: Role;
  /** The role to which `instances` applies. `checks` gets the names of its machines. */
  readonly pool: Role;
  checks(plan: Plan, pool: readonly string[]): readonly Check[];
}

const each = (names: readonly string[]): string[][] => names.map((name) => [name]);

const sharedObject = (noun: string, update: 'add' | 'write', safety: (plan: Plan) => Check[]): Kind => ({
  question: `Is the ${noun} linearizable?`,
  functions: [update, 'read'],
  // The clients' retries are under test, and sparing a machine would also spare its links.
  pool: { name: 'client', driver: readAnd(update) },
  checks: (plan, pool) => [...safety(plan), succeedAgain(plan, [update, 'read'], each(pool))],
});

export const KINDS: Readonly<Record<Plan['kind'], Kind>> = {
  queue: {
    question: 'Do the workers handle the accepted jobs?',
    functions: ['enqueue', 'handle'],
    source: { name: 'producer', driver: produce('enqueue') },
    pool: { name: 'worker', driver: consume('handle', 'handle') },
    checks: (plan, pool) => [
      ...deliveryChecks(plan, { noun: 'job', verb: 'handled', send: 'enqueue', receive: 'handle', groups: [pool] }),
      succeedAgain(plan, ['enqueue'], [['producer']]),
    ],
  },
  pubsub: {
    question: 'Does every subscriber receive the published messages?',
    functions: ['publish', 'subscribe'],
    source: { name: 'publisher', driver: produce('publish') },
    pool: { name: 'subscriber', driver: consume('subscribe', 'receive') },
    checks: (plan, pool) => [
      ...deliveryChecks(plan, {
        noun: 'message',
        verb: 'received',
        send: 'publish',
        receive: 'receive',
        groups: each(pool),
      }),
      succeedAgain(plan, ['publish'], [['publisher']]),
    ],
  },
  lock: {
    question: 'Does at most one client hold the lock at a time?',
    functions: ['acquire', 'release'],
    pool: { name: 'client', driver: contend },
    checks: (plan, pool) => [mutualExclusion(plan), succeedAgain(plan, ['acquire'], [pool])],
  },
  counter: sharedObject('counter', 'add', counterChecks),
  register: sharedObject('register', 'write', () => [linearizable(register())]),
};
