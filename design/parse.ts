/** Parses a YAML design. All errors are reported together, each with its location, the expected value and a suggestion for a misspelt name. */
import { isMap, isNode, isScalar, isSeq, LineCounter, type Node, type Pair } from 'yaml';
import type {
  CallDesign,
  ComponentDesign,
  Design,
  FaultDesign,
  FieldAddress,
  Problem,
  SourceLocation,
  Values,
  Variant,
} from './core/design.ts';
import { valueOf, type Field } from './core/field.ts';
import { formatLimit, LIMITS } from './core/limits.ts';
import { isNone } from './core/special-values.ts';
import { suggestTerm } from './core/suggestions.ts';
import { findTerm, namesOf, nearestTerm, plainName, term, type Term } from './core/terms.ts';
import { keyOf, parseTree, plainValue } from './core/yaml-tree.ts';
import { CALL_OPTIONS } from './framework/calls.ts';
import type { ComponentType } from './framework/component-type.ts';
import { CALLS, type Unparsed } from './framework/validation.ts';
import { CHECK_TYPES } from './language/check-types.ts';
import { COMPONENT_TYPES, customType, fieldsOfType, isBuiltIn } from './language/component-types.ts';
import { FAULT_TYPES, fieldsOfFault, TIMING_FIELDS } from './language/fault-types.ts';
import { displayPath, formatParam, type FieldOwner } from './language/field-address.ts';
import { parseFieldText, parseFieldValue, VARIANT_SEPARATOR, withImpliedUnit } from './language/field-value.ts';
import { modulePath } from './language/module-path.ts';
import {
  CHECKS,
  COMPONENTS,
  DURATION,
  EXPECT,
  FAULTS,
  NETWORK,
  NETWORK_FIELDS,
  SECTIONS,
  TOP_LEVEL_FIELDS,
  TYPE,
  USES,
  VIOLATED,
  WITH,
} from './language/top-level.ts';
import { problemsAsWritten, problemsOfVariants } from './validation/validate.ts';

/** The result of `parseDesign`. */
export interface ParsedDesign {
  /** The entries that could be parsed. The design must not be run if there are problems. */
  readonly design: Design;
  /** The errors, in the order of the file. */
  readonly problems: readonly Problem[];
}

type Path = readonly (string | number)[];

/** The content of one map. */
interface Entries {
  readonly values: Values;
  /** The unparsed values of the keys that hold maps or lists, by stored key. */
  readonly nested: ReadonlyMap<string, Node | null>;
}

const ownerOf = (section: NonNullable<FieldAddress['section']>): FieldOwner => ({ section, part: '' });

/**
 * Parses and validates a YAML design. Errors are returned, not thrown.
 *
 * @param source The content of the file.
 * @param name The name of the scenario, in kebab case.
 */
export function parseDesign(source: string, name: string): ParsedDesign {
  return new Parser(source).parse(name);
}

