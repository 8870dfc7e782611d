/** Adds the steps of `x-orrery.setup` to a plan, or else the usual ones of its packages. */
import { existsSync } from 'node:fs';
import { groupByEach, textOf, unique } from '../../project/base/data.ts';
import { joinPath } from '../../project/base/sources.ts';
import type { Draft } from '../draft/draft.ts';
import { goProgramsOf, usualGoSetupOf } from '../go/go-programs.ts';
import { CREATES_TABLES } from '../guesses/programs.ts';
import type { Container, Entry, Env } from '../base/model.ts';
import { nodeProgramsOf } from '../commands/node-programs.ts';
import { portsOf } from '../base/ports.ts';
import { connectionsOf } from '../servers/postgres-connections.ts';
import { mainDatabaseOf } from '../servers/postgres-init.ts';
import { programOptionsOf } from './program-options.ts';
import { hostsOf } from '../servers/server.ts';
import { addSetup, addSqlStep } from '../servers/services.ts';
import { createsTables, usualSetupOf } from '../host/setup-scripts.ts';
import { commandText } from './setup-steps.ts';

export function addSetupSteps(plan: Draft): void {
  const { settings, folder } = plan.project;
  const all = [...plan.programs.keys()];
  const main = all.find((one) => portsOf(one).length > 0) ?? all[0];
  if (main === undefined) return;
  if (settings.data.setup === undefined) return addUsualSetup(plan);
  for (const [i, step] of (settings.data.setup ?? []).entries()) {
    const { command, service = main.name, until } = typeof step === 'string' ? { command: step } : step;
    const owner =
      all.find(({ name }) => name === service) ??
      settings.rejectName(
        ['setup', i, 'service'],
        service,
        'a program',
        all.map(({ name }) => name),
      );
    const container = { ...owner, service: { ...owner.service, entrypoint: ['sh', '-c'], command: [command] } };
    const path = joinPath(folder, command);
    const known = plan.notes.length;
    const isSql = existsSync(path) && [path, ...plan.files.list(path)].some((one) => one.endsWith('.sql'));
    const { programs, migrations } = isSql
      ? { programs: [], migrations: [path] }
      : (goProgramsOf(container, plan.imageOf(container), plan) ??
        nodeProgramsOf(container, plan.imageOf(container), plan));
    const addSql = plan.setup.length === 0 ? addSetup : addSqlStep;
    if (!addSql(container, { migrations }, servicesFor(plan, owner), plan) && programs.length === 0) {
      const expected = ['a command that runs a program, or SQL files for PostgreSQL', ...plan.notes.slice(known)];
      settings.reject(['setup', i], command, expected.join('\n  '));
    }
    for (const one of programs)
      plan.setup.push({
        name: service,
        options: { ...programOptionsOf(plan, container, one), until: one === programs.at(-1) ? until : undefined },
      });
  }
}

/** Returns `server/database` for the first PostgreSQL server that a program's variables name. */
function databaseOf({ options }: Entry, plan: Draft): string | undefined {
  return connectionsOf((options['env'] ?? {}) as Env).flatMap(({ host, database }) => {
    const name = plan.project.containers.find((one) => hostsOf(one).includes(host))?.name;
    const server = plan.entries.find((one) => one.name === name && one.factory === 'postgres');
    return server === undefined ? [] : `${name}/${database ?? mainDatabaseOf(server)}`;
  })[0];
}

/** Runs the migration and seed scripts of each package whose containers do not. */
function addUsualSetup(plan: Draft): void {
  const isEmpty = ({ factory, options }: Entry): boolean => factory === 'postgres' && !createsTables(options, plan);
  const empty = plan.entries.filter(isEmpty).map(({ name }) => name);
  if (empty.length === 0) return;
  const migrated = plan.entries
    .filter(({ name, options }) => plan.jobs.includes(name) && CREATES_TABLES.test(`${name} ${commandText(options)}`))
    .map((job) => databaseOf(job, plan));
  if (migrated.includes(undefined)) return;
  const folders = groupByEach([...plan.programs], ([, entries]) => [textOf(entries.at(-1)?.options['cwd'])]);
  for (const [cwd, users] of folders) {
    const [owner, entries] = users[0] as [Container, readonly Entry[]];
    // A job migrates only its own database. Another service's may still lack its tables.
    const database = databaseOf(entries.at(-1) as Entry, plan);
    const isLeft = empty.some((name) => database?.startsWith(`${name}/`)) && !migrated.includes(database);
    if (migrated.length > 0 && (!isLeft || entries.some(({ name }) => plan.jobs.includes(name)))) continue;
    const folder = joinPath(plan.folder, cwd);
    const { programs, migrations } =
      usualGoSetupOf(owner, plan) ?? usualSetupOf(owner, { folder, env: plan.imageOf(owner).env }, plan);
    addSetup(owner, { migrations }, servicesFor(plan, owner), plan);
    plan.setup.push(...programs.map((one) => ({ name: owner.name, options: programOptionsOf(plan, owner, one) })));
  }
}

/** Returns the simulated services, starting with those that a container uses. */
export function servicesFor(plan: Draft, container: Container): readonly Entry[] {
  const services = plan.entries.filter(({ factory }) => factory !== undefined);
  return unique([
    ...plan.usedBy(container).flatMap((name) => services.filter((one) => one.name === name)),
    ...services,
  ]);
}
