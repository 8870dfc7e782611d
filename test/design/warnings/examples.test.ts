/** The manual's example of each code gives that code, and its fix removes it. */
import { expect, test } from '@jest/globals';
import { designText, WARNING_EXAMPLES } from '../../../scripts/docs/warning-examples.ts';
import { noticesOf } from '../../../scripts/docs/warnings.ts';
import { acceptingKeys } from '../../../harness/load/accepting.ts';
import { ruleOf } from '../../../sim/base/diagnostics/diagnostic.ts';
import { OF_DESIGNS } from '../../../sim/base/diagnostics/of-designs.ts';
import { run } from '../../../sim/index.ts';
import { noticedIn, runDesign, scenarioFrom } from '../../support/run-design.ts';

const EXAMPLES = Object.values(WARNING_EXAMPLES).flat();
const STATUS = { violation: 'violated', gap: 'undecided', advice: 'held' };
const OF_PREDICTIONS = ['saturated', 'replay-disagrees', 'collapse', 'undetermined', 'faults'];

test.each(EXAMPLES)('$code is reported, and its fix works', (example) => {
  const text = designText(example);
  expect(noticesOf(text)).toMatchObject([{ code: example.code }]);
  expect(noticesOf(text.replace(...example.fix))).toEqual([]);
});

test.each(EXAMPLES.filter(({ code }) => ruleOf(code).severity !== 'advice' || ruleOf(code).dependsOnIntent))(
  'the line that $code prints declares it intended, and a known finding accepts it',
  (example) => {
    const text = designText(example);
    const result = runDesign(text, { seed: 'example' });
    expect(result.status).toBe(STATUS[ruleOf(example.code).severity]);
    const [{ code, subject, message }] = noticedIn(result);
    const intended = runDesign(`${text}\n${/intended: \{.*/.exec(message)[0]}`, { seed: 'example' });
    expect(intended).toMatchObject({ status: 'held', diagnostics: [], digest: result.digest });
    const accepted = run(acceptingKeys(scenarioFrom(text), [`${code} ${subject}`]), { seed: 'example' });
    expect(accepted).toMatchObject({ status: 'held', diagnostics: [{ code, subject }] });
  },
);

test('every code of designs has an example', () => {
  const codes = Object.keys(OF_DESIGNS).filter((code) => !EXAMPLES.some((one) => one.code === code));
  expect(codes).toEqual(OF_PREDICTIONS);
});
