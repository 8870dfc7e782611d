/**
 * Reads a document: everything that is wrong is told at once, each with its place, what was expected there and the name that was probably
 * meant.
 */
import { isMap, isNode, isScalar, isSeq, LineCounter, parseDocument, type Document, type Node, type Pair } from 'yaml';
import { nearest, s } from '../../sim/index.ts';
import type { CallDesign, Design, FaultDesign, PartDesign, Place, Problem, Values, Variant } from './design.ts';
import { PROMISES } from './check-form.ts';
import { DOCUMENT, NETWORK, SECTIONS } from './design-form.ts';
import { FAULTS, HOW_LONG, WHEN, type FaultForm } from './fault-form.ts';
import type { Fields } from './field.ts';
import { CALL, PARTS } from './form.ts';
import { inconsistencies } from './consistency.ts';
import type { Unread } from './known.ts';
import { meant } from './meant.ts';

export interface Reading {
  /** What could be read. Not fit to run while there are problems. */
  readonly design: Design;
  readonly problems: readonly Problem[];
}

type Path = readonly (string | number)[];

/** A text of variants, such as `3 | 2`. */
const VARIANTS = / \| /;

/** `name`: what the scenario is called, short and kebab-case. */
export function readDocument(source: string, name: string): Reading {
  return new Reader(source).read(name);
}

/** Fields are known by their letters: `Cached-In` is `cached in`. */
const plainName = (name: string): string =>
  name
    .normalize('NFKC')
    .trim()
    .toLowerCase()
    .replaceAll(/[\s_-]+/g, ' ');

