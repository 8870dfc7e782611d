/** The fields with which a stored file names its scenario's source. scenario-source.ts reads them. */
import { resolve } from 'node:path';
import { pathFrom, withSlashes } from '../../programs/os/base/host-paths.ts';
import type { ReproSource } from '../../sim/index.ts';
import type { LoadedScenario } from './loaded-scenario.ts';

/** Returns the source fields to store in a file in `folder`. They are empty for a bundled scenario. */
export function sourceFor({ file, given, code }: LoadedScenario, folder: string): ReproSource {
  if (file === undefined) return {};
  return {
    file: pathFrom(folder, file),
    ...(given === undefined ? {} : { given: withSlashes(given) }),
    ...(code === undefined ? {} : { code }),
  };
}

/** Adjusts the source path of a file that moves from the folder `from` to the folder `to`. */
export function movedSource<T extends ReproSource>(source: T, from: string, to: string): T {
  return source.file === undefined ? source : { ...source, file: pathFrom(to, resolve(from, source.file)) };
}
