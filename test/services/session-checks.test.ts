/** The default checks of sessions find bugs with their source lines, and accept correct services that look similar. */
import { readFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { signatureOf } from '../../sim/search/trials/signature.ts';
import { violationKind } from '../../sim/search/trials/violation-kind.ts';
import { temporaryProjects } from '../programs/project.ts';
import { simulate } from '../programs/simulate.ts';
import { mergeCoverage, NO_COVERAGE } from '../../sim/search/coverage/coverage.ts';
import { oneIn } from '../support/one-in.ts';

const FOLDER = resolve('test/services/session-checks');
const LINES = readFileSync(join(FOLDER, 'app.cjs'), 'utf8').split('\n');
const lineOf = (mark) => LINES.findIndex((line) => line.endsWith(`// ${mark}`)) + 1;
const project = temporaryProjects();

function run(flags, { duplicates = 0.01, defaultChecks = {}, node, ...options } = {}) {
  const folder = project({
    'set-up.mjs': `import { httpLoad, postgres } from ${JSON.stringify(resolve('entries/programs.ts'))};
      export const all = () => ({ programs: {
        db: postgres(),
        app: ${JSON.stringify({ main: 'app.cjs', args: flags.split(' '), node })},
        load: httpLoad({ url: 'http://app', openapi: '/openapi.json', think: '400ms', duplicates: ${duplicates} }),
      } });`,
  });
  const settings = { defaultChecks: defaultChecks && { within: '3s', ...defaultChecks } };
  return simulate(FOLDER, `${relative(FOLDER, folder)}/set-up.mjs#all`, { duration: '30s', settings, ...options });
}

const violations = ({ verdicts }) => verdicts.filter(({ status }) => status !== 'held');
const kindsOf = (result) => violations(result).map(({ witness, message }) => witness?.facts.kind ?? message);
const warningsOf = ({ routeWarnings = [] }) => routeWarnings.map(({ code, subject }) => `${code} ${subject}`);
const orphansOf = ({ lines }) =>
  lines('app')
    .findLast((line) => line.startsWith('orphans'))
    .match(/POST \S+/g) ?? [];
const crash = (node, length = '4s') => ({ kind: 'crash', node, at: '10s', for: length });
const OUTAGE = { faults: [crash('db')] };

oneIn(2, [
  ['early', OUTAGE, 'lost resource', 'note', /POST \/notes/],
  ['one-client', OUTAGE, 'broken route', 'list', /GET \/orders/],
  ['throws', { duration: '5s' }, 'server error', 'throws', /GET \/orders/],
  ['racy', { duplicates: 1 }, 'server error', 'user', /twice at once/],
])('finds the bug "%s" and its line @slow', async (flags, options, kind, mark, message) => {
  const result = await run(flags, { ...options, explain: true, evidence: true });
  expect([kindsOf(result), warningsOf(result)]).toEqual([[kind], []]);
  expect(violations(result)[0].message).toMatch(message);
  expect(result.evidence.focus).toMatchObject({ file: 'app.cjs', line: lineOf(mark) });
});

oneIn(2, [
  ['early accepted limited', OUTAGE],
  ['expiring', OUTAGE],
  ['conflict', OUTAGE],
  ['renaming short-tokens', OUTAGE],
  ['exits', { ...OUTAGE, node: { supervisor: { first: '1s' } } }],
  ['fails-fast', { faults: [crash('db'), crash('app', '1s')], node: { supervisor: { first: '1s' } } }],
  ['one-client early throws', { ...OUTAGE, defaultChecks: false }],
])('accepts "%s" @slow', async (flags, options) => {
  const result = await run(flags, options);
  expect([kindsOf(result), warningsOf(result)]).toEqual([[], []]);
});

test('the checks hold for a correct service, and explaining a run does not change it @slow', async () => {
  const plain = await run('', OUTAGE);
  const explained = await run('', { ...OUTAGE, explain: true });
  const held = plain.verdicts.filter(({ status }) => status === 'held').map(({ check }) => check);
  expect(held.filter((check) => /routes|resources|partial/.test(check))).toHaveLength(2);
  expect([explained.digest, explained.verdicts]).toEqual([plain.digest, plain.verdicts]);
});

test.each([
  ['outside', 'missing-stub'],
  ['spawns', 'unsupported-feature'],
])('a server error for a missing dependency is neither a violation nor a pass: %s @slow', async (flaw, reason) => {
  const result = await run(flaw, { duration: '5s' });
  expect(result.verdicts.filter(({ check }) => /server error/.test(check))).toEqual([]);
  expect(violations(result)).toMatchObject([{ status: 'undecided', reason }]);
});

test('the first drill interrupts each request between its commits, and spares transactions @slow @long', async () => {
  const generated = { strategy: 'alternate', profile: 'mixed', index: 1, limits: { quietBefore: '5s' } };
  const split = await run('split orphans', { generated });
  expect(split.outcome.schedule.map(({ kind }) => kind)).toEqual(['connection-reset', 'connection-reset']);
  expect(orphansOf(split)).toEqual(['POST /orders', 'POST /signup']);
  const atomic = await run('orphans', { generated, node: { supervisor: { first: '1s' } } });
  expect([kindsOf(atomic), warningsOf(atomic), orphansOf(atomic)]).toEqual([[], [], []]);
});

test.each([
  ['split', ['POST /orders', 'POST /signup']],
  ['', []],
])('with "%s", fault experiments suspect %j @slow', async (flags, routes) => {
  const perform = async (experiment) => (await run(flags, { experiment })).experimented;
  const { batches } = await perform({ stage: 'survey', plan: {} });
  const { task } = batches.find((one) => one.oracle === 'fault' && one.routes.includes('POST /orders'));
  const { tested, suspects } = await perform(task);
  expect(tested).toContain('POST /orders');
  expect([...new Set(suspects.filter(({ isHarmless }) => !isHarmless).map(({ route }) => route))].sort()).toEqual(
    routes,
  );
});

test('a run without experiments does not check partial writes @slow', async () => {
  const result = await run('split passwords', { defaultChecks: { serverErrors: false } });
  expect(kindsOf(result)).toEqual([]);
  expect(result.verdicts.filter(({ check }) => /partial/.test(check))).toEqual([]);
});

test.each([
  ['ECONNRESET', [{ kind: 'connection-reset', from: ['app'], to: ['db'], at: '400ms' }]],
  ['too slow', [{ kind: 'pause', node: 'app', at: '800ms', for: '1s' }]],
])('a start-up that dies of "%s" and then succeeds is no crash @slow', async (error, faults) => {
  const result = await run('slow-start', { faults, duration: '5s', node: { supervisor: { first: '100ms' } } });
  expect(result.lines('app').join()).toContain(error);
  expect(kindsOf(result)).toEqual([]);
});

test('a cascading deletion loses no resource @slow', async () => {
  const result = await run('cascade', OUTAGE);
  const requests = (method) => result.operations.filter(({ endpoint }) => endpoint === `${method} /folders/{id}`);
  const deleted = new Set(requests('DELETE').map(({ key }) => key));
  const cascaded = requests('GET').filter(
    ({ key, output, invokedAt }) => invokedAt > 26.25e6 && output === 'status 404' && !deleted.has(key),
  );
  expect(cascaded.length).toBeGreaterThan(0);
  expect([kindsOf(result), warningsOf(result)]).toEqual([[], []]);
  expect(result.verdicts.find(({ check }) => /resources/.test(check))?.status).toBe('held');
});

test('a pool without an error listener is one finding, at the line that creates it @slow', async () => {
  const signatures = new Set();
  for (const fault of [
    { kind: 'terminate', node: 'db', at: '10.2s', for: '1s' },
    { kind: 'connection-reset', from: ['app'], to: ['db'], at: '10.2s' },
  ]) {
    const result = await run('no-listener', { faults: [fault], duration: '12s', explain: true, evidence: true });
    const [verdict] = violations(result);
    expect([kindsOf(result), result.evidence.focus.line]).toEqual([['uncaught error'], lineOf('pool')]);
    signatures.add(
      signatureOf({ property: verdict.check, way: violationKind(result, verdict.check) }, verdict, [fault], []),
    );
  }
  expect(signatures.size).toBe(1);
});

test('a search keeps the first warning of each route that a schedule has shown, in any order of merging', () => {
  const parts = [{ isExplored: true }, {}, {}, { subject: 'GET /b' }].map((fields, index) => ({
    ...NO_COVERAGE,
    routeWarnings: [{ code: 'server-error', subject: 'GET /a', index, ...fields }],
  }));
  for (const order of [parts, parts.toReversed()])
    expect(order.reduce(mergeCoverage).routeWarnings.map(({ index }) => index)).toEqual([1, 3]);
});
