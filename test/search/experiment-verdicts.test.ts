import { expect, test } from '@jest/globals';
import { parseKnownFile } from '../../harness/load/known-file.ts';
import { searchJson, searchJunit, searchPage, searchText } from '../../reports/search/formats.ts';
import { searchOutline } from '../../reports/search/search-outline.ts';
import { NO_COVERAGE } from '../../sim/search/coverage/coverage.ts';
import { wantedRuns } from '../../sim/search/results/experiment-log.ts';
import { resultsOf, withExperiments } from '../../sim/search/results/experiment-summary.ts';
import { EXPERIMENT_CHECKS } from '../../sim/world/clients/experiment.ts';

const check = EXPERIMENT_CHECKS.race;
const EMPTY = { batches: [], executions: 1, tested: [], untested: [], suspects: [] };
const FINDING = {
  property: check,
  signature: 's',
  message: 'm',
  seed: '1',
  at: 0,
  drawn: [],
  schedule: [],
  necessity: [],
  minimising: {},
};
const COUNTS = {
  schedules: 1,
  held: 1,
  violated: 0,
  undecided: 0,
  unjudged: 0,
  broke: 0,
  virtualTime: 0,
  extraRuns: 0,
};
const SUMMARY = {
  ...COUNTS,
  scenario: 'shop',
  question: '?',
  seed: '1',
  profile: 'p',
  findings: [],
  notReproduced: [],
  coverage: NO_COVERAGE,
  reach: {},
  gaps: { cells: [], sometimes: [] },
};
const batch = (route) => ({ oracle: 'race', routes: [route] });
const gap = (code, subject = 'POST /a') => ({ code, subject, reason: 'why' });
const suspect = (name, site, ...data) => ({
  oracle: 'race',
  cause: name,
  route: `POST /${name}`,
  site,
  data,
  message: 'm',
  ignore: [],
});

