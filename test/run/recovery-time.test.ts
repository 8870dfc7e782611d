import { expect, test } from '@jest/globals';
import { DEFAULT_CHECKS } from '../../sim/check/core/default-checks.ts';
import { GOODPUT_RECOVERS } from '../../sim/check/goodput.ts';
import { ms, crash, run, s } from '../../sim/index.ts';
import {
  extensionFor,
  hasOnlyInvariants,
  hasOnlySlos,
  hasStormChecks,
  lacksRecoveryTime,
  measuresRecovery,
} from '../../sim/run/fault-window.ts';
import { idle, scenarioOf, ticker } from './ticking.ts';

const program = idle({ [DEFAULT_CHECKS]: { finish: () => [], warnings: [], routeWarnings: [] } });
const beforeCrash = (world) => world.named('a').life === 0;

// The fault heals at 4 s, so goodput is measured from 9 s on.
test.each([
  ['a second to measure', 'held', {}],
  ['requests that fail after the crash', 'violated', { isOk: beforeCrash }],
  ['requests that also fail without the fault', 'undecided', { isOk: ({ now }) => now <= s(3) }],
  ['less than a second to measure', 'absent', { duration: s(10) - 1 }],
  ['load that ends too early', 'absent', { loadUntil: s(9) - 1 }],
  ['no load', 'absent', { loadUntil: 0, duration: s(5) }],
  ['`recovery: false`', 'absent', { isOk: beforeCrash, recovery: false }],
  ['no checks', 'held', { checks: undefined }],
  ['programs and no checks', 'absent', { a: program, checks: undefined }],
  ['programs and checks', 'held', { a: program }],
  ['programs and `recovery`', 'held', { a: program, checks: undefined, recovery: s(5) }],
])('with %s, the default recovery check is %s', (_name, expected, options) => {
  const { a = idle(), isOk = () => true, loadUntil = Infinity, ...more } = options;
  function prepare(world) {
    const request = (ctx) => {
      if (world.now <= loadUntil) ctx.completed(ctx.invoked({ f: 'read' }), isOk(world) ? 'ok' : 'fail');
    };
    world.node('users', { actor: ticker(request, ms(100)) });
  }
  const faults = [crash({ node: 'a', at: s(3), for: s(1) })];
  const { verdicts, diagnostics } = run(scenarioOf({ a }, { duration: s(10), prepare, ...more }), { faults });
  const status = verdicts.find(({ check }) => check === GOODPUT_RECOVERS)?.status ?? 'absent';
  expect([status, diagnostics]).toEqual([expected, []]);
});

const INVARIANT = { kind: 'always', isInvariant: true };
const SOMETIMES = { kind: 'sometimes' };
const SLO = { kind: 'slo' };
const within = (seconds, kind = 'eventually') => ({ kind, recoveryTime: s(seconds) });
const REQUIREMENTS = { checks: [INVARIANT], recovery: false, hasClients: true, hasPrograms: false, end: s(80) };

test.each([
  [10, {}],
  [20, { hasPrograms: true }],
  [20, { checks: [within(1)] }],
  [40, { checks: [within(30), within(20)] }],
  [240, { checks: [within(230)] }],
  [20, { checks: [within(231)] }],
  [80, { recovery: s(70) }],
  [10, { recovery: s(71) }],
  [10, { recovery: s(70), hasClients: false }],
  [48, { recovery: s(71), hasPrograms: true }],
  [3, { recovery: s(2), end: s(4) }],
])('a run is extended by %i s for %j', (seconds, change) => {
  expect(extensionFor({ ...REQUIREMENTS, ...change })).toEqual({ by: s(seconds), hasLoad: false });
});

test.each([
  [{ checks: [INVARIANT, SOMETIMES] }, [hasOnlyInvariants, hasStormChecks]],
  [{ checks: [SOMETIMES] }, [hasOnlyInvariants, hasStormChecks]],
  [{ recovery: s(5) }, [hasOnlyInvariants, hasStormChecks, measuresRecovery]],
  [{ recovery: s(5), hasClients: false }, [hasOnlyInvariants, hasStormChecks]],
  [{ hasPrograms: true }, [hasStormChecks, measuresRecovery]],
  [{ checks: [SLO, SOMETIMES] }, [hasOnlySlos, measuresRecovery]],
  [{ checks: [SLO], recovery: s(70) }, [hasOnlySlos, hasStormChecks, measuresRecovery]],
  [{ checks: [SLO], hasPrograms: true }, [hasStormChecks, measuresRecovery]],
  [{ checks: [SLO, INVARIANT] }, [hasStormChecks, measuresRecovery]],
  [{ checks: [within(11)] }, [hasStormChecks]],
  [{ checks: [within(10, 'slo')] }, [hasOnlySlos, hasStormChecks, measuresRecovery]],
  [{ checks: [within(11, 'slo')] }, [hasOnlySlos, hasStormChecks, measuresRecovery, lacksRecoveryTime]],
])('the requirements %j are classified', (change, expected) => {
  const predicates = [hasOnlyInvariants, hasOnlySlos, hasStormChecks, measuresRecovery, lacksRecoveryTime];
  expect(predicates.filter((applies) => applies({ ...REQUIREMENTS, ...change }))).toEqual(expected);
});
