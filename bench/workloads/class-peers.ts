/** Searches two ordinary classes with Orrery, with a hand-made harness on fake timers, and with fast-check's scheduler. */
import { inPackage } from '../../harness/host/package-paths.ts';
import { usageOf, usageOfScript, type Usage } from '../base/command-usage.ts';
import type { Line, Row, Scale } from '../base/row.ts';
import { median, spreadOf } from '../base/statistics.ts';

const SEEDS = [1, 2, 3, 4, 5];
const PASSING_RUNS = 1_000;
/** Every tool finds both bugs well within this many runs. */
const MAX_RUNS = 10_000;

type Search = (name: string, seed: number, runs: number, isFixed: boolean) => Usage;

const orrery: Search = (name, seed, runs, isFixed) =>
  usageOf([
    'search',
    inPackage(`bench/classes/${name}.ts`),
    '--bail',
    '--jobs=1',
    `--seed=${seed}`,
    `--schedules=${runs}`,
    `--param=fixed=${isFixed}`,
  ]);

const peer =
  (script: string): Search =>
  (name, seed, runs, isFixed) =>
    usageOfScript(inPackage(`dist/bench/classes/peers/${script}.js`), [
      name,
      String(seed),
      String(runs),
      isFixed ? 'fixed' : 'broken',
    ]);

const HARNESS = { Orrery: orrery, 'fake timers': peer('hand-made') };
const TOOLS = { election: HARNESS, cache: { ...HARNESS, 'fast-check': peer('scheduler') } };

/** @throws Error if a tool has missed the bug, or has reported one in the fixed class. */
function checked(usage: Usage, isFixed: boolean, tool: string): Usage {
  if ((usage.cpuToFailure === undefined) === isFixed) return usage;
  throw new Error(`${tool} has ${isFixed ? 'reported a failure of the fixed class' : 'missed the bug'}`);
}

function linesOf(name: keyof typeof TOOLS, { rounds, size }: Scale): readonly Line[] {
  const tools = Object.entries(TOOLS[name]);
  const runs = Math.round(PASSING_RUNS * size);
  // The tools take turns, so that all see the same load of the machine.
  const measure = (seeds: readonly number[], isFixed: boolean): Usage[][] =>
    seeds.map((seed) =>
      tools.map(([tool, search]) => checked(search(name, seed, isFixed ? runs : MAX_RUNS, isFixed), isFixed, tool)),
    );
  const passing = measure(SEEDS.slice(0, Math.min(rounds, 3)), true);
  const failing = measure(SEEDS.slice(0, rounds), false);
  const lines = (work: string, usages: Usage[][], field: 'cpu' | 'cpuToFailure'): Line[] => {
    const times = tools.map((_, i) => usages.map((round) => (round[i]?.[field] as number) * 1_000));
    return tools.flatMap(([tool], i): Line[] => {
      const own = times[i] as number[];
      const time: Line = { work: `${name}, ${work}, ${tool}`, figure: spreadOf(own), unit: 'ms' };
      const ratio = spreadOf([median(times[0] as number[]) / median(own)]);
      return i === 0 ? [time] : [time, { work: `${name}, ${work}, Orrery against ${tool}`, figure: ratio, unit: '×' }];
    });
  };
  return [
    ...lines('first failure', failing, 'cpuToFailure'),
    ...lines('final report', failing, 'cpu'),
    ...lines(`${runs} passing runs`, passing, 'cpu'),
  ];
}

export const classPeers: Row = {
  name: 'async-peers',
  group: 'async',
  measure: (scale) => [...linesOf('election', scale), ...linesOf('cache', scale)],
};
