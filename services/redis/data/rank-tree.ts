/** An ordered collection with insertion, deletion and access by rank in logarithmic time: a weight-balanced tree. */

interface Node<T> {
  item: T;
  size: number;
  left: Tree<T>;
  right: Tree<T>;
}
type Tree<T> = Node<T> | undefined;

export class RankTree<T> {
  private root: Tree<T>;

  get size(): number {
    return sizeOf(this.root);
  }

  /** Returns the number of items for which `isBefore` holds. They must precede all the others. */
  rank(isBefore: (item: T) => boolean): number {
    let rank = 0;
    for (let node = this.root; node !== undefined;) {
      if (isBefore(node.item)) {
        rank += sizeOf(node.left) + 1;
        node = node.right;
      } else node = node.left;
    }
    return rank;
  }

  at(rank: number): T | undefined {
    let node = this.root;
    for (let rest = rank; node !== undefined && rest !== sizeOf(node.left);) {
      if (rest < sizeOf(node.left)) node = node.left;
      else {
        rest -= sizeOf(node.left) + 1;
        node = node.right;
      }
    }
    return node?.item;
  }

  /** Returns the items from rank `start` up to but not including `end`. */
  slice(start = 0, end = this.size): T[] {
    const items: T[] = [];
    const visit = (node: Tree<T>, offset: number): void => {
      if (node === undefined || offset >= end || offset + node.size <= start) return;
      const rank = offset + sizeOf(node.left);
      visit(node.left, offset);
      if (rank >= start && rank < end) items.push(node.item);
      visit(node.right, rank + 1);
    };
    visit(this.root, 0);
    return items;
  }

  insertAt(rank: number, item: T): void {
    this.root = insert(this.root, rank, item);
  }

  /** `rank` is less than `size`. */
  removeAt(rank: number): void {
    this.root = remove(this.root as Node<T>, rank);
  }
}

const sizeOf = <T>(tree: Tree<T>): number => (tree === undefined ? 0 : tree.size);

function insert<T>(node: Tree<T>, rank: number, item: T): Node<T> {
  if (node === undefined) return { item, size: 1, left: undefined, right: undefined };
  const own = sizeOf(node.left);
  if (rank <= own) node.left = insert(node.left, rank, item);
  else node.right = insert(node.right, rank - own - 1, item);
  return balance(node);
}

function remove<T>(node: Node<T>, rank: number): Tree<T> {
  const own = sizeOf(node.left);
  if (rank < own) node.left = remove(node.left as Node<T>, rank);
  else if (rank > own) node.right = remove(node.right as Node<T>, rank - own - 1);
  else if (node.left === undefined || node.right === undefined) return node.left ?? node.right;
  else {
    let successor = node.right;
    while (successor.left !== undefined) successor = successor.left;
    node.item = successor.item;
    node.right = remove(node.right, 0);
  }
  return balance(node);
}

/** A subtree may weigh three times as much as its sibling, where the weight is the size plus one. */
function balance<T>(node: Node<T>): Node<T> {
  const left = sizeOf(node.left) + 1;
  const right = sizeOf(node.right) + 1;
  node.size = left + right - 1;
  if (left <= 3 * right && right <= 3 * left) return node;
  const [heavy, light] = left > right ? (['left', 'right'] as const) : (['right', 'left'] as const);
  const child = node[heavy] as Node<T>;
  if (sizeOf(child[light]) + 1 >= 2 * (sizeOf(child[heavy]) + 1)) node[heavy] = lift(child, light, heavy);
  return lift(node, heavy, light);
}

function lift<T>(node: Node<T>, side: 'left' | 'right', other: 'left' | 'right'): Node<T> {
  const child = node[side] as Node<T>;
  node[side] = child[other];
  child[other] = node;
  child.size = node.size;
  node.size = sizeOf(node.left) + sizeOf(node.right) + 1;
  return child;
}
