/** Prints an edited document. The sections and components that did not change keep their text exactly. */
import { isMap, Lexer, parseDocument, type Document, type Node, type YAMLMap } from 'yaml';
import { keyOf } from '../../design/core/yaml-tree.ts';
import { COMPONENTS } from '../../design/language/top-level.ts';
import { cleanPasted } from '../../design/parse.ts';
import { pairOf } from './draft.ts';

/** The lines from one key of the top level or of `components` to the next. */
interface Block {
  readonly text: string;
  readonly indent: number;
}

/** Returns the blocks by their keys. The one with the empty key is the text before the first. */
function blocksOf(text: string): ReadonlyMap<string, Block> {
  const root = parseDocument(cleanPasted(text), { uniqueKeys: false }).contents as YAMLMap;
  const components = pairOf(root, COMPONENTS)?.value;
  const startsIn = (map: unknown, prefix: string) =>
    (isMap(map) && map.flow !== true ? map.items : []).map((pair) => {
      const [at = 0] = (pair.key as Node).range ?? [];
      const from = text.lastIndexOf('\n', at) + 1;
      return { name: `${prefix}${keyOf(pair)}`, from, indent: at - from };
    });
  const starts = [{ name: '', from: 0, indent: 0 }, ...startsIn(root, '.'), ...startsIn(components, '..')].sort(
    (a, b) => a.from - b.from,
  );
  return new Map(
    starts.map(({ name, from, indent }, i) => [name, { text: text.slice(from, starts[i + 1]?.from), indent }]),
  );
}

/** The library pads `[ a ]` as it pads `{ a: 1 }`. */
function withTightLists(text: string): string {
  let offset = 0;
  // The lexer marks modes with control characters that are not in the text.
  const tokens = [...new Lexer().lex(text)].filter(
    (token) => text.startsWith(token, offset) && (offset += token.length),
  );
  const isPadding = (i: number): boolean =>
    tokens[i] === ' ' &&
    !tokens[i - 1]?.endsWith('\n') &&
    (tokens[i + 1] === ']' || (tokens[i - 1] === '[' && !tokens[i + 1]?.startsWith('#')));
  return tokens.filter((_token, i) => !isPadding(i)).join('');
}

/** `source` has line feeds only, and ends with one. */
export function printer(source: string): (edited: Document) => string {
  const original = blocksOf(source);
  const indent = [...original].find(([name]) => name.startsWith('..'))?.[1].indent || 2;
  const print = (document: Document): string => withTightLists(document.toString({ indent, lineWidth: 0 }));
  const reprinted = blocksOf(print(parseDocument(cleanPasted(source), { uniqueKeys: false })));
  return (edited) =>
    [...blocksOf(print(edited))]
      .map(([name, block]) => {
        const before = reprinted.get(name)?.text;
        const written = original.get(name);
        if (written?.indent !== block.indent || before === undefined || !block.text.startsWith(before))
          return block.text;
        // Blank lines are added before a new section.
        const added = block.text.slice(before.length);
        return added.trim() === '' ? `${written.text}${added}` : block.text;
      })
      .join('');
}
