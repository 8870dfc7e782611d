/**
 * Users commit the `accept` line of a finding to orrery.known.yaml, so its check, violation and faults keep their
 * wording. test/scenarios/scenarios.test.ts compares the complete violations of the bundled failures.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { stableName } from '../../sim/base/violation-names.ts';
import { always, atMostOneActingHolder, oneLeaderPerTerm, parseSchedule } from '../../sim/index.ts';
import { matches, parseFaultPattern, patternsOf } from '../../sim/search/known/fault-pattern.ts';
import { isAbout } from '../../sim/search/known/known-finding.ts';
import { classifyViolation } from '../../sim/search/trials/violation-kind.ts';
import { FRESH, toyChecks } from '../check/raft-toy.ts';
import { Stage } from '../check/stage.ts';
import { isProduct } from '../tidy/layers.ts';
import { parseModule } from '../tidy/module.ts';
import { sourcePaths } from '../tidy/source-tree.ts';
import { walk } from '../tidy/syntax.ts';
import { literalText, released, releasedEntries } from './surface.ts';

// No set of runs has every title, kind and code, so this reads the source. A string may be in any file.
test('the source keeps the texts of findings @slow', () => {
  const entries = releasedEntries('finding-texts.json', '0.5.0');
  const missing = new Set(entries.flatMap(([, texts]) => texts));
  // This kind never reached a verdict, so no entry can name it.
  missing.delete('missing host');
  // Parsing is slow, and most texts are still in the file that had them at their release.
  const usual = new Set(entries.map(([path]) => path));
  const paths = sourcePaths('.').filter(isProduct);
  for (const path of paths.toSorted((a, b) => usual.has(b) - usual.has(a))) {
    if (missing.size === 0) break;
    walk(parseModule(path, readFileSync(path, 'utf8')).program, (node) => missing.delete(literalText(node)));
  }
  expect([...missing]).toEqual([]);
});

const nodes = ['a', 'b', 'c'].map((id) => ({ id, role: 'server', zone: id === 'b' ? 'z2' : 'z1', region: 'region-1' }));

const FAULT_PATTERNS = releasedEntries('fault-patterns.json', '0.5.0').flatMap(([, cases]) => cases);

test.each(FAULT_PATTERNS)('%j is accepted as %j', (data, patterns) => {
  const faults = parseSchedule([data]);
  expect(patternsOf(faults, nodes)).toEqual(patterns);
  expect(patterns.filter((text) => !matches(parseFaultPattern(text, 'faults'), faults[0], nodes))).toEqual([]);
});

test('each code keeps its name', () => {
  for (const [code, name] of Object.entries(released('violation-names.json', '0.5.0'))) {
    const values = [...name.matchAll(/\$(\w+)/g)].map(([value, field]) => [field, value]);
    expect(stableName({ code, ...Object.fromEntries(values) })).toBe(name);
  }
});

/** Classifies the first violation on a stage, after its message has been reworded. */
function reworded(stage, fields = {}) {
  const verdict = stage.verdicts().find(({ status }) => status === 'violated');
  const witness = { ...verdict.witness, sentence: 'another text' };
  const verdicts = [{ ...verdict, message: witness.sentence, witness, ...fields }];
  return classifyViolation({ verdicts, nodes: stage.nodes }, verdict.check);
}

const inTerm2 = () => new Stage(toyChecks(['n1', 'n2', 'n3'])).set('n1', { ...FRESH, term: 2 });
const twoLeaders = (a, b) =>
  new Stage([oneLeaderPerTerm({ leader: () => 1 })], { nodes: [a, b] }).set(a, {}).set(b, {});
const holders = () => new Stage([atMostOneActingHolder({ accepted: (uses) => uses })], { role: 'resource' });

const CASES = [
  ['# goes back from term # to term #', { code: 'term-decreased' }, inTerm2().set('n1', FRESH)],
  [
    '# goes back from term # to term # after a restart',
    { code: 'forgotten-term' },
    inTerm2().crash('n1').set('n1', FRESH),
  ],
  ['# led in term # from # s, and # leads in the same term at # s', { code: 'two-leaders' }, twoLeaders('x', 'y')],
  [
    'eu/db led in term # from # s, and # leads in the same term at # s',
    { code: 'two-leaders', node: 'eu/db' },
    twoLeaders('eu/db', 'y'),
  ],
  [
    'cron acts on # with token # at # s, although # has been acting with token # since # s',
    { code: 'stale-holder', holder: 'cron' },
    holders().set('n1', [
      { holder: 'n2', token: 2 },
      { holder: 'cron', token: 1 },
    ]),
  ],
  ['safe does not hold at # s', { code: 'predicate-false', check: 'safe' }, new Stage([always('safe', () => false)])],
];

test.each(CASES)('a reworded violation matches the entry %j and no other', (name, fields, stage) => {
  const { way, violation } = reworded(stage);
  expect(violation).toEqual(fields);
  const accepting = CASES.map(([one]) => one).filter((one) => isAbout({ check: 'c', violation: one }, ['c'], way));
  expect(accepting).toEqual([name]);
});

test('the violated scope is part of the identity', () => {
  const scopes = [
    { scope: 'users', status: 'held' },
    { scope: 'jobs', status: 'violated' },
  ];
  expect(reworded(inTerm2().set('n1', FRESH), { scopes })).toEqual({
    way: 'jobs: # goes back from term # to term #',
    violation: { code: 'term-decreased', scope: 'jobs' },
  });
});

test("the message of a scenario's own predicate is its identity", () => {
  const { violation } = reworded(new Stage([always('safe', () => 'a text')]));
  expect(violation).toEqual({ code: 'custom', pattern: 'another text' });
});
