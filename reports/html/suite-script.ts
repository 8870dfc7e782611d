/**
 * The script of the suite index. It reveals the search box, and hides the runs that do not match. The matching rule is
 * that of `searchScenarios`, and test/reports/suite.browser.ts compares the two.
 */
import { ACRONYM_LENGTH, WORD } from '../base/scenario-search.ts';

export const SUITE_SCRIPT = `
const input = document.getElementById('scenario-search');
const count = document.getElementById('match-count');
const cards = [...document.querySelectorAll('[data-words]')];
const texts = cards.map((card) => ' ' + card.dataset.words + ' ');

function patternOf(term) {
  if (!/^[a-z0-9]/.test(term)) return term;
  if (term.length > ${ACRONYM_LENGTH}) return ' ' + term.replace(/s$/, '');
  return texts.some((text) => text.includes(' ' + term + ' ')) ? ' ' + term + ' ' : ' ' + term;
}

function update() {
  const patterns = (input.value.toLowerCase().match(${String(WORD)}) ?? []).map(patternOf);
  for (const [i, card] of cards.entries()) card.hidden = !patterns.every((pattern) => texts[i].includes(pattern));
  document.body.classList.toggle('is-searching', patterns.length > 0);
  const shown = cards.filter((card) => card.getClientRects().length > 0).length;
  if (shown === 0) count.textContent = 'No scenario matches. Try fewer words, or show all outcomes.';
  else count.textContent = shown === cards.length ? '' : shown + ' of ' + cards.length + ' shown';
}

document.getElementById('search-box').hidden = false;
addEventListener('input', update);
// Going back to the index restores the form without an input event.
addEventListener('pageshow', update);
`;
