import { describe, expect, test } from '@jest/globals';
import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { htmlReport, markdownReport, stepsOf, suiteIndex } from '../../reports/index.ts';
import type { NecessityRow } from '../../sim/search/shrinking/necessity.ts';
import { pageAssets } from '../support/page-assets.ts';
import { base64 } from '../../reports/base/base64.ts';
import { escapeMarkup } from '../../reports/base/markup.ts';
import { contentSecurityPolicy } from '../../reports/html/csp.ts';
import { packTrace, unpackTrace } from '../../reports/packing/trace-columns.ts';
import { VarintReader, VarintWriter } from '../../reports/packing/varint.ts';
import { run, type RunResult, type Scenario } from '../../sim/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import type { TraceData } from '../../sim/trace/trace.ts';
import { heldRun, staleRead } from '../support/register-result.ts';
import { busyTrace } from './busy-trace.ts';

const assets = { script: 'document.title = "</p>";', style: 'p { color: red }' };
const options = { assets, replayCommand: 'orrery run stale-register --seed seed-7' };
const result = (): RunResult => staleRead().result;
const page = htmlReport(result(), options);

const sha256 = (text: string): string => createHash('sha256').update(text).digest('base64');
const contents = (document: string, tag: string): string[] =>
  [...document.matchAll(new RegExp(`<${tag}>([\\s\\S]*?)</${tag}>`, 'g'))].map((match) => match[1] as string);

describe('the Content Security Policy', () => {
  test('has hashes that match known vectors and another implementation', async () => {
    expect(contentSecurityPolicy([''], ['abc'])).toContain(
      "script-src 'sha256-47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU='; style-src 'sha256-ungWv48Bz+pBQUDeXa4iI7ADYaOWF3qctBD/YfIAFa0='",
    );
    await fc.assert(
      fc.property(fc.string({ unit: 'grapheme' }), (text) =>
        contentSecurityPolicy([text], []).includes(`script-src 'sha256-${sha256(text)}'; style-src 'none'`),
      ),
    );
  });

  test('allows exactly the script and the style of the report', () => {
    const policy = /http-equiv="Content-Security-Policy" content="([^"]*)"/.exec(page)?.[1];
    expect(contents(page, 'script')).toEqual([assets.script]);
    expect(policy).toBe(
      `default-src 'none'; script-src 'sha256-${sha256(assets.script)}'; style-src 'sha256-${sha256(assets.style)}'; img-src data:; base-uri 'none'; form-action 'none'`,
    );
  });

  test('a script that would close its element is rejected', () => {
    expect(() =>
      htmlReport(staleRead().result, { ...options, assets: { ...assets, script: 'x = "</script>"' } }),
    ).toThrow('</script');
    expect(() =>
      htmlReport(staleRead().result, { ...options, assets: { ...assets, style: 'p { content: "</style>" }' } }),
    ).toThrow('</style');
  });

  test('a suite index has no script at all', () => {
    const index = suiteIndex([{ result: heldRun(), replayCommand: 'x', page: 'a.html' }], { assets });
    expect(index).toContain("script-src 'none'");
    expect(index).not.toContain('<script');
  });
});

