/** Advice for an unknown scenario name: its correct spelling, or else the best matches for its words. */
import { ScenarioSearch, type Searchable } from '../../reports/base/scenario-search.ts';
import { VOCABULARY } from '../../reports/base/search-words.ts';
import { nearest } from '../../sim/base/nearest.ts';
import { currentScenarioName } from '../../sim/migration/index.ts';
import { listedClassics } from './classic-designs.ts';

const MAX_SUGGESTIONS = 3;

export function suggestScenarios(word: string, scenarios: readonly Searchable[]): string {
  const all = [...scenarios, ...listedClassics()];
  const names = all.map(({ name }) => name);
  const meant = nearest(currentScenarioName(word), names);
  if (meant !== undefined) return `did you mean ${meant}?`;
  const search = new ScenarioSearch(all, VOCABULARY);
  const best = search.isEmpty(word) ? [] : search.find(word).slice(0, MAX_SUGGESTIONS);
  const advice = 'see orrery list, or give the path of a file';
  const lines = best.map(({ scenario: { name, title, question } }) => `\n  ${name}  ${title ?? question}`);
  return best.length === 0 ? advice : `${advice}. Best matches:${lines.join('')}`;
}
