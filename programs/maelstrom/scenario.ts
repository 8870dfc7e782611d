/** Builds the scenario of a Maelstrom test. */
import { ConfigError, type Scenario } from '../../sim/index.ts';
import type { MaelstromOptions } from './options.ts';

/** Returns a `maelstrom` function that resolves `bin` against `folder`. */
export const maelstromIn =
  (folder: string) =>
  (options: MaelstromOptions): Scenario => {
    throw new ConfigError('maelstrom.workload', options.workload, `a workload, but none can run in ${folder} yet`);
  };

/** Creates a scenario that tests a Maelstrom node: `maelstrom({ workload: 'echo', bin: 'echo.js' })`. */
export const maelstrom = (options: MaelstromOptions): Scenario => maelstromIn(process.cwd())(options);