describe('the HTML report', () => {
  test('has the verdict, steps, faults, operations, checks and limitations in static HTML', () => {
    const text = page.replace(/<script[\s\S]*?<\/script>/g, '').replace(/<[^>]*>/g, '');
    for (const part of [
      'c2 read x=old from n1, but x=new had been acknowledged 0.7 ms before this read began',
      'orrery run stale-register --seed seed-7',
      '0123456789abcdef',
      ...stepsOf(result()).map((step) => escapeMarkup(step.text.replaceAll('`', ''))),
      'had no effect',
      'c1 write x = new must come before c2 read x: real time',
      'Faults: 1 of 2 active at the failure',
      'Not modelled',
      'Nothing was truncated',
    ]) {
      expect(text).toContain(part);
    }
  });

  test('has the same elements for names with and without markup', () => {
    const tags = (document: string): string[] =>
      [...document.replace(/(<script type[^>]*>)[\s\S]*?(<\/script>)/g, '$1$2').matchAll(/<\/?[a-z][a-z0-9]*/g)].map(
        ([tag]) => tag,
      );
    for (const evil of [
      '</script><script>alert(1)</script>',
      '"><img src=x onerror=alert(1)>',
      "'<!--",
      '\u202e\u0000\u2028',
    ]) {
      const attacked = htmlReport(staleRead((name) => name + evil).result, options);
      // Names affect which phases count as leading, so the number of steps may differ. Compare only the kinds of
      // elements.
      expect(new Set(tags(attacked))).toEqual(new Set(tags(page)));
      expect(attacked).not.toContain('<img');
      expect(contents(attacked, 'script')).toEqual([assets.script]);
      expect(attacked).not.toMatch(/[\u202a-\u202e\u2066-\u2069]/);
    }
  });

  test('embeds the repro as plain JSON that replay can read', () => {
    const repro = { scenario: '</script>', seed: '7' };
    const text = /<script[^>]*\bid="orrery-repro"[^>]*>([\s\S]*?)<\/script>/.exec(
      htmlReport(staleRead().result, { ...options, repro }),
    )?.[1];
    expect(JSON.parse(text ?? '')).toEqual(repro);
  });

  test('shows a note instead of an empty diagram for a run without a trace', () => {
    const { trace: _trace, ...bare } = staleRead().result;
    const text = htmlReport(bare, options);
    expect(text).toContain('Not recorded');
    expect(text).not.toContain('data-opening=');
  });

  test('warns about a truncated trace', () => {
    const { result } = staleRead();
    const text = htmlReport({ ...result, trace: { ...(result.trace as TraceData), omitted: 1234 } }, options);
    expect(text).toContain('The trace is truncated:</strong> 1,234 events did not fit');
  });

  test('explains that a run fails in a different way without a fault', () => {
    const { result } = staleRead();
    const necessity: NecessityRow[] = [{ id: 'F1', text: 'F1', fault: {}, without: 'other failure' }];
    expect(htmlReport(result, { ...options, necessity })).toContain('>fails in a different way<');
    expect(markdownReport({ result, replayCommand: 'x', necessity })).toContain('| fails in a different way |');
  });

  test('lists the necessary faults in static HTML and in Markdown', () => {
    const { result } = staleRead();
    const row = (id: string, without: NecessityRow['without']): NecessityRow => ({ id, text: id, fault: {}, without });
    const necessity = [row('F1', 'passes'), row('F2', 'still fails')];
    const text = htmlReport(result, { ...options, necessity }).replace(/<[^>]*>/g, '');
    expect(text).toContain('Faults: 1 of 2 is needed for this failure');
    expect(text).toContain('✗ still fails');
    const markdown = markdownReport({ result, replayCommand: 'x', necessity });
    expect(markdown).toContain('| at the failure | without it |');
    expect(markdown).toMatch(/\| F1 \|.*\| passes \|/);
    expect(page).not.toContain('without it');
  });

  test.each([
    ['passes', 'Faults: 1 of 2 is needed for this failure, 1 more may be'],
    ['still fails', 'Faults: 1 of 2 may be needed for this failure'],
  ] as const)(
    'a fault may be needed if the run is undecided without it (without the other fault: %s)',
    (other, title) => {
      const { result: two } = staleRead();
      const necessity = ([other, 'undecided'] as const).map((without, i) => ({
        id: `F${i + 1}`,
        text: '',
        fault: {},
        without,
      }));
      expect(htmlReport(two, { ...options, necessity })).toContain(title);
    },
  );

  test('allows a worker if it embeds the simulator, and otherwise notes that it has none', () => {
    const repro = { scenario: 'x' };
    const able = htmlReport(result(), { ...options, repro, engine: { script: 'self.x = 1;', record: {} } });
    expect(able).toContain('; worker-src blob:; img-src data:');
    expect(able).toContain('id="engine"');
    expect(page).not.toContain('worker-src');
    expect(page).toContain('does not include the simulator');
  });

  test('is under 130 kB without a trace, compressed and excluding the simulator', () => {
    const { trace: _trace, ...bare } = result();
    const gzip = (bytes: Uint8Array): Uint8Array => gzipSync(bytes, { level: 9 });
    const engine = { script: 'self.x = 1;', record: {} };
    const document = htmlReport(bare, { ...options, assets: pageAssets(), repro: {}, engine, compress: gzip });
    expect(document.length).toBeLessThan(130_000);
    expect(document).toContain('data-opening=');
  });

  test('summarises the checks of a run that held', () => {
    expect(htmlReport(heldRun(), options)).toContain(
      '2 checks held over 2 operations and 10 ms of virtual time, with 2 faults.',
    );
  });
});

