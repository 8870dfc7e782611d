import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parseSearchFile, type SearchFile } from '../../harness/search/search-file.ts';
import { searchMarkdown, searchPage, searchText } from '../../reports/index.ts';
import { searchJunit } from '../../reports/search/formats.ts';
import { SCRIPTED_EXPERIMENTS } from '../support/scripted-experiments.ts';
import { startOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('experiments');
const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
writeFileSync(join(folder, 'lab.ts'), SCRIPTED_EXPERIMENTS);
writeFileSync(join(folder, 'app.cjs'), 'setInterval(() => {}, 60_000);');
writeFileSync(
  join(folder, 'orrery.known.yaml'),
  '- { scenario: lab, warning: tolerated-difference, subject: PUT /prices, reason: Prices may lag. }',
);

/** `runs` lists the tasks that were run. SIGINT is sent once stderr contains `interruptAt`. */
async function orrery(line: string, { env = {}, interruptAt = '' } = {}) {
  const options = { cwd: folder, env: { ...process.env, ...env } };
  const child = startOrrery(line.split(' '), options);
  let out = '';
  let err = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => void (out += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    err += text;
    if (interruptAt !== '' && !child.killed && err.includes(interruptAt)) child.kill('SIGINT');
  });
  const code = await new Promise((done) => child.on('close', done));
  const file = (out.startsWith('{') ? JSON.parse(out) : {}) as SearchFile;
  return { code, err, file, runs: err.match(/(?<=task: ).*/g) ?? [] };
}

const search = (flags: string, options = {}) => orrery(`search lab.ts --seed s --schedules 2 --json ${flags}`, options);
let first: ReturnType<typeof search> | undefined;
const whole = () => (first ??= search('--jobs 1 --out whole'));
const resultsOf = ({ findings, experiments }: SearchFile) => ({ findings, experiments });
const causesOf = ({ findings }: SearchFile) => findings.map(({ experiment }) => experiment?.cause);

test('each cause is proven in one run, which also gives its repro and its report @slow', async () => {
  const { code, err, file, runs } = await whole();
  expect(code).toBe(1);
  expect(runs).toEqual([
    'survey s/x',
    'batch s/x0',
    ...['stock', 'coupon leak', 'limit 1', 'limit 2'].map((name) => `proof s/x ${name}`),
    'batch s/x1',
    ...['coupon', 'limit 3'].map((name) => `proof s/x ${name}`),
    'batch s/x2',
    'proof s/x price',
    'batch s/x3',
  ]);
  expect(causesOf(file)).toEqual(['stock', 'coupon']);
  expect(file).toMatchObject({ schedules: 2, violated: 0 });
  expect(file.experiments).toMatchObject({
    executions: 30,
    tested: ['POST /orders', 'POST /coupons', 'PUT /prices'],
    untested: [
      { subject: 'POST /orders', code: 'not-repeated' },
      { subject: 'POST /coupons', code: 'not-repeated' },
      { subject: 'POST /refunds', oracle: 'fault', code: 'run-failed', reason: expect.stringContaining('out of tea') },
      { subject: 'kafka', isData: true },
    ],
    harmless: [{ code: 'log-table', subject: 'audit', ignore: ['audit'] }],
    warnings: [{ experiment: { cause: 'price' }, violation: { code: 'outdated-read', data: 'price' } }],
  });
  expect(err).toContain('orrery replay whole/lab-s_x1-1.repro.json');
  for (const name of ['x0-0.html', 'x1-1.html', 'x2-0.repro.json'])
    expect(existsSync(join(folder, `whole/lab-s_${name}`))).toBe(true);
  expect(read('whole/lab-s.search.md')).toContain('orrery replay whole/lab-s');
}, 120_000);

test('every format has the counts, the gaps and the warnings, and no text about faults @slow', async () => {
  const summary = parseSearchFile((await whole()).file, 'the search file');
  const entryOf = (finding: SearchFile['findings'][number]) => ({
    finding,
    replayCommand: `replay ${finding.message}`,
  });
  const entry = {
    summary,
    findings: summary.findings.map(entryOf),
    warnings: summary.experiments!.warnings.map(entryOf),
  };
  for (const text of [searchText(entry), searchMarkdown(entry), searchJunit(entry), searchPage(entry, { style: '' })]) {
    for (const part of [
      '30 executions',
      '3 of 4 writes tested',
      'not compared',
      'POST /refunds',
      'replay price',
      'ignore:',
    ])
      expect(text).toContain(part);
    expect(text).not.toMatch(/0 → 0|without any fault|in 0 schedules/);
  }
  expect(searchJunit(entry).match(/<failure/g)).toHaveLength(3);
}, 120_000);

