/**
 * Reads a document: everything that is wrong is told at once, each with its place, what was expected there and the name that was probably
 * meant.
 */
import { isMap, isNode, isScalar, isSeq, LineCounter, type Node, type Pair } from 'yaml';
import { nearest } from '../sim/index.ts';
import type {
  CallDesign,
  Design,
  FaultDesign,
  FieldAddress,
  ComponentDesign,
  Place,
  Problem,
  Values,
  Variant,
} from './language/topology.ts';
import { storedKey, storedValue } from './aliases.ts';
import { PROMISES } from './core/scoped-target.ts';
import { DEFAULT_RUN, DOCUMENT, NETWORK, SECTIONS } from './language/top-level.ts';
import { FAULTS } from './language/fault-types.ts';
import { faultFields, targetField } from './language/fault-target.ts';
import type { Field, Fields } from './core/field.ts';
import { paramName, partFields, plainName } from './language/field-address.ts';
import { readFieldText, readFieldValue, VARIANTS, type FieldSite } from './language/field-value.ts';
import { CALL, PARTS } from './form.ts';
import type { Unread } from './framework/validation.ts';
import { formatLimit, LIMITS } from './core/limits.ts';
import { didYouMean } from './core/suggestions.ts';
import { modulePath } from './language/module-path.ts';
import { isNone } from './core/special-values.ts';
import { problemsAsWritten, problemsOfVariants } from './validation/validate.ts';
import { keyOf, parseTree, plainValue } from './core/yaml-tree.ts';

export interface Reading {
  /** What could be read. Not fit to run while there are problems. */
  readonly design: Design;
  readonly problems: readonly Problem[];
}

type Path = readonly (string | number)[];

/** The map that is being read: its address, and the `kind` of its fields. */
type Owner = Omit<FieldAddress, 'field'> & Pick<FieldSite, 'kind'>;

const ownerOf = (section: NonNullable<FieldAddress['section']>): Owner => ({ section, part: '', kind: section });

/** `name`: what the scenario is called, short and kebab-case. */
export function parseDesign(source: string, name: string): Reading {
  return new Reader(source).read(name);
}

