/** The state of one parse, and the parsing of maps and values that all sections share. Paths consist of stored keys. */
import { isMap, isNode, isScalar, LineCounter, type Node, type Pair, type YAMLMap } from 'yaml';
import type { FieldAddress, Problem, SourceLocation, UncertainField, Values, Variant } from '../core/design.ts';
import type { Field } from '../core/field.ts';
import { formatLimit } from '../core/limits.ts';
import { isNamedRecords, isRecordType, isValidName, type RecordType } from '../core/record-types.ts';
import { isNone } from '../core/special-values.ts';
import { suggestTerm } from '../core/suggestions.ts';
import { findTerm, namesOf, nearestTerm, plainName, type Term } from '../core/terms.ts';
import { boundsOf } from '../core/uncertainty.ts';
import { keyOf, plainValue, sourceOf } from '../core/yaml-tree.ts';
import { CALLS, ENDPOINTS, type Unparsed } from '../framework/validation.ts';
import { ambiguityAdvice, ambiguityOf } from '../language/ambiguities.ts';
import { formatParam, type FieldOwner } from '../language/field-address.ts';
import { parseFieldText, parseFieldValue, VARIANT_SEPARATOR, withImpliedUnit } from '../language/field-value.ts';
import { COMPONENTS, DURATION } from '../language/top-level.ts';
import { misplacedFieldAdvice } from './misplaced-fields.ts';

export type Path = readonly (string | number)[];

/** The content of one map. */
export interface Entries {
  readonly values: Values;
  /** The unparsed values of the keys that hold maps or lists, by stored key. */
  readonly nested: ReadonlyMap<string, Node | null>;
}

/** The unparsed `calls` of an endpoint. */
export interface EndpointCalls {
  readonly endpoint: string;
  readonly node: Node | null;
  readonly path: Path;
}

export const ownerOf = (section: NonNullable<FieldAddress['section']>): FieldOwner => ({ section, part: '' });

export const isEmpty = (node: Node | null): node is null => node === null || (isScalar(node) && node.value === null);

export class Reader {
  readonly counter = new LineCounter();
  readonly problems: Problem[] = [];
  readonly places: Record<string, SourceLocation> = {};
  /** The spelling of each key in the file, by path. */
  readonly spellings = new Map<string, string>();
  readonly variants: Variant[] = [];
  readonly uncertain: UncertainField[] = [];
  readonly ambiguous: Record<string, string> = {};
  /** The names of the components whose type is unknown. */
  readonly untyped: string[] = [];
  /** The calls of the endpoints of the component that is being read. */
  readonly endpointCalls: EndpointCalls[] = [];
  componentNames: readonly string[] = [];
  /** The paths of the keys that misspelt ones probably stand for. A path ends in `*` if no key is close. */
  private readonly guesses = new Set<string>();

  unparsed(): Unparsed {
    const paths = this.problems.map(({ path }) => path);
    return {
      components: this.untyped,
      has: (path, key) => {
        const prefix = path === '' ? '' : `${path}.`;
        const at = `${prefix}${key}`;
        return (
          this.guesses.has(at) ||
          this.guesses.has(`${prefix}*`) ||
          paths.some((one) => one === at || one.startsWith(`${at}.`))
        );
      },
    };
  }

  /** Returns undefined for a section that is missing or `none`. */
  unlessNone(node: Node | null | undefined): Node | undefined {
    const given: unknown = isScalar(node) ? node.value : undefined;
    return isNone(given) && !this.componentNames.includes(String(given)) ? undefined : (node ?? undefined);
  }

  /** Parses the `fields` of a map. The values of the `others` are returned unparsed. */
  entries(node: Node, fields: readonly Field[], path: Path, owner: FieldOwner, others: readonly Term[] = []): Entries {
    const values: Record<string, unknown> = {};
    const nested = new Map<string, Node | null>();
    if (!isMap(node)) {
      this.reportAt(node, path, `expected a map with the fields ${namesOf(fields).join(', ')}`);
      return { values, nested };
    }
    const seen = new Map<Term, string>();
    for (const pair of node.items) {
      // As in Compose files, top-level keys that begin with `x-` only hold anchors.
      if (path.length === 0 && keyOf(pair).startsWith('x-')) continue;
      const found = this.resolveKey(pair, [...fields, ...others], path, seen);
      if (found === undefined) continue;
      const { value } = pair as { value: Node | null };
      const at = [...path, found.key];
      const definition = fields.find((one) => one === found);
      if (definition === undefined) nested.set(found.key, value);
      else {
        const parsed =
          isMap(value) && value.items.length > 0
            ? this.mapValue(value, definition, at, owner)
            : this.value(value, definition, at, owner);
        if (parsed !== null) values[found.key] = parsed;
      }
    }
    for (const one of fields) {
      if (one.isRequired === true && !seen.has(one) && ![...seen.keys()].some(({ name }) => name === one.replacedBy))
        this.reportAt(node, path, `\`${one.name}\` is missing; expected ${one.type.expected}`);
    }
    return { values, nested };
  }

