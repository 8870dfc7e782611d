/** Restore drills, without which a backup is not known to be restorable. */
import { expect, test } from '@jest/globals';
import { crash, linearizable, ms, register, run, s, type Check, type RunResult } from '../../../sim/index.ts';
import { backupsRestorable, drillsPass, meetsRpo, meetsRto, type BackupServerOptions } from '../../../models/index.ts';
import untestedBackup from '../../../scenarios/untested-backup.ts';
import { designOf } from '../../support/design.ts';
import { service, type Service, type ServiceOptions } from './service.ts';

const drillChecks = ({ backup, proxy, stores }: Service): Check[] => [
  backupsRestorable({ backup }),
  drillsPass({ backup, proxy, stores, checks: [linearizable(register())] }),
];

const verdicts = (options: ServiceOptions, seed = 'drills'): string[] => {
  const result: RunResult = run(service({ checks: drillChecks, ...options }), { seed });
  return result.verdicts.map(({ status, message }) => `${status}: ${message}`);
};

test('without drills the backup checks are undecided', () => {
  expect(verdicts({})).toEqual([
    'undecided: not evaluated: no drill tested a backup',
    'undecided: not evaluated: no drill restored any data',
  ]);
});

test.each<BackupServerOptions['log']>(['off', ms(100)])(
  'an online backup passes the checks of the live store (log %s)',
  (log) => {
    const backup = { log, full: s(3), incremental: ms(600), drills: s(1) } as const;
    expect(verdicts({ rate: 400, backup })).toEqual([
      expect.stringMatching(/^held: the last drill, at .* restored all/),
      'held: 9 drills, 9 checks held',
    ]);
  },
);

test('a drill finds backups damaged by a power failure and replaces them with a full backup', () => {
  const end = (drills: BackupServerOptions['drills']): RunResult =>
    run(
      service({
        backup: {
          full: s(8),
          incremental: ms(100),
          log: 'off',
          fsync: s(4),
          ...(drills === undefined ? {} : { drills }),
        },
        proxy: { planned: [{ at: s(7), old: 'off' }] },
        faults: [crash({ node: 'backup', at: s(3.5), for: ms(100) })],
        checks: ({ backup, proxy }) => [
          meetsRpo({ proxy, objective: ms(500) }),
          meetsRto({ proxy, objective: s(2) }),
          ...(drills === undefined ? [] : [backupsRestorable({ backup })]),
        ],
      }),
      { seed: 'damaged' },
    );
  expect(end(undefined).status).toBe('violated');
  expect(end(s(1)).verdicts.map(({ status }) => status)).toEqual(['held', 'held', 'held']);
});

test('a run that loses a store reports the data loss and the downtime', () => {
  const scenario = designOf(untestedBackup, 'untested-backup-restore-drills');
  const { figures = [] } = run(scenario, { seed: scenario.seed }).metrics;
  const told = figures.filter(({ value }) => Number(value) > 0).map(({ name }) => name);
  expect(told).toEqual(['acknowledged writes lost', 'seconds of loss', 'seconds to return']);
});
