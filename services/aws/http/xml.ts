/** Reads and writes the XML of AWS APIs: elements and text, without DTDs. Attributes are ignored. */
import { parseXml as parseDocument, XmlElement as ParsedElement, XmlText } from '@rgrove/parse-xml';

export interface XmlElement {
  readonly name: string;
  readonly text: string;
  readonly children: readonly XmlElement[];
}

/** An array repeats its element, and undefined omits it. */
export type XmlValue = string | number | boolean | undefined | readonly XmlValue[] | XmlFields;
export interface XmlFields {
  readonly [name: string]: XmlValue;
}

const MAX_LENGTH = 4 << 20;
const MAX_DEPTH = 32;
const ESCAPES = new Map(Object.entries({ '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }));

const escaped = (text: string): string =>
  text.replaceAll(/[&<>"]|[^ -\uffff]/g, (one) => ESCAPES.get(one) ?? `&#x${one.charCodeAt(0).toString(16)};`);

function element(name: string, value: XmlValue): string {
  if (value === undefined) return '';
  if (Array.isArray(value)) return value.map((one: XmlValue) => element(name, one)).join('');
  return `<${name}>${typeof value === 'object' ? content(value as XmlFields) : escaped(String(value))}</${name}>`;
}

const content = (fields: XmlFields): string =>
  Object.entries(fields)
    .map(([name, value]) => element(name, value))
    .join('');

export function formatXml(root: string, fields: XmlFields | string, namespace?: string): string {
  const inner = typeof fields === 'string' ? escaped(fields) : content(fields);
  const attribute = namespace === undefined ? '' : ` xmlns="${namespace}"`;
  return `<?xml version="1.0" encoding="UTF-8"?>\n<${root}${attribute}>${inner}</${root}>`;
}

function simplified({ name, children }: ParsedElement, depth: number): XmlElement {
  if (depth > MAX_DEPTH) throw new RangeError('the document is too deep');
  return {
    name: name.slice(name.indexOf(':') + 1),
    text: children.map((child) => (child instanceof XmlText ? child.text : '')).join(''),
    children: children.flatMap((child) => (child instanceof ParsedElement ? simplified(child, depth + 1) : [])),
  };
}

/** Returns the root element, or undefined if the text is malformed, longer than 4 MiB or deeper than 32 levels. */
export function parseXml(source: string): XmlElement | undefined {
  if (source.length > MAX_LENGTH) return undefined;
  try {
    return simplified(parseDocument(source).root as ParsedElement, 1);
  } catch {
    return undefined;
  }
}

/** Returns the elements at a path below `parent`. */
export const elementsAt = (parent: XmlElement, ...path: readonly string[]): readonly XmlElement[] =>
  path.reduce((found, step) => found.flatMap((one) => one.children.filter(({ name }) => name === step)), [parent]);

export const textAt = (parent: XmlElement, name: string): string | undefined => elementsAt(parent, name)[0]?.text;
