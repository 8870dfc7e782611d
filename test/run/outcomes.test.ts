import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ConfigError, SimulationError } from '../../sim/index.ts';
import { compareExpectation } from '../../sim/run/expectation-outcome.ts';
import { baselineRun, rerunOf } from '../../sim/run/rerun.ts';

test('an expectation is met exactly if every check has a status that it accepts', async () => {
  const accepted = { required: ['violated'], allowed: ['violated', 'held'], other: ['held'] };
  const check = fc.record({
    role: fc.constantFrom(...Object.keys(accepted)),
    status: fc.constantFrom('held', 'violated', 'undecided'),
  });
  const property = fc.property(fc.array(check, { maxLength: 3 }), (checks) => {
    const verdicts = checks.map((one, i) => ({ ...one, check: `c${i}` }));
    const namesOf = (role) => verdicts.filter((one) => one.role === role).map((one) => one.check);
    const expected = { kind: 'violates', checks: namesOf('required'), also: namesOf('allowed') };
    const isMet = checks.every(({ role, status }) => accepted[role].includes(status));
    expect(compareExpectation(expected, verdicts, []).met).toBe(isMet);
  });
  await fc.assert(property);
});

test('a rerun that breaks a rule or has invalid parameters gives no evidence, and other errors propagate', () => {
  const throwing = (error) => () => {
    throw error;
  };
  for (const error of [new SimulationError('time', 'too late'), new ConfigError('params', 1, '2')]) {
    expect(rerunOf({ scenario: {} }, {}, throwing(error))({ params: {} })).toBeUndefined();
    expect(baselineRun({}, {}, false, throwing(error))).toBeUndefined();
  }
  for (const error of [new TypeError('a bug'), new ConfigError('seed', 1, '2')]) {
    expect(() => rerunOf({ scenario: {} }, {}, throwing(error))({ params: {} })).toThrow(error);
  }
});