test('the terminal wraps the gaps after their reason, and ends with the origins of the failures @slow', async () => {
  const summary = parseSearchFile((await whole()).file, 'the search file');
  const routes = Array.from({ length: 6 }, (_, i) => `POST /a/rather/long/path/${i} at inventory:3000`);
  const untested = [...routes, 'order:*'].map((subject, i) => ({
    subject,
    reason: 'REASON',
    oracle: i < 6 ? 'race' : 'cache',
  }));
  const lines = searchText({
    summary: { ...summary, experiments: { ...summary.experiments, untested } },
    findings: [],
  }).split('\n');
  const text = lines.join(' ').replace(/ +/g, ' ');
  expect(text).toContain(`REASON: ${routes.join(', ')} (races); the data in "order:*"`);
  expect(lines.filter((line) => line.includes('inventory') && (line.length > 120 || line.endsWith('POST')))).toEqual(
    [],
  );
  expect(lines.filter((line) => line.includes('in experiments'))).toEqual([lines.at(-2)]);
  expect(lines.at(-2)).toContain('2 in experiments');
}, 120_000);

test('the repro of a proof replays, and fails a run until the bug is fixed @slow @long', async () => {
  await whole();
  const repro = 'whole/lab-s_x0-0.repro.json';
  expect((await orrery(`replay ${repro} -r html=pages`)).runs).toContain('proof s/x stock');
  await orrery('replay whole/lab-s_x1-1.repro.json -r html=pages');
  expect(readdirSync(join(folder, 'pages')).filter((name) => name.endsWith('.html'))).toHaveLength(2);
  expect((await orrery(`run lab.ts --faults ${repro}`)).code).toBe(1);
  expect((await orrery(`run lab.ts --faults ${repro}`, { env: { FIXED: 'stock' } })).code).toBe(0);
}, 120_000);

test('merged shards with several workers equal the whole search @slow @long', async () => {
  const part = await search('--jobs 2 --shard 1/2 --out parts');
  expect(part.file.experiments?.untested).toContainEqual(expect.objectContaining({ subject: 'POST /coupons' }));
  await search('--jobs 2 --shard 2/2 --out parts');
  const merged = await orrery('merge parts/lab-s-1of2.search.json parts/lab-s-2of2.search.json --json');
  expect(merged.code).toBe(1);
  expect(resultsOf(merged.file)).toEqual(resultsOf((await whole()).file));
}, 120_000);

test('an interrupt abandons a batch, and a resume repeats no finished one @slow @long', async () => {
  const flags = '--jobs 1 --out again';
  const cut = await search(flags, { env: { ENDLESS: 's/x1' }, interruptAt: 'batch 2 of 4' });
  expect(cut.code).toBe(130);
  expect(causesOf(cut.file)).toEqual(['stock']);
  expect(cut.file.experiments?.tested).toEqual(['POST /orders']);
  const { file, runs } = await search(`${flags} --resume`);
  expect(runs.filter((run) => /x0|stock/.test(run))).toEqual([]);
  expect(resultsOf(file)).toEqual(resultsOf((await whole()).file));
}, 120_000);

test('the timeout stops only a batch that makes no progress, and the time limit stops the others @slow @long', async () => {
  const env = { STUCK: 's/x0', ENDLESS: 's/x1' };
  const { file } = await search('--jobs 2 --timeout 3s --time 15s --out cut', { env });
  const reasonOf = (route: string) => file.experiments?.untested.find(({ subject }) => subject === route)?.reason;
  expect(reasonOf('POST /orders')).toContain('no progress');
  expect(reasonOf('POST /coupons')).toContain('--time)');
}, 120_000);

test('--bail stops at the first finding, warnings do not fail a search, and --profile skips experiments @slow', async () => {
  const bailed = await search('--jobs 2 --bail --out bail');
  expect([bailed.code, bailed.file.schedules, causesOf(bailed.file)]).toEqual([1, 0, ['stock']]);
  const fixed = await search('--jobs 1 --out fixed', { env: { FIXED: 'stock,coupon', HARMLESS: 'limit 2' } });
  const { harmless, untested } = parseSearchFile(fixed.file, 'the search file').experiments!;
  expect(harmless).toContainEqual({ subject: 'log', route: 'POST /orders', message: 'limit 2', ignore: ['log'] });
  expect(untested.filter(({ code }) => code === 'not-repeated')).toHaveLength(2);
  expect([fixed.code, fixed.file.experiments?.warnings.length]).toEqual([0, 1]);
  const skipped = await search('--jobs 1 --profile crashes --out skipped');
  expect([skipped.runs, skipped.file.experiments]).toEqual([[], undefined]);
  expect(skipped.err).toContain('skipped');
}, 120_000);
