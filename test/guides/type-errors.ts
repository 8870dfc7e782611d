/**
 * Type-checks the code of the guides against the built package.
 *
 * A fragment needs no imports for Orrery's exports, and context.ts declares its other names. In inline code, the calls
 * of exports and the members of `ctx`, `world` and `view` are checked. Their arguments may be placeholders.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parse } from '@babel/parser';
import { globalUses } from '../tidy/scopes.ts';
import { childrenOf } from '../tidy/syntax.ts';
import { makeFolder } from '../support/folders.ts';
import { problemAt, type Code } from './markdown.ts';
import { EXPORTS } from './names.ts';

const CONTEXT = readFileSync('test/guides/context.ts', 'utf8');

const ROOTS = new Set(['ctx', 'world', 'view']);

const COMPILER_OPTIONS = {
  target: 'ES2023',
  module: 'NodeNext',
  moduleDetection: 'force',
  types: ['node'],
  strict: true,
  checkJs: true,
  allowImportingTsExtensions: true,
  skipLibCheck: true,
  noEmit: true,
};

/** Packages and globals that the reader's project provides. */
const AMBIENT = `declare module 'bull';
declare module 'express';
declare module 'vitest';
declare module '*.ts' {
  const scenario: import('orrery').Scenario;
  export default scenario;
}
declare module '*/elector' {
  export const Elector: new (options: object) => Elector;
  export type Elector = Record<'load' | 'run' | 'vote' | 'heartbeat', Function> & { leads: boolean; term: number };
}
declare const test: typeof import('@jest/globals').test;
declare const expect: typeof import('@jest/globals').expect;
`;

function programOf(text: string) {
  try {
    return parse(text, { sourceType: 'module', plugins: ['typescript'], errorRecovery: true }).program;
  } catch {
    return undefined;
  }
}

const freeNames = (node): string[] => [...new Set(globalUses(node).map(({ name }) => name))];

const importsOf = (names: readonly string[]): string =>
  names.flatMap((name) => (EXPORTS.has(name) ? [`import { ${name} } from '${EXPORTS.get(name)}';`] : [])).join(' ');

/** Returns the module for a block. Its lines keep their numbers. */
function moduleOfBlock({ text, example }: Code): string {
  if (example !== undefined || /^import /m.test(text)) return text;
  const code = /^\w+: /.test(text) ? `({ ${text} }) satisfies Fields;` : text;
  const program = programOf(code);
  const names = program === undefined ? [] : freeNames(program);
  // A variable of the context can have the name of an exported function, as `workload` does.
  return `${importsOf(names.filter((name) => code.includes(`${name}(`) || !CONTEXT.includes(`const ${name}:`)))} ${code}`;
}

function rootOf(node) {
  const inner = node.callee ?? node.object;
  return inner === undefined ? node : rootOf(inner);
}

/** Returns the outermost expressions that start with `ctx`, `world`, `view` or the call of an export. */
function typedParts(node): object[] {
  const { name } = rootOf(node);
  const isTyped = ROOTS.has(name) ? node.type !== 'Identifier' : EXPORTS.has(node.callee?.name);
  return isTyped ? [node] : [...childrenOf(node)].flatMap(typedParts);
}

/** Returns the module for an inline span, or undefined if it has nothing to check. */
function moduleOfSpan({ text }: Code): string | undefined {
  if (/^orrery\/[\w/-]+$/.test(text)) return `import {} from '${text}';`;
  const plain = text.replace(/,? ?…/g, '').replace(/^yield\* /, '');
  const source = [`(${plain})`, `({ ${plain} })`, plain].find(programOf);
  const parts = source === undefined ? [] : typedParts(programOf(source));
  if (parts.length === 0) return undefined;
  const uses = parts.flatMap(globalUses).filter(({ name }) => !ROOTS.has(name) && name !== 'undefined');
  const called = new Set(uses.filter(({ node, parent }) => parent.callee === node).map(({ name }) => name));
  const placeholders = new Set(uses.map(({ name }) => name).filter((name) => !called.has(name) || !EXPORTS.has(name)));
  return [
    importsOf([...called]),
    ...[...placeholders].map((name) => `declare const ${name}: ${called.has(name) ? 'any' : 'never'};`),
    ...parts.map(({ start, end }) => `${source.slice(start, end)};`),
  ].join(' ');
}

/** JavaScript has no annotations, and inline code may leave out arguments and fields. */
function isTolerated({ language }: Code, message: string): boolean {
  if (language === undefined) return /but got 0\.|is missing (in type|the following)/.test(message);
  return language === 'js' && /implicitly has|is of type 'unknown'/.test(message);
}

function compile(files: ReadonlyMap<string, string>): string {
  const folder = makeFolder('guides');
  try {
    mkdirSync(join(folder, 'node_modules'));
    for (const name of readdirSync('node_modules').filter((one) => one !== 'orrery'))
      symlinkSync(resolve('node_modules', name), join(folder, 'node_modules', name));
    symlinkSync(resolve('.'), join(folder, 'node_modules/orrery'));
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions: COMPILER_OPTIONS }));
    writeFileSync(join(folder, 'ambient.d.ts'), AMBIENT);
    writeFileSync(join(folder, 'context.ts'), CONTEXT);
    for (const [name, text] of files) writeFileSync(join(folder, name), text);
    const compiler = [resolve('node_modules/typescript/bin/tsc'), '--pretty', 'false'];
    const { stdout, stderr, status } = spawnSync(process.execPath, compiler, { cwd: folder, encoding: 'utf8' });
    if (status !== 0 && stdout === '') throw new Error(`tsc failed: ${stderr}`);
    return stdout;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Returns the type errors of blocks and inline spans, each with its page and line. */
export function typeErrors(all: readonly Code[]): string[] {
  const origins = new Map<string, Code>();
  const files = new Map<string, string>();
  for (const [index, code] of all.entries()) {
    const { language, example } = code;
    const text = language === undefined ? moduleOfSpan(code) : /^[jt]s$/.test(language) && moduleOfBlock(code);
    if (!text) continue;
    const name = example === undefined ? `${index}.${language ?? 'ts'}` : basename(example);
    origins.set(name, code);
    files.set(name, text);
  }
  const errors = compile(files).split(/\n(?=\S)/);
  return errors.flatMap((error) => {
    const [, name, line, message] = /^(\S+)\((\d+),\d+\): error (.*)/s.exec(error.trim()) ?? [];
    const code = origins.get(name);
    if (code === undefined) return error.trim() === '' ? [] : [error];
    return isTolerated(code, message) ? [] : [problemAt(code, message, line - 1)];
  });
}
