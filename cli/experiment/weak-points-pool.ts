/** The thread pool of `orrery weak-points`. */
import { pathToFileURL } from 'node:url';
import { Tinypool } from 'tinypool';
import type { InjectedFault, FaultImpact, BaselineRun } from '../../sim/index.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { inPackage } from '../host/package-paths.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import { STACK } from '../host/run-thread.ts';
import { disableHelperThreads } from '../host/worker-threads.ts';
import type { FaultResult, WeakPointsSetting } from './weak-points-worker.ts';

const WORKER = pathToFileURL(inPackage('dist/cli/experiment/weak-points-worker.js')).href;

export class WeakPointsPool {
  private readonly pool: Tinypool;

  constructor({ scenario, bundle, file }: LoadedScenario, without: BaselineRun, threads: number) {
    disableHelperThreads();
    const source = bundle === undefined || file === undefined ? {} : { source: { bundle, file } };
    const workerData: WeakPointsSetting = { scenario: scenario.name, without, ...source };
    this.pool = new Tinypool({
      filename: WORKER,
      runtime: 'worker_threads',
      minThreads: threads,
      maxThreads: threads,
      resourceLimits: STACK,
      workerData,
    });
  }

  /**
   * Measures the impact of one fault.
   * @throws Exit if the user's code throws under the fault.
   */
  async inject(fault: InjectedFault): Promise<FaultImpact> {
    const result = (await this.pool.run(fault)) as FaultResult;
    if ('refused' in result)
      throw new Exit(ExitCode.usage, `${fault.kind} ${fault.nodes.join(' + ')}: ${result.refused}`);
    return result;
  }

  end(): Promise<void> {
    return this.pool.destroy();
  }
}
