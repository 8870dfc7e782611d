/** Returns the longest range that an expression looks back over. */
import type { Micros } from '../../../sim/index.ts';
import type { Expression } from './expression.ts';

export function longestRange(expression: Expression): Micros {
  switch (expression.kind) {
    case 'range':
      return expression.range;
    case 'negative':
    case 'aggregation':
      return longestRange(expression.of);
    case 'binary':
      return Math.max(longestRange(expression.left), longestRange(expression.right));
    case 'call':
      return Math.max(...expression.of.map(longestRange));
    default:
      return 0;
  }
}
