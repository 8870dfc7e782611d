/** Gives every outcome to every format, and requires the same status, findings and warnings. */
import { describe, expect, test } from '@jest/globals';
import { exitCodeFor } from '../../cli/host/exit-codes.ts';
import * as reports from '../../reports/index.ts';
import { orderJson, searchJson, searchJunit } from '../../reports/search/formats.ts';
import {
  always,
  defineActor,
  defineScenario,
  exploreOrders,
  holds,
  randomOrder,
  run,
  violates,
} from '../../sim/index.ts';
import { orreryMatchers } from '../../testing/index.ts';
import { searched } from '../search/storm-scenarios.ts';

const assets = { script: '', style: '' };
const replayCommand = 'orrery run probe';
const FINDINGS = ['the first is wrong', 'the second is wrong'];
const WARNINGS = ['mind the gap'];
const EXIT_CODES = { passed: 0, failed: 1, error: 2, undecided: 3, empty: 4, 'not deterministic': 5, interrupted: 130 };

const unsure = {
  name: 'unsure',
  kind: 'always',
  promise: 'cannot tell',
  begin: () => ({
    finish: () => ({ check: 'unsure', kind: 'always', status: 'undecided', message: 'no way to tell' }),
  }),
};
const CHECKS = {
  passed: [always('a', () => true)],
  failed: [always('a', () => FINDINGS[0]), always('b', () => FINDINGS[1])],
  undecided: [unsure],
};

const scenarioOf = (outcome, warns, expected = holds()) =>
  defineScenario({
    name: 'probe',
    question: 'Do all formats agree?',
    duration: '2s',
    build({ world }) {
      return {
        node: world.node('n1', { actor: defineActor({ role: 'server', init: () => ({}) }) }),
      };
    },
    checks: () => CHECKS[outcome],
    warnings: () => (warns ? WARNINGS : []),
    expect: expected,
  });

const contentOf = (text) => ({
  findings: FINDINGS.filter((one) => text.includes(one)),
  warnings: WARNINGS.filter((one) => text.includes(one)),
});

/** Returns a reader for a format in which the pattern finds the status. */
const reader =
  (pattern, names = {}) =>
  (text) => {
    const word = pattern.exec(text)?.[1].toLowerCase();
    return { status: names[word] ?? word, ...contentOf(text) };
  };
const OUTCOMES = { 'expected failure': 'passed', 'unexpected pass': 'failed' };
const terminal = reader(/^result: ([A-Z ]*[A-Z])/m);
const markdown = reader(/^\*\*(.+)\*\*/m);
const page = reader(/<header.*?<strong>(.*?)</s);
const outline = (report) => ({ status: report.status, ...contentOf(JSON.stringify(report)) });

function junit(text) {
  const read = reader(/^result: ([A-Z ]*[A-Z])/m)(text);
  expect(/<(failure|error) /.test(text)).toBe(read.status !== 'passed');
  return read;
}

function expectAll(formats, expected) {
  expect(formats).toEqual(Object.fromEntries(Object.keys(formats).map((name) => [name, expected])));
  expect(exitCodeFor(formats.json.status)).toBe(EXIT_CODES[expected.status]);
}

const suiteFormats = (entry) => ({
  terminal: reader(/^. probe {2}(\w+(?: (?!with)\w+)?)/, OUTCOMES)(reports.textReport([entry], { summary: true })),
  junit: junit(reports.junitReport([entry])),
  json: outline(JSON.parse(reports.jsonReport([entry])).runs[0].report),
});

describe.each([true, false])('with warnings: %s', (warns) => {
  const warnings = warns ? WARNINGS : [];
  const findingsOf = (outcome) => (outcome === 'failed' ? FINDINGS : []);

  test.each([
    ['passed', 'passed', holds()],
    ['failed', 'failed', holds()],
    ['undecided', 'undecided', holds()],
    ['passed', 'failed', violates(['a', 'b'])],
    ['failed', 'passed', violates('a')],
  ])('a run has the status %s if its checks have %s', (status, outcome, expected) => {
    const result = run(scenarioOf(outcome, warns, expected), { seed: '1', record: true });
    const entry = { result, replayCommand };
    const content = { findings: findingsOf(outcome), warnings };
    const body = reports.htmlReport(result, { assets, replayCommand }).replaceAll(/<script.*?<\/script>/gs, '');
    const html = reader(
      /<header.*?<\/span> (passed|failed|undecided|expected failure|unexpected pass)\b/s,
      OUTCOMES,
    )(body);
    expectAll(
      { ...suiteFormats(entry), markdown: markdown(reports.markdownReport(entry)), html },
      { status, ...content },
    );

    const annotations = reports.githubReport([entry]);
    expect(annotations.includes('::error')).toBe(status !== 'passed');
    expect(contentOf(annotations)).toEqual(status === 'passed' ? { findings: [], warnings } : content);
    // A test states its own expectation.
    const { pass, message } = orreryMatchers.toHold(result);
    expect({ pass, ...contentOf(message()) }).toEqual({ pass: outcome === 'passed', ...content });
  });

  const diverged = [{ index: 1, divergence: { kind: 'outcome', part: 'digest', first: 'a', second: 'b' } }];

  test.each([
    ['passed', 'passed', {}],
    ['failed', 'failed', {}],
    ['undecided', 'undecided', {}],
    ['not deterministic', 'passed', { determinism: { checked: 2, diverged } }],
    ['not deterministic', 'failed', { summary: { notReproduced: [1] } }],
    ['interrupted', 'passed', { extent: { interrupted: true, shards: 1, of: 1 } }],
    ['empty', 'passed', { summary: { schedules: 0, held: 0 } }],
  ])('a search has the status %s if its checks have %s, with %j', (status, outcome, changes) => {
    const summary = { ...searched(scenarioOf(outcome, warns), 'pauses', { count: 2 }), ...changes.summary };
    const notices = warnings.slice(0, 1).map((message) => ({ code: 'custom', subject: '', message }));
    const entry = {
      ...changes,
      summary,
      notices,
      findings: summary.findings.map((finding) => ({ finding, replayCommand })),
    };
    const formats = {
      terminal: terminal(reports.searchText(entry)),
      markdown: markdown(reports.searchMarkdown(entry)),
      html: page(reports.searchPage(entry, assets)),
      junit: junit(searchJunit(entry)),
      json: outline(JSON.parse(searchJson(entry)).report),
    };
    expectAll(formats, { status, findings: findingsOf(outcome), warnings });
  });

  test.each(['passed', 'failed', 'undecided'])('a search of orders has the status %s', (status) => {
    const explored = exploreOrders(scenarioOf(status, warns), randomOrder({ runs: 2 }), { seed: '1' });
    const summary = { ...explored, question: '', virtualTime: 0, events: 0 };
    const entry = { summary, findings: summary.findings.map((finding) => ({ finding })) };
    const formats = {
      terminal: terminal(reports.orderText(entry)),
      markdown: markdown(reports.orderMarkdown(entry)),
      html: page(reports.orderPage(entry, assets)),
      json: outline(JSON.parse(orderJson(entry)).report),
    };
    expectAll(formats, { status, findings: findingsOf(status), warnings: warnings.slice(1) });
  });
});

test.each([
  ['error', {}],
  ['undecided', { isSlow: true }],
])('a run without a result has the status %s with %j', (status, fields) => {
  const entry = { scenario: 'probe', seed: '1', error: 'no result', replayCommand, ...fields };
  expectAll(suiteFormats(entry), { status, findings: [], warnings: [] });
});
