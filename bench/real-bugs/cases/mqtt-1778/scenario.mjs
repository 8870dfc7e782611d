import { always, s } from 'orrery';
import { machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

const staysConnected = always('display stays connected', (view) => {
  const hasSettled = view.now > s(45) && view.healedAt !== undefined && view.now > view.healedAt + s(15);
  return !hasSettled || view.state('display').facts.connected || 'disconnected more than 15 s after the last fault';
});

export default realBug(bug, {
  tested: ['display'],
  duration: '60s',
  build: ({ world, alias, options }) =>
    machines(world, { broker: { main: 'broker.cjs' }, display: { main: 'display.cjs', alias } }, options),
  checks: () => [staysConnected],
});
