/** `orrery learn` and `orrery predict`: their outputs, and the files that they must not overwrite. */
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parseDesign } from '../../design/index.ts';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const root = temporaryFolder('predict');

function file(name: string, text: string): string {
  writeFileSync(join(root, name), text);
  return join(root, name);
}

const DESIGN = `question: What if?
duration: 7s
components:
  users: { type: clients, rate: 20/s, calls: api }
  api: { type: server, service time: 5ms } # mine
`;
const design = file('shop.yaml', DESIGN);
const spans = Array.from({ length: 100 }, (_, i) => ({
  traceId: (i + 1).toString(16).padStart(16, '0'),
  id: (i + 1).toString(16).padStart(16, '0'),
  name: 'get',
  kind: 'SERVER',
  timestamp: 1_700_000_000_000_000 + i * 50_000,
  duration: 2_000,
  localEndpoint: { serviceName: 'api' },
}));
const traces = file('traces.json', JSON.stringify(spans));

test('predict reports ranges as JSON and CSV, and the same seed gives the same result @slow', async () => {
  const args = ['predict', design, '--load', '2x', '--slower', 'api=2x', '--seed', '1', '-n', '3', '--json'];
  const { code, out } = await attempt([...args, '-r', `csv=${join(root, 'out.csv')}`]);
  const { kind, rows, saturation } = JSON.parse(out.join('\n'));
  expect([code, kind, rows[0].name]).toEqual([0, 'prediction', 'users']);
  expect(saturation[0].ratePerSecond.value).toBeCloseTo(100, -1);
  expect(readFileSync(join(root, 'out.csv'), 'utf8')).toContain(
    `users,clients,p50Us,${rows[0].predicted.p50Us.value},`,
  );
  expect((await attempt(args)).out).toEqual(out);
});

test('the HTML report has its charts, and shows the text of a user as text @slow', async () => {
  const page = join(root, 'page.html');
  await attempt(['predict', design, '--seed', '<img src=x>', '-n', '3', '-r', `html=${page}`]);
  const html = readFileSync(page, 'utf8');
  expect(html.match(/<svg class="forecast"/g)).toHaveLength(4);
  expect(html).not.toMatch(/<img|NaN|Infinity|undefined/);
});

test('predict is undecided if no request was sent @slow', async () => {
  expect((await attempt(['predict', design, '-p', 'users.rate=never', '-n', '3'])).code).toBe(3);
});

test.each([
  ['predict', design, '--load', '200/s'],
  ['predict', design, '--load', '0x'],
  ['predict', design, '--slower', 'api'],
  ['predict', design, '--slower', 'apy=2x'],
  ['predict', design, '-n', '1'],
  ['predict', traces],
  ['learn', traces, '--sampling', '10'],
  ['learn', traces, '--cores', 'api=0'],
  ['learn', traces, '-o', traces],
  ['learn', traces, '-r', `html=${traces}`],
  ['learn', traces, '-r', 'csv'],
  ['learn', traces, '--no-replay', '-r', 'html'],
])('%s rejects invalid arguments (%#)', async (...args) => {
  expect(await attempt(args)).toMatchObject({ code: 2, out: [] });
  expect(JSON.parse(readFileSync(traces, 'utf8'))).toHaveLength(100);
});

test('learn prints only the design on stdout, and --json adds its replay @slow', async () => {
  const { code, out, err } = await attempt(['learn', traces, '--cores', 'api=4']);
  expect([code, parseDesign(out.join('\n'), 'learned').problems]).toEqual([0, []]);
  expect(err).toMatch(/replayed +2(\.\d+)? ms/);
  const json = JSON.parse((await attempt(['learn', traces, '--cores', 'api=4', '--json'])).out.join('\n'));
  expect(json.design.trimEnd()).toBe(out.join('\n'));
  expect(json.replay.rows[0]).toMatchObject({ recorded: { p50Us: 2_000 }, disagrees: [] });
});

test('--into changes its file only if --output names it', async () => {
  const own = file('own.yaml', DESIGN);
  const { out } = await attempt(['learn', traces, '--into', own, '--no-replay']);
  expect(readFileSync(own, 'utf8')).toBe(DESIGN);
  expect(out.join('\n')).toContain('# mine');
  expect(await attempt(['learn', traces, '--into', own, '-o', own, '--no-replay'])).toMatchObject({ code: 0, out: [] });
  expect(readFileSync(own, 'utf8').trimEnd()).toBe(out.join('\n'));
});

test('a custom component keeps its code, also if the filled design is saved in another folder @slow', async () => {
  file('custom.mjs', 'export default () => ({});');
  const text = `uses: { mine: ./custom.mjs }\n${DESIGN.replace('type: server, service time: 5ms', 'type: mine')}`;
  const own = file('custom.yaml', text);
  const output = join(root, 'other', 'filled.yaml');
  mkdirSync(join(root, 'other'));
  const { code, err } = await attempt(['learn', traces, '--into', own, '-o', output, '--no-replay']);
  const { uses, components } = parseDesign(readFileSync(output, 'utf8'), 'filled').design;
  expect([code, uses, components[1]?.values]).toEqual([
    0,
    { mine: '../custom.mjs' },
    parseDesign(text, 'own').design.components[1]?.values,
  ]);
  expect(err).toMatch(/warning: "api"/);
  expect(await attempt(['predict', output, '--slower', 'api=2x'])).toMatchObject({
    code: 2,
    err: expect.stringContaining('--slower'),
  });
});

test('learn does not write to a stdout that is one of its inputs @slow', () => {
  const own = file('redirected.yaml', DESIGN);
  const stdout = openSync(own, 'a');
  const args = ['learn', traces, '--into', own];
  const { status, stderr } = runOrrery(args, { stdio: ['ignore', stdout, 'pipe'] });
  closeSync(stdout);
  expect([status, readFileSync(own, 'utf8')]).toEqual([2, DESIGN]);
  expect(stderr).toContain('--output');
});