  /** Returns the term that the key of a pair spells, and records its location. Reports a key that is unknown or already in `seen`. */
  private resolveKey(pair: Pair, terms: readonly Term[], path: Path, seen: Map<Term, string>): Term | undefined {
    const written = keyOf(pair);
    const spelling = plainName(written);
    const found = findTerm(terms, spelling);
    const reject = (message: string): undefined => {
      // The path of a rejected key is already spelled as in the file.
      const at = [...path, spelling.replaceAll('.', ' ')];
      if (found === undefined) this.place(at, pair);
      this.spellings.set(at.join('.'), spelling);
      this.reportAt(pair.key as Node, at, message);
    };
    if (found === undefined) {
      if (/^\d/.test(spelling) && pair.value === null)
        return reject('a comma ends the value before it; use a decimal point, or put the value in quotes');
      this.guesses.add([...path, nearestTerm(terms, spelling)?.key ?? '*'].join('.'));
      const isInCall = path.length > 3 && path.at(-2) === CALLS.key;
      const isInComponent = path.length === 2 && path[0] === COMPONENTS.key;
      const advice = isInCall || isInComponent ? misplacedFieldAdvice(spelling, isInCall) : undefined;
      return reject(`unknown field "${written}"${advice ?? ''}${suggestTerm(spelling, terms)}`);
    }
    if (seen.has(found)) return reject(`"${written}" and "${seen.get(found)}" are the same field; remove one of them`);
    seen.set(found, written);
    this.place([...path, found.key], pair);
    this.spellings.set([...path, found.key].join('.'), spelling);
    return found;
  }

  /** Parses a field whose value is written as a map. */
  private mapValue(node: YAMLMap, definition: Field, path: Path, owner: FieldOwner): unknown {
    const { type, key } = definition;
    if (owner.section === 'promises') return this.scopedCheck(node.items, definition, path);
    const within = [...(owner.within ?? []), key];
    if (isRecordType(type)) return this.entries(node, type.fields, path, { ...owner, within }).values;
    if (!isNamedRecords(type)) return this.value(node, definition, path, owner);
    return Object.fromEntries(
      node.items.flatMap((pair) => this.namedRecord(pair, type.entry, path, { ...owner, within })),
    );
  }

  private namedRecord(pair: Pair, { fields }: RecordType, parent: Path, owner: FieldOwner): [string, Values][] {
    const name = keyOf(pair);
    const path = [...parent, name];
    const node = pair.value as Node | null;
    this.place(path, pair);
    if (!this.acceptsName(pair, path)) return [];
    if (isEmpty(node)) return [[name, {}]];
    const within = [...(owner.within ?? []), name];
    const others = parent.at(-1) === ENDPOINTS.key ? [CALLS] : [];
    const { values, nested } = this.entries(node, fields, path, { ...owner, within }, others);
    if (nested.has(CALLS.key))
      this.endpointCalls.push({ endpoint: name, node: nested.get(CALLS.key) ?? null, path: [...path, CALLS.key] });
    return [[name, values]];
  }

  /** Returns whether the key of a pair is a valid name, and reports it if it is not. */
  acceptsName(pair: Pair, path: Path): boolean {
    const isValid = isValidName(keyOf(pair));
    if (!isValid) this.reportAt(pair.key as Node, path, 'expected a name of letters, digits, spaces and dashes');
    return isValid;
  }

