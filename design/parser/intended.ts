/** Parses the `intended` section. */
import { isMap, isNode, type Node, type Pair } from 'yaml';
import { intendedKeyProblem } from '../../sim/base/diagnostics/exceptions.ts';
import { keyOf, plainValue } from '../core/yaml-tree.ts';
import { INTENDED } from '../language/top-level.ts';
import type { Reader } from './reader.ts';

export function readIntended(reader: Reader, node: Node): Readonly<Record<string, string>> {
  if (!isMap(node)) {
    reader.reportAt(node, [INTENDED.key], "expected a map such as `{ 'lost-work db': 'your reason' }`");
    return {};
  }
  const entries = (node.items as Pair[]).map((pair) => {
    const key = keyOf(pair);
    const reason = plainValue(pair.value);
    const hasReason = typeof reason === 'string' && reason.trim() !== '';
    const expected = intendedKeyProblem(key) ?? (hasReason ? undefined : `the reason why "${key}" is intended`);
    if (expected !== undefined)
      reader.reportAt(isNode(pair.key) ? pair.key : node, [INTENDED.key], `expected ${expected}`);
    return [key, String(reason)];
  });
  return Object.fromEntries(entries) as Record<string, string>;
}