describe('the report header', () => {
  const pageOf = (result: RunResult): string => htmlReport(result, options);

  test('leads with an unexpected outcome, even if every check held', () => {
    const expectation = { text: 'violates safety', met: false, why: 'not caught: safety' };
    const head = pageOf({ ...heldRun(), expectation });
    expect(/id="verdict">.*?<\/p>/s.exec(head)?.[0]).toContain('unexpected pass');
    expect(head.slice(0, head.indexOf('</header>'))).not.toContain('mark held');
    expect(head).toMatch(/class="sentence">.*2 checks held.*violates safety/);
    expect(head).toContain('unexpected pass</title>');
  });

  test('has the title, and the explanation only if the outcome is the expected one', () => {
    const lesson = { title: 'A <b> title', explanation: 'The `<i>` timer fires.', fixedBy: ['constructor'] };
    const met = pageOf({ ...heldRun(), ...lesson });
    expect(met).toContain('<h1><bdi>A &lt;b&gt; title</bdi></h1>');
    expect(met).toContain('The <code>&lt;i&gt;</code> timer fires.');
    expect(met).toContain('<dd><code><bdi>constructor</bdi></code></dd>');
    expect(pageOf({ ...result(), ...lesson })).not.toContain('timer fires');
  });

  test('formats durations in readable units', () => {
    const { result } = staleRead();
    const sentence = 'n1 answered 797508us late, within 5s, and "5us" is n2.7us';
    const verdicts = result.verdicts.map((one) => ({
      ...one,
      message: sentence,
      witness: { ...one.witness, sentence },
    }));
    const text = pageOf({ ...result, verdicts: verdicts as RunResult['verdicts'] });
    expect(text).toContain('n1 answered 797.5 ms late, within 5 s, and &quot;5us&quot; is n2.7us');
    expect(text).not.toContain('797508us');
  });
});

describe('embedded data', () => {
  test('varints round-trip every integer in range', async () => {
    const whole = fc.integer({ min: -(2 ** 51), max: 2 ** 51 });
    await fc.assert(
      fc.property(fc.array(whole), (numbers) => {
        const writer = new VarintWriter();
        for (const number of numbers) writer.write(number);
        const reader = new VarintReader(writer.finish());
        expect(numbers.map(() => reader.read())).toEqual(numbers);
      }),
    );
  });

  test('base64 matches another implementation', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 50 }), (bytes) => base64(bytes) === Buffer.from(bytes).toString('base64')),
    );
  });

  test('a trace round-trips', () => {
    const trace = staleRead().result.trace as TraceData;
    const read = unpackTrace(packTrace(trace));
    for (const column of ['at', 'kind', 'node', 'peer', 'label', 'cause', 'sending'] as const)
      expect([...read[column]]).toEqual(trace[column]);
    expect(Object.fromEntries(read.detail)).toEqual(trace.detail);
    expect(read.strings).toEqual(trace.strings);
  });

  test('arbitrary payloads round-trip', async () => {
    const trace = staleRead().result.trace as TraceData;
    const piece = fc.oneof(
      fc.constantFrom(
        '{"a":',
        '-0',
        '0',
        '007',
        '12.050',
        '.5',
        '1e21',
        '12345678901234567890',
        '\u0000',
        '\u0001',
        '\u0002',
        ',',
      ),
      fc.integer().map(String),
      fc.double().map(String),
      fc.string(),
    );
    const text = fc.array(piece, { maxLength: 6 }).map((pieces) => pieces.join(''));
    await fc.assert(
      fc.property(fc.array(fc.option(text), { minLength: 19, maxLength: 19 }), (texts) => {
        const detail = Object.fromEntries(texts.flatMap((one, i) => (one === null ? [] : [[i + 1, one]])));
        expect(Object.fromEntries(unpackTrace(packTrace({ ...trace, detail })).detail)).toEqual(detail);
      }),
    );
  });

  test('a real trace round-trips in a quarter of its JSON size', () => {
    const scenario = bundledScenarios.find(({ name }) => name === 'lease-drift') as Scenario;
    const trace = run(scenario, { seed: scenario.seed, record: true }).trace as TraceData;
    const packed = packTrace(trace);
    const read = unpackTrace(packed);
    for (const column of ['at', 'kind', 'node', 'peer', 'label', 'cause', 'sending'] as const)
      expect([...read[column]]).toEqual(trace[column]);
    expect(Object.fromEntries(read.detail)).toEqual(trace.detail);
    const { patches: _patches, ...shown } = trace;
    expect(packed.columns.length + packed.texts.length).toBeLessThan(JSON.stringify(shown).length / 4);
  });

  test('21,000 messages take less than 450 kB', () => {
    const document = htmlReport(
      { ...staleRead().result, trace: busyTrace(21_000) },
      { ...options, compress: (bytes) => gzipSync(bytes) },
    );
    expect(document.length).toBeLessThan(450_000);
  });
});
