/**
 * Measures whether the cost of a request grows with a design. The result is the processor time per event at ten times
 * one size, relative to that at the original size. More replicas or partitions cause more events, which is their job.
 */
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { run, type Scenario } from '../../sim/index.ts';
import type { Line, Row, Scale } from '../base/row.ts';
import { spreadOf } from '../base/statistics.ts';
import { GROWING_DESIGNS, type GrowingDesign } from './growing-designs.ts';

const FACTOR = 10;
/** The seconds of load at the original size. A size that accumulates has a run that is ten times as long. */
const SECONDS = { accumulating: 5, fixed: 12 };

/** Within a run, `process.cpuUsage` is simulated and returns zero. */
const realCpuUsage = process.cpuUsage.bind(process);

/** Returns the nanoseconds per event. They include the verdicts, but not the construction of the nodes. */
function costOf(source: string): number {
  const scenario = scenarioOf(parseDesign(source, 'growth').design);
  let began: NodeJS.CpuUsage | undefined;
  const build: Scenario['build'] = (context) => {
    const built = scenario.build(context);
    began ??= realCpuUsage();
    return built;
  };
  const { engine } = run({ ...scenario, build }, { seed: 'growth', reruns: false });
  const { user, system } = realCpuUsage(began);
  return ((user + system) * 1_000) / engine.events;
}

/** The first run compiles the code, and is not measured. */
function lineOf({ name, size, source }: GrowingDesign, scale: Scale): Line {
  const seconds = Math.ceil(
    scale.size * (size === 'keys' || size === 'backlog' ? SECONDS.accumulating : SECONDS.fixed),
  );
  costOf(source(1, 1));
  const large = costOf(source(FACTOR, seconds));
  const small = costOf(source(1, seconds));
  return {
    work: `${name}, ${FACTOR} × ${size}, per event`,
    cost: spreadOf([large]),
    reference: spreadOf([small]),
    figure: spreadOf([large / small]),
    unit: '×',
    budget: { sense: 'at most', limit: 1.5 },
  };
}

export const designGrowth: Row = {
  name: 'growth-designs',
  // In runs this short, the work of the optimising compiler would outweigh any growth.
  flags: ['--no-opt', '--no-maglev'],
  measure: (scale) => GROWING_DESIGNS.map((design) => lineOf(design, scale)),
};
