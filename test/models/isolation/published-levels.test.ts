/** The anomalies that real databases prevent at each level, tested with Hermitage's schedules. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { mysql, playSchedule, postgres, sqlServer, type IsolationRules } from '../../../models/index.ts';
import { casesFolder, describeIfPresent } from '../../support/shared.ts';
import { ROWS, SHOWN } from './anomalies.ts';

interface Cases {
  readonly table: readonly {
    readonly store: string;
    readonly level: string;
    readonly anomalies: Readonly<Record<string, '+' | '-' | 'r' | 's'>>;
  }[];
  readonly schedules: Readonly<Record<string, readonly string[]>>;
}

const STORES: Readonly<Record<string, (level: never) => IsolationRules>> = {
  PostgreSQL: postgres,
  'MySQL InnoDB': mysql,
  'SQL Server': sqlServer,
};

const FILE = `${casesFolder}isolation-dev.json`;

describeIfPresent(FILE, '[E13a] published levels', () => {
  const { table, schedules } = JSON.parse(readFileSync(FILE, 'utf8')) as Cases;
  const cells = table.flatMap(({ store, level, anomalies }) =>
    Object.entries(anomalies).map(([anomaly, mark]) => ({ store, level, anomaly, mark })),
  );

  // The marks `r` and `s` both mean prevented here, because these schedules use readers and existing rows.
  test.each(cells)('$store, $level: $anomaly is $mark', ({ store, level, anomaly, mark }) => {
    const rules = (STORES[store] as (level: string) => IsolationRules)(level.replace(/,.*|\*$/g, ''));
    const played = playSchedule(rules, ROWS, schedules[anomaly] as readonly string[]);
    expect({ shown: SHOWN[anomaly]?.(played), steps: played.steps }).toMatchObject({ shown: mark === '-' });
  });
});
