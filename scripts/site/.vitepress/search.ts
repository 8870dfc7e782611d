/** The search runs in the browser. VitePress sends these functions there as text, so they can use no outer variable. */
import type { DefaultTheme } from 'vitepress';

/** Drops the filler words of a question, and reduces a word to its stem: `caches`, `cached` and `caching` are equal. */
function processTerm(term: string): string | null {
  const word = term.toLowerCase();
  const filler = `a about across an and are as at be between by can do does for from how i if in into is it me mean my
    need of on or orrery should that the there this to use using what when where which why with you your`;
  if (filler.split(/\s+/).includes(word)) return null;
  return word
    .replace(/(?<=..)ie[sd]$/, 'y')
    .replace(/(?<=..[^s])s$/, '')
    .replace(/(?<=...)(ing|ed|e)$/, '')
    .replace(/(?<=....)ion$/, '')
    .replace(/(?<=..)([gnpt])\1$/, '$1')
    .replace(/(?<=...)is(?=(at)?$)/, 'iz');
}

/** Ranks explanations above the many short entries of the API, and both above the contents and internals. */
function boostDocument(id: string): number {
  if (!id.includes('/docs/') || /\/architecture|\/docs\/#/.test(id)) return 0.3;
  return /\/reference\/(api\/|models\/|checks|faults|scenarios)/.test(id) ? 0.4 : 1;
}

export const search: DefaultTheme.LocalSearchOptions = {
  miniSearch: {
    options: { processTerm },
    searchOptions: {
      boostDocument,
      prefix: (term) => term.length > 2,
      fuzzy: (term) => (term.length > 5 ? 0.2 : 0),
      weights: { prefix: 0.3, fuzzy: 0.1 },
    },
  },
};
