/** Formats the metrics of a Maelstrom test, which the Gossip Glomers challenges are graded by. */
import type { RunResult } from '../../sim/run/result.ts';
import { grouped } from '../../explain/base/quantity.ts';
import { isMaelstromRun } from '../../explain/facts/maelstrom-run.ts';

export interface MaelstromMetric {
  readonly name: string;
  readonly value: string;
  readonly meaning: string;
}

type MetricValues = ReadonlyMap<string, number | null>;

/** The node that holds the metrics of a Maelstrom test, and a metric that every finished test has. */
const CLIENTS = 'clients';
const SERVER_MESSAGES = 'server msgs per op';

interface Group {
  readonly name: string;
  readonly meaning: string;
  /** Each metric's name, and its text with `#` in the place of the value. */
  readonly parts: readonly (readonly [metric: string, text: string])[];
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

const valuesOf = ({ metrics }: Pick<RunResult, 'metrics'>): MetricValues =>
  new Map((metrics.figures ?? []).flatMap(({ scope, name, value }) => (scope === CLIENTS ? [[name, value]] : [])));

/** Returns no metrics for other runs, and for a test that stopped early. */
export function maelstromMetrics(result: RunResult): readonly MaelstromMetric[] {
  const values = valuesOf(result);
  if (!isMaelstromRun(result) || !values.has(SERVER_MESSAGES)) return [];
  const groups = GROUPS.map(({ name, meaning, parts }) => {
    const texts = parts.flatMap(([metric, text]) => {
      const value = values.get(metric) ?? null;
      return value === null ? [] : text.replace('#', numberText(value));
    });
    return { name, meaning, value: texts.join(' · ') };
  });
  const availability = values.get('availability') ?? 0;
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
