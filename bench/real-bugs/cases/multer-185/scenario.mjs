import { machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

export default realBug(bug, {
  tested: ['server', 'scanner'],
  progress: ['scanner'],
  duration: '30s',
  quietAfter: '15s',
  build: ({ world, alias, options }) =>
    machines(world, { server: { main: 'server.cjs', alias }, scanner: { main: 'scanner.cjs' } }, options),
});
