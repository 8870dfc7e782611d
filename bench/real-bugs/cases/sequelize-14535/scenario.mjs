import { machines, postgres } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['bank'],
  build: ({ world, alias, options }) =>
    machines(world, { db: postgres({ migrations: 'schema.sql' }), bank: { main: 'bank.cjs', alias } }, options),
  checks: ({ db }) => [
    db.noRows('every transfer is balanced', 'SELECT transfer FROM entries GROUP BY 1 HAVING sum(amount) <> 0'),
  ],
});
