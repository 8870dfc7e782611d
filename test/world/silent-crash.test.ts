/** The callers of a machine without power hear nothing, until it has booted again. */
import { expect, test } from '@jest/globals';
import {
  crash,
  crashLoop,
  defineActor,
  defineScenario,
  destroy,
  holds,
  kill,
  ms,
  nemesisOf,
  profileNamed,
  run,
  s,
} from '../../sim/index.ts';

/** The client calls at 1 s, and the server responds 1 s later. */
const scenarioWith = (links, timeout, report = () => {}) =>
  defineScenario({
    name: 'call',
    question: 'When does the call end?',
    duration: '30s',
    build({ world }) {
      world.links({ transport: 'stream', ...links });
      const flows = {
        *work(_request, ctx) {
          yield* ctx.sleep('1s');
        },
      };
      const server = world.node('server', { actor: defineActor({ role: 'server', init: () => ({}), flows }) });
      const start = (_state, ctx) =>
        ctx.spawn(function* () {
          yield* ctx.sleep('1s');
          const { error } = yield* ctx.attempt(ctx.call(server, 'work', {}, { timeout }));
          report([error?.kind, Math.round(ctx.clock.monotonic / ms(100)) / 10]);
        });
      world.node('client', { actor: defineActor({ role: 'client', init: () => ({}), start }) });
      return {};
    },
    checks: () => [],
    expect: holds(),
  });

function outcomeOf(faults, { links = {}, timeout = s(5), ...options } = {}) {
  let outcome;
  run(
    scenarioWith(links, timeout, (seen) => (outcome = seen)),
    { faults, ...options },
  );
  return outcome;
}

const node = 'server';

test.each([
  ['before the call', ms(500), 1],
  ['during the call', ms(1500), 1.5],
])('a fault %s', (_when, at, atOnce) => {
  const long = { node, at, for: s(20) };
  expect(outcomeOf([crash(long)])).toEqual(['timeout', 6]);
  expect(outcomeOf([destroy({ node, at })])).toEqual(['timeout', 6]);
  expect(outcomeOf([crash({ node, at, for: s(3) - at })])).toEqual(['reset', 3.1]);
  expect(outcomeOf([kill(long)])).toEqual(['reset', atOnce]);
  expect(outcomeOf([crashLoop({ ...long, every: s(5), down: s(4) })])).toEqual(['reset', atOnce]);
  expect(outcomeOf([crash(long)], { links: { resetOnCrash: true } })).toEqual(['reset', atOnce]);
});

test('a machine that loses power after its process has ended falls silent', () => {
  const faults = [kill({ node, at: ms(100), for: s(20) }), crash({ node, at: ms(500), for: s(20) })];
  expect(outcomeOf(faults)).toEqual(['timeout', 6]);
});

test("the caller's machine gives up a request that nothing acknowledges", () => {
  expect(outcomeOf([crash({ node, at: ms(500) })], { timeout: s(25) })).toEqual(['reset', 16]);
});

test('a search tries `kill` too, where streams make it differ from `crash`', () => {
  const triesKill = (transport) => {
    const { draw } = nemesisOf(scenarioWith({ transport }, s(5)));
    const kinds = Array.from({ length: 40 }, (_, k) => draw(profileNamed('crashes'), '1', k))
      .flat()
      .map(({ kind }) => kind);
    return ['crash', 'kill'].map((kind) => kinds.includes(kind));
  };
  expect([triesKill('stream'), triesKill('datagram')]).toEqual([
    [true, true],
    [true, false],
  ]);
});
