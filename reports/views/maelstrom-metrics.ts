/** Formats the metrics of a Maelstrom test, which the Gossip Glomers challenges are graded by. */
import type { RunResult } from '../../sim/run/result.ts';
import { grouped } from '../../explain/base/quantity.ts';
import { isMaelstromRun } from '../../explain/facts/maelstrom-run.ts';

export interface MaelstromMetric {
  readonly name: string;
  readonly value: string;
  readonly meaning: string;
}

type Figures = ReadonlyMap<string, number | null>;

/** The node that holds the figures of a Maelstrom test, and a figure that every finished test has. */
const CLIENTS = 'clients';
const SERVER_MESSAGES = 'server msgs per op';

interface Group {
  readonly name: string;
  readonly meaning: string;
  /** Each figure's name, and its text with `#` in the place of the value. */
  readonly parts: readonly (readonly [figure: string, text: string])[];
}

const GROUPS: readonly Group[] = [
  {
    name: 'messages per operation',
    meaning:
      'Messages sent, divided by client operations. The challenges limit those between servers, which include services.',
    parts: [
      [SERVER_MESSAGES, '# between servers'],
      ['client msgs per op', '# with clients'],
      ['msgs per op', '# in total'],
    ],
  },
  {
    name: 'stable latency',
    meaning: 'The time from the acknowledgement of a value until the last read, on any node, that lacked it.',
    parts: ['p50', 'p95', 'p99', 'max'].map((name) => [`stable latency ${name} (ms)`, `${name} # ms`]),
  },
  {
    name: 'values',
    meaning:
      'A stable value is in every read from some time on. If a read lacked it before, it was also stale, which is allowed. A lost value is missing from a final read.',
    parts: ['stable', 'stale', 'lost'].map((name) => [`${name} values`, `# ${name}`]),
  },
];

const figuresOf = ({ metrics }: Pick<RunResult, 'metrics'>): Figures =>
  new Map((metrics.figures ?? []).flatMap(({ scope, name, value }) => (scope === CLIENTS ? [[name, value]] : [])));

/** Returns no metrics for other runs, and for a test that stopped early. */
export function maelstromMetrics(result: RunResult): readonly MaelstromMetric[] {
  const figures = figuresOf(result);
  if (!isMaelstromRun(result) || !figures.has(SERVER_MESSAGES)) return [];
  const groups = GROUPS.map(({ name, meaning, parts }) => {
    const texts = parts.flatMap(([figure, text]) => {
      const value = figures.get(figure) ?? null;
      return value === null ? [] : text.replace('#', numberText(value));
    });
    return { name, meaning, value: texts.join(' · ') };
  });
  const availability = figures.get('availability') ?? 0;
  return [
    ...groups.filter(({ value }) => value !== ''),
    {
      name: 'availability',
      // Rounding down keeps a single failure from showing as 100 %.
      value: `${Math.floor(availability * 10_000 + 1e-9) / 100} %`,
      meaning: 'The share of operations that succeeded. Errors and timeouts count against it.',
    },
  ];
}

const numberText = (value: number): string =>
  value >= 1_000 ? grouped(Math.round(value)) : String(Number(value.toFixed(2)));
