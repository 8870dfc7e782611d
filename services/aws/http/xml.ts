/** Reads and writes the XML of AWS APIs: elements and text, without DTDs. Attributes are ignored. */

export interface XmlElement {
  readonly name: string;
  text: string;
  readonly children: XmlElement[];
}

/** An array repeats its element, and undefined omits it. */
export type XmlValue = string | number | boolean | undefined | readonly XmlValue[] | XmlFields;
export interface XmlFields {
  readonly [name: string]: XmlValue;
}

const MAX_LENGTH = 4 << 20;
const MAX_DEPTH = 32;
const ENTITIES = new Map(Object.entries({ amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" }));
const ESCAPES = new Map([...ENTITIES].map(([name, character]) => [character, `&${name};`]));
const TAG = /<(\/?)(?:[\w.-]+:)?([\w.-]+)(?:\s+[\w:.-]+\s*=\s*(?:"[^"]*"|'[^']*')){0,32}\s*(\/?)>/y;
const SECTIONS = [
  ['<![CDATA[', ']]>'],
  ['<!--', '-->'],
  ['<?', '?>'],
] as const;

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

function unescaped(text: string): string | undefined {
  let isValid = true;
  const result = text.replaceAll(/&(?:(\w{1,4});|#(x[\da-fA-F]{1,6}|\d{1,7});)?/g, (_, name = '', number?: string) => {
    const code = Number(`0${number}`);
    const character = code <= 0x10ffff ? String.fromCodePoint(code) : ENTITIES.get(name as string);
    isValid &&= character !== undefined;
    return character ?? '';
  });
  return isValid ? result : undefined;
}

/** Returns the root element, or undefined if the text is malformed, longer than 4 MiB or deeper than 32 levels. */
export function parseXml(source: string): XmlElement | undefined {
  if (source.length > MAX_LENGTH) return undefined;
  const top: XmlElement = { name: '', text: '', children: [] };
  const open = [top];
  for (let at = 0; at < source.length;) {
    const parent = open.at(-1) as XmlElement;
    const section = SECTIONS.find(([start]) => source.startsWith(start, at));
    if (section !== undefined) {
      const end = source.indexOf(section[1], at + section[0].length);
      if (end < 0) return undefined;
      if (section === SECTIONS[0]) parent.text += source.slice(at + section[0].length, end);
      at = end + section[1].length;
    } else if (source[at] === '<') {
      TAG.lastIndex = at;
      const [tag, closes, name = '', isEmpty] = TAG.exec(source) ?? [];
      if (tag === undefined || open.length > MAX_DEPTH) return undefined;
      at += tag.length;
      const child: XmlElement = { name, text: '', children: [] };
      if (!closes) parent.children.push(child);
      else if (open.pop()?.name !== name) return undefined;
      if (!closes && !isEmpty) open.push(child);
    } else {
      const next = source.indexOf('<', at);
      const text = unescaped(source.slice(at, (at = next < 0 ? source.length : next)));
      if (text === undefined) return undefined;
      parent.text += text;
    }
  }
  return open.length === 1 && top.children.length === 1 && top.text.trim() === '' ? top.children[0] : undefined;
}

/** Returns the elements at a path below `parent`. */
export const elementsAt = (parent: XmlElement, ...path: readonly string[]): readonly XmlElement[] =>
  path.reduce((found, step) => found.flatMap((one) => one.children.filter(({ name }) => name === step)), [parent]);

export const textAt = (parent: XmlElement, name: string): string | undefined => elementsAt(parent, name)[0]?.text;
