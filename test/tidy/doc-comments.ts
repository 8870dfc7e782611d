/**
 * Rule: in the documented folders, each exported function and constant and each field of a type has a doc comment.
 * `kind` is exempt.
 */
import type { Finding, Rule } from './finding.ts';
import { DOCUMENTED, isInside } from './layers.ts';
import { type AstNode, isNode, nameOf, walk } from './syntax.ts';

export const docComments: Rule = (modules) =>
  modules
    .filter(({ path }) => isInside(path, DOCUMENTED))
    .flatMap(({ path, program }) => {
      const bare: Finding[] = [];
      walk(program, (node) => {
        const name = documentedName(node);
        if (name === undefined || hasDocComment(node)) return;
        const advice = `${name} has no doc comment: say what a user needs to know of it`;
        bare.push({ path, line: node.loc.start.line, rule: 'doc comment', advice });
      });
      return bare;
    });

/** The name of what needs a doc comment; undefined for anything else. */
function documentedName(node: AstNode): string | undefined {
  if (node.type === 'TSPropertySignature' || node.type === 'TSMethodSignature') {
    const name = nameOf(node['key'] as AstNode);
    return name === 'kind' ? undefined : name;
  }
  const declaration = node.type === 'ExportNamedDeclaration' ? node['declaration'] : undefined;
  if (!isNode(declaration)) return undefined;
  if (declaration.type === 'FunctionDeclaration') return nameOf(declaration['id'] as AstNode);
  if (declaration.type !== 'VariableDeclaration') return undefined;
  return (declaration['declarations'] as AstNode[]).map((item) => nameOf(item['id'] as AstNode)).join(', ');
}

function hasDocComment(node: AstNode): boolean {
  const before = (node['leadingComments'] ?? []) as AstNode[];
  return before.some(({ type, value }) => type === 'CommentBlock' && String(value).startsWith('*'));
}
