/** Every check is violated if, and only if, an independent oracle finds harm in a design with a planted defect. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { CHECK_TYPES } from '../../../design/language/check-types.ts';
import { CERTAIN_PLANNERS } from './certain-defects.ts';
import { PLANNERS } from './check-defects.ts';
import { recordRun } from './harm-oracles.ts';
import { RouteBuilder } from './route-builder.ts';

/** `recovery` has a property of its own, because it needs longer runs. metric-limits.test.ts covers `metrics`. */
const CHECKS = CHECK_TYPES.filter(({ key }) => key !== 'recovery' && key !== 'metrics');
const CHOICES = fc.array(fc.noBias(fc.nat(2 ** 30)), { minLength: 64, maxLength: 64 });

/** The SLOs on requests share one implementation, so each gets fewer designs. */
const weightOf = ({ buildForClients }) => (buildForClients === undefined ? 3 : 1);

function trial({ key, buildForClients }, choices) {
  const b = new RouteBuilder(choices);
  const {
    target,
    scopes = ['', '', 'target', 'users'],
    defects,
    isHarmed,
  } = (PLANNERS[key] ?? CERTAIN_PLANNERS[key])(b);
  if (b.pick(true, true, true, false)) b.pick(...defects)();
  const scope = b.pick(...scopes);
  const checks = { [key]: scope === '' ? target : `${target} for ${scope}` };
  const text = stringify(
    { question: 'Is the defect found?', duration: '8s', components: b.components, faults: b.faults, checks },
    { aliasDuplicateObjects: false, collectionStyle: 'flow', lineWidth: 160 },
  );
  const seed = String(choices[0]);
  const recording = recordRun(text, seed);
  const verdicts = recording.result.verdicts.filter(({ check }) => check.startsWith(key));
  const status = ['violated', 'undecided', 'held'].find((one) => verdicts.some((verdict) => verdict.status === one));
  const impact = isHarmed(recording, scope);
  const expected = impact === undefined ? 'undecided' : impact ? 'violated' : 'held';
  const parts = verdicts.flatMap((verdict) => verdict.scopes ?? verdict);
  const named = (some) => some.flatMap(({ components = [] }) => components);
  const problems = [
    status !== expected && `${status} instead of ${expected}`,
    buildForClients === undefined && !named(verdicts).includes('target') && 'target is not listed',
    named(verdicts).includes('unused') && 'an unused component is listed',
    named(parts.filter((one) => one.status === 'violated')).includes('healthy') && 'a healthy component is blamed',
  ].filter(Boolean);
  const messages = verdicts.map(({ check, message }) => `# ${check}: ${message}`).join('\n');
  return {
    expected,
    failure: problems.length === 0 ? [] : [`# seed ${seed}: ${problems.join('; ')}\n${messages}\n${text}`],
  };
}

/** `designs` is the total for all checks. */
export function testInjectedDefects(designs) {
  const total = CHECKS.reduce((sum, check) => sum + weightOf(check), 0);
  test.each(CHECKS.map((check, i) => [check.key, check, i]))('%s agrees with its oracle', async (_key, check, seed) => {
    const numRuns = Math.ceil((designs * weightOf(check)) / total);
    const trials = (await fc.sample(CHOICES, { numRuns, seed })).map((choices) => trial(check, choices));
    expect(trials.flatMap(({ failure }) => failure).join('\n')).toBe('');
    // A sample that is large enough must test both directions.
    if (numRuns >= 30)
      expect(trials.map(({ expected }) => expected)).toEqual(expect.arrayContaining(['held', 'violated']));
  });
}
