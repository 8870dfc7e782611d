/** An exhaustive search explores small random draws, and is not complete if the seed fixed any other. */
import { describe, expect, test } from '@jest/globals';
import {
  always,
  constant,
  crash,
  defineActor,
  defineScenario,
  exhaustive,
  exploreOrders,
  exponential,
  holds,
  KeyedRandom,
  loss,
  parseRepro,
  pct,
  randomOrder,
  RandomStream,
  replay,
  run,
} from '../../sim/index.ts';
import { client, closedLoop } from '../../models/client/index.ts';
import { orderMarkdown, orderPage, orderText } from '../../reports/index.ts';

const seed = 'draws';

/** Each of `voters` sends the result of `draw` to a box, at boot or on a timer. `isBad` gets all ballots so far. */
function voting(
  draw,
  { voters = ['a'], isBad = () => false, atBoot = true, build = () => {}, faults = () => [] } = {},
) {
  return defineScenario({
    name: 'voting',
    question: 'Which ballots are possible?',
    duration: '1s',
    recovery: false,
    build({ world }) {
      const on = { cast: (state, ballot) => void state.push(ballot) };
      const box = world.node('box', { actor: defineActor({ role: 'box', init: () => [], on }) });
      const vote = (_state, ctx) => ctx.send(box, 'cast', draw(ctx));
      const start = atBoot ? vote : (_state, ctx) => ctx.setTimer('vote', '1ms');
      const actor = defineActor({ role: 'voter', init: () => ({}), start, timers: { vote } });
      for (const name of voters) world.node(name, { actor });
      return { box, extra: build(world, box) };
    },
    faults,
    checks: ({ box }) => [always('ballots are fine', (view) => !isBad(view.state(box) ?? []))],
    expect: holds(),
  });
}

const explore = (scenario, options = {}, strategy = exhaustive()) =>
  exploreOrders(scenario, strategy, { seed, ...options });

/** Returns a list of ballots that are never bad, and the set of full boxes that it has seen. */
function collector(voters) {
  const seen = new Set();
  const isBad = (ballots) => {
    if (ballots.length === voters.length) seen.add(JSON.stringify(ballots));
    return false;
  };
  return { seen, options: { voters, isBad } };
}

describe('small draws', () => {
  test.each([
    ['int', ({ random }) => random.int(16), 16],
    ['between', ({ random }) => random.between(-1, 1), 3],
    ['a rare chance', ({ random }) => random.chance(1e-9), 2],
    ['a certain chance', ({ random }) => random.chance(1), 1],
    ['pick', ({ random }) => random.pick(['x', 'y', 'z']), 3],
    ['shuffle', ({ random }) => random.shuffle([1, 2, 3, 4]), 24],
    ['dependent draws', ({ random }) => [random.chance(0.5) ? 9 : random.int(3), random.int(2)], 8],
  ])('every value of %s is explored once', (_, draw, count) => {
    for (const atBoot of [true, false]) {
      const { seen, options } = collector(['a']);
      const summary = explore(voting(draw, { ...options, atBoot }));
      expect(summary).toMatchObject({ complete: true, runs: count, fixedBySeed: [] });
      expect(seen.size).toBe(count);
    }
  });

  test.each([true, false])('pruning loses no combination of values and orders (at boot: %s) @slow', (atBoot) => {
    const { seen, options } = collector(['a', 'b', 'c']);
    explore(voting(({ self, random }) => self.id + random.int(2), { ...options, atBoot }));
    expect(seen.size).toBe(2 ** 3 * 6);
  });

  test('the first run has the values of the seed', () => {
    const { seen, options } = collector(['a']);
    const scenario = voting(({ random }) => [random.int(9), random.next(), random.shuffle([1, 2, 3])], options);
    run(scenario, { seed });
    explore(scenario, {}, exhaustive({ runs: 1 }));
    expect(seen.size).toBe(1);
  });

  test.each(['1', '2', '3'])('a collision is found from seed %s, and its repro replays @slow', (own) => {
    const isBad = (ballots) => new Set(ballots).size < ballots.length;
    const scenario = voting(({ random }) => random.int(5), { voters: ['a', 'b'], isBad });
    const { findings, complete, violated, runs } = explore(scenario, { seed: own });
    expect({ complete, violated, runs }).toEqual({ complete: true, violated: 10, runs: 50 });
    expect(findings[0].deviations.length).toBeLessThanOrEqual(1);
    const repro = parseRepro(JSON.parse(JSON.stringify(findings[0].repro)));
    expect(replay(scenario, repro).outcome).toBe('identical');
    expect(replay(scenario, repro, { record: true }).outcome).toBe('identical');
  });

  test.each([randomOrder({ runs: 100 }), pct({ runs: 100 })])(
    '$name finds them on request, and shrinks @slow',
    (strategy) => {
      const draw = ({ self, random }) => ({ voter: self.id, noise: random.int(16), isRare: random.chance(1e-9) });
      const isBad = (ballots) => ballots.some(({ voter, isRare }) => voter === 'b' && isRare);
      const scenario = voting(draw, { voters: ['a', 'b', 'c'], isBad });
      expect(explore(scenario, {}, strategy).violated).toBe(0);
      const [{ deviations }] = explore(scenario, { rules: { randomValues: 16 } }, strategy).findings;
      expect(deviations).toEqual([expect.stringMatching(/ctx\.random of b: chance.* true/)]);
    },
  );

  test('every set of unsynced writes can survive a crash', () => {
    const seen = new Set();
    const writer = defineActor({
      role: 'writer',
      init: () => ({}),
      start: (_state, { disk }) => ['x', 'y'].forEach((file) => disk.write(file, file)),
      recover(disk) {
        seen.add(['x', 'y'].map((file) => disk.read(file) ?? '-').join(''));
        return {};
      },
    });
    const build = (world) => world.node('writer', { actor: writer });
    const faults = () => [crash({ node: 'writer', at: '1ms', for: '1ms' })];
    expect(explore(voting(() => 0, { build, faults })).complete).toBe(true);
    expect([...seen].sort()).toEqual(['--', '-y', 'x-', 'xy']);
  });

  test('draws after the last decision make the search incomplete', () => {
    const scenario = voting(({ random }) => [random.int(2), random.int(2)]);
    expect(explore(scenario, { rules: { choices: 1 } })).toMatchObject({ runs: 2, complete: false, everyOrder: false });
  });
});

