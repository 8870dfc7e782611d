/** The script of the suite index. It reveals the search box, and shows the runs that match in place of the topics. */
import { ScenarioSearch } from '../base/scenario-search.ts';
import { VOCABULARY } from '../base/search-words.ts';

export const SUITE_SCRIPT = `
const Search = ${String(ScenarioSearch)};
const input = document.getElementById('scenario-search');
const count = document.getElementById('match-count');
const results = document.querySelector('#matches .cards');
const cards = [...document.querySelectorAll('[data-search]')];
const scenarios = cards.map((card) => ({ ...JSON.parse(card.dataset.search), card }));
const search = new Search(scenarios, ${JSON.stringify(VOCABULARY).replaceAll('<', String.raw`\u003c`)});

function update() {
  const query = input.value;
  const isSearching = !search.isEmpty(query);
  const matches = isSearching ? search.find(query) : [];
  results.replaceChildren(...matches.map(({ scenario }) => scenario.card.cloneNode(true)));
  document.body.classList.toggle('is-searching', isSearching);
  const shown = [...cards, ...results.children].filter((card) => card.getClientRects().length > 0).length;
  const caveat = search.caveat(query, matches) ?? '';
  if (shown === 0) count.textContent = 'No scenario matches. Try other words, or show all outcomes.';
  else count.textContent = shown === cards.length ? caveat : shown + ' of ' + cards.length + ' shown. ' + caveat;
}

document.getElementById('search-box').hidden = false;
addEventListener('input', update);
// Going back to the index restores the form without an input event.
addEventListener('pageshow', update);
`;
