import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { printable } from '../../explain/base/printable.ts';
import {
  githubReport,
  jsonReport,
  junitReport,
  markdownReport,
  textReport,
  type ReportEntry,
} from '../../reports/index.ts';
import { html } from '../../reports/base/markup.ts';
import { length, window } from '../../explain/base/quantity.ts';
import { heldRun, staleRead } from '../support/register-result.ts';

const HOSTILE = [
  '</script><script>alert(1)</script>',
  '"><img src=x onerror=alert(1)>',
  '\' & < > " ]]>',
  '\u202eevil\u2066',
  '\u001b[31mred\u0007',
  'a\nb\r\n::error::x',
  '%0A',
  '\ud800',
  '--> <!--',
  '`*_|#',
];
const hostile = fc.oneof(fc.constantFrom(...HOSTILE), fc.string({ unit: 'binary' }), fc.string());

const entry = (suffix = ''): ReportEntry => ({
  result: staleRead((name) => name + suffix).result,
  replayCommand: `orrery run${suffix}`,
  elapsedMs: 12,
});
const broken: ReportEntry = {
  scenario: 'lost',
  seed: '1',
  error: 'livelock: time does not move on',
  replayCommand: 'orrery run lost',
};
const held: ReportEntry = { result: heldRun(), replayCommand: 'orrery run' };

