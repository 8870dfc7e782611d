import { expect } from '@jest/globals';
import { inExample } from '../programs/run-example.ts';
import { withGo } from '../support/go.ts';
import { runOrrery } from '../support/command.ts';

const SEARCH = ['search', 'store.scenario.ts', '--seed=1', '--profile=partitions', '--strategy=random', '--jobs=1'];

withGo(
  'a search finds and shrinks the stale read of examples/go-store, and read repair fixes it @long',
  () => {
    inExample('go-store', [], (cwd) => {
      const orrery = (...args) => runOrrery(args, { cwd });
      const found = orrery(...SEARCH, '--schedules=200', '--budget=20', '--bail', '--json');
      expect(found).toMatchObject({ status: 1 });
      const [{ signature, drawn, schedule, regression }] = JSON.parse(found.stdout).findings;
      expect(signature).toContain('new-old-inversion');
      expect(schedule.length).toBeLessThan(Math.max(drawn.length, 2));

      const again = [
        'run',
        'store.scenario.ts',
        '--seed',
        regression.seed,
        '--faults',
        JSON.stringify(regression.faults),
      ];
      expect(orrery(...again)).toMatchObject({ status: 1 });
      expect(orrery(...again, '--param=repair=true')).toMatchObject({ status: 0 });
      expect(JSON.parse(orrery(...SEARCH, '--schedules=4', '--param=repair=true', '--json').stdout).held).toBe(4);
    });
  },
  900_000,
);
