/** Measures the processor time of whole commands, alone or in turns with another build, such as the previous release. */
import { inPackage } from '../../harness/host/package-paths.ts';
import { sum } from '../../sim/base/collections.ts';
import { usageOf, type Usage } from '../base/command-usage.ts';
import type { Line, Row } from '../base/row.ts';
import { perRound, spreadOf } from '../base/statistics.ts';

export const COMMANDS = 'commands';

/** The largest ratio to the other build's time that is not marked as a loss. */
const MAX_RATIO = 1.1;
const SMALL_DESIGNS = ['chat', 'feed', 'notify', 'replicas', 'shortener', 'zones'];

type Command = readonly string[];
type Cost = Pick<Usage, 'cpu' | 'peak'>;

const input = (name: string): string => inPackage(`bench/commands/${name}`);
const run = (design: string): Command => ['run', input(`${design}.yaml`)];
const search = (scenario: string, ...flags: Command): Command => ['search', scenario, '--seed=1', '--jobs=1', ...flags];

function costOf(commands: readonly Command[], root?: string): Cost {
  const usages = commands.map((command) => usageOf(command, root));
  return { cpu: sum(usages.map(({ cpu }) => cpu)), peak: Math.max(...usages.map(({ peak }) => peak)) };
}

/** Each list has one cost per round. `theirs` is empty without another build. */
export function costLines(name: string, ours: readonly Cost[], theirs: readonly Cost[]): readonly Line[] {
  const lines: Line[] = [
    { work: `${name}, CPU time`, figure: spreadOf(ours.map(({ cpu }) => cpu * 1_000)), unit: 'ms' },
    { work: `${name}, peak memory`, figure: spreadOf(ours.map(({ peak }) => peak)), unit: 'MiB' },
  ];
  if (theirs.length === 0) return lines;
  const ratio = (field: keyof Cost, label: string): Line => {
    const values = (costs: readonly Cost[]): number[] => costs.map((cost) => cost[field]);
    const figure = spreadOf(perRound(values(ours), values(theirs), (x, y) => x / y));
    return { work: `${name}, ${label} against the other build`, figure, unit: '×' };
  };
  const time: Line = { ...ratio('cpu', 'CPU time'), budget: { sense: 'at most', limit: MAX_RATIO } };
  return [...lines, time, ratio('peak', 'peak memory')];
}

const row = (name: string, ...commands: readonly Command[]): Row => ({
  name,
  group: COMMANDS,
  measure({ rounds, against }): readonly Line[] {
    const ours: Cost[] = [];
    const theirs: Cost[] = [];
    // The first round may fill the code cache, and the median leaves it out.
    for (let round = 0; round < rounds; round++) {
      ours.push(costOf(commands));
      if (against !== undefined) theirs.push(costOf(commands, against));
    }
    return costLines(name, ours, theirs);
  },
});

export const commands: readonly Row[] = [
  row('small-designs', ...SMALL_DESIGNS.map(run)),
  row('start-up', run('start-up')),
  row('five-instances', run('five-instances')),
  row('five-hundred-instances', run('five-hundred-instances')),
  row('search-election', search(input('election.ts'), '--schedules=1000')),
  row('search-figure-8', search(input('figure-8.ts'), '--schedules=300', '--param=fixed=true')),
  row('search-async', search(inPackage('bench/classes/cache.ts'), '--schedules=1000', '--param=fixed=true')),
  row('search-raft', search('raft-partition', '--schedules=60')),
];
