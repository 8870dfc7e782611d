/** Finds the named types that options refer to, and formats their reference entries. */
import { dirname, relative } from 'node:path/posix';
import type { Node } from '@babel/types';
import { functionOf, markdownOf, oneLine, optionListsOf, optionTable, paragraphs } from './api-entry.ts';
import {
  exportedNames,
  findDeclaration,
  nameOf,
  sourceFile,
  sourceOf,
  type Declaration,
  type SourceFile,
} from './declarations.ts';
import { optionsOf, typePartsOf, type Option } from './options.ts';

export type Named = readonly [name: string, declaration: Declaration];

const OPTIONS_NAME = /(Options|Spec|Config)$/;

/** Users get these values from Orrery's functions, and do not write their properties. */
const PRODUCED = ['Fault', 'FaultSchedule', 'NodeRef', 'RunResult', 'Verdict'];

function typesIn(file: SourceFile, type: Node | undefined): Named[] {
  return typePartsOf(type).flatMap((part): Named[] => {
    if (part.type !== 'TSTypeReference') return typesOfOptions(optionsOf(file, part));
    const declaration = findDeclaration(file, nameOf(part.typeName));
    const node = declaration?.node;
    const isType = node?.type === 'TSInterfaceDeclaration' || node?.type === 'TSTypeAliasDeclaration';
    return isType && !PRODUCED.includes(node.id.name) ? [[node.id.name, declaration!]] : [];
  });
}

const typesOfOptions = (options: readonly Option[]): Named[] =>
  options.flatMap((one) =>
    one.annotation === undefined || one.doc.includes('@internal')
      ? []
      : typesIn(one.annotation.file, one.annotation.node),
  );

/** Returns the types in the options of a function, and the option types among its other parameters. */
function typesOfParameters(declaration: Declaration): Named[] {
  const lists = optionListsOf(declaration);
  return (functionOf(declaration)?.params ?? []).flatMap((parameter, i) => {
    const target = parameter.type === 'AssignmentPattern' ? parameter.left : parameter;
    const annotation = 'typeAnnotation' in target ? target.typeAnnotation : undefined;
    if (annotation?.type !== 'TSTypeAnnotation') return [];
    if (lists[i]!.length > 0) return typesOfOptions(lists[i]!);
    return typesIn(declaration.file, annotation.typeAnnotation).filter(([name]) => OPTIONS_NAME.test(name));
  });
}

/** Returns the types that the entry of a declaration mentions in its options. */
function typesUsedBy(declaration: Declaration): Named[] {
  const { file, node } = declaration;
  if (node.type === 'TSTypeAliasDeclaration') return typesIn(file, node.typeAnnotation);
  if (node.type !== 'TSInterfaceDeclaration') return typesOfParameters(declaration);
  return PRODUCED.includes(node.id.name) ? [] : typesOfOptions(optionsOf(file, node));
}

/** Returns the entry of an interface with its properties, or of an alias with its definition. */
function typeEntry([name, { file, node, doc }]: Named): string {
  const alias = node.type === 'TSTypeAliasDeclaration' ? node.typeAnnotation : undefined;
  const isTable = alias === undefined || alias.type === 'TSTypeLiteral';
  const body = isTable
    ? optionTable(optionsOf(file, node))
    : `\`\`\`ts\ntype ${name} = ${oneLine(sourceOf(file, alias)).replace(/^\| /, '')}\n\`\`\``;
  return paragraphs(`### ${name}`, markdownOf(doc), body);
}

/** A reference page, and the entry point that it documents. */
export interface ApiPage {
  readonly path: string;
  readonly index: string;
  readonly entries: readonly Named[];
}

const byName = ([a]: Named, [b]: Named): number => (a < b ? -1 : 1);

function isExportedBy({ index }: ApiPage, [name, { node }]: Named): boolean {
  const file = sourceFile(index);
  return exportedNames(file).includes(name) && findDeclaration(file, name)?.node === node;
}

/**
 * Returns the section "Option types" of each page, by path. Every type that an option mentions, at any depth, gets one
 * entry: on the first page that exports it, or else on that of its folder or of its first use. Other pages link to it.
 */
export function optionTypeSections(pages: readonly ApiPage[]): ReadonlyMap<string, string> {
  const homes = new Map(pages.flatMap((page) => page.entries.map(([, { node }]) => [node, page] as const)));
  const added = new Map(pages.map((page) => [page, [] as Named[]]));
  const used = new Map(pages.map((page) => [page, new Map<Node, Named>()]));
  const visit = ([, declaration]: Named, page: ApiPage): void => {
    for (const type of typesUsedBy(declaration)) {
      const { node, file } = type[1];
      used.get(page)!.set(node, type);
      if (homes.has(node)) continue;
      const home =
        pages.find((one) => isExportedBy(one, type)) ??
        pages.find(({ index }) => file.path.startsWith(`${dirname(index)}/`)) ??
        page;
      homes.set(node, home);
      added.get(home)!.push(type);
      visit(type, home);
    }
  };
  for (const page of pages) for (const entry of page.entries) visit(entry, page);
  const sectionOf = (page: ApiPage): string => {
    const links = [...used.get(page)!.values()].sort(byName).flatMap(([name, { node }]) => {
      const home = homes.get(node)!;
      return home === page ? [] : [`[\`${name}\`](${relative(dirname(page.path), home.path)})`];
    });
    const body = paragraphs(
      links.length === 0 ? '' : `On other pages: ${links.join(', ')}.`,
      ...added.get(page)!.sort(byName).map(typeEntry),
    );
    return body === '' ? '' : paragraphs('## Option types', body);
  };
  return new Map(pages.map((page) => [page.path, sectionOf(page)]));
}
