/** Lists the properties of an options type, including inherited ones. */
import type { Node } from '@babel/types';
import { docOf, findDeclaration, nameOf, sourceOf, type SourceFile } from './declarations.ts';

export interface Option {
  readonly name: string;
  readonly type: string;
  readonly isOptional: boolean;
  readonly doc: string;
  /** The type as syntax, unless the property is a method. */
  readonly annotation?: { readonly file: SourceFile; readonly node: Node };
}

/** Returns the properties of a type. A union has those of all its members. */
export function optionsOf(file: SourceFile, node: Node): Option[] {
  const all = (nodes: readonly Node[]): Option[] => {
    const options = nodes.flatMap((one) => optionsOf(file, one));
    return options.filter(({ name }, i) => options.findIndex((other) => other.name === name) === i);
  };
  switch (node.type) {
    case 'TSInterfaceDeclaration':
      return all([...node.body.body, ...(node.extends ?? [])]);
    case 'TSTypeLiteral':
      return all(node.members);
    case 'TSIntersectionType':
    case 'TSUnionType':
      return all(node.types);
    case 'TSTypeAliasDeclaration':
    case 'TSParenthesizedType':
      return optionsOf(file, node.typeAnnotation);
    case 'TSTypeReference':
      return referencedOptions(file, nameOf(node.typeName), node.typeArguments?.params ?? []);
    case 'TSInterfaceHeritage':
      return referencedOptions(file, nameOf(node.expression), node.typeArguments?.params ?? []);
    case 'TSPropertySignature':
    case 'TSMethodSignature': {
      const declared = node.type === 'TSPropertySignature' ? node.typeAnnotation?.typeAnnotation : undefined;
      const type = declared === undefined ? 'function' : sourceOf(file, declared);
      const option = { name: nameOf(node.key), type, isOptional: node.optional === true, doc: docOf(file, node) };
      return [declared === undefined ? option : { ...option, annotation: { file, node: declared } }];
    }
    default:
      return [];
  }
}

function referencedOptions(file: SourceFile, name: string, [base, keys]: readonly Node[]): Option[] {
  const inherited = (): Option[] => (base === undefined ? [] : optionsOf(file, base));
  const isListed = (option: Option): boolean => keys !== undefined && keysOf(file, keys).includes(option.name);
  if (name === 'Pick') return inherited().filter(isListed);
  if (name === 'Omit') return inherited().filter((option) => !isListed(option));
  if (name === 'Readonly') return inherited();
  if (name === 'Partial' || name === 'Required')
    return inherited().map((option) => ({ ...option, isOptional: name === 'Partial' }));
  const declaration = findDeclaration(file, name);
  return declaration === undefined ? [] : optionsOf(declaration.file, declaration.node);
}

function keysOf(file: SourceFile, node: Node): string[] {
  if (node.type === 'TSUnionType') return node.types.flatMap((one) => keysOf(file, one));
  if (node.type === 'TSLiteralType') return [nameOf(node.literal)];
  if (node.type === 'TSTypeOperator') return optionsOf(file, node.typeAnnotation).map(({ name }) => name);
  const list = /^\(typeof (\w+)\)\[number\]$/.exec(sourceOf(file, node))?.[1];
  const constant = list === undefined ? undefined : findDeclaration(file, list);
  if (constant !== undefined) return sourceOf(constant.file, constant.node).match(/(?<=')\w+(?=')/g) ?? [];
  const alias = node.type === 'TSTypeReference' ? findDeclaration(file, nameOf(node.typeName)) : undefined;
  return alias?.node.type === 'TSTypeAliasDeclaration' ? keysOf(alias.file, alias.node.typeAnnotation) : [];
}

/** The type arguments of these are protocols and states, which users do not write as options. */
const OPAQUE = ['NodeRef', 'Actor'];

/** Returns the named types and the object literals that a value of this type consists of. Functions have none. */
export function typePartsOf(node: Node | undefined): Node[] {
  switch (node?.type) {
    case 'TSUnionType':
    case 'TSIntersectionType':
      return node.types.flatMap(typePartsOf);
    case 'TSArrayType':
    case 'TSNamedTupleMember':
      return typePartsOf(node.elementType);
    case 'TSIndexedAccessType':
      return typePartsOf(node.objectType);
    case 'TSTupleType':
      return node.elementTypes.flatMap(typePartsOf);
    case 'TSTypeOperator':
    case 'TSParenthesizedType':
      return typePartsOf(node.typeAnnotation);
    case 'TSTypeReference':
      return [
        node,
        ...(OPAQUE.includes(nameOf(node.typeName)) ? [] : (node.typeArguments?.params ?? [])).flatMap(typePartsOf),
      ];
    case 'TSTypeLiteral':
      return [node];
    default:
      return [];
  }
}
