/** Divides JavaScript into regions, each of which has run if and only if its first statement has started. */
import { parse, type AnyNode, type Function as FunctionNode } from 'acorn';

/** All positions are offsets in the code. */
export interface Region {
  readonly name: string;
  /** The region includes its header, such as `catch (error) {`. */
  readonly start: number;
  readonly end: number;
  /** The statement, or the expression of an arrow function, with which it starts. */
  readonly first: Pick<AnyNode, 'start' | 'end'>;
  /** The place of `first`: in a list of statements, as the only statement of a branch or loop, or as a function's result. */
  readonly place: 'list' | 'branch' | 'result';
  /** Whether it is a function that waits for a call, unlike the one that builds an enum. */
  readonly isFunction: boolean;
}

/** The code may be a part of a bundle, whose exports and imports are declared elsewhere. */
const LENIENT = {
  ecmaVersion: 'latest',
  allowImportExportEverywhere: true,
  allowAwaitOutsideFunction: true,
  allowReturnOutsideFunction: true,
} as const;

/** `assert(…)` quotes its own code in its message, so a counter inside it would change the run. */
const ASSERTION = /assert\w*(?:\.\w+)*$|\bok\)?$/i;

const isNode = (value: unknown): value is AnyNode => typeof (value as Partial<AnyNode> | null)?.type === 'string';

/** Returns the name of a function, and the node with which its declaration starts. */
function headerOf(own: FunctionNode & AnyNode, parent: AnyNode): { name: string; header: AnyNode } {
  const nameOf = (key: AnyNode | null | undefined): string => {
    if (key?.type === 'MemberExpression') return nameOf(key.property);
    if (key?.type === 'PrivateIdentifier') return `#${key.name}`;
    return key?.type === 'Identifier' ? key.name : key?.type === 'Literal' ? String(key.value) : 'callback';
  };
  switch (parent.type) {
    case 'MethodDefinition':
    case 'Property':
      return { name: nameOf(parent.key), header: parent };
    case 'PropertyDefinition':
      return { name: nameOf(parent.key), header: own };
    case 'VariableDeclarator':
      return { name: nameOf(parent.id), header: own };
    case 'AssignmentExpression':
    case 'AssignmentPattern':
      return { name: nameOf(parent.left), header: own };
    default:
      return { name: nameOf(own.id), header: parent.type.startsWith('Export') ? parent : own };
  }
}

class RegionFinder {
  readonly regions: Region[] = [];
  private readonly code: string;

  constructor(code: string) {
    this.code = code;
  }

  /** `within` names the enclosing function. */
  visit(node: AnyNode, parent: AnyNode, within: string): void {
    if (
      node.type === 'CallExpression' &&
      ASSERTION.test(this.code.slice(node.callee.start, node.callee.end).slice(-40))
    )
      return this.visit(node.callee, node, within);
    const inner = 'params' in node ? this.addFunction(node, parent) : within;
    if (node.type === 'IfStatement') {
      this.addBody(node.consequent, 'if', within);
      if (node.alternate) this.addBody(node.alternate, 'else', within);
    } else if (node.type === 'CatchClause') this.addList(node.body.body, within, { name: 'catch', header: node });
    else if (node.type === 'SwitchCase')
      this.addList(node.consequent, within, { name: node.test ? 'case' : 'default', header: node });
    else if (node.type === 'TryStatement') {
      this.addList(node.block.body, within);
      if (node.finalizer) this.addBody(node.finalizer, 'finally', within);
    } else if (/^(For|While)/.test(node.type) && 'body' in node) this.addBody(node.body as AnyNode, 'loop', within);
    else if (node.type === 'BlockStatement' && /^(SwitchCase|(Block|Labeled|DoWhile)Statement)$/.test(parent.type))
      this.addList(node.body, within);
    for (const child of Object.values(node).flat()) if (isNode(child)) this.visit(child, node, inner);
  }

  /** Returns the function's name. */
  private addFunction(own: FunctionNode & AnyNode, parent: AnyNode): string {
    const { name, header } = headerOf(own, parent);
    const { start, end } = header;
    const isFunction = parent.type !== 'CallExpression' || parent.callee !== own;
    if (own.body.type === 'BlockStatement') this.addList(own.body.body, name, { name, header, isFunction });
    else this.regions.push({ name, start, end, first: own.body, place: 'result', isFunction });
    return name;
  }

  private addBody(body: AnyNode, name: string, within: string): void {
    const { type, start, end } = body;
    if (type === 'BlockStatement') this.addList(body.body, within, { name, header: body });
    else if (type !== 'EmptyStatement')
      this.regions.push({ name, start, end, first: body, place: 'branch', isFunction: false });
  }

  /** Adds the whole block, and for each later statement the rest of it. A declared function can run without its predecessors. */
  private addList(
    body: readonly AnyNode[],
    within: string,
    whole?: { readonly name: string; readonly header: AnyNode; readonly isFunction?: boolean },
  ): void {
    const statements = body.filter((one) => !('directive' in one));
    const regions: Region[] = [];
    let end: number | undefined;
    for (const first of statements.slice(1).reverse()) {
      end = first.type === 'FunctionDeclaration' ? undefined : (end ?? first.end);
      if (end !== undefined)
        regions.push({ name: `rest of ${within}`, start: first.start, end, first, place: 'list', isFunction: false });
    }
    const [first] = statements;
    if (first !== undefined && whole !== undefined) {
      const { name, header, isFunction = false } = whole;
      regions.push({ name, start: header.start, end: header.end, first, place: 'list', isFunction });
    }
    this.regions.push(...regions.reverse());
  }
}

/**
 * Returns the regions, each before those inside it. The top level has none, because it runs when its file loads.
 * @throws SyntaxError if the code is not JavaScript.
 */
export function regionsOf(code: string): readonly Region[] {
  const program = parse(code, LENIENT);
  const finder = new RegionFinder(code);
  finder.visit(program, program, 'the file');
  return finder.regions;
}
