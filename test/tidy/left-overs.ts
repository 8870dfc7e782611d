/** Rules: no notes to self, no code for old releases, no tests that are switched off, no path that leads out of the repository, no spread of a literal, no packed declaration. */
import type { Finding, Rule } from './finding.ts';
import { isProduct } from './layers.ts';
import { type AstNode, nameOf, textOf, walk } from './syntax.ts';

export const notesToSelf: Rule = (modules) =>
  modules.flatMap(({ path, comments }) =>
    comments.flatMap((comment) =>
      textOf(comment)
        .split('\n')
        .flatMap((text, index) => {
          const note = /\b(FIXME|TODO|XXX)\b/.exec(text);
          if (note === null) return [];
          const advice = `${note[1]}: do it now, or say in plain words what is left out and why that is harmless`;
          return [{ path, line: comment.loc.start.line + index, rule: 'left-over', advice }];
        }),
    ),
  );

/** `legacyMain` is a function of Node's. */
const FOR_OLD_RELEASES = /@deprecated|\b(renamedTo|hasChange)\b|\blegacy(?!Main)[A-Z]|[a-z]Legacy/;

export const oldReleases: Rule = (modules) =>
  modules
    .filter(({ path }) => isProduct(path) && !path.startsWith('sim/migration/'))
    .flatMap(({ path, lines }) =>
      lines.flatMap((text, index) => {
        if (!FOR_OLD_RELEASES.test(text)) return [];
        const advice = 'keep no old name or behaviour: add an upgrade step to the changelog, and migrate stored files';
        return [{ path, line: index + 1, rule: 'old release', advice }];
      }),
    );

const RUNNERS: ReadonlySet<string> = new Set(['describe', 'test', 'it']);
const SWITCHES: ReadonlySet<string> = new Set(['only', 'skip', 'todo', 'failing']);
const SHORT_SWITCHES: ReadonlySet<string> = new Set(['fit', 'fdescribe', 'xit', 'xtest', 'xdescribe']);

export const switchedOffTests: Rule = (modules) =>
  modules
    .filter(({ path }) => path.startsWith('test/') && !path.startsWith('test/support/'))
    .flatMap(({ path, program }) => {
      const findings: Finding[] = [];
      walk(program, (node) => {
        const name = switchIn(node);
        if (name === undefined) return;
        const advice = `${name} switches tests off: remove it (what an absent folder or browser needs is in test/support/)`;
        findings.push({ path, line: node.loc.start.line, rule: 'switched-off test', advice });
      });
      return findings;
    });

function switchIn(node: AstNode): string | undefined {
  if (node.type === 'CallExpression') {
    const callee = node['callee'] as AstNode;
    return callee.type === 'Identifier' && SHORT_SWITCHES.has(nameOf(callee)) ? nameOf(callee) : undefined;
  }
  if (node.type !== 'MemberExpression' || node['computed'] === true) return undefined;
  const object = node['object'] as AstNode;
  const property = node['property'] as AstNode;
  if (object.type !== 'Identifier' || !RUNNERS.has(nameOf(object)) || !SWITCHES.has(nameOf(property))) return undefined;
  return `${nameOf(object)}.${nameOf(property)}`;
}

export const outsidePaths: Rule = (modules) =>
  modules
    .filter(({ path }) => isProduct(path))
    .flatMap(({ path, lines }) =>
      lines.flatMap((text, index) => {
        if (!/(\.\.|\/work)\/shared\b/.test(text)) return [];
        const advice = 'names a folder outside the repository: only test/support/ may, and skips where it is absent';
        return [{ path, line: index + 1, rule: 'outside path', advice }];
      }),
    );

export const literalSpreads: Rule = (modules) =>
  modules.flatMap(({ path, program }) => {
    const findings: Finding[] = [];
    walk(program, (node) => {
      if (node.type !== 'SpreadElement') return;
      const { type } = node['argument'] as AstNode;
      if (type !== 'ObjectExpression' && (type !== 'ArrayExpression' || path.startsWith('test/'))) return;
      findings.push({ path, line: node.loc.start.line, rule: 'left-over', advice: 'write the entries directly' });
    });
    return findings;
  });

export const packedDeclarations: Rule = (modules) =>
  modules.flatMap(({ path, program }) => {
    const findings: Finding[] = [];
    // Stored files of releases stay as they were written.
    if (path.startsWith('test/released/0.')) return findings;
    walk(program, (node) => {
      if (node.type !== 'VariableDeclarator' || (node['id'] as AstNode).type !== 'ArrayPattern') return;
      const init = node['init'] as AstNode | null;
      const value = init?.type === 'TSAsExpression' ? (init['expression'] as AstNode) : init;
      if (value?.type !== 'ArrayExpression') return;
      if ((value['elements'] as (AstNode | null)[]).some((one) => one?.type === 'SpreadElement')) return;
      const advice = 'declare each name in a statement of its own';
      findings.push({ path, line: node.loc.start.line, rule: 'packed declaration', advice });
    });
    return findings;
  });