/** What editors and chats make of a document, character for character: each stays in its place. */
const asTyped = (source: string): string =>
  source
    .replaceAll(/\r(?!\n)/g, '\n')
    .replaceAll(/[\u00a0\u202f]/g, ' ')
    .replaceAll(/^```/gm, '#``');

class Reader {
  private readonly counter = new LineCounter();
  private readonly source: string;
  private readonly problems: Problem[] = [];
  private readonly places: Record<string, Place> = {};
  private readonly variants: Variant[] = [];
  /** Parts of which is unknown what they are. */
  private readonly strangers: string[] = [];
  /** Paths of the fields that unknown ones were probably meant to be; `*` where nothing is near. */
  private readonly guesses = new Set<string>();
  private spelling = '';
  private partNames: readonly string[] = [];

  constructor(source: string) {
    this.source = asTyped(source);
  }

  read(name: string): Reading {
    const { root, errors } = parseTree(this.source, this.counter);
    for (const { pos, message } of errors) this.put(pos, '', message);
    if (this.problems.length === 0 && !isMap(root)) {
      this.put([0, 1], '', 'expected `question:`, `parts:` and what else there is to say');
    }
    const isReadable = isMap(root) && this.problems.length === 0;
    const design = this.design(name, isReadable ? root : undefined);
    if (isReadable) {
      for (const { path, message } of problemsAsWritten(design, this.unread())) this.report(path, message);
    }
    if (this.problems.length === 0) {
      for (const { path, message } of problemsOfVariants(design)) this.report(path, message);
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
    const values =
      root === undefined ? {} : this.fields(root, DOCUMENT, [], ownerOf('document'), { others: SECTIONS, sections });
    const section = (key: (typeof SECTIONS)[number]): Node | undefined => this.unlessNone(sections.get(key));
    const uses = this.uses(section('uses'));
    const parts = root === undefined ? [] : this.parts(section('parts'), Object.keys(uses));
    const network = section('network');
    const promises = section('promises');
    const kept = promises === undefined ? {} : this.fields(promises, PROMISES, ['promises'], ownerOf('promises'));
    const { question = '', run = DEFAULT_RUN, seed } = values as { question?: string; run?: number; seed?: string };
    return {
      name,
      question: question.replaceAll(/\s+/g, ' '),
      run,
      ...(seed === undefined ? {} : { seed }),
      parts,
      faults: this.faults(section('faults')),
      promises: Object.entries(kept).map(([promise, value]) => ({ name: promise, value })),
      broken: this.broken(section('expect')),
      network: network === undefined ? {} : this.fields(network, NETWORK, ['network'], ownerOf('network')),
      variants: this.variants,
      uses,
      places: this.places,
    };
  }

  /** Undefined for a section that is missing or `none`. */
  private unlessNone(node: Node | null | undefined): Node | undefined {
    const given: unknown = isScalar(node) ? node.value : undefined;
    return isNone(given) && !this.partNames.includes(String(given)) ? undefined : (node ?? undefined);
  }

  /** Reads a map by a table. What is in `others` is not read here but handed over in `sections`. */
  private fields(
    node: Node,
    table: Fields,
    path: Path,
    owner: Owner,
    {
      others = [],
      sections,
    }: { readonly others?: readonly string[]; readonly sections?: Map<string, Node | null> } = {},
  ): Values {
    const seen = new Set<string>();
    const values: Record<string, unknown> = {};
    if (!isMap(node)) {
      this.wrong(node, path, `expected the fields ${Object.keys(table).join(', ')}`);
      return values;
    }
    for (const pair of node.items) {
      const key = storedKey(owner.kind, plainName(keyOf(pair)));
      this.spelling = plainName(keyOf(pair));
      // As in Compose files, top-level keys that begin with `x-` only hold anchors.
      if (path.length === 0 && keyOf(pair).startsWith('x-')) continue;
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
        this.wrong(pair.key as Node, at, `there is no field ${keyOf(pair)}${didYouMean(key, known) || names}`);
      } else if (seen.has(key)) this.wrong(pair.key as Node, at, 'it stands here twice');
      else {
        seen.add(key);
        const field = table[key] as Field;
        const read =
          owner.section === 'promises' && isMap(value) && value.items.length > 0
            ? this.scopedCheck(value.items, field, key, at)
            : this.value(value, field, key, at, owner);
        if (read !== null) values[key] = read;
      }
    }
    for (const [key, { word, isRequired }] of Object.entries(table)) {
      if (isRequired === true && !seen.has(key)) this.wrong(node, path, `${key} is missing: expected ${word.says}`);
    }
    return values;
  }

  /** A check with a target for each client group or component. Each target may have variants. */
  private scopedCheck(entries: readonly Pair[], field: Field, name: string, path: Path): unknown {
    const targets = entries.map((pair) => {
      const scope = keyOf(pair).trim();
      return [
        scope,
        this.value(pair.value as Node | null, field, name, path, { ...ownerOf('promises'), scope }),
      ] as const;
    });
    if (targets.some(([, target]) => target === undefined)) return undefined;
    const present = targets.filter(([, target]) => target !== null);
    return present.length === 0 ? null : { scopes: Object.fromEntries(present) };
  }

  /** The value, or that of the first variant; `null` if it means that the field is absent; undefined if it is invalid. */
  private value(node: Node | null, field: Field, name: string, path: Path, { kind, ...owner }: Owner): unknown {
    const site: FieldSite = { kind, name, field, partNames: this.partNames, isScoped: owner.scope !== undefined };
    const given = plainValue(node);
    const isFixed = owner.section === 'document' && name !== 'run';
    if (isFixed || typeof given !== 'string' || !VARIANTS.test(given)) {
      const { value, expected } = readFieldValue(site, given);
      if (expected !== undefined) this.wrong(node, path, `expected ${expected}`);
      return value;
    }
    const texts = given.split(VARIANTS).map((text) => text.trim());
    const read = texts.map((text) => readFieldText(site, text));
    const values = read.map(({ value }) => value);
    const wrong = values.indexOf(undefined);
    const address = { ...owner, field: name };
    if (wrong >= 0) this.wrong(node, path, `expected ${read[wrong]?.expected}, got ${texts[wrong]}`);
    else if (new Set(texts).size < texts.length) this.wrong(node, path, 'expected different values');
    else this.variants.push({ param: paramName({ ...address, field: this.spelling }), ...address, texts, values });
    return values[0];
  }

  private parts(node: Node | undefined, own: readonly string[]): readonly ComponentDesign[] {
    if (!isMap(node) || node.items.length === 0) {
      this.wrong(node, ['parts'], 'expected at least one part, such as `api: { is: server }`');
      return [];
    }
    this.partNames = node.items.map((pair) => keyOf(pair));
    if (this.isTooLong(node.items, LIMITS.components, ['parts'], 'components')) {
      this.strangers.push(...this.partNames);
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

  private isTooLong({ length }: readonly unknown[], limit: number, path: Path, things: string): boolean {
    if (length > limit)
      this.report(path.join('.'), `expected at most ${formatLimit(limit)} ${things}, got ${formatLimit(length)}`);
    return length > limit;
  }

  private part(name: string, node: Node | null, path: Path, own: readonly string[]): ComponentDesign[] {
    const kinds = [...Object.keys(PARTS), ...own];
    const said = isMap(node) ? (node.get('type', true) ?? node.get('is', true)) : undefined;
    const is = isScalar(said) ? plainName(String(said.value)) : undefined;
    const kind = kinds.find((one) => plainName(one) === is) ?? storedValue('type', is ?? '');
    if (!isMap(node) || kind === undefined) {
      const what =
        is === undefined
          ? 'what is it? expected `is:` and one of'
          : `nothing is called ${is}${didYouMean(is, kinds)}; there are`;
      this.wrong(said ?? node, is === undefined ? path : [...path, 'is'], `${what} ${kinds.join(', ')}`);
      return [];
    }
    const sections = new Map<string, Node | null>();
    const others = own.includes(kind) ? ['is', 'calls', 'with'] : ['is', 'calls'];
    const values = this.fields(node, partFields(kind), path, { part: name, kind }, { others, sections });
    const given = sections.has('with') ? plainValue(sections.get('with')) : undefined;
    const calls = this.calls(name, this.unlessNone(sections.get('calls')), [...path, 'calls']);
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
        const bare = value === null || (isScalar(value) && value.value === null);
        return { to, values: bare ? {} : this.fields(value, CALL, [...path, to], { part, to, kind: 'call' }) };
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
    if (this.isTooLong(node.items, LIMITS.faults, ['faults'], 'faults')) return [];
    return node.items.flatMap((item, i) => this.fault(item as Node, i));
  }

  private fault(node: Node, index: number): FaultDesign[] {
    const path = ['faults', index];
    this.place(path, node);
    const keys = isMap(node) ? node.items.map((pair) => keyOf(pair)) : [];
    const kindOf = (key: string): string =>
      (storedValue('fault', plainName(key)) ?? plainName(key)).replaceAll(' ', '-');
    const key = keys.find((one) => Object.hasOwn(FAULTS, kindOf(one)));
    if (key === undefined || !isMap(node)) {
      const other = keys.find((one) => !['at', 'for'].includes(plainName(one)));
      const near = other === undefined ? '' : didYouMean(kindOf(other), Object.keys(FAULTS));
      this.wrong(node, path, `expected a kind of fault${near}; there are ${Object.keys(FAULTS).join(', ')}`);
      return [];
    }
    const kind = kindOf(key);
    const owner = { ...ownerOf('faults'), index };
    const { [targetField(kind)]: on = [], ...values } = this.fields(node, faultFields(kind), path, owner);
    return [{ kind, on: on as FaultDesign['on'], values }];
  }

  private broken(node: Node | undefined): readonly string[] {
    if (node === undefined) return [];
    const field = isMap(node) && node.items.length === 1 ? node.items[0] : undefined;
    const given = plainValue(field?.value);
    const names = typeof given === 'string' ? [given] : given;
    if (field === undefined || storedKey('expect', plainName(keyOf(field))) !== 'broken' || !isTextList(names)) {
      this.wrong(node, ['expect'], 'expected `broken:` and the promises that are, such as [latency]');
      return [];
    }
    return names.map((name) => plainName(name));
  }

  private uses(node: Node | undefined): Readonly<Record<string, string>> {
    if (node === undefined) return {};
    const entries = isMap(node) ? Object.entries(plainValue(node) as object) : [];
    if (entries.length === 0 || !entries.every(([, file]) => typeof file === 'string')) {
      this.wrong(node, ['uses'], 'expected names and files of parts, such as `inventory: ./inventory.ts`');
      return {};
    }
    for (const [name] of entries)
      if (Object.hasOwn(PARTS, plainName(name)))
        this.wrong(node, ['uses'], `${name} is a part already: choose another name`);
    for (const pair of isMap(node) ? node.items : []) this.place(['uses', keyOf(pair)], pair);
    const paths = (entries as [string, string][]).map(([name, file]) => {
      const path = modulePath(file);
      if (path === undefined)
        this.report(`uses.${name}`, 'expected a file path such as ./inventory.ts, not a URL or a package name');
      return [name, path ?? ''];
    });
    return Object.fromEntries(paths) as Record<string, string>;
  }

  private place(path: Path, at: Pair | Node): void {
    const [from, to] = isNode(at)
      ? ((at.range ?? [0, 1]) as readonly number[])
      : [(at.key as Node | null)?.range?.[0] ?? 0, ((at.value ?? at.key) as Node | null)?.range?.[1] ?? 1];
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

const isTextList = (given: unknown): given is readonly string[] =>
  Array.isArray(given) && given.every((one) => typeof one === 'string');