/** Undoes what editors and chat tools do to pasted text. Each character is replaced by one character, so locations stay valid. */
const cleanPasted = (source: string): string =>
  source
    .replaceAll(/\r(?!\n)/g, '\n')
    .replaceAll(/[\u00a0\u202f]/g, ' ')
    .replaceAll(/^```/gm, '#``');

/** Paths consist of stored keys until `parse` returns. It then converts the paths of problems to the spelling of the file. */
class Parser {
  private readonly counter = new LineCounter();
  private readonly source: string;
  private readonly problems: Problem[] = [];
  private readonly places: Record<string, SourceLocation> = {};
  /** The spelling of each key in the file, by path. */
  private readonly spellings = new Map<string, string>();
  private readonly variants: Variant[] = [];
  /** The names of the components whose type is unknown. */
  private readonly untyped: string[] = [];
  /** The paths of the keys that misspelt ones probably stand for. A path ends in `*` if no key is close. */
  private readonly guesses = new Set<string>();
  private componentNames: readonly string[] = [];

  constructor(source: string) {
    this.source = cleanPasted(source);
  }

  parse(name: string): ParsedDesign {
    const { root, errors } = parseTree(this.source, this.counter);
    for (const { pos, message } of errors) this.reportRange(pos, '', message);
    if (this.problems.length === 0 && !isMap(root)) {
      this.reportRange([0, 1], '', 'expected a map with the keys `question` and `components`');
    }
    const isReadable = isMap(root) && this.problems.length === 0;
    const design = this.design(name, isReadable ? root : undefined);
    if (isReadable) {
      for (const { path, message } of problemsAsWritten(design, this.unparsed())) this.report(path, message);
    }
    if (this.problems.length === 0) {
      for (const { path, message } of problemsOfVariants(design)) this.report(path, message);
    }
    const problems = this.problems.map((problem) => ({
      ...problem,
      path: displayPath(design, problem.path, this.spellings),
    }));
    return { design, problems: problems.sort((a, b) => a.line - b.line || a.column - b.column) };
  }

  private unparsed(): Unparsed {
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

  private design(name: string, root: Node | undefined): Design {
    const top = root && this.entries(root, TOP_LEVEL_FIELDS, [], ownerOf('document'), SECTIONS);
    const section = ({ key }: Term): Node | undefined => this.unlessNone(top?.nested.get(key));
    const valuesIn = (one: Term, fields: readonly Field[]): Values => {
      const node = section(one);
      return node === undefined
        ? {}
        : this.entries(node, fields, [one.key], ownerOf(one.key as 'promises' | 'network')).values;
    };
    const uses = this.uses(section(USES));
    const parts = root === undefined ? [] : this.components(section(COMPONENTS), Object.keys(uses));
    const checks = valuesIn(CHECKS, CHECK_TYPES);
    const values = top?.values ?? {};
    const { question = '', seed } = values as { question?: string; seed?: string };
    return {
      name,
      question: question.replaceAll(/\s+/g, ' '),
      run: valueOf({ values }, DURATION),
      ...(seed === undefined ? {} : { seed }),
      parts,
      faults: this.faults(section(FAULTS)),
      promises: Object.entries(checks).map(([check, value]) => ({ name: check, value })),
      broken: this.expectedViolations(section(EXPECT)),
      network: valuesIn(NETWORK, NETWORK_FIELDS),
      variants: this.variants,
      uses,
      places: this.places,
    };
  }

  /** Returns undefined for a section that is missing or `none`. */
  private unlessNone(node: Node | null | undefined): Node | undefined {
    const given: unknown = isScalar(node) ? node.value : undefined;
    return isNone(given) && !this.componentNames.includes(String(given)) ? undefined : (node ?? undefined);
  }

  /** Parses the `fields` of a map. The values of the `others` are returned unparsed. */
  private entries(
    node: Node,
    fields: readonly Field[],
    path: Path,
    owner: FieldOwner,
    others: readonly Term[] = [],
  ): Entries {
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
          owner.section === 'promises' && isMap(value) && value.items.length > 0
            ? this.scopedCheck(value.items, definition, at)
            : this.value(value, definition, at, owner);
        if (parsed !== null) values[found.key] = parsed;
      }
    }
    for (const one of fields) {
      if (one.isRequired === true && !seen.has(one))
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
      const at = [...path, spelling];
      if (found === undefined) this.place(at, pair);
      this.spellings.set(at.join('.'), spelling);
      this.reportAt(pair.key as Node, at, message);
    };
    if (found === undefined) {
      if (/^\d/.test(spelling) && pair.value === null)
        return reject('a comma ends the value before it; use a decimal point, or put the value in quotes');
      this.guesses.add([...path, nearestTerm(terms, spelling)?.key ?? '*'].join('.'));
      return reject(`unknown field "${written}"${suggestTerm(spelling, terms)}`);
    }
    if (seen.has(found)) return reject(`"${written}" and "${seen.get(found)}" are the same field; remove one of them`);
    seen.set(found, written);
    this.place([...path, found.key], pair);
    this.spellings.set([...path, found.key].join('.'), spelling);
    return found;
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
  private value(node: Node | null, definition: Field, path: Path, owner: FieldOwner): unknown {
    const context = { field: definition, componentNames: this.componentNames, isInScope: owner.scope !== undefined };
    const spelling = this.spellings.get(path.join('.')) as string;
    const given = withImpliedUnit(spelling, plainValue(node));
    const isFixed = owner.section === 'document' && definition !== DURATION;
    if (isFixed || typeof given !== 'string' || !VARIANT_SEPARATOR.test(given)) {
      const { value, expected } = parseFieldValue(context, given);
      if (expected !== undefined) this.reportAt(node, path, `expected ${expected}`);
      return value;
    }
    const texts = given.split(VARIANT_SEPARATOR).map((text) => text.trim());
    const parsed = texts.map((text) => parseFieldText(context, text));
    const values = parsed.map(({ value }) => value);
    const invalid = values.indexOf(undefined);
    // Programs read parameter names from results, so a file with a deprecated key keeps the parameter name that it has always had.
    const param = formatParam(owner, spelling === definition.key ? spelling : definition.name);
    if (invalid >= 0) this.reportAt(node, path, `expected ${parsed[invalid]?.expected}, got ${texts[invalid]}`);
    else if (new Set(texts).size < texts.length)
      this.reportAt(node, path, 'two variants are the same; expected different values');
    else this.variants.push({ param, ...owner, field: definition.key, texts, values });
    return values[0];
  }

  private components(node: Node | undefined, custom: readonly string[]): readonly ComponentDesign[] {
    if (!isMap(node) || node.items.length === 0) {
      this.reportAt(node, [COMPONENTS.key], 'expected at least one component, such as `api: { type: server }`');
      return [];
    }
    this.componentNames = node.items.map((pair) => keyOf(pair));
    if (this.isTooLong(node.items, LIMITS.components, COMPONENTS)) {
      this.untyped.push(...this.componentNames);
      return [];
    }
    return node.items.flatMap((pair) => {
      const name = keyOf(pair);
      const path = [COMPONENTS.key, name];
      this.place(path, pair);
      const isValidName = /^[\p{L}\p{N}][\p{L}\p{N} _-]*$/u.test(name);
      if (!isValidName) this.reportAt(pair.key as Node, path, 'expected a name of letters, digits, spaces and dashes');
      const parsed = isValidName ? this.component(name, pair.value as Node | null, path, custom) : [];
      if (parsed.length === 0) this.untyped.push(name);
      return parsed;
    });
  }

  private isTooLong({ length }: readonly unknown[], limit: number, { key, name }: Term): boolean {
    if (length > limit) this.report(key, `expected at most ${formatLimit(limit)} ${name}, got ${formatLimit(length)}`);
    return length > limit;
  }

  private component(name: string, node: Node | null, path: Path, custom: readonly string[]): ComponentDesign[] {
    const type = this.componentType(node, path, custom);
    if (node === null || type === undefined) return [];
    const others = isBuiltIn(type.key) ? [TYPE, CALLS] : [TYPE, CALLS, WITH];
    const { values, nested } = this.entries(node, fieldsOfType(type), path, { part: name }, others);
    const options = nested.has(WITH.key) ? { [WITH.key]: plainValue(nested.get(WITH.key)) } : {};
    const calls = this.calls(name, this.unlessNone(nested.get(CALLS.key)), [...path, CALLS.key]);
    return [{ name, is: type.key, values: { ...values, ...options }, calls }];
  }

  /** A custom type takes precedence over a built-in name or synonym, so that adding one never changes the meaning of a design. */
  private componentType(node: Node | null, path: Path, custom: readonly string[]): ComponentType | undefined {
    const pair = isMap(node) ? node.items.find((one) => findTerm([TYPE], keyOf(one)) !== undefined) : undefined;
    const given = pair?.value as Node | null | undefined;
    const written = isScalar(given) ? plainName(String(given.value)) : undefined;
    const own = custom.find((name) => plainName(name) === written && !isBuiltIn(written));
    const type = own === undefined ? findTerm(COMPONENT_TYPES, written ?? '') : customType(own);
    if (type !== undefined) return type;
    const all = [...COMPONENT_TYPES, ...custom.map((name) => term(name))];
    if (pair === undefined || written === undefined) {
      this.reportAt(given ?? node, path, `\`type\` is missing; expected one of ${namesOf(all).join(', ')}`);
    } else {
      this.spellings.set([...path, TYPE.key].join('.'), plainName(keyOf(pair)));
      this.reportAt(given, [...path, TYPE.key], `unknown component type "${written}"${suggestTerm(written, all)}`);
    }
    return undefined;
  }

  /** Parses a name, a list of names, or a map from names to call options. */
  private calls(part: string, node: Node | undefined, path: Path): readonly CallDesign[] {
    if (node === undefined) return [];
    if (isMap(node)) {
      return node.items.map((pair) => {
        const to = keyOf(pair);
        this.place([...path, to], pair);
        const { value } = pair as { value: Node | null };
        const isBare = value === null || (isScalar(value) && value.value === null);
        return { to, values: isBare ? {} : this.entries(value, CALL_OPTIONS, [...path, to], { part, to }).values };
      });
    }
    return (isSeq(node) ? (node.items as Node[]) : [node]).flatMap((item) => {
      if (isScalar(item) && typeof item.value === 'string') {
        this.place([...path, item.value], item);
        return [{ to: item.value, values: {} }];
      }
      this.reportAt(item, path, 'expected the name of a component');
      return [];
    });
  }

  private faults(node: Node | undefined): readonly FaultDesign[] {
    if (node === undefined) return [];
    if (!isSeq(node)) {
      this.reportAt(node, [FAULTS.key], 'expected a list, such as `- { crash: api.1, at: 5s, for: 3s }`');
      return [];
    }
    if (this.isTooLong(node.items, LIMITS.faults, FAULTS)) return [];
    return node.items.flatMap((item, i) => this.fault(item as Node, i));
  }

  private fault(node: Node, index: number): FaultDesign[] {
    const path = [FAULTS.key, index];
    this.place(path, node);
    const keys = isMap(node) ? node.items.map((pair) => keyOf(pair)) : [];
    const [type] = keys.flatMap((key) => findTerm(FAULT_TYPES, key) ?? []);
    if (type === undefined) {
      const written = keys.find((key) => findTerm(TIMING_FIELDS, key) === undefined);
      const message =
        written === undefined
          ? `the fault type is missing; expected one of ${namesOf(FAULT_TYPES).join(', ')}`
          : `unknown fault type "${written}"${suggestTerm(written, FAULT_TYPES)}`;
      this.reportAt(node, path, message);
      return [];
    }
    const { [type.key]: on = [], ...values } = this.entries(node, fieldsOfFault(type), path, {
      ...ownerOf('faults'),
      index,
    }).values;
    return [{ kind: type.kind, on: on as FaultDesign['on'], values }];
  }

  private expectedViolations(node: Node | undefined): readonly string[] {
    if (node === undefined) return [];
    const pair = isMap(node) && node.items.length === 1 ? node.items[0] : undefined;
    const given = plainValue(pair?.value);
    const names = typeof given === 'string' ? [given] : given;
    if (pair === undefined || findTerm([VIOLATED], keyOf(pair)) === undefined || !isStringList(names)) {
      this.reportAt(node, [EXPECT.key], 'expected the checks that must fail, such as `{ violated: [latency] }`');
      return [];
    }
    return names.map((name) => plainName(name));
  }

  private uses(node: Node | undefined): Readonly<Record<string, string>> {
    if (node === undefined) return {};
    const entries = isMap(node) ? Object.entries(plainValue(node) as object) : [];
    if (entries.length === 0 || !entries.every(([, file]) => typeof file === 'string')) {
      this.reportAt(node, [USES.key], 'expected a map from type names to files, such as `inventory: ./inventory.ts`');
      return {};
    }
    for (const [name] of entries)
      if (isBuiltIn(plainName(name)))
        this.reportAt(node, [USES.key], `"${name}" is a built-in component type; choose another name`);
    for (const pair of isMap(node) ? node.items : []) this.place([USES.key, keyOf(pair)], pair);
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
    this.places[path.join('.')] = this.locationOf(from as number, to as number);
  }

  private locationOf(from: number, to: number): SourceLocation {
    const { line, col } = this.counter.linePos(from);
    const end = this.counter.linePos(Math.max(from, to - 1));
    return { line, column: col, length: end.line === line ? Math.max(1, to - from) : 1, until: end.line };
  }

  private reportRange([from, to]: readonly [number, number], path: string, message: string): void {
    this.problems.push({ ...this.locationOf(from, to), path, message });
  }

  private reportAt(node: Node | null | undefined, path: Path, message: string): void {
    const range = node?.range;
    if (range === undefined || range === null) this.report(path.join('.'), message);
    else this.reportRange([range[0], range[1]], path.join('.'), message);
  }

  /** Reports a problem at the location of `path`, or of its closest ancestor that has one. */
  private report(path: string, message: string): void {
    let at = path;
    while (at !== '' && this.places[at] === undefined) at = at.slice(0, Math.max(0, at.lastIndexOf('.')));
    const place = this.places[at] ?? { line: 1, column: 1, length: 1, until: 1 };
    this.problems.push({ ...place, path, message });
  }
}

const isStringList = (given: unknown): given is readonly string[] =>
  Array.isArray(given) && given.every((one) => typeof one === 'string');
