import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { attempt } from '../support/attempt-command.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('experiment');

async function orrery(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  const { code, out, err } = await attempt(args);
  return { code, out: out.join('\n'), err };
}

const SMALL = ['--seed', 's', '-n', '2'];

describe('orrery sweep', () => {
  test('prints a line with intervals for each combination, and the same output for the same seed @slow', async () => {
    const words = [
      'sweep',
      'lease-drift',
      ...SMALL,
      '-g',
      'term=500ms,1s',
      '-g',
      'driftPpm=-300000..0:300000',
      '-f',
      'ok',
    ];
    const once = await orrery(...words);
    const again = await orrery(...words);
    expect(once.code).toBe(0);
    expect(once.err).toContain('seed s · lease-drift · 4 configurations × 2');
    const lines = once.out.split('\n');
    expect(lines[0]).toMatch(/^ +term +driftPpm +ok +verdicts$/);
    expect(lines.slice(1).map((line) => line.trim().split(/ {2,}/).slice(0, 2))).toEqual([
      ['500 ms', '-300000'],
      ['500 ms', '0'],
      ['1 s', '-300000'],
      ['1 s', '0'],
    ]);
    for (const line of lines.slice(1)) expect(line).toMatch(/ ± /);
    expect(again.out).toBe(once.out);
  });

  test('writes JSON, CSV and HTML in one run @slow', () => {
    const words = ['sweep', 'lease-drift', ...SMALL, '-g', 'term=500ms,1s', '-f', 'goodput'];
    const reporters = ['-r', 'json=sweep.json', '-r', 'html=sweep.html', '-r', 'csv'];
    // Use the built command line, because HTML reports need the built style sheet.
    const built = [...words, ...reporters];
    const { status, stdout } = runOrrery(built, { cwd: folder });
    expect(status).toBe(0);
    const document = JSON.parse(readFileSync(join(folder, 'sweep.json'), 'utf8')) as {
      places: { at: object; figures: { goodput: { n: number } } }[];
    };
    expect(document.places.map(({ at, figures }) => [at, figures.goodput.n])).toEqual([
      [{ term: 500_000 }, 2],
      [{ term: 1_000_000 }, 2],
    ]);
    expect(stdout.split(/\r?\n/)[0]).toBe('term,figure,n,mean,half_width_95,min,max,held,violated,undecided');
    const text = readFileSync(join(folder, 'sweep.html'), 'utf8');
    expect(text).toContain('<svg');
    expect(text).toContain('orrery sweep lease-drift --seed s -n 2 -g term=500ms,1s');
    expect(text).toContain('Content-Security-Policy');
  });

  test.each([
    [['-g', 'term'], /--grid.*term.*name=v1,v2/],
    [['-g', 'term=1s,,2s'], /--grid.*between each pair of commas/],
    [['-g', 'term=1s', '-g', 'term=2s'], /--grid.*term only once/],
    [['-g', 'terms=1s'], /grid\.terms.*did you mean "term"/],
    [['-g', 'driftPpm=0..-5:1'], /--grid.*from <= to/],
    [['-r', 'cvs'], /--reporter.*did you mean csv/],
    [['-r', 'csv', '-r', 'table'], /--reporter.*one reporter on stdout/],
    [['-f', 'goodputs'], /metrics.*goodputs.*did you mean "goodput"/],
    [['-n', '0.5'], /replications.*0\.5/],
    [['--warm-up', 'soon'], /warmUp.*soon/],
  ])('rejects %j with exit code 2', async (words, message) => {
    const { code, err, out } = await orrery('sweep', 'lease-drift', '--seed', 's', '-n', '1', ...words);
    expect(err).toMatch(message);
    expect([code, out]).toEqual([2, '']);
  });
});

describe('orrery compare', () => {
  test('reports for each metric whether the difference is significant @slow', async () => {
    const { code, out } = await orrery('compare', 'lease-drift', 'lease-drift-fenced', ...SMALL, '-f', 'ok');
    expect(code).toBe(0);
    const lines = out.split('\n');
    expect(lines[0]).toMatch(/lease-drift +lease-drift-fenced +difference +lease-drift-fenced is$/);
    expect(lines[1]).toMatch(/^ok .* (higher|lower|the same|not shown to differ|too few runs.*)$/);
    expect(lines[2]).toMatch(/^verdicts +2 violated +2 held/);
  });

  test('compares a scenario with itself under other parameters @slow', async () => {
    const { code, out } = await orrery(
      'compare',
      'lease-drift',
      'lease-drift',
      ...SMALL,
      '--with',
      'term=2s',
      '-f',
      'ok',
    );
    expect(code).toBe(0);
    expect(out).toContain('lease-drift term=2s');
  });

  test('requires at least two pairs @slow', async () => {
    const { code, err } = await orrery('compare', 'lease-drift', 'lease-drift-fenced', '-n', '1');
    expect(code).toBe(2);
    expect(err).toMatch(/replications.*at least 2/);
  });
});

