/** Orders the start of containers by their `depends_on`. */
import { at, formatList, listAt, textAt, textOf } from '../../project/base/data.ts';
import { keyed } from '../../project/compose/merge.ts';
import type { Draft } from '../draft/draft.ts';
import { AWAITED_JOB, SCRIPT_WAITS } from '../guesses/lifecycle.ts';
import { restartOf } from './lifecycle.ts';
import type { Container, Entry } from '../base/model.ts';
import { httpPortOf } from '../base/ports.ts';

type Condition = 'started' | 'healthy' | 'completed';
export type Dependencies = Readonly<Record<string, Condition>>;

/** The services whose new containers take longer to start than a program does. */
export const startsSlowly = ({ factory = '' }: Entry): boolean => /^(?:postgres|kafka|aws|sqs)$/.test(factory);

const CONDITIONS: Readonly<Record<string, Condition>> = {
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
};

/** `waitsFor` has `depends_on` and `links`. Sharing the volumes or a namespace of a service implies a dependency too. */
function statedBy({ service, workload }: Container): [name: string, condition: Condition][] {
  const given = keyed(at(service, 'depends_on'));
  const shared = [
    ...listAt(service, 'volumes_from').flatMap((one) => /^(?!container:)[^:]+/.exec(textOf(one))?.[0] ?? []),
    ...['network_mode', 'ipc', 'pid'].flatMap((key) => /^service:(.+)/.exec(textAt(service, key))?.[1] ?? []),
  ];
  return [...new Set([...workload.waitsFor, ...shared])].map((name) => [
    name,
    CONDITIONS[textAt(given[name], 'condition')] ?? 'started',
  ]);
}

/** Sets `startAfter`, which orders the steps of a container, and which decides what can be a set-up step. */
export function orderPrograms(plan: Draft, container: Container, entries: readonly Entry[]): void {
  const stated = new Map(statedBy(container));
  const awaited = [...plan.programs.keys()].filter((one) => {
    const condition = stated.get(one.name);
    if (!plan.jobs.includes(one.name))
      return condition === 'healthy' && httpPortOf(one, plan.imageOf(one), false) !== undefined;
    if (condition === 'started') plan.guess(AWAITED_JOB, container.name, `it waits until ${one.name} has ended.`);
    return condition !== undefined;
  });
  for (const [i, { options }] of entries.entries()) {
    const step = entries.slice(0, i).findLast(({ name }) => plan.jobs.includes(name));
    const before = (step === undefined ? awaited : [step]).map(({ name }) => name);
    if (before.length > 0) options['startAfter'] = before;
  }
}

/**
 * Returns the option `dependsOn` of a container's first machine. A dependency that is no machine passes on its own
 * dependencies. If it is a job that has prepared a server, that server is ready once the job has ended.
 */
export function dependenciesOf(plan: Draft, container: Container, waitsInScript: boolean): Dependencies {
  const found = new Map<string, Condition>();
  const machineOf = (name: string): Entry | undefined =>
    plan.entries.find((entry) => entry.name === name) ??
    plan.entries.find(
      (entry) =>
        entry.factory === 'kafka' &&
        plan.aliases.some(([alias, to]) => alias === name && to.startsWith(`${entry.name}-`)),
    );
  const slow = plan.entries.filter(startsSlowly).map(({ name }) => name);
  const awaitServers = (): void => slow.forEach((name) => found.set(name, 'healthy'));
  const visited = new Set([container.name]);
  const follow = (from: Container): void => {
    for (const [name, condition] of statedBy(from)) {
      const entry = machineOf(name);
      const other = plan.project.containers.find((one) => one.name === name);
      if (entry !== undefined) {
        const isJob = plan.jobs.includes(name);
        // A simulated service never exits, and a job has no health.
        const possible = condition === (isJob ? 'healthy' : entry.factory && 'completed') ? 'started' : condition;
        if (entry.name !== container.name && (found.get(entry.name) ?? 'started') === 'started')
          found.set(entry.name, possible);
      } else if (other !== undefined && !visited.has(name)) {
        visited.add(name);
        follow(other);
        if (condition !== 'started' || !plan.leftOut.has(name)) awaitServers();
      }
    }
  };
  follow(container);
  const early = slow.filter((name) => found.get(name) !== 'healthy');
  const hasSetUp = plan.programs.get(container)?.some((entry) => !plan.entries.includes(entry));
  if (plan.onHost.has(container.name)) awaitServers();
  else if (early.length > 0 && waitsInScript) {
    plan.guess(SCRIPT_WAITS, container.name, `its command is taken to wait for ${formatList(early)}.`);
    awaitServers();
  } else if (hasSetUp === true) {
    noteEarlySetUp(plan, container, early);
    awaitServers();
  }
  // A server starts with the run, so there is no need to wait for that.
  const isImmediate = (name: string): boolean => machineOf(name)?.factory !== undefined && !slow.includes(name);
  return Object.fromEntries(
    [...found].filter(([name, condition]) => !(isImmediate(name) || (slow.includes(name) && condition === 'started'))),
  );
}

/** A set-up step always finds its servers ready, so a run cannot show that it starts too early. */
function noteEarlySetUp(plan: Draft, container: Container, early: readonly string[]): void {
  const used = early.filter((name) => plan.usedBy(container).includes(name));
  if (used.length === 0 || (restartOf(container, plan) ?? 'no') !== 'no') return;
  plan.note(
    container.name,
    `its set-up step finds ${formatList(used)} ready. Under Docker it fails unless it retries, because it lacks condition: service_healthy.`,
  );
}
