/** The HTML index of a suite. */
import { expect, test } from '@jest/globals';
import { suiteIndex, type RunEntry } from '../../reports/index.ts';
import { heldRun, staleRead } from '../support/register-result.ts';

const assets = { style: 'p { color: red }' };
const passed = (scenario: string, rest: Partial<RunEntry> = {}): RunEntry => ({
  result: { ...heldRun(), scenario, question: `${scenario}?` },
  replayCommand: 'x',
  ...rest,
});

function expectedFailure(scenario: string, rest: Partial<RunEntry> = {}): RunEntry {
  const { result } = staleRead();
  return passed(scenario, {
    result: { ...result, scenario, expectation: { ...result.expectation, met: true } },
    ...rest,
  });
}

function expectInOrder(index: string, texts: readonly string[]): void {
  const positions = texts.map((text) => index.indexOf(text));
  expect(positions).not.toContain(-1);
  expect(positions).toEqual(positions.toSorted((a, b) => a - b));
}

test('puts unexpected results first, and links only to relative paths', () => {
  const index = suiteIndex(
    [
      passed('fine', { page: 'fine.html' }),
      { result: { ...staleRead().result, scenario: 'bad' }, replayCommand: 'x', page: 'javascript:alert(1)' },
      { scenario: 'broken', seed: '<s>', error: '<b>', replayCommand: 'x' },
    ],
    { assets },
  );
  expectInOrder(index, ['id="unexpected"', '<bdi>bad', '<bdi>broken', 'href="fine.html"']);
  expect(index).not.toMatch(/javascript:|<s>|<b>/);
  expect(index).toContain('2 of 3 runs did not have the expected outcome.');
});

test('keeps variants together by name when they have no labels, and shows each question once', () => {
  const index = suiteIndex([passed('shop'), passed('bank'), passed('shop-fenced')], { assets });
  expectInOrder(index, ['<bdi>shop?', '<bdi>shop-fenced?', '<bdi>bank?']);
  expect(index.replaceAll(/ data-search="[^"]*"/g, '').split('shop?')).toHaveLength(2);
  expect(index).not.toMatch(/<nav|Start here|Correct design/);
});

test('groups by topic, and shows a broken design before its fix', () => {
  const index = suiteIndex(
    [
      passed('fix', { tags: ['queues'], group: 'g', title: 'The fix' }),
      passed('untagged'),
      passed('cache', { tags: ['caching'] }),
      expectedFailure('bug', { tags: ['queues'], group: 'g' }),
    ],
    { assets },
  );
  const pair = ['class="variants"', '<bdi>bug', 'Broken design', '<bdi>The fix', 'Correct design'];
  expectInOrder(index, ['<h2><bdi>Caching', '<h2><bdi>Queues', ...pair, '<h2><bdi>Other']);
});

test('features the designs that are tagged as starting points, with their fix', () => {
  const labels = { tags: ['queues', 'start here'], group: 'g' };
  const entries = [passed('fix', { ...labels, page: 'fix.html' }), expectedFailure('bug', labels), passed('other')];
  expectInOrder(suiteIndex(entries, { assets }), ['Start here', '<bdi>bug', 'Fix: <a href="fix.html"', 'id="topic-1"']);
});

test('does not mark an expected failure as an error', () => {
  const index = suiteIndex([expectedFailure('bug')], { assets });
  const cards = index.slice(index.indexOf('<article'));
  expect(cards).toContain('mark held');
  expect(cards).not.toContain('mark violated');
});

test('escapes titles and tags, and its policy allows only its own script', () => {
  const text = '"></script><img src=x>';
  const index = suiteIndex([passed('a', { title: text, tags: [text], group: text }), passed('b')], { assets });
  expect(index).not.toContain('<img');
  expect(index.match(/<script/g)).toHaveLength(1);
  expect(index).toMatch(/script-src 'sha256-[^ ;]+';/);
});