/** What editors and chats make of a document, character for character: each stays in its place. */
const asTyped = (source: string): string =>
  source
    .replaceAll(/\r(?!\n)/g, '\n')
    .replaceAll(/[\u00a0\u202f]/g, ' ')
    .replaceAll(/^```/gm, '#``');

class Reader {
  private readonly counter = new LineCounter();
  private readonly document: Document;
  private readonly problems: Problem[] = [];
  private readonly places: Record<string, Place> = {};
  private readonly variants: Variant[] = [];
  /** Parts of which is unknown what they are. */
  private readonly strangers: string[] = [];
  /** Paths of the fields that unknown ones were probably meant to be; `*` where nothing is near. */
  private readonly guesses = new Set<string>();

  constructor(source: string) {
    this.document = parseDocument(asTyped(source), { lineCounter: this.counter, prettyErrors: false });
  }

  read(name: string): Reading {
    for (const { pos, message } of this.document.errors) this.put(pos, '', message.replaceAll(/\s+/g, ' '));
    const root = this.document.contents;
    if (this.problems.length === 0 && !isMap(root)) {
      this.put([0, 1], '', 'expected `question:`, `parts:` and what else there is to say');
    }
    const isReadable = isMap(root) && this.problems.length === 0;
    const design = this.design(name, isReadable ? root : undefined);
    if (isReadable) {
      for (const { path, message } of inconsistencies(design, this.unread())) this.report(path, message);
    }
    this.problems.sort((a, b) => a.line - b.line || a.column - b.column);
    return { design, problems: this.problems };
  }

  private unread(): Unread {
    const paths = this.problems.map(({ path }) => path);
    return {
      parts: this.strangers,
      has: (path, field) => {
        const within = path === '' ? '' : `${path}.`;
        const at = `${within}${field}`;
        return (
          this.guesses.has(at) ||
          this.guesses.has(`${within}*`) ||
          paths.some((one) => one === at || one.startsWith(`${at}.`))
        );
      },
    };
  }

  private design(name: string, root: Node | undefined): Design {
    const sections = new Map<string, Node | null>();
    const values = root === undefined ? {} : this.fields(root, DOCUMENT, [], { others: SECTIONS, sections });
    const section = (key: (typeof SECTIONS)[number]): Node | undefined => sections.get(key) ?? undefined;
    const uses = this.uses(section('uses'));
    const parts = root === undefined ? [] : this.parts(section('parts'), Object.keys(uses));
    const network = section('network');
    const promises = section('promises');
    const kept = promises === undefined ? {} : this.fields(promises, PROMISES, ['promises']);
    const { question = '', run = s(30), seed } = values as { question?: string; run?: number; seed?: string };
    return {
      name,
      question: question.replaceAll(/\s+/g, ' '),
      run,
      ...(seed === undefined ? {} : { seed }),
      parts,
      faults: this.faults(section('faults')),
      promises: Object.entries(kept).map(([promise, value]) => ({ name: promise, value })),
      broken: this.broken(section('expect')),
      network: network === undefined ? {} : this.fields(network, NETWORK, ['network']),
      variants: this.variants,
      uses,
      places: this.places,
    };
  }

  /** Reads a map by a table. What is in `others` is not read here but handed over in `sections`. */
  private fields(
    node: Node,
    table: Fields,
    path: Path,
    {
      others = [],
      sections,
      variant,
    }: {
      readonly others?: readonly string[];
      readonly sections?: Map<string, Node | null>;
      /** Makes a variant of a field, where there can be several values. */
      readonly variant?: (field: string, texts: readonly string[], values: readonly unknown[]) => Variant;
    } = {},
  ): Values {
    const values: Record<string, unknown> = {};
    if (!isMap(node)) {
      this.wrong(node, path, `expected the fields ${Object.keys(table).join(', ')}`);
      return values;
    }
    for (const pair of node.items) {
      const key = plainName(keyOf(pair));
      const at = [...path, key];
      this.place(at, pair);
      const known = [...Object.keys(table), ...others];
      const { value } = pair as { value: Node | null };
      if (others.includes(key)) sections?.set(key, value);
      else if (/^\d/.test(key) && value === null) {
        this.wrong(pair.key as Node, at, 'a comma ends the value before it: write a point, or put the value in quotes');
      } else if (!Object.hasOwn(table, key)) {
        this.guesses.add([...path, nearest(key, known) ?? '*'].join('.'));
        const names = known.length > 12 ? '' : `; there are ${known.join(', ')}`;
        this.wrong(pair.key as Node, at, `there is no field ${keyOf(pair)}${meant(key, known) || names}`);
      } else if (Object.hasOwn(values, key)) this.wrong(pair.key as Node, at, 'it stands here twice');
      else values[key] = this.value(value, table, key, at, variant);
    }
    for (const [key, { word, isRequired }] of Object.entries(table)) {
      if (isRequired === true && !Object.hasOwn(values, key))
        this.wrong(node, path, `${key} is missing: expected ${word.says}`);
    }
    return values;
  }

  private value(
    node: Node | null,
    table: Fields,
    key: string,
    path: Path,
    variant: ((field: string, texts: readonly string[], values: readonly unknown[]) => Variant) | undefined,
  ): unknown {
    const { word } = table[key] as Fields[string];
    const given: unknown = node?.toJS(this.document);
    if (variant !== undefined && typeof given === 'string' && VARIANTS.test(given)) {
      const texts = given.split(VARIANTS).map((text) => text.trim());
      const read = texts.map((text) => word.read(text));
      const wrong = read.indexOf(undefined);
      if (wrong >= 0) this.wrong(node, path, `expected ${word.says}, got ${texts[wrong]}`);
      else if (new Set(texts).size < texts.length) this.wrong(node, path, 'expected different values');
      else this.variants.push(variant(key, texts, read));
      return read[0];
    }
    const value = word.read(given);
    if (value === undefined) this.wrong(node, path, `expected ${word.says}`);
    return value;
  }

  private parts(node: Node | undefined, own: readonly string[]): readonly PartDesign[] {
    if (!isMap(node) || node.items.length === 0) {
      this.wrong(node, ['parts'], 'expected at least one part, such as `api: { is: server }`');
      return [];
    }
    return node.items.flatMap((pair) => {
      const name = keyOf(pair);
      const path = ['parts', name];
      this.place(path, pair);
      const { value } = pair as { value: Node | null };
      const isNamed = /^[\p{L}\p{N}][\p{L}\p{N} _-]*$/u.test(name);
      if (!isNamed) this.wrong(pair.key as Node, path, 'expected a name of letters, digits, spaces and dashes');
      const read = isNamed ? this.part(name, value, path, own) : [];
      if (read.length === 0) this.strangers.push(name);
      return read;
    });
  }

  private part(name: string, node: Node | null, path: Path, own: readonly string[]): PartDesign[] {
    const kinds = [...Object.keys(PARTS), ...own];
    const said = isMap(node) ? node.get('is', true) : undefined;
    const is = isScalar(said) ? plainName(String(said.value)) : undefined;
    const kind = kinds.find((one) => plainName(one) === is);
    if (!isMap(node) || kind === undefined) {
      const what =
        is === undefined
          ? 'what is it? expected `is:` and one of'
          : `nothing is called ${is}${meant(is, kinds)}; there are`;
      this.wrong(said ?? node, is === undefined ? path : [...path, 'is'], `${what} ${kinds.join(', ')}`);
      return [];
    }
    const sections = new Map<string, Node | null>();
    const variant = (field: string, texts: readonly string[], values: readonly unknown[]): Variant => ({
      param: paramName(name, field),
      part: name,
      field,
      texts,
      values,
    });
    const others = own.includes(kind) ? ['is', 'calls', 'with'] : ['is', 'calls'];
    const table = PARTS[kind] ?? (PARTS['server'] as Fields);
    const values = this.fields(node, table, path, { others, sections, variant });
    const given: unknown = sections.get('with')?.toJS(this.document);
    const calls = this.calls(name, sections.get('calls') ?? undefined, [...path, 'calls']);
    return [{ name, is: kind, values: given === undefined ? values : { ...values, with: given }, calls }];
  }

  /** A name, a list of names, or names with how they are called. */
  private calls(part: string, node: Node | undefined, path: Path): readonly CallDesign[] {
    if (node === undefined) return [];
    if (isMap(node)) {
      return node.items.map((pair) => {
        const to = keyOf(pair);
        this.place([...path, to], pair);
        const { value } = pair as { value: Node | null };
        const variant = (field: string, texts: readonly string[], values: readonly unknown[]): Variant => ({
          param: paramName(part, to, field),
          part,
          to,
          field,
          texts,
          values,
        });
        const bare = value === null || (isScalar(value) && value.value === null);
        return { to, values: bare ? {} : this.fields(value, CALL, [...path, to], { variant }) };
      });
    }
    return (isSeq(node) ? (node.items as Node[]) : [node]).flatMap((item) => {
      if (isScalar(item) && typeof item.value === 'string') {
        this.place([...path, item.value], item);
        return [{ to: item.value, values: {} }];
      }
      this.wrong(item, path, 'expected names of parts');
      return [];
    });
  }

  private faults(node: Node | undefined): readonly FaultDesign[] {
    if (node === undefined) return [];
    if (!isSeq(node)) {
      this.wrong(node, ['faults'], 'expected a list, such as `- { crash: api.1, at: 5s, for: 3s }`');
      return [];
    }
    return node.items.flatMap((item, i) => this.fault(item as Node, ['faults', i]));
  }

  private fault(node: Node, path: Path): FaultDesign[] {
    this.place(path, node);
    const keys = isMap(node) ? node.items.map((pair) => keyOf(pair)) : [];
    const kindOf = (key: string): string => plainName(key).replaceAll(' ', '-');
    const key = keys.find((one) => Object.hasOwn(FAULTS, kindOf(one)));
    if (key === undefined || !isMap(node)) {
      const other = keys.find((one) => !['at', 'for'].includes(plainName(one)));
      const near = other === undefined ? '' : meant(kindOf(other), Object.keys(FAULTS));
      this.wrong(node, path, `expected a kind of fault${near}; there are ${Object.keys(FAULTS).join(', ')}`);
      return [];
    }
    const kind = kindOf(key);
    const form = FAULTS[kind] as FaultForm;
    const sections = new Map<string, Node | null>();
    const table = { ...WHEN, ...(form.isInstant === true ? {} : HOW_LONG), ...form.fields };
    const values = this.fields(node, table, path, { others: [plainName(key)], sections });
    const given: unknown = sections.get(plainName(key))?.toJS(this.document);
    const on = targetsIn(given, form);
    if (on === undefined) {
      this.report([...path, plainName(key)].join('.'), `expected ${EXPECTED[form.target]}`);
      return [];
    }
    return [{ kind, on, values }];
  }

  private broken(node: Node | undefined): readonly string[] {
    if (node === undefined) return [];
    const field = isMap(node) && node.items.length === 1 ? node.items[0] : undefined;
    const given: unknown = field?.value === undefined ? undefined : (field.value as Node | null)?.toJS(this.document);
    const names = typeof given === 'string' ? [given] : given;
    if (field === undefined || plainName(keyOf(field)) !== 'broken' || !Array.isArray(names)) {
      this.wrong(node, ['expect'], 'expected `broken:` and the promises that are, such as [latency]');
      return [];
    }
    return names.map((name) => plainName(String(name)));
  }

  private uses(node: Node | undefined): Readonly<Record<string, string>> {
    if (node === undefined) return {};
    const given: unknown = node.toJS(this.document);
    const entries = typeof given === 'object' && given !== null ? Object.entries(given) : [];
    if (entries.length === 0 || !entries.every(([, file]) => typeof file === 'string')) {
      this.wrong(node, ['uses'], 'expected names and files of parts, such as `inventory: ./inventory.ts`');
      return {};
    }
    for (const [name] of entries)
      if (Object.hasOwn(PARTS, plainName(name)))
        this.wrong(node, ['uses'], `${name} is a part already: choose another name`);
    return Object.fromEntries(entries as [string, string][]);
  }

  private place(path: Path, at: Pair | Node): void {
    const [from, to] = isNode(at)
      ? ((at.range ?? [0, 1]) as readonly number[])
      : [(at.key as Node).range?.[0] ?? 0, ((at.value ?? at.key) as Node).range?.[1] ?? 1];
    this.places[path.join('.')] = this.placeOf(from as number, to as number);
  }

  private placeOf(from: number, to: number): Place {
    const { line, col } = this.counter.linePos(from);
    const end = this.counter.linePos(Math.max(from, to - 1));
    return { line, column: col, length: end.line === line ? Math.max(1, to - from) : 1, until: end.line };
  }

  private put([from, to]: readonly [number, number], path: string, message: string): void {
    this.problems.push({ ...this.placeOf(from, to), path, message });
  }

  private wrong(node: Node | null | undefined, path: Path, message: string): void {
    const range = node?.range;
    if (range === undefined || range === null) this.report(path.join('.'), message);
    else this.put([range[0], range[1]], path.join('.'), message);
  }

  /** At the place of the path, or of what it is in. */
  private report(path: string, message: string): void {
    let at = path;
    while (at !== '' && this.places[at] === undefined) at = at.slice(0, Math.max(0, at.lastIndexOf('.')));
    const place = this.places[at] ?? { line: 1, column: 1, length: 1, until: 1 };
    this.problems.push({ ...place, path, message });
  }
}

const keyOf = (pair: Pair): string => String(isScalar(pair.key) ? pair.key.value : pair.key);

/** Parameters are typed in a shell. */
const paramName = (...words: readonly string[]): string => words.map((word) => word.replaceAll(' ', '-')).join('.');

const EXPECTED: Readonly<Record<FaultForm['target'], string>> = {
  nodes: 'a part, one of its copies (`api.1`), or a list of them',
  together: 'a list of parts or copies',
  clients: 'clients, or a list of them',
  link: 'two parts, such as `api -> database`; `*` stands for everybody',
  sides: 'two or more sides, such as `[[database.1], [database.2, api]]`; `*` stands for the rest',
  pairs: 'pairs, such as `[[api.1, database.1]]`',
  zone: 'a zone',
  region: 'a region',
};

const isText = (value: unknown): value is string => typeof value === 'string' && value.trim() !== '';
const listOf = (given: unknown): readonly string[] | undefined => {
  const all = Array.isArray(given) ? given : [given];
  return all.length > 0 && all.every(isText) ? all.map((name) => name.trim()) : undefined;
};

/** What a fault strikes, as written; undefined when it cannot be read. */
function targetsIn(given: unknown, { target }: FaultForm): FaultDesign['on'] | undefined {
  if (target === 'link') {
    const ends = isText(given) ? given.split(/\s*(?:->|→|\bto\b)\s*/) : Array.isArray(given) ? given : [];
    return ends.length === 2 && ends.every(isText) ? ends : undefined;
  }
  if (target !== 'sides' && target !== 'pairs') return listOf(given);
  const groups = Array.isArray(given) ? given.map(listOf) : [];
  const read = groups.flatMap((group) => (group === undefined ? [] : [group]));
  const fits = target === 'pairs' ? read.length > 0 && read.every(({ length }) => length === 2) : read.length > 1;
  return fits && read.length === groups.length ? read : undefined;
}