describe('orrery capacity', () => {
  const words = ['capacity', 'retry-storm-budgeted', '--seed', 's', '-n', '1', '--faults', '[]', '--load', 'rate'];

  test('finds the highest load that meets the objectives @slow', async () => {
    const { code, out } = await orrery(...words, '--slo', 'latency.p50 <= 10ms', '--from', '100', '--precision', '0.1');
    expect(code).toBe(0);
    expect(out).toMatch(/^capacity: rate = \d+ \(missed at \d+\)\n/);
  });

  test('exits with code 1 if even the lowest load misses them @slow', async () => {
    const { code, out } = await orrery(...words, '--slo', 'latency.p50 <= 1us');
    expect(code).toBe(1);
    expect(out).toContain('missed even at rate = 1');
  });

  test('names an invalid objective', async () => {
    const { code, err } = await orrery(...words, '--slo', 'fast');
    expect(code).toBe(2);
    expect(err).toMatch(/--slo.*fast.*latency\.p99 <= 50ms/);
  });
});

describe('orrery export', () => {
  test('writes a window of a run as trace events @slow', async () => {
    const file = join(folder, 'trace.json');
    const words = ['export', 'lease-drift', '--format', 'perfetto', '--from', '1s', '--to', '2s', '--file', file];
    const { code, err } = await orrery(...words);
    expect([code, err]).toEqual([0, expect.stringMatching(/^perfetto .*trace\.json · digest [0-9a-f]{16}$/)]);
    const { otherData } = JSON.parse(readFileSync(file, 'utf8')) as { otherData: Record<string, unknown> };
    expect(otherData).toMatchObject({ scenario: 'lease-drift', recordedFromUs: 1_000_000, recordedToUs: 2_000_000 });
  });

  test('ends the spans of a design now, or starts them at --start @slow', async () => {
    const design = join(folder, 'small.yaml');
    const components = '{ users: { type: clients, rate: 10/s, calls: api }, api: { type: server } }';
    writeFileSync(design, `question: Is it fast?\nduration: 100s\ncomponents: ${components}\n`);
    const firstOf = async (...words) => {
      const { out } = await orrery('export', design, '--format', 'otlp', ...words);
      return Number(JSON.parse(out).resourceSpans[0].scopeSpans[0].spans[0].startTimeUnixNano) / 1e6;
    };
    const offset = (await firstOf('--start', '2026-03-01T10:00+01:00')) - Date.UTC(2026, 2, 1, 9);
    expect(Math.floor(offset / 1000)).toBe(1);
    const before = Date.now();
    const end = Math.round((await firstOf()) - offset) + 100_000;
    expect(end).toBeGreaterThanOrEqual(before);
    expect(end).toBeLessThanOrEqual(Date.now());
  });

  test('accepts a repro and uses its settings @slow', async () => {
    const out = join(folder, 'found');
    await orrery('run', 'canary', '--seed', 'other', '-r', `html=${out}`);
    const { code, out: csv } = await orrery('export', join(out, 'last.repro.json'), '--format', 'csv');
    expect(code).toBe(0);
    expect(csv.split(/\r?\n/)[0]).toBe('scenario,seed,scope,name,kind,statistic,at_us,value');
    const spans = await orrery('export', join(out, 'last.repro.json'), '--format', 'otlp');
    expect(JSON.parse(spans.out)).toHaveProperty('resourceSpans');
  });

  test.each([
    [['lease-drift', '--format', 'pdf'], /format.*pdf.*perfetto/i],
    [['lease-drift', '--format', 'csv', '--seed', ''], /--seed/],
    [['lease-drift', '--format', 'shiviz', '--from', '2s', '--to', '1s'], /--to.*later than --from/],
    [['lease-drift', '--format', 'otlp', '--start', '2026-02-30'], /--start.*2026-02-30.*a date/],
    [['lease-drift', '--format', 'otlp', '--start', 'today'], /--start.*today.*a date/],
    [['lease-drift', '--format', 'csv', '--start', '2026-01-01'], /--start.*only with --format otlp/],
    [['nothing.json', '--format', 'csv'], /repro file.*nothing\.json.*no such file/],
  ])('rejects %j with exit code 2', async (words, message) => {
    const { code, err } = await orrery('export', ...words);
    expect(err).toMatch(message);
    expect(code).toBe(2);
  });
});