/** Checks the basic rules of XML 1.0: legal characters, escaped text and properly nested tags. */
function wellFormed(xml: string): boolean {
  if (/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/u.test(xml)) return false;
  const open: string[] = [];
  const rest = xml
    .replace(/^<\?xml [^?]*\?>/, '')
    .replace(
      /<(\/?)([a-z-]+)((?: [a-zA-Z]+="[^"<&]*(?:&(?:amp|lt|gt|quot|#39);[^"<&]*)*")*)(\/?)>/g,
      (_, end: string, name: string, _attributes, empty: string) => {
        if (end !== '') return open.pop() === name ? '' : '<';
        if (empty === '') open.push(name);
        return '';
      },
    );
  return open.length === 0 && !/[<>]|&(?!(?:amp|lt|gt|quot|#39);)/.test(rest);
}

describe('untrusted text', () => {
  test('printable text never contains control characters, direction marks or lone surrogates', async () => {
    await fc.assert(fc.property(hostile, (text) => !/[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u.test(printable(text))));
  });

  test('ordinary text in any writing system is unchanged', () => {
    expect(printable('naïve 日本語 عربي 🙂')).toBe('naïve 日本語 عربي 🙂');
  });

  test('the html template escapes its values but not nested markup', () => {
    expect(html`<p>${'<b>&"'}${html`<i>${"'"}</i>`}</p>`.text).toBe('<p>&lt;b&gt;&amp;&quot;<i>&#39;</i></p>');
  });
});

describe('list', () => {
  test('prints one line per run, details only for unexpected outcomes, and a summary', () => {
    const text = textReport([held, entry(), broken]);
    expect(text).toContain('✓ stale-register  PASSED');
    expect(text).toContain(
      '✗ stale-register  FAILED with 1 warning  violated: linearizable  10 ms  20 events  0123456789abcdef',
    );
    expect(text).toContain('c2 read x=old from n1, but x=new had been acknowledged 0.7 ms before this read began');
    expect(text).toContain('replay   orrery run');
    expect(text).toContain('had no effect');
    expect(text).toContain('3 runs: 1 as expected, 1 failed, 1 error');
    expect(text.split('✓ stale-register')[1]?.split('✗')[0]).toMatch(/^.*\nwarning: .*F2.*\n$/);
  });

  test('applies the given colours to plain text', () => {
    const mark =
      (name: string) =>
      (text: string): string =>
        `<${name}>${text}</${name}>`;
    const paint = { good: mark('g'), bad: mark('b'), warn: mark('w'), dim: mark('d'), strong: mark('s') };
    expect(textReport([held], { paint })).toContain('<g>✓</g> <s>stale-register</s>');
    const { result } = staleRead((name) => name);
    const expected = { ...result, expectation: { ...result.expectation, met: true } };
    expect(textReport([{ result: expected }], { paint })).toMatch(/^<w>✓<\/w>.*<w>EXPECTED FAILURE/);
  });

  test('names cannot send escape sequences to the terminal', () => {
    const lines = textReport(HOSTILE.map(entry)).split('\n');
    expect(lines.filter((line) => /[\p{Cc}\p{Cf}\p{Cs}]/u.test(line))).toEqual([]);
  });
});

describe('json', () => {
  test('writes one versioned document, and includes traces only on request', () => {
    const document = JSON.parse(jsonReport([entry(), broken])) as {
      schemaVersion: number;
      summary: object;
      runs: { result?: { trace?: object; digest: string }; omitted?: { traceRows: number } }[];
    };
    expect(document.schemaVersion).toBe(1);
    expect(document.summary).toEqual({ runs: 2, asExpected: 0, errors: 1 });
    expect(document.runs[0]?.result?.trace).toBeUndefined();
    expect(document.runs[0]?.omitted?.traceRows).toBeGreaterThan(10);
    const full = JSON.parse(jsonReport([entry()], { traces: true })) as typeof document;
    expect(full.runs[0]?.result?.trace).toBeDefined();
  });
});

describe('junit', () => {
  test('counts tests, failures and errors', () => {
    const xml = junitReport([held, entry(), broken]);
    expect(xml).toContain('tests="3" failures="1" errors="1" time="0.012"');
    expect(xml).toContain('<error message="livelock: time does not move on"');
    expect(wellFormed(xml)).toBe(true);
  });

  test('follows the schema of the Jenkins xUnit plugin', () => {
    const inside: Readonly<Record<string, readonly string[]>> = {
      testsuites: ['testsuite'],
      testsuite: ['testsuite', 'properties', 'testcase', 'system-out', 'system-err'],
      testcase: ['skipped', 'error', 'failure', 'system-out', 'system-err'],
    };
    const open: string[] = [];
    const seen = new Set<string>();
    for (const [, end, name = '', empty] of junitReport([held, entry(), broken]).matchAll(
      /<(\/?)([\w-]+)[^>]*?(\/?)>/g,
    )) {
      if (end === '/') open.pop();
      else {
        const around = open.at(-1);
        if (around !== undefined) expect(inside[around] ?? []).toContain(name);
        seen.add(name);
        if (empty !== '/') open.push(name);
      }
    }
    expect([...seen]).toEqual(['testsuites', 'testsuite', 'testcase', 'system-out', 'failure', 'error']);
  });

  test('is well formed for arbitrary names', async () => {
    await fc.assert(
      fc.property(hostile, (text) => wellFormed(junitReport([entry(text), { ...broken, error: text }]))),
      { numRuns: 60 },
    );
  });
});

describe('github', () => {
  test('reports unexpected outcomes as errors and ineffective faults as warnings, and nothing else', () => {
    const lines = githubReport([entry()]).split('\n');
    expect(lines[0]).toBe(
      '::error title=stale-register%3A FAILED (violated%3A linearizable)::c2 read x=old from n1, but x=new had been acknowledged 0.7 ms before this read began%0Aseed seed-7%0Areplay: orrery run',
    );
    expect(lines[1]).toContain('::warning title=stale-register%3A fault-without-effect::');
    expect(githubReport([{ ...held, result: { ...heldRun(), faults: [] } }])).toBe('');
  });

  test('text cannot start a workflow command', async () => {
    await fc.assert(
      fc.property(hostile, (text) => {
        const lines = githubReport([entry(text), { ...broken, error: text }]).split('\n');
        return (
          lines.length === 3 &&
          lines.every((line) => /^::(error|warning) title=[^:]*::/.test(line) && !line.includes('\r'))
        );
      }),
      { numRuns: 60 },
    );
  });
});

describe('markdown', () => {
  test('contains the verdict, steps, faults, operations and the events around the failure', () => {
    const { result } = staleRead();
    const text = markdownReport({ result, replayCommand: 'orrery run stale-register --seed seed-7' });
    expect(text).toContain('# violated: stale-register · linearizable');
    expect(text).toContain('1. 0.0020 s: F1: partition {n1,c2} \\| {n2,c1}');
    expect(text).toContain('- replay: `orrery run stale-register --seed seed-7`');
    expect(text).not.toMatch(/&\w+;/);
    expect(text).toContain('had no effect');
    expect(text).toContain('n1 ✗ n2  append DROPPED: partition');
  });

  test('names cannot add markup', () => {
    const text = markdownReport({
      result: staleRead((name) => name + HOSTILE.join('')).result,
      replayCommand: HOSTILE.join(''),
    });
    const prose = text
      // A code block ends at the next line with at least as many backticks.
      .replace(/^(`{3,})\w+\n[^]*?\n *\1`*$/gm, '')
      // A code span ends at the next run of the same number of backticks. An escaped backtick does not start one.
      .replace(/\\`/g, '')
      .replace(/(?<!`)(`+)(?!`)[^\n]*?(?<!`)\1(?!`)/g, '');
    expect(prose).not.toMatch(/[<`]/);
  });
});

describe('quantities', () => {
  test('durations use a suitable unit', () => {
    expect([0, 30, 1_250, 297_100, 2_500_000, 240_000_000].map(length)).toEqual([
      '0 µs',
      '30 µs',
      '1.25 ms',
      '297.1 ms',
      '2.5 s',
      '4 min',
    ]);
  });

  test('a time window can be open-ended', () => {
    expect([window(4_800_000, 8_200_000), window(1, undefined)]).toEqual(['4.800–8.200 s', '0.000 s to the end']);
  });
});
