/** The deprecated names of actor fields and call options behave like the current ones. */
import { expect, test } from '@jest/globals';
import { badVersion, CallError, defineActor, defineScenario, holds, run, type Actor } from '../../sim/index.ts';

interface Ping {
  ping(payload: object): string;
}

/** Sends one call after 1 s to a server with these fields, and returns the response or the error code. */
function pingOutcome(fields: object, callOptions: object = {}, faults = []): unknown {
  let outcome: unknown;
  const scenario = defineScenario({
    name: 'ping',
    question: 'How does the call end?',
    duration: '5s',
    build({ world }) {
      const actor: Actor<object, Ping> = { role: 'server', init: () => ({}), ...fields };
      const server = world.node('server', { actor });
      const client = defineActor<object, object>({
        role: 'client',
        init: () => ({}),
        start(_state, ctx) {
          ctx.spawn(
            (function* () {
              yield* ctx.sleep('1s');
              try {
                outcome = yield* ctx.call(server, 'ping', {}, callOptions);
              } catch (error) {
                outcome = error instanceof CallError ? error.code : error;
              }
            })(),
          );
        },
      });
      world.node('client', { actor: client });
      return {};
    },
    checks: () => [],
    expect: holds(),
  });
  run(scenario, { seed: 'ping', faults });
  return outcome;
}

const flows = {
  *ping(_payload, ctx) {
    yield* ctx.sleep('100ms');
    return 'pong';
  },
};

test.each(['timeout', 'deadline'])('the call option %s limits the wait', (name) => {
  expect(pingOutcome({ flows }, { [name]: '50ms' })).toBe('timeout');
  expect(pingOutcome({ flows }, { [name]: '200ms' })).toBe('pong');
});

test.each(['optionalFlows', 'doors'])('the actor field %s handles messages', (name) => {
  expect(pingOutcome({ [name]: flows })).toBe('pong');
});

test('doors extends the optionalFlows of an actor that is spread', () => {
  expect(pingOutcome({ optionalFlows: flows, doors: { other: flows.ping } })).toBe('pong');
});

test.each(['controlMessages', 'upkeep'])('the actor field %s exempts messages from a bad version', (name) => {
  const faults = [badVersion({ nodes: ['server'], at: 0, errors: 1 })];
  expect(pingOutcome({ flows }, {}, faults)).toBe('error');
  expect(pingOutcome({ flows, [name]: ['ping'] }, {}, faults)).toBe('pong');
});

test.each(['conservation', 'books'])('the actor field %s is asserted at the end of the run', (name) => {
  const rule = { came: [], left: [], open: () => 1 };
  expect(() => pingOutcome({ flows, [name]: rule })).toThrow(expect.objectContaining({ rule: 'books' }));
});
