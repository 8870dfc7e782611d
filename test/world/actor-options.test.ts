/** The optional fields of actors and the options of calls work, and an unknown one is an error. */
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

test('the call option timeout limits the wait', () => {
  expect(pingOutcome({ flows }, { timeout: '50ms' })).toBe('timeout');
  expect(pingOutcome({ flows }, { timeout: '200ms' })).toBe('pong');
});

test('a duration in the place of the options is the timeout', () => {
  expect(pingOutcome({ flows }, '50ms')).toBe('timeout');
  expect(pingOutcome({ flows }, 200_000)).toBe('pong');
});

test('an unknown call option is an error', () => {
  expect(pingOutcome({ flows }, { deadline: '50ms' })).toMatchObject({
    name: 'ConfigError',
    field: 'ctx.call.deadline',
  });
});

test('optionalFlows handle messages', () => {
  expect(pingOutcome({ optionalFlows: flows })).toBe('pong');
});

test('controlMessages are exempt from a bad version', () => {
  const faults = [badVersion({ nodes: ['server'], at: 0, errors: 1 })];
  expect(pingOutcome({ flows }, {}, faults)).toBe('error');
  expect(pingOutcome({ flows, controlMessages: ['ping'] }, {}, faults)).toBe('pong');
});

test('a conservation rule is asserted at the end of the run', () => {
  const conservation = { came: [], left: [], open: () => 1 };
  expect(() => pingOutcome({ flows, conservation })).toThrow(expect.objectContaining({ rule: 'books' }));
});

test.each(['doors', 'upkeep', 'books'])('the unknown actor field %s is an error', (name) => {
  expect(() => pingOutcome({ flows, [name]: {} })).toThrow(new RegExp(name));
});
