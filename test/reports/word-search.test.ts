import { expect, test } from '@jest/globals';
import { hasWord } from '../../reports/page/word-search.ts';

test.each([
  ['order-1', 'reserve order-1'],
  ['order-1', 'send order-1/0/billing'],
  ['order-1', 'order-106 and order-1'],
  ['ord', 'reserve order-106'],
  ['4.2', '4.2071 s'],
])('%s is found in "%s"', (word, text) => expect(hasWord(text, word)).toBe(true));

test.each([
  ['order-1', 'reserve order-106'],
  ['n1', 'n12 crashes'],
])('%s is not found in "%s"', (word, text) => expect(hasWord(text, word)).toBe(false));
