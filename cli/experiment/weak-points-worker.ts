/** The worker thread of `orrery weak-points`. The pool starts it and gives it one fault at a time. */
import { Tinypool } from 'tinypool';
import { inOwnTurn } from '../../programs/node/realm/own-turn.ts';
import {
  ConfigError,
  faultImpact,
  SimulationError,
  type InjectedFault,
  type FaultImpact,
  type BaselineRun,
} from '../../sim/index.ts';
import { messageOf } from '../host/error-location.ts';
import { withHostGuard } from '../host/host-guard.ts';
import { loadWorkerScenario, type ScenarioSource } from '../load/worker-scenario.ts';

export interface WeakPointsSetting extends ScenarioSource {
  readonly without: BaselineRun;
}

/** The result for one fault. An error in the user's code is returned, not thrown. */
export type FaultResult = FaultImpact | { readonly refused: string };

const setting = Tinypool.workerData as WeakPointsSetting;
const scenario = loadWorkerScenario(setting);
// A load failure is reported by the first task that awaits the scenario.
scenario.catch(() => undefined);

export default async function inject(fault: InjectedFault): Promise<FaultResult> {
  try {
    const loaded = await scenario;
    return await inOwnTurn(() => withHostGuard(() => faultImpact(loaded, fault, setting.without)));
  } catch (error) {
    if (error instanceof ConfigError || error instanceof SimulationError) return { refused: messageOf(error) };
    throw error;
  }
}
