import { machines } from 'orrery/programs';
import realBug from '../../scenario.ts';
import bug from './case.json' with { type: 'json' };

const devices = ['lamp', 'door', 'fan'].map((name) => `{"k":"device:${name}","v":{"room":"hall"}}\n`);
const files = { 'data/home.jsonl': devices.join('') };

export default realBug(bug, {
  tested: ['app'],
  duration: '35s',
  quietAfter: '20s',
  build: ({ world, alias, options }) =>
    machines(
      world,
      { app: { main: 'app.cjs', alias, files, node: { supervisor: { first: '1s', factor: 1 } } } },
      options,
    ),
});
