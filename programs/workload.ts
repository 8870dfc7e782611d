/** Builds the scenario of a ready-made workload around the user's adapter. */
import { basename, resolve } from 'node:path';
import {
  ConfigError,
  defineScenario,
  holds,
  type Fault,
  type NemesisLimits,
  type Scenario,
  type World,
} from '../sim/internal.ts';
import { inlineSourceMap } from './node/modules/inline-source-map.ts';
import { isService } from './hosting/service.ts';
import { machinesIn, type ProgramOptions } from './machines.ts';
import { currentHostFiles } from './node/project/file-view.ts';
import type { Recording } from './os/base/recorder.ts';
import type { Adapter, Client } from './workloads/driver.ts';
import { KINDS, type Role } from './workloads/kinds.ts';
import { planOf, type Servers, type WorkloadOptions } from './workload-options.ts';
import type { Plan } from './workloads/plan.ts';

const ENTRY = '.workload.cjs';

/** A source map without mappings keeps the entry file out of the evidence. */
const NO_SOURCE = inlineSourceMap({ version: 3, sources: [], names: [], mappings: '' });

/** The entry file exists only on the machine, next to the adapter. `driving` supplies `exports.drive` and `exports.mayRetry`. */
const entryText = (adapter: string): string => `const { setTimeout: sleep } = require('node:timers/promises');
import(${JSON.stringify(`./${encodeURIComponent(basename(adapter))}`)})
  .then((adapter) => exports.drive(adapter, sleep, Math.random))
  .catch((error) => {
    if (!exports.mayRetry()) throw error;
    console.error('the adapter failed to start:', String(error));
    process.exit(1);
  });
${NO_SOURCE}
`;

const driving = ({ driver }: Role, run: Pick<Client, 'plan' | 'now' | 'unique' | 'contention'>): Recording => ({
  module(file, exports, recorder) {
    if (!file.endsWith(ENTRY)) return;
    let isRestarting = run.now() > 0;
    const begin: Client['begin'] = (invocation) => {
      isRestarting = false;
      return recorder.begin(invocation);
    };
    // A process that restarts during an outage cannot connect, which is not a bug of the system under test.
    const mayRetry = (): boolean => isRestarting && run.now() < run.plan.finalFrom;
    const drive = (loaded: Adapter, sleep: Client['sleep'], random: Client['random']): Promise<void> => {
      const { functions } = KINDS[run.plan.kind];
      const adapter = [loaded['default'] as Adapter | undefined, loaded].find((one) =>
        functions.every((f) => typeof one?.[f] === 'function'),
      );
      if (adapter === undefined)
        throw new TypeError(`a ${run.plan.kind} adapter must export the functions ${functions.join(' and ')}`);
      return driver({ ...run, adapter, begin, sleep, random });
    };
    Object.assign(exports as object, { drive, mayRetry });
  },
});

function programsOf(options: WorkloadOptions, plan: Plan, folder: string, world: World): Servers {
  const { env = {}, alias = {} } = options;
  const view = currentHostFiles();
  const path = resolve(folder, options.adapter);
  if (!view.isFile(path))
    throw new ConfigError('workload.adapter', options.adapter, `an existing file; there is no ${path}`);
  const adapter = view.real(path);
  const main = adapter + ENTRY;
  let last = 0;
  const contention = { hasTokens: false, hasOverrun: false, heldUntil: 0 };
  const run = { plan, contention, now: () => world.now, unique: () => ++last };
  const programOf = (role: Role): ProgramOptions => {
    if (Object.hasOwn(options.machines, role.name))
      throw new ConfigError('workload.machines', role.name, 'another name, because the workload adds this machine');
    const node = { supervisor: { first: '1s', factor: 1 } } as const;
    return { main, files: { [main]: entryText(adapter) }, env, alias, records: [driving(role, run)], node };
  };
  const { source, pool } = KINDS[plan.kind];
  return {
    ...options.machines,
    [pool.name]: { ...programOf(pool), instances: plan.instances },
    ...(source && { [source.name]: programOf(source) }),
  };
}

function limitsOf({ nemesis, machines }: WorkloadOptions, plan: Plan, members: readonly string[]): NemesisLimits {
  const { source } = KINDS[plan.kind];
  const { spare = [], mustHeal = [], ...own } = nemesis?.limits ?? {};
  // Without services or instances, a search would take the only server for one of several peers.
  const hasTiers = members.length > 1 || Object.values(machines).some((one) => isService(one));
  const namesMember = (fault: Fault): boolean => members.some((name) => JSON.stringify(fault).includes(`"${name}"`));
  return {
    quietBefore: '2s',
    ...own,
    quietAfter: plan.end - plan.loadUntil,
    spare: [...spare, ...(source ? [source.name] : [])],
    mustHeal: [...mustHeal, (permanent) => !hasTiers || permanent.some(namesMember)],
  };
}

/** Returns a `workload` function that resolves relative paths against `folder`. */
export const workloadIn =
  (folder: string) =>
  <M extends Servers>(given: WorkloadOptions<M>): Scenario => {
    const options = given as unknown as WorkloadOptions;
    const plan = planOf(options);
    const { name = plan.kind, seed, faults, setup = [], defaultChecks: chosen = {} } = options;
    const defaultChecks = typeof chosen === 'object' ? { progress: false, ...chosen } : chosen;
    const { question, pool, checks } = KINDS[plan.kind];
    const members = Array.from({ length: plan.instances }, (_, i) =>
      plan.instances === 1 ? pool.name : `${pool.name}-${i + 1}`,
    );
    return defineScenario({
      name,
      question,
      ...(seed !== undefined && { seed }),
      ...(faults !== undefined && { faults }),
      duration: plan.end,
      recovery: false,
      build: ({ world }) =>
        machinesIn(folder)(world, programsOf(options, plan, folder, world as World), { setup, defaultChecks }),
      checks: (built) => [...checks(plan, members), ...(options.checks?.(built as never) ?? [])],
      expect: holds(),
      nemesis: { ...options.nemesis, limits: limitsOf(options, plan, members) },
    });
  };

/**
 * Creates a scenario that tests a job queue, lock, publish/subscribe channel, counter or register through an adapter. It
 * supplies the load, unique values, the final drain and the checks.
 * @example workload({ kind: 'queue', adapter: 'adapter.js', machines: { cache: redis() } })
 * @throws ConfigError if an option is invalid.
 */
export const workload = <M extends Servers>(options: WorkloadOptions<M>): Scenario =>
  workloadIn(process.cwd())(options);
