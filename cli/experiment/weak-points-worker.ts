/** A thread of `orrery weak-points`: one blow after the other. Started by the pool. */
import { Tinypool } from 'tinypool';
import { inOwnTurn } from '../../programs/realm/own-turn.ts';
import {
  ConfigError,
  faultImpact,
  SimulationError,
  type InjectedFault,
  type FaultImpact,
  type BaselineRun,
} from '../../sim/index.ts';
import { messageOf } from '../host/error-location.ts';
import { awayFromTheHost } from '../host/host-guard.ts';
import { scenarioOfThread, type ScenarioSource } from '../load/worker-scenario.ts';

export interface WeakPointsSetting extends ScenarioSource {
  readonly without: BaselineRun;
}

/** What the user's code got wrong under a blow is an answer. */
export type Struck = FaultImpact | { readonly refused: string };

const setting = Tinypool.workerData as WeakPointsSetting;
const scenario = scenarioOfThread(setting);
// A failure is reported by the task that needs it.
scenario.catch(() => undefined);

export default async function strike(blow: InjectedFault): Promise<Struck> {
  try {
    const loaded = await scenario;
    return await inOwnTurn(() => awayFromTheHost(() => faultImpact(loaded, blow, setting.without)));
  } catch (error) {
    if (error instanceof ConfigError || error instanceof SimulationError) return { refused: messageOf(error) };
    throw error;
  }
}
