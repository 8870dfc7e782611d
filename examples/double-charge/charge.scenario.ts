import { always, defineScenario, flag, holds, s } from 'orrery';
import { httpCalls, machines } from 'orrery/programs';

export default defineScenario({
  name: 'double-charge',
  question: 'Is each purchase charged only once when the shop retries?',
  params: { idempotent: flag(false, 'whether the bank ignores a repeated charge for the same purchase') },
  duration: s(15),
  recovery: false,
  build: ({ world, params }) =>
    machines(world, {
      bank: { main: 'bank.js', env: { IDEMPOTENT: params.idempotent ? 'yes' : 'no' } },
      shop: { main: 'shop.js', records: [httpCalls()] },
    }),
  checks: () => [
    always('no purchase is charged twice', ({ operations }) => {
      const charged = operations.findLast(({ f, outcome }) => f === 'read' && outcome === 'ok')?.output;
      const twice = (charged as number[] | undefined)?.find((purchase, i, all) => all[i - 1] === purchase);
      return twice === undefined || `purchase ${twice} was charged more than once`;
    }),
  ],
  expect: holds(),
  // Crashes are excluded, because the bank keeps its tables in memory.
  nemesis: { profiles: ['network', 'partitions', 'pauses'] },
});
