/** Finds the declarations behind a module's exports, with their doc comments, by following imports through the source files. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from '@babel/parser';
import type { Comment, Node, Statement } from '@babel/types';

export interface SourceFile {
  readonly path: string;
  readonly text: string;
  readonly body: readonly Statement[];
  readonly comments: readonly Comment[];
}

export interface Declaration {
  readonly file: SourceFile;
  readonly node: Node;
  readonly doc: string;
}

const files = new Map<string, SourceFile>();

export function sourceFile(path: string): SourceFile {
  let file = files.get(path);
  if (file === undefined) {
    const text = readFileSync(path, 'utf8');
    const { program, comments } = parse(text, { sourceType: 'module', plugins: ['typescript'], attachComment: false });
    files.set(path, (file = { path, text, body: program.body, comments: comments ?? [] }));
  }
  return file;
}

const textOfComment = (comment: Comment | undefined): string =>
  comment?.value.startsWith('*') === true ? comment.value.replace(/^ *\* ?/gm, '').trim() : '';

/** Returns the doc comment on the lines directly above a node, or an empty string. */
export function docOf({ text, comments }: SourceFile, node: Node): string {
  const start = node.start ?? 0;
  const comment = comments.findLast(({ end = 0 }) => end <= start);
  return /^\n? *$/.test(text.slice(comment?.end, start)) ? textOfComment(comment) : '';
}

/** Returns the comment at the top of a file. */
export const headerOf = ({ comments: [first] }: SourceFile): string => (first?.start === 0 ? textOfComment(first) : '');

export const sourceOf = ({ text }: SourceFile, node: Node): string => text.slice(node.start ?? 0, node.end ?? 0);

export const nameOf = (node: Node | null | undefined): string =>
  node?.type === 'Identifier' ? node.name : node?.type === 'StringLiteral' ? node.value : '';

const imported = (file: SourceFile, specifier: string): SourceFile => sourceFile(join(dirname(file.path), specifier));

/** Returns the names that a file exports. */
export function exportedNames(file: SourceFile): string[] {
  return file.body.flatMap((statement) => {
    if (statement.type === 'ExportAllDeclaration') return exportedNames(imported(file, statement.source.value));
    if (statement.type !== 'ExportNamedDeclaration') return [];
    return [...declaredIn(statement).keys(), ...statement.specifiers.map(({ exported }) => nameOf(exported))];
  });
}

function declaredIn(statement: Statement): Map<string, Node> {
  const node = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
  if (node?.type === 'VariableDeclaration') return new Map(node.declarations.map((one) => [nameOf(one.id), one]));
  return new Map(node !== null && node !== undefined && 'id' in node ? [[nameOf(node.id), node]] : []);
}

/** Returns the declaration of a name that a file declares, imports or re-exports. Names from other packages have none. */
export function findDeclaration(file: SourceFile, name: string): Declaration | undefined {
  for (const statement of file.body) {
    const node = declaredIn(statement).get(name);
    if (node !== undefined) return { file, node, doc: docOf(file, statement) };
    if (
      statement.type !== 'ImportDeclaration' &&
      statement.type !== 'ExportNamedDeclaration' &&
      statement.type !== 'ExportAllDeclaration'
    )
      continue;
    if (statement.source?.value.startsWith('.') !== true) continue;
    const from = statement.source.value;
    if (statement.type === 'ExportAllDeclaration') {
      if (exportedNames(imported(file, from)).includes(name)) return findDeclaration(imported(file, from), name);
      continue;
    }
    for (const item of statement.specifiers) {
      if (item.type === 'ImportSpecifier' && item.local.name === name)
        return findDeclaration(imported(file, from), nameOf(item.imported));
      if (item.type === 'ExportSpecifier' && nameOf(item.exported) === name)
        return findDeclaration(imported(file, from), nameOf(item.local));
    }
  }
  return undefined;
}
