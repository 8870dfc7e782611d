/**
 * The script of the suite index. It reveals the search box, and hides the runs that do not match. The matching rule is
 * that of `searchScenarios`, and test/reports/suite.browser.ts compares the two.
 */
import { FILLER_WORDS, STEM_RULES, WORD } from '../base/search-words.ts';

export const SUITE_SCRIPT = `
const input = document.getElementById('scenario-search');
const count = document.getElementById('match-count');
const cards = [...document.querySelectorAll('[data-words]')];
const rules = [${STEM_RULES.map(([pattern, replacement]) => `[${String(pattern)}, '${replacement}']`).join(', ')}];
const filler = ${JSON.stringify(FILLER_WORDS)};
const stemOf = (word) => rules.reduce((stem, [pattern, replacement]) => stem.replace(pattern, replacement), word);

function textOf(text) {
  const words = text.split(' ');
  return { words, stems: new Set(words.map(stemOf)) };
}

function matcherOf(term, texts) {
  if (!/^[a-z0-9]/.test(term)) return ({ words }) => words.some((word) => word.includes(term));
  const stem = stemOf(term);
  const hasWord = ({ stems }) => stems.has(stem);
  return texts.some(hasWord) ? hasWord : ({ words }) => words.some((word) => word.startsWith(term));
}

function matches(terms, texts) {
  const matchers = terms.map((term) => matcherOf(term, texts));
  return texts.map((text) => matchers.every((matcher) => matcher(text)));
}

const subjects = cards.map(({ dataset }) => textOf(dataset.words));
const wholes = cards.map(({ dataset }) => textOf(dataset.words + ' ' + dataset.more));

function update() {
  const words = input.value.toLowerCase().match(${String(WORD)}) ?? [];
  const needed = words.filter((word) => !filler.includes(word));
  const terms = needed.length > 0 ? needed : words;
  let found = matches(terms, subjects);
  if (!found.includes(true)) found = matches(terms, wholes);
  for (const [i, card] of cards.entries()) card.hidden = !found[i];
  document.body.classList.toggle('is-searching', terms.length > 0);
  const shown = cards.filter((card) => card.getClientRects().length > 0).length;
  if (shown === 0) count.textContent = 'No scenario matches. Try fewer words, or show all outcomes.';
  else count.textContent = shown === cards.length ? '' : shown + ' of ' + cards.length + ' shown';
}

document.getElementById('search-box').hidden = false;
addEventListener('input', update);
// Going back to the index restores the form without an input event.
addEventListener('pageshow', update);
`;