describe('draws that the seed fixes', () => {
  const built = (build, faults) => voting(() => 0, { build, faults });
  const clientWith = (think) => (world, box) => {
    const operation = () => ({ message: 'cast', payload: 0, f: 'cast', key: 'box' });
    world.node('c1', { actor: client({ target: box, workload: closedLoop({ think, operations: 2 }), operation }) });
  };

  test.each([
    ['a large range', voting(({ random }) => random.int(17)), 'node/a'],
    ['a long shuffle', voting(({ random }) => random.shuffle(Array(17).fill(0)).length), 'node/a', 2],
    ['a real number', voting(({ random }) => random.next()), 'node/a'],
    ['a large range after a rare draw', voting(({ random }) => random.chance(1e-9) && random.uint32()), 'node/a'],
    ['a keyed generator', voting(({ random }) => new KeyedRandom(random.seed, 'own').next()), 'own'],
    ['a shared coin', voting(({ random }) => new RandomStream(random.seed, 'coin').int(2)), 'coin'],
    ['build', built((world) => world.random('layout').int(2)), 'build/layout'],
    ['a workload', built(clientWith(exponential({ mean: '1ms' }))), 'workload/c1/gaps'],
    ['a lossy link', built((world) => world.links({ loss: 0.01 })), 'net/a→box/fate'],
    ['an exempt link', built((world) => void (world.topology.mayDelay = () => false)), 'latency/a→box'],
    ['a flush', voting((ctx) => ctx.spawn(flush(ctx))), 'disk/a'],
    [
      'a fault',
      voting(() => 0, { atBoot: false, faults: () => [loss({ at: 0, for: '1s', probability: 0.01 })] }),
      'fault/F1/a→box',
    ],
    [
      'the time of a fault',
      built(
        (world) => world.random('nemesis'),
        ({ extra }) => [crash({ node: 'a', at: extra.between(1, 3) })],
      ),
      'build/nemesis',
    ],
  ])('%s makes the search incomplete', (_, scenario, stream, runs = undefined) => {
    const summary = explore(scenario, {}, exhaustive({ runs }));
    expect(summary).toMatchObject({ complete: false, everyOrder: runs === undefined, fixedBySeed: [stream] });
  });

  function* flush({ disk }) {
    disk.write('file', 1);
    yield* disk.fsync();
  }

  test.each([
    ['a generator that is never used', built((world) => world.random('layout'))],
    ['a generator with its own seed', voting(() => new RandomStream('constant', 'hash').next())],
    ['a workload of constants', built(clientWith(constant('1ms')))],
    ['sampled latencies', built((world) => world.links({ latency: exponential({ mean: '5ms' }) }))],
  ])('%s leaves it complete', (_, scenario) => {
    expect(explore(scenario, { rules: { latency: { atMost: 10 } } })).toMatchObject({
      complete: true,
      fixedBySeed: [],
    });
  });

  test('randomValues sets the largest range', () => {
    const scenario = voting(({ random }) => random.int(20));
    expect(explore(scenario, { rules: { randomValues: 20 } })).toMatchObject({ complete: true, runs: 20 });
    expect(explore(scenario, { rules: { randomValues: 0 } })).toMatchObject({ complete: false, runs: 1 });
    expect(() => explore(scenario, { rules: { randomValues: 1e9 } })).toThrow('order.randomValues');
  });

  test('every report names their source as text', () => {
    const summary = explore(voting(({ random }) => random.next(), { voters: ['<voter>'] }));
    const entry = { summary: { ...summary, question: '', virtualTime: 0, events: 0 }, findings: [] };
    const page = orderPage(entry, { style: '' });
    for (const text of [orderText(entry), orderMarkdown(entry), page])
      expect(text).toMatch(/not complete: .*ctx\.random.*voter/);
    expect(page).not.toContain('<voter>');
  });
});