  /** Parses a check that has a target for each client group or component. Each target may have variants. */
  private scopedCheck(entries: readonly Pair[], check: Field, path: Path): unknown {
    const targets = entries.map((pair) => {
      const scope = keyOf(pair).trim();
      return [scope, this.value(pair.value as Node | null, check, path, { ...ownerOf('promises'), scope })] as const;
    });
    if (targets.some(([, target]) => target === undefined)) return undefined;
    const present = targets.filter(([, target]) => target !== null);
    return present.length === 0 ? null : { scopes: Object.fromEntries(present) };
  }

  /** Returns the value, or that of the first variant. It is `null` if the field counts as absent, and undefined if it is invalid. */
  value(node: Node | null, definition: Field, path: Path, owner: FieldOwner): unknown {
    const context = { field: definition, componentNames: this.componentNames, isInScope: owner.scope !== undefined };
    const spelling = this.spellings.get(path.join('.')) as string;
    const given = withImpliedUnit(spelling, plainValue(node));
    const source = String(withImpliedUnit(spelling, sourceOf(node)));
    const ambiguity = ambiguityOf(definition, source);
    if (ambiguity !== undefined) this.ambiguous[path.join('.')] = ambiguity;
    const isFixed = owner.section === 'document' && definition !== DURATION;
    if (isFixed || typeof given !== 'string' || !VARIANT_SEPARATOR.test(given)) {
      const { value, expected } = parseFieldValue(context, given);
      if (expected !== undefined)
        this.reportAt(node, path, `expected ${expected}${ambiguityAdvice(definition, source)}`);
      else this.noteBounds(definition, given, owner);
      return value;
    }
    const texts = given.split(VARIANT_SEPARATOR).map((text) => text.trim());
    const parsed = texts.map((text) => parseFieldText(context, text));
    const values = parsed.map(({ value }) => value);
    const invalid = values.indexOf(undefined);
    // Programs read parameter names from results, so a file with a deprecated key keeps the parameter name that it has always had.
    const param = formatParam(owner, definition.param ?? (spelling === definition.key ? spelling : definition.name));
    if (invalid >= 0) this.reportAt(node, path, `expected ${parsed[invalid]?.expected}, got ${texts[invalid]}`);
    else if (new Set(texts).size < texts.length)
      this.reportAt(node, path, 'two variants are the same; expected different values');
    else this.variants.push({ param, ...owner, field: definition.key, texts, values });
    if (invalid < 0) this.noteBounds(definition, texts[0], owner, param);
    return values[0];
  }

  private noteBounds(definition: Field, given: unknown, owner: FieldOwner, param?: string): void {
    const bounds = boundsOf(definition, given);
    if (bounds !== undefined) this.uncertain.push({ param: param ?? formatParam(owner, definition.name), ...bounds });
  }

  isTooLong({ length }: readonly unknown[], limit: number, { key, name }: Term): boolean {
    if (length > limit) this.report(key, `expected at most ${formatLimit(limit)} ${name}, got ${formatLimit(length)}`);
    return length > limit;
  }

  place(path: Path, at: Pair | Node): void {
    const [from, to] = isNode(at)
      ? ((at.range ?? [0, 1]) as readonly number[])
      : [(at.key as Node | null)?.range?.[0] ?? 0, ((at.value ?? at.key) as Node | null)?.range?.[1] ?? 1];
    this.places[path.join('.')] = this.locationOf(from as number, to as number);
  }

  private locationOf(from: number, to: number): SourceLocation {
    const { line, col } = this.counter.linePos(from);
    const end = this.counter.linePos(Math.max(from, to - 1));
    return { line, column: col, length: end.line === line ? Math.max(1, to - from) : 1, until: end.line };
  }

  reportRange([from, to]: readonly [number, number], path: string, message: string): void {
    this.problems.push({ ...this.locationOf(from, to), path, message });
  }

  reportAt(node: Node | null | undefined, path: Path, message: string): void {
    const range = node?.range;
    if (range === undefined || range === null) this.report(path.join('.'), message);
    else this.reportRange([range[0], range[1]], path.join('.'), message);
  }

  /** Reports a problem at the location of `path`, or of its closest ancestor that has one. */
  report(path: string, message: string): void {
    let at = path;
    while (at !== '' && this.places[at] === undefined) at = at.slice(0, Math.max(0, at.lastIndexOf('.')));
    const place = this.places[at] ?? { line: 1, column: 1, length: 1, until: 1 };
    this.problems.push({ ...place, path, message });
  }
}
