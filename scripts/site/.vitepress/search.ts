/** The search runs in the browser. VitePress sends these functions there as text, so they can use no outer variable. */
import type { DefaultTheme } from 'vitepress';

/** Drops the filler words of a question, and reduces a plural to its singular. */
function processTerm(term: string): string | null {
  const word = term.toLowerCase();
  const filler = /^(a|an|and|are|can|do|does|how|i|in|is|it|my|of|on|or|the|to|what|why|with)$/;
  return filler.test(word) ? null : word.replace(/(?<=..)ies$/, 'y').replace(/(?<=..[^s])s$/, '');
}

/** Ranks explanations above the many short entries of the API, and both above the contents and internals. */
function boostDocument(id: string): number {
  if (!id.includes('/docs/') || /\/internals\/|\/docs\/#/.test(id)) return 0.3;
  return /\/reference\/(api\/|models\/|checks|faults|scenarios|deprecated)/.test(id) ? 0.4 : 1;
}

export const search: DefaultTheme.LocalSearchOptions = {
  miniSearch: {
    options: { processTerm },
    searchOptions: { boostDocument, prefix: (term) => term.length > 2, fuzzy: (term) => (term.length > 5 ? 0.2 : 0) },
  },
};
