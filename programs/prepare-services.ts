/**
 * Provides the state that the set-up steps leave in the services. A step's result depends only on its key and on the files
 * that it read. A run always starts from the serialised result, so it is the same whether or not that was cached.
 */
import { statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { deserialize } from 'node:v8';
import { ConfigError, VERSION, type World } from '../sim/internal.ts';
import { isService, type SqlResult } from './hosting/service.ts';
import type { Placement } from './clients/load/placement.ts';
import { layoutOf, type Layout, type Origin } from './layout.ts';
import { epochFrom, type MachinesOptions } from './machines-options.ts';
import { assertDrainable } from './node/realm/turn.ts';
import { activityListeners } from './os/base/activity.ts';
import { hashOf } from './os/base/host-cache.ts';
import { isProjectData, isUnchanged } from './setup/inputs.ts';
import { stepsFrom, type SetupStep, type SqlStep } from './setup/options.ts';
import { runStep, type PlaceStep, type StepResult } from './setup/run-step.ts';
import { storedResult } from './setup/store.ts';

export interface MachinesCall {
  readonly programs: Readonly<Record<string, object>>;
  readonly options: MachinesOptions;
  readonly folder: string;
  /** Adds the machines of a layout to a world. Only the services run, and the step on `machine`. */
  place(world: World, layout: Layout<object>, machine: string, step: Placement): void;
}

interface Prepared extends Omit<StepResult, 'state'> {
  readonly saved: ReadonlyMap<string, unknown>;
  readonly digest: string;
}

const MAX_KEPT = 16;
/** The results that this thread has used, by key. The least recently used one comes first. */
const kept = new Map<string, Prepared>();

/** @throws ConfigError if the option `setup` is invalid, or if a step fails. */
export function prepareServices(world: World, call: MachinesCall): Origin {
  const { options, folder } = call;
  let origin: Origin = { folder, epoch: epochFrom(options) };
  const { setup = [] } = options;
  const steps = stepsFrom(setup, folder);
  if (steps.length === 0) return origin;
  let before = surroundingsOf(call);
  for (const [i, step] of steps.entries()) {
    if ('paths' in step) {
      const { saved, uses } = afterSql(step, call, origin);
      for (const [file, digest] of uses) world.uses.set(file, digest);
      origin = { ...origin, saved: new Map(origin.saved).set(step.service, saved) };
      before += JSON.stringify([step.service, uses, step.database]);
      continue;
    }
    const key = hashOf(before + describe(step));
    let prepared = kept.get(key);
    // As for any program, a thread reads modules once, and data files in each run.
    if (prepared === undefined || !prepared.inputs.every(isUnchanged)) {
      if (!canRunPrograms()) return origin;
      const { state, inputs, ...rest } = storedResult(
        key,
        runnerOf(world, call, origin, step, `orrery-setup-${i + 1}`),
      );
      const saved = deserialize(state) as Prepared['saved'];
      prepared = { ...rest, saved, digest: hashOf(state), inputs: inputs.filter(isProjectData) };
    }
    kept.delete(key);
    if (kept.set(key, prepared).size > MAX_KEPT) kept.delete(kept.keys().next().value as string);
    for (const [name, version] of Object.entries(prepared.uses)) world.uses.set(name, version);
    origin = { folder, epoch: origin.epoch + prepared.duration, saved: prepared.saved };
    before = `${key} ${prepared.digest} ${origin.epoch}`;
  }
  return origin;
}

function afterSql(step: SqlStep, { programs }: MachinesCall, origin: Origin): SqlResult {
  const { where, service, paths } = step;
  const database = programs[service];
  if (!isService(database) || database.afterSql === undefined)
    throw new ConfigError(`${where}.service`, service, 'the name of a postgres() service');
  return database.afterSql({ ...origin, saved: origin.saved?.get(service) }, paths, `${where}.sql`, step.database);
}

/** Where programs cannot run, the world cannot start either: it is built only to list its nodes. */
function canRunPrograms(): boolean {
  try {
    assertDrainable();
    return true;
  } catch {
    return false;
  }
}

/** Describes everything but the steps that determines their results. */
function surroundingsOf({
  programs,
  options: { setup, containers: _containers, ...options },
  folder,
}: MachinesCall): string {
  if (!Object.values(programs).some((one) => isService(one) && one.inputs !== undefined))
    throw new ConfigError(
      'machines.options.setup',
      setup,
      'no value without a service such as postgres(), because only the state of services is kept. Use startAfter to order programs',
    );
  const machines = Object.entries(programs).map(([name, one]) =>
    isService(one)
      ? [name, one.product, one.inputs?.({ name, folder })]
      : [name, (one as { instances?: number } | undefined)?.instances],
  );
  // The time distinguishes builds of one version.
  const built = statSync(fileURLToPath(import.meta.url), { throwIfNoEntry: false })?.mtimeMs;
  return JSON.stringify([VERSION, import.meta.url, built, process.version, process.arch, folder, machines, options]);
}

function describe({ start: { mounts, wasi, ...start }, until, timeout }: SetupStep): string {
  const folders = mounts.folders.map((folder) => [folder, mounts.toHost(folder)]);
  return JSON.stringify([start, folders, wasi?.binary.digest, until, timeout]);
}

function runnerOf(
  outer: World,
  call: MachinesCall,
  origin: Origin,
  step: SetupStep,
  machine: string,
): Parameters<typeof storedResult>[1] {
  const listener = activityListeners.get(outer);
  const place: PlaceStep = (world, placement) => {
    if (listener !== undefined) activityListeners.set(world, listener);
    const layout = layoutOf({ ...call.programs, [machine]: {} }, world, { ...origin, isSetup: true });
    call.place(world, layout, machine, placement);
    return layout.save;
  };
  return (onProgress) =>
    runStep(step, machine, place, () => {
      listener?.progresses?.();
      listener?.begins('simulator');
      onProgress();
    });
}
