/** Maps appended items to small integers (tokens), so that each value read is a path in a trie. */
import { valueKey } from './span.ts';

/** Splits values into tokens. */
export interface Tokens {
  /** Returns the token for the input of an append. */
  ofInput(input: unknown): number;
  /**
   * Returns the tokens of a whole value (read, written or initial), or undefined if it is not a sequence of known
   * tokens.
   */
  ofValue(value: unknown): readonly number[] | undefined;
}

/**
 * Tokenises lists, with one token per element. `appended` holds the inputs of all appends, and `whole` the written and
 * initial values.
 */
export function listTokens(appended: readonly unknown[], whole: readonly unknown[]): Tokens {
  const numbers = new Map<unknown, number>();
  const add = (value: unknown): void => void numbers.set(valueKey(value), numbers.get(valueKey(value)) ?? numbers.size);
  appended.forEach(add);
  for (const value of whole) if (Array.isArray(value)) value.forEach(add);
  return {
    ofInput: (input) => numbers.get(valueKey(input)) as number,
    ofValue(value) {
      if (!Array.isArray(value)) return undefined;
      const path: number[] = [];
      for (const element of value) {
        const token = numbers.get(valueKey(element));
        if (token === undefined) return undefined;
        path.push(token);
      }
      return path;
    },
  };
}

/**
 * Tokenises strings, with one token per appended or written string. Returns undefined if a token is empty or a prefix
 * of another, because token boundaries are then ambiguous.
 */
export function textTokens(appended: readonly unknown[], whole: readonly unknown[]): Tokens | undefined {
  const tokens = [...new Set([...appended, ...whole.filter((text) => text !== '')].map(String))].sort();
  for (let i = 0; i < tokens.length; i++) {
    if (tokens[i] === '' || (i > 0 && (tokens[i] as string).startsWith(tokens[i - 1] as string))) return undefined;
  }
  const numbers = new Map(tokens.map((token, i) => [token, i]));
  const lengths = [...new Set(tokens.map((token) => token.length))].sort((a, b) => a - b);
  // Most reads share a prefix with the longest read so far, so cache its tokens.
  let known = '';
  let path: number[] = [];
  let ends: number[] = [];
  return {
    ofInput: (input) => numbers.get(String(input)) as number,
    ofValue(value) {
      if (typeof value !== 'string') return undefined;
      if (known.startsWith(value)) {
        const count = value === '' ? 0 : ends.indexOf(value.length) + 1;
        return count === 0 && value !== '' ? undefined : path.slice(0, count);
      }
      const [own, stops] = value.startsWith(known) ? [[...path], [...ends]] : [[], []];
      // Adjacent tokens usually have the same length, so try that first. At most one length matches, so the order
      // affects only speed.
      let usual = lengths.at(-1) ?? 0;
      for (let at = stops.at(-1) ?? 0; at < value.length;) {
        let text = value.slice(at, at + usual);
        if (!numbers.has(text)) {
          const length = lengths.find((one) => numbers.has(value.slice(at, at + one)));
          if (length === undefined) return undefined;
          usual = length;
          text = value.slice(at, at + usual);
        }
        // At the end of the value, the token can be shorter than `usual`.
        at += text.length;
        own.push(numbers.get(text) as number);
        stops.push(at);
      }
      known = value;
      path = own;
      ends = stops;
      return own;
    },
  };
}

/**
 * A trie of the tokens of every value that was read. Each node is a prefix of a value that the object is known to have
 * had.
 */
export class TokenTree {
  /** The first child of each node, or -1 if it has none. Most nodes have no other child. */
  private readonly firstChild: number[] = [-1];
  /** The remaining children of each node, by token. */
  private readonly others = new Map<number, Map<number, number>>();
  private readonly parents: number[] = [-1];
  private readonly tokens: number[] = [-1];
  private readonly depths: number[] = [0];

  get size(): number {
    return this.parents.length;
  }

  /** Returns the node for a path, and creates it if necessary. */
  grow(path: readonly number[]): number {
    let node = 0;
    for (const token of path) {
      node = this.child(node, token) ?? this.add(node, token);
    }
    return node;
  }

  private add(parent: number, token: number): number {
    const node = this.parents.push(parent) - 1;
    this.tokens.push(token);
    this.depths.push((this.depths[parent] as number) + 1);
    this.firstChild.push(-1);
    if (this.firstChild[parent] === -1) this.firstChild[parent] = node;
    else {
      const others = this.others.get(parent);
      if (others === undefined) this.others.set(parent, new Map([[token, node]]));
      else others.set(token, node);
    }
    return node;
  }

  /** Returns the child of a node for a token, or undefined if no read has that prefix. */
  child(node: number, token: number): number | undefined {
    const first = this.firstChild[node] as number;
    if (first === -1) return undefined;
    return this.tokens[first] === token ? first : this.others.get(node)?.get(token);
  }

  find(path: readonly number[]): number | undefined {
    let node: number | undefined = 0;
    for (const token of path) {
      if (node === undefined) return undefined;
      node = this.child(node, token);
    }
    return node;
  }

  /** Returns whether the value of `top` is a prefix of the value of `node`. */
  isBelow(node: number, top: number): boolean {
    let up = node;
    while (this.depth(up) > this.depth(top)) up = this.parents[up] as number;
    return up === top;
  }

  token(node: number): number {
    return this.tokens[node] as number;
  }

  depth(node: number): number {
    return this.depths[node] as number;
  }

  /** Returns whether the trie has no branches, so that each value is a prefix of every longer one. */
  isPath(): boolean {
    return this.others.size === 0;
  }
}
