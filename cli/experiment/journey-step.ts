/** Measures one step of `orrery journey`. */
import type { Design } from '../../design/core/design.ts';
import { machinesOf, scenarioOf, type ComponentMachines } from '../../design/index.ts';
import { measureAvailability, type DataCentre, type Scenario } from '../../sim/index.ts';
import { mapOf, type JourneyStep } from '../../reports/index.ts';
import { loadFile } from '../load/load-scenario.ts';
import type { JobContext } from '../host/job-context.ts';
import { simulate } from '../host/simulate.ts';
import { notesOf, type RunNotes } from '../../sim/experiment/run-notes.ts';

export interface StepTask {
  readonly design: Design;
  /** The design's file, needed to load custom components. */
  readonly path: string;
  readonly text: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly seed: string;
  readonly crowd: number;
}

/** Counters reported for each fault besides failed requests: lost sessions and raised alerts. */
const COUNTERS = ['logged-out', 'alerts'];

export async function measureStep(
  design: Design,
  { path, text, params, seed, crowd }: Omit<StepTask, 'design'>,
  { watch }: JobContext,
): Promise<JourneyStep & RunNotes> {
  const [own] = Object.keys(design.uses).length === 0 ? [] : await loadFile(path);
  const scenario: Scenario = own?.scenario ?? scenarioOf(design);
  const machines = machinesOf(design, params);
  const options = {
    machines,
    sites: sitesOf(machines),
    spikeFactor: crowd,
    seed,
    params,
    counters: COUNTERS,
  };
  const { calm, ...found } = await simulate(() => measureAvailability(watch?.(scenario) ?? scenario, options));
  const map = mapOf(calm);
  return {
    ...found,
    ...notesOf(calm),
    name: design.name.replace(/^\d+-/, '').replaceAll('-', ' '),
    question: design.question,
    cost: machines.reduce((sum, { cost }) => sum + cost, 0),
    text,
    ...(map === undefined ? {} : { map }),
  };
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
