/** Formats the reference entry of one export as Markdown. */
import type { Function as FunctionNode, Node } from '@babel/types';
import { docOf, findDeclaration, nameOf, sourceOf, type Declaration, type SourceFile } from './declarations.ts';
import { optionsOf, typePartsOf, type Option } from './options.ts';

export const oneLine = (text: string): string =>
  text
    .replace(/\/\*\*[\s\S]*?\*\//g, '')
    .replace(/\breadonly /g, '')
    .replace(/\s+/g, ' ')
    .trim();

const UNFENCED_EXAMPLE = /@example\s+([^\s`][^]*?)(?=\n@|\s*$)/g;

/** Returns a doc comment as Markdown. Outside of code, `<` is escaped so that it does not start an HTML tag. */
export const markdownOf = (doc: string): string =>
  doc
    .replace(UNFENCED_EXAMPLE, '@example\n```ts\n$1\n```')
    .replace(/\s*@(module|defaultValue)\b[^@]*/g, ' ')
    .replace(/\{@link ([^}]+)\}/g, '`$1`')
    .replace(/\s*@throws\b/g, '\n\nThrows')
    .replace(/\s*@returns\b/g, '\n\nReturns')
    .replace(/\s*@param (\w+)/g, '\n\n`$1`:')
    .replace(/\s*@example\b */g, '\n\n')
    .replace(/(```[\s\S]*?```|`[^`]*`)|<(?=\w)/g, (_, code: string | undefined) => code ?? '&lt;')
    .trim();

export const tableRow = (cells: readonly string[]): string =>
  `| ${cells.map((cell) => cell.replace(/\s+/g, ' ').replaceAll('|', '\\|')).join(' | ')} |`;

export const table = (header: readonly string[], rows: readonly (readonly string[])[]): string =>
  [tableRow(header), `|${header.map(() => '---').join('|')}|`, ...rows.map(tableRow)].join('\n');

/** Returns the current options. Each is followed by the documented properties of an object type written inline. */
function withInlineOptions(options: readonly Option[]): Option[] {
  return options
    .filter((option) => !option.doc.includes('@internal'))
    .flatMap((option) => {
      const { name, annotation } = option;
      const inner = typePartsOf(annotation?.node)
        .flatMap((part) => (part.type === 'TSTypeLiteral' ? optionsOf(annotation!.file, part) : []))
        .filter(({ doc }) => doc !== '');
      return [option, ...withInlineOptions(inner).map((one) => ({ ...one, name: `${name}.${one.name}` }))];
    });
}

export function optionTable(options: readonly Option[]): string {
  const rows = withInlineOptions(options).map(({ name, type, isOptional, doc }) => {
    const fallback = /@defaultValue\s+([^@]*)/.exec(doc)?.[1] ?? (isOptional ? '' : 'Required');
    return [`\`${name}\``, `\`${oneLine(type).replaceAll('`', "'")}\``, markdownOf(fallback), markdownOf(doc)];
  });
  return rows.length === 0 ? '' : table(['Option', 'Type', 'Default', 'Description'], rows);
}

export function functionOf({ node }: Pick<Declaration, 'node'>): FunctionNode | undefined {
  const value = node.type === 'VariableDeclarator' ? node.init : node;
  const types = ['FunctionDeclaration', 'TSDeclareFunction', 'ArrowFunctionExpression', 'ClassMethod'];
  return types.includes(value?.type ?? '') ? (value as FunctionNode) : undefined;
}

const annotationOf = (node: Node | null | undefined): Node | undefined =>
  node?.type === 'TSTypeAnnotation' ? node.typeAnnotation : undefined;

export const returnTypeOf = (file: SourceFile, fn: FunctionNode): string => {
  const type = annotationOf(fn.returnType);
  return type === undefined ? '' : oneLine(sourceOf(file, type));
};

interface Parameter {
  readonly text: string;
  readonly options: readonly Option[];
}

/** A parameter of such a type is a state or a result. It holds no options, even if the function destructures it. */
const DATA = /^(Pick<)?\w*(State|Result|Run|Entry|Coverage|Trial|Tables?|Ledger|BloomFilter|Chunk)\b/;

function parameterOf(file: SourceFile, node: Node): Parameter {
  const target = node.type === 'AssignmentPattern' ? node.left : node;
  const type = 'typeAnnotation' in target ? annotationOf(target.typeAnnotation) : undefined;
  const typeText = type === undefined ? '' : oneLine(sourceOf(file, type));
  const isOptions =
    (target.type === 'ObjectPattern' && !DATA.test(typeText)) ||
    /Options\b|^(Timed|Instant|ScenarioSpec|ProjectConfig)/.test(typeText) ||
    (/^(options|given|fault)$/.test(nameOf(target)) && typeText !== 'Fault');
  const name =
    target.type === 'RestElement' ? `...${nameOf(target.argument)}` : isOptions ? 'options' : nameOf(target) || 'value';
  const isOptional = node.type === 'AssignmentPattern' || ('optional' in target && target.optional === true);
  return {
    text: `${name}${isOptional ? '?' : ''}${typeText === '' ? '' : `: ${typeText}`}`,
    options: isOptions && type !== undefined ? optionsOf(file, type) : [],
  };
}

export const parametersOf = (file: SourceFile, fn: FunctionNode): Parameter[] =>
  fn.params.map((node) => parameterOf(file, node));

function signature(name: string, file: SourceFile, fn: FunctionNode): string {
  const returned = returnTypeOf(file, fn);
  return `${name}(${parametersOf(file, fn)
    .map(({ text }) => text)
    .join(', ')})${returned === '' ? '' : `: ${returned}`}`;
}

/** The documented public members of a class, or those that a type such as `Pick<World, 'node'>` selects. */
function memberTable({ file, node }: Declaration, picked?: string): string {
  if (node.type === 'TSTypeAliasDeclaration') {
    const [, owner, names] = /^Pick<(\w+),(.*)>$/s.exec(sourceOf(file, node.typeAnnotation)) ?? [];
    const declaration = owner === undefined ? undefined : findDeclaration(file, owner);
    return declaration === undefined ? '' : memberTable(declaration, names);
  }
  if (node.type !== 'ClassDeclaration') return '';
  const rows = node.body.body.flatMap((member) => {
    if (member.type !== 'ClassMethod' && member.type !== 'ClassProperty') return [];
    const doc = docOf(file, member);
    if (doc === '' || doc.includes('@internal') || (member.accessibility ?? 'public') !== 'public') return [];
    const name = nameOf(member.key);
    if (picked?.includes(`'${name}'`) === false) return [];
    const isCalled = member.type === 'ClassMethod' && member.kind !== 'get';
    return [[`\`${isCalled ? signature(name, file, member) : name}\``, markdownOf(doc)]];
  });
  return rows.length === 0 ? '' : table(['Member', 'Description'], rows);
}

export const paragraphs = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n\n');

/** Returns the option tables of a declaration: one for each parameter, or one for the properties of an interface. */
export function optionListsOf(declaration: Declaration): (readonly Option[])[] {
  const { file, node } = declaration;
  const fn = functionOf(declaration);
  if (fn !== undefined) return parametersOf(file, fn).map((one) => one.options);
  return [node.type === 'TSInterfaceDeclaration' ? optionsOf(file, node) : []];
}

/** Returns the heading, description, signature and options of an export. Options for which `isShown` is false are left out. */
export function apiEntry(
  name: string,
  declaration: Declaration,
  isShown: (option: Option) => boolean = () => true,
): string {
  const { file, doc } = declaration;
  const fn = functionOf(declaration);
  return paragraphs(
    `### ${name}`,
    markdownOf(doc),
    fn === undefined ? '' : `\`\`\`ts\n${signature(name, file, fn)}\n\`\`\``,
    ...optionListsOf(declaration).map((list) => optionTable(list.filter(isShown))),
    memberTable(declaration),
  );
}
