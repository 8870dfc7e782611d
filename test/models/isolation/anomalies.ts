/** The anomalies that distinguish isolation levels, and how to detect each in the schedule that provokes it. */
import type { PlayedSchedule } from '../../../models/index.ts';

export const ROWS = { 1: 10, 2: 20 } as const;

/** Returns the values that a transaction read from a row. */
export const seen = ({ steps }: PlayedSchedule, transaction: string, key: string): unknown[] =>
  steps.flatMap((step) =>
    step.transaction === transaction && step.outcome === 'done' && step.statement.startsWith('r')
      ? (step.rows ?? []).flatMap(([name, value]) => (name === key ? [value] : []))
      : [],
  );

const bothCommit = ({ transactions }: PlayedSchedule): boolean =>
  transactions['T1'] === 'committed' && transactions['T2'] === 'committed';

/** For each anomaly, a test of whether its schedule exhibited it. */
export const SHOWN: Readonly<Record<string, (played: PlayedSchedule) => boolean>> = {
  G0: ({ rows }) => !['11,21', '12,22'].includes(`${String(rows['1'])},${String(rows['2'])}`),
  G1a: (played) => seen(played, 'T2', '1').includes(101),
  G1b: (played) => seen(played, 'T2', '1').includes(101),
  G1c: (played) => seen(played, 'T1', '2').includes(22) && seen(played, 'T2', '1').includes(11),
  PMP: (played) => seen(played, 'T1', '3').length > 0,
  P4: bothCommit,
  'G-single': (played) => seen(played, 'T1', '1').includes(10) && seen(played, 'T1', '2').includes(18),
  'G2-item': bothCommit,
};
