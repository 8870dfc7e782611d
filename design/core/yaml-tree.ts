/**
 * Parses YAML into a tree without aliases and merge keys. Aliased nodes are shared, not copied, and their expanded size is counted, so an alias
 * bomb is rejected before anything walks it.
 */
import {
  isAlias,
  isMap,
  isPair,
  isScalar,
  isSeq,
  Lexer,
  parseDocument,
  type Alias,
  type LineCounter,
  type Node,
  type Pair,
  type Scalar,
  type YAMLMap,
} from 'yaml';
import { formatLimit, LIMITS } from './limits.ts';
import { didYouMean } from './suggestions.ts';

export interface TreeError {
  readonly pos: readonly [number, number];
  readonly message: string;
}

export interface Tree {
  /** The root node. It is not usable if there are errors. */
  readonly root: Node | null;
  readonly errors: readonly TreeError[];
}

const TOO_DEEP = `expected at most ${LIMITS.depth} levels of nesting`;

export function parseTree(source: string, lineCounter?: LineCounter): Tree {
  const rejection = sourceError(source);
  if (rejection !== undefined) {
    lineCounter?.addNewLine(0);
    for (const { index } of source.slice(0, rejection.pos[1]).matchAll(/\n/g)) lineCounter?.addNewLine(index + 1);
    return { root: null, errors: [rejection] };
  }
  // The library's check for duplicate keys takes quadratic time.
  const document = parseDocument(source, {
    prettyErrors: false,
    uniqueKeys: false,
    ...(lineCounter && { lineCounter }),
  });
  const errors = document.errors.map(({ pos, message, code }) => ({
    pos,
    message: code === 'MULTIPLE_DOCS' ? 'expected one YAML document per file' : message.replaceAll(/\s+/g, ' '),
  }));
  if (errors.length > 0) return { root: null, errors };
  const resolver = new Resolver();
  return { root: resolver.resolve(document.contents, 0).node, errors: resolver.errors };
}

/** Checks length and nesting before the parser, which is recursive, sees the text. */
function sourceError(source: string): TreeError | undefined {
  if (source.length > LIMITS.characters)
    return { pos: [0, 1], message: `expected a file of at most ${formatLimit(LIMITS.characters)} characters` };
  let offset = 0;
  let brackets = 0;
  let indicators = 0;
  for (const token of new Lexer().lex(source)) {
    if (token === '[' || token === '{') brackets++;
    else if (token === ']' || token === '}') brackets = Math.max(0, brackets - 1);
    else if (brackets === 0 && (token === '-' || token === '?' || token === ':')) indicators++;
    else if (token.endsWith('\n')) indicators = 0;
    if (brackets + indicators > LIMITS.depth) return { pos: [offset, offset + 1], message: TOO_DEEP };
    // The lexer marks modes with control characters that are not in the source.
    if (source.startsWith(token, offset)) offset += token.length;
  }
  return undefined;
}

interface Resolved {
  readonly node: Node | null;
  /** The number of values in the node. An aliased value counts at each use. */
  readonly size: number;
  /** The number of nesting levels in the node. */
  readonly height: number;
}

const NOTHING: Resolved = { node: null, size: 0, height: 0 };

class Resolver {
  readonly errors: TreeError[] = [];
  /** An anchor maps to `undefined` while its node is being resolved. */
  private readonly anchors = new Map<string, Resolved | undefined>();
  private total = 0;
  private isStopped = false;

  resolve(given: unknown, depth: number): Resolved {
    if (this.isStopped || given === null || given === undefined) return NOTHING;
    const node = given as Node;
    if (depth > LIMITS.depth) return this.stop(node, TOO_DEEP);
    if (isAlias(node)) return this.alias(node, depth);
    const { anchor } = node;
    if (anchor !== undefined) this.anchors.set(anchor, undefined);
    const before = this.total++;
    let height = 0;
    const child = (one: unknown): Node | null => {
      const resolved = this.resolve(one, depth + 1);
      height = Math.max(height, resolved.height + 1);
      return resolved.node;
    };
    const resolvePair = (pair: Pair): Pair => Object.assign(pair, { key: child(pair.key), value: child(pair.value) });
    if (isSeq(node) || isMap(node)) joinThousands(node.items);
    if (isSeq(node)) node.items = node.items.map((item) => (isPair(item) ? resolvePair(item) : child(item)));
    if (isMap(node)) {
      for (const pair of node.items) resolvePair(pair);
      if (!this.isStopped) node.items = this.merged(node);
    }
    const resolved = { node, size: this.total - before, height };
    if (anchor !== undefined) this.anchors.set(anchor, resolved);
    return resolved;
  }

