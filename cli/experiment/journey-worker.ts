/** The worker thread of `orrery journey`. The pool starts it and gives it one step at a time. */
import { inOwnTurn } from '../../programs/node/realm/own-turn.ts';
import type { Design } from '../../design/core/design.ts';
import { machinesOf, scenarioOf, type ComponentMachines } from '../../design/index.ts';
import { ConfigError, measureAvailability, SimulationError, type DataCentre, type Scenario } from '../../sim/index.ts';
import { mapOf, type JourneyStep } from '../../reports/index.ts';
import { messageOf } from '../host/error-location.ts';
import { withHostGuard } from '../host/host-guard.ts';
import { loadFile } from '../load/load-scenario.ts';

export interface StepTask {
  readonly design: Design;
  /** The design's file, needed to load custom components. */
  readonly path: string;
  readonly text: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly seed: string;
  readonly crowd: number;
}

/** The result of a step. An error in the user's design is returned, not thrown. */
export type StepDone = JourneyStep | { readonly refused: string };

/** Counters reported for each fault besides failed requests: lost sessions and raised alerts. */
const COUNTERS = ['logged-out', 'alerts'];

export default async function measure({ design, path, text, params, seed, crowd }: StepTask): Promise<StepDone> {
  try {
    const [own] = Object.keys(design.uses).length === 0 ? [] : await loadFile(path);
    const scenario: Scenario = own?.scenario ?? scenarioOf(design);
    const machines = machinesOf(design, params);
    const options = {
      machines,
      sites: sitesOf(machines),
      crowd,
      seed,
      params,
      counters: COUNTERS,
    };
    const { calm, ...found } = await inOwnTurn(() => withHostGuard(() => measureAvailability(scenario, options)));
    const map = mapOf(calm);
    return {
      ...found,
      name: design.name.replace(/^\d+-/, '').replaceAll('-', ' '),
      question: design.question,
      cost: machines.reduce((sum, { cost }) => sum + cost, 0),
      text,
      ...(map === undefined ? {} : { map }),
    };
  } catch (error) {
    if (error instanceof ConfigError || error instanceof SimulationError) return { refused: messageOf(error) };
    throw error;
  }
}

/** Groups machines by zone. Components that never fail count as external services and belong to no site. */
function sitesOf(machines: readonly ComponentMachines[]): readonly DataCentre[] {
  const sites = new Map<string, string[]>();
  for (const { nodes, zones, up } of machines) {
    if (up === 1) continue;
    for (const [i, node] of nodes.entries()) {
      const zone = zones[i] ?? '';
      sites.set(zone, [...(sites.get(zone) ?? []), node]);
    }
  }
  return [...sites].map(([name, nodes]) => ({ name, nodes }));
}
