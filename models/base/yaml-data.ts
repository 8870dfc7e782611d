/** Parses YAML into plain data: rules, compose files and the assumptions of an estimate. Every error has a line and a column. */
import { isAlias, isCollection, isMap, isPair, isScalar, isSeq, parseDocument, type Node, type Pair } from 'yaml';
import { ConfigError } from '../../sim/index.ts';

const MAX_CHARACTERS = 5_000_000;
const MAX_DEPTH = 100;
const MAX_ALIASES = 10_000;
/** Counted with every alias expanded: a few lines of nested aliases can stand for billions of values. */
const MAX_VALUES = 1_000_000;

export interface YamlOptions {
  /**
   * Accepts tags that YAML does not define, such as `!reset` in a compose file.
   * @defaultValue `false`
   */
  readonly allowsUnknownTags?: boolean;
}

type Reject = (position: number, expected: string) => never;

/**
 * Parses YAML text, resolving aliases and merge keys (`<<`). `where` names the source in errors.
 * @throws ConfigError with the line and column if the text is invalid.
 */
export function dataOfYaml(text: string, where: string, { allowsUnknownTags = false }: YamlOptions = {}): unknown {
  const reject: Reject = (position, expected) => {
    const before = text.slice(0, position).split('\n');
    const line = text.split('\n')[before.length - 1] ?? '';
    const at = `${where}:${before.length}:${(before.at(-1) ?? '').length + 1}`;
    throw new ConfigError(at, line, `YAML: ${expected}`);
  };
  if (text.length > MAX_CHARACTERS) reject(0, 'at most 5,000,000 characters');
  // Replacement characters would make distinct strings in another encoding compare equal.
  if (text.includes('\ufffd')) reject(text.indexOf('\ufffd'), 'valid UTF-8; some characters could not be decoded');
  let parsed;
  try {
    // At level `silent` everything after the first document would be dropped without an error.
    // The library's own check for duplicate keys takes quadratic time.
    parsed = parseDocument(text, { prettyErrors: false, logLevel: 'error', merge: true, uniqueKeys: false });
  } catch (error) {
    if (error instanceof RangeError) reject(0, TOO_DEEP);
    throw error;
  }
  const [error] = [...parsed.errors, ...(allowsUnknownTags ? [] : parsed.warnings)];
  if (error?.code === 'MULTIPLE_DOCS') reject(error.pos[0], 'one document only');
  if (error?.code === 'RESOURCE_EXHAUSTION') reject(error.pos[0], TOO_DEEP);
  // After a complete value, the library takes a line that starts with a tab for a continuation of that value.
  if (error?.code === 'UNEXPECTED_TOKEN' && /^ *\t\s*$/.test(text.slice(0, error.pos[0]).split('\n').at(-1) ?? ''))
    reject(error.pos[0], 'Tabs are not allowed as indentation');
  if (error !== undefined) reject(error.pos[0], error.message);
  new Validator(reject).measure(parsed.contents, 0);
  try {
    return parsed.toJS({ maxAliasCount: -1 });
  } catch (failure) {
    // For example, duplicate keys in an ordered map (`!!omap`).
    return reject(0, (failure as Error).message);
  }
}

const TOO_DEEP = `at most ${MAX_DEPTH} levels of nesting`;

/** The size of a node with its aliases expanded. */
interface Size {
  readonly values: number;
  readonly depth: number;
}

const positionOf = (node: unknown): number => (node as Partial<Node> | null)?.range?.[0] ?? 0;

/** Validates aliases, merge keys and sizes in one pass, before anything is expanded. */
class Validator {
  private readonly reject: Reject;
  private readonly anchors = new Map<string, Node>();
  /** Has an entry for each anchored node that has been read to its end. */
  private readonly sizes = new Map<Node, Size>();
  private aliases = 0;

  constructor(reject: Reject) {
    this.reject = reject;
  }

  measure(node: unknown, level: number): Size {
    const size = isAlias(node) ? this.sizeOfAlias(node.source, positionOf(node)) : this.sizeOfValue(node, level);
    if (level + size.depth > MAX_DEPTH) this.reject(positionOf(node), TOO_DEEP);
    return size;
  }

  private sizeOfAlias(name: string, position: number): Size {
    if (++this.aliases > MAX_ALIASES) this.reject(position, 'at most 10,000 aliases');
    const target = this.anchors.get(name);
    if (target === undefined) this.reject(position, `Unresolved alias: define the anchor &${name} before it is used`);
    return this.sizes.get(target) ?? this.reject(position, 'an alias that does not refer to a node that contains it');
  }

  private sizeOfValue(node: unknown, level: number): Size {
    if (!isScalar(node) && !isCollection(node)) return { values: 1, depth: 0 };
    if (level > MAX_DEPTH) this.reject(positionOf(node), TOO_DEEP);
    if (node.anchor !== undefined) this.anchors.set(node.anchor, node);
    let values = 1;
    let depth = 0;
    const keys = new Set<unknown>();
    for (const item of isCollection(node) ? node.items : []) {
      for (const child of isPair(item) ? [item.key, item.value] : [item]) {
        const size = this.measure(child, level + 1);
        values += size.values;
        depth = Math.max(depth, size.depth + 1);
        if (values > MAX_VALUES) this.reject(positionOf(child), 'at most 1,000,000 values, with all aliases expanded');
      }
      if (isPair(item)) this.checkPair(item, keys);
    }
    if (node.anchor !== undefined) this.sizes.set(node, { values, depth });
    return { values, depth };
  }

  private checkPair({ key, value }: Pair, keys: Set<unknown>): void {
    if (!isScalar(key)) return;
    if (keys.has(key.value)) this.reject(positionOf(key), 'Map keys must be unique');
    keys.add(key.value);
    if (key.source !== '<<' || key.type !== 'PLAIN') return;
    const resolve = (node: unknown): unknown => (isAlias(node) ? this.anchors.get(node.source) : node);
    const merged = resolve(value);
    if (!(isSeq(merged) ? merged.items : [merged]).every((source) => isMap(resolve(source))))
      this.reject(positionOf(key), 'a map, or a list of maps, after the merge key <<');
  }
}