/** Only the first batch runs, if it has `suspects`. Every proof succeeds. */
function search({ suspects, survey = {}, known = '', strict = false, owns = () => true }) {
  const { entries, warnings: accepted } = parseKnownFile(known, 'known');
  const runs = { x: { report: { ...EMPTY, writes: ['POST /a'], batches: [batch('POST /a')], ...survey } } };
  if (suspects) runs.x0 = { report: { ...EMPTY, tested: ['POST /a'], suspects } };
  for (const { name, proves } of wantedRuns({ runs }, owns, entries).proofs)
    runs[name] = { finding: { ...FINDING, experiment: { ...proves, diagnosis: 'lost update' } } };
  const empty = { ...SUMMARY, known: { schedules: 0, entries: entries.map((one) => ({ ...one, count: 0 })) } };
  const summary = withExperiments(empty, resultsOf({ runs }, owns, entries));
  const entry = {
    summary,
    findings: summary.findings.map((finding) => ({ finding, replayCommand: '' })),
    policy: { strict, accepted },
  };
  const pasted = (searchText(entry).match(/- \{ scenario.*\n/g) ?? []).join('').replaceAll('reason: ""', 'reason: ok');
  const formats = [searchText(entry), searchJson(entry), searchJunit(entry), searchPage(entry, { style: '' })];
  return { ...summary, ...searchOutline(entry), findings: summary.findings, pasted, formats };
}

test('one site is one finding for all its routes, and its lines accept it', () => {
  const suspects = [suspect('a', 'f', 't.x'), suspect('b', 'f', 'key:*, [1]'), suspect('a', 'f', 't.y')];
  const { findings, pasted, formats } = search({ suspects });
  expect(findings).toMatchObject([{ identities: [{ data: ['t.x', 't.y'] }, { violation: 'b' }] }]);
  for (const text of formats) expect(text).toMatch(/lost update[^]*POST \/b/);
  expect(search({ suspects, known: pasted }).status).toBe('passed');
});

test('two sites of one cause are two findings with their own names', () => {
  const { findings, formats } = search({ suspects: [suspect('a', 'f', 't.x'), suspect('a', 'g', 't.y')] });
  expect(new Set(findings.map(({ signature }) => signature)).size).toBe(2);
  expect(new Set(formats[2].match(/<testcase[^>]*/g)).size).toBe(3);
});

test.each(['f', undefined])('new data at the accepted site %s gets its own proof', (site) => {
  const first = suspect('a', site, 't.x');
  const known = search({ suspects: [first] }).pasted;
  const { findings } = search({ suspects: [first, suspect('a', site, 't.x', 't.y')], known });
  expect(findings).toMatchObject([{ experiment: { suspect: 1, newData: ['t.y'] } }]);
});

test('an entry without data shows all that it matches, beside one that overlaps it', () => {
  const suspects = [suspect('a', 'f', 't.x'), suspect('a', 'g', 't.hidden')];
  const known = `- { scenario: shop, check: ${check}, violation: a, reason: ok }\n${search({ suspects: [suspects[0]] }).pasted}`;
  const result = search({ suspects, known });
  expect(result).toMatchObject({
    status: 'passed',
    known: { entries: [{ inExperiment: true }, { inExperiment: true }] },
  });
  for (const text of result.formats) expect(text).toContain('t.hidden');
  expect(search({ suspects, known: result.pasted })).toMatchObject({ status: 'passed', pasted: '' });
});

test('harmless differences without a setting are one warning for each data', () => {
  const suspects = [suspect('a', 'f', 'x'), suspect('b', 'g', 'x'), suspect('a', 'f', 'y')];
  const { warnings } = search({ suspects: suspects.map((one) => ({ ...one, isHarmless: true })) });
  expect(warnings).toMatchObject([{ subject: 'x', message: 'm' }, { subject: 'y' }]);
});

test.each([
  ['no batch ran', 'undecided', {}],
  ['no write succeeds', 'undecided', { batches: [], untested: [gap('no-successful-request')] }],
  ['there is no write', 'passed', { batches: [], writes: [], untested: [gap('login-failed', 'GET /a')] }],
  ['no service holds data', 'passed', { batches: [], writes: undefined, untested: [gap('no-data-store')] }],
  ['the checks are off', 'passed', { batches: [], writes: undefined }],
])('a search that tested nothing because %s is %s', (_, status, survey) => {
  expect(search({ survey }).status).toBe(status);
});

test.each(['unknown-host', 'simulation-gap'])('a search whose experiments meet the gap %s is undecided', (code) => {
  expect(search({ suspects: [], survey: { untested: [gap(code)] } }).status).toBe('undecided');
});

test('the sign-up alone decides only a shard whose other writes belong to another', () => {
  const survey = { incidental: ['POST /a'], batches: [batch('POST /a'), batch('POST /b')] };
  expect(search({ suspects: [], survey }).status).toBe('undecided');
  expect(search({ suspects: [], survey, owns: (index) => index === 0 }).status).toBe('passed');
});

test('the batches of other shards and a planned sign-up are not left out', () => {
  expect(search({ owns: () => false, strict: true }).status).toBe('passed');
  expect(search({ suspects: [], survey: { untested: [gap('no-successful-request')] } }).untested).toEqual([]);
});

test('--strict fails for everything that was left out, until it is accepted', () => {
  const writes = ['POST /a', 'POST /b'];
  const untested = [{ ...gap('unstable-data', 't'), isData: true }, gap('logged-out', 'POST /b with POST /a')];
  const given = { suspects: [], survey: { writes, batches: writes.map(batch), untested } };
  expect(search(given)).toMatchObject({ status: 'passed', warnings: [] });
  const { status, warnings, pasted, formats } = search({ ...given, strict: true });
  expect([status, ...warnings.map(({ code }) => code)]).toEqual([
    'failed',
    'search-stopped',
    'unstable-data',
    'logged-out',
  ]);
  expect(formats[0]).toContain('1 held; 1 of 2 writes tested (1 only in part)');
  expect(search({ ...given, strict: true, known: pasted }).status).toBe('passed');
});

test.each([
  [`- { scenario: s, check: ${check}, data: t.x, reason: r }`, /known:1: data.*list/],
  [`- { scenario: s, check: ${check}, data: [1], reason: r }`, /known:1: data.*strings/],
  ['- { scenario: s, check: latency, data: [t], reason: r }', /known:1: data.*only these checks/],
  ['- scenario: s\n\tcheck: c', /known:2.*Tabs/],
])('%j is rejected', (text, error) => expect(() => parseKnownFile(text, 'known')).toThrow(error));