  private alias(alias: Alias, depth: number): Resolved {
    const { source: name, range } = alias;
    const target = this.anchors.get(name);
    if (target === undefined) {
      const suggestion = this.errors.length < 10 ? didYouMean(name, [...this.anchors.keys()]) : '';
      return this.fail(
        alias,
        this.anchors.has(name)
          ? `the alias *${name} is inside the value that it refers to`
          : `unknown alias *${name}: expected an anchor &${name} before it${suggestion}`,
      );
    }
    this.total += target.size;
    if (this.total > LIMITS.values)
      return this.stop(alias, `aliases expand the file to more than ${formatLimit(LIMITS.values)} values`);
    if (depth + target.height > LIMITS.depth) return this.stop(alias, TOO_DEEP);
    // A shallow copy at the position of the alias, so that errors about the value as a whole point there.
    const copy = Object.create(
      Object.getPrototypeOf(target.node),
      Object.getOwnPropertyDescriptors(target.node),
    ) as Node;
    return { ...target, node: Object.assign(copy, { range }) };
  }

  /** Returns the pairs of a map with `<<` expanded. Its own keys win, then those of earlier sources. */
  private merged({ items }: YAMLMap): Pair[] {
    const seen = new Set<string>();
    for (const pair of items) {
      if (isMergeKey(pair)) continue;
      if (!isScalar(pair.key)) this.fail((pair.key ?? pair.value) as Node | null, 'expected a name as the key');
      else if (seen.has(keyOf(pair))) this.fail(pair.key, `duplicate key ${keyOf(pair)}`);
      seen.add(keyOf(pair));
    }
    const taken = new Set(items.map((pair) => keyOf(pair)));
    return items.flatMap((pair) => {
      if (!isMergeKey(pair)) return [pair];
      const sources = isSeq(pair.value) ? pair.value.items : [pair.value];
      return sources.flatMap((source) => {
        if (!isMap(source)) {
          if (this.errors.length === 0)
            this.fail(pair.key as Node, 'expected a map or a list of maps after <<, such as `<<: *defaults`');
          return [];
        }
        const fresh = source.items.filter((one) => !taken.has(keyOf(one)));
        for (const one of fresh) taken.add(keyOf(one));
        return fresh;
      });
    });
  }

  private fail(node: Node | null, message: string): Resolved {
    const [from = 0, to = 1] = node?.range ?? [];
    this.errors.push({ pos: [from, to], message });
    return NOTHING;
  }

  private stop(node: Node, message: string): Resolved {
    this.isStopped = true;
    return this.fail(node, message);
  }
}

/**
 * Inside braces or brackets, YAML splits `1,000/s` at its comma. Joins the parts again. In a list, they must end in a
 * unit, because `[1,100]` is two numbers.
 */
function joinThousands(items: unknown[]): void {
  let kept = 0;
  for (const item of items) {
    const previous = items[kept - 1];
    const head = isPair(previous) ? previous.value : previous;
    const tail = isPair(item) && item.value === null ? item.key : item;
    const group = isPair(item) ? /^\d{3}(?!\d)/ : /^(?:000$|\d{3}[ /])/;
    if (
      isPlain(head) &&
      isPlain(tail) &&
      head.range[1] + 1 === tail.range[0] &&
      /\d$/.test(head.source) &&
      group.test(tail.source)
    ) {
      head.source = `${head.source},${tail.source}`;
      head.value = head.source;
      head.range = [head.range[0], tail.range[1], tail.range[2]];
    } else items[kept++] = item;
  }
  items.length = kept;
}

const isPlain = (node: unknown): node is Scalar.Parsed => isScalar(node) && node.type === 'PLAIN';

/** Returns the text of a scalar or of a list of scalars as it is written, in which `10.000` is not yet 10. */
export function sourceOf(node: unknown): string {
  if (isSeq(node)) return node.items.map(sourceOf).join(', ');
  return isScalar(node) ? (node.source ?? String(node.value)) : '';
}

const isMergeKey = ({ key }: Pair): boolean => isScalar(key) && key.type === 'PLAIN' && key.source === '<<';

export const keyOf = ({ key }: Pair): string => (isScalar(key) ? String(key.value) : '');

/** Converts a resolved node to JSON-like data. */
export function plainValue(node: unknown): unknown {
  if (isSeq(node)) return node.items.map(plainValue);
  if (isMap(node)) return Object.fromEntries(node.items.map((pair) => [keyOf(pair), plainValue(pair.value)]));
  if (isPair(node)) return { [keyOf(node)]: plainValue(node.value) };
  if (!isScalar(node)) return null;
  // Tags such as !!binary and !!timestamp make objects.
  const isJson = node.value === null || ['string', 'number', 'boolean'].includes(typeof node.value);
  return isJson ? node.value : node.source;
}

/** Parses a short string such as `[a, b]`. Returns undefined if it is not valid YAML. */
export function parseValue(text: string): unknown {
  const { root, errors } = parseTree(text);
  return errors.length === 0 ? plainValue(root) : undefined;
}
