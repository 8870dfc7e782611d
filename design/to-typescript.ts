/**
 * The scenario of a document as TypeScript, for who outgrows the document. The builders that make the parts write them down here: they are given
 * writers in place of the models, so that what is printed is what runs.
 */
import { durationText, readParams, type NodeRef, type WorldBuilder } from '../sim/index.ts';
import { chosen, nodesAt, type Design, type ComponentDesign, type Values } from './language/topology.ts';
import { faultsOf } from './build/faults.ts';
import { FAULTS } from './language/fault-types.ts';
import { ENGINE, MODELS, type Models } from './models.ts';
import { networkOf } from './network.ts';
import type { CustomComponent } from './framework/custom-component.ts';
import { placePart, refsOf } from './build/nodes.ts';
import { withParams } from './language/overrides.ts';
import { paramsOf } from './parameters.ts';
import { checksOf } from './build/checks.ts';
import { expectedWith } from './scenario.ts';

/** Marks a call that has been written down. It is the only key of such an object, unless that was spread into another. */
const CALL = '\0call ';

interface Written {
  readonly name: string;
  readonly args: readonly unknown[];
}

/** Fields that are durations wherever they stand. */
const DURATIONS = new Set(
  'at for deadline until within openFor base cap term ttl silence lag visibilityTimeout service every down up stagger window mean median p99 min max per interval lookAgain extra delay busy quiet value from mtbf mttr startUp bake idleAfter lateness'.split(
    ' ',
  ),
);

const MODEL_NAMES = new Set(Object.keys(MODELS).filter((name) => !Object.hasOwn(ENGINE, name)));

const identifier = (name: string): string => {
  const words = name.split(/[^\p{L}\p{N}]+/u).filter((word) => word !== '');
  const joined = words.map((word, i) => (i === 0 ? word : word.charAt(0).toUpperCase() + word.slice(1))).join('');
  return /^\p{L}/u.test(joined) ? joined : `its${joined}`;
};

/** Words of the language, and what the code has of its own. */
const WORDS =
  'arguments await break case catch class const continue debugger default delete do else enum eval export extends false finally for function if implements import in instanceof interface let new null package private protected public return static super switch this throw true try typeof var void while with yield id node world defineScenario holds violates';
const camelCase = (words: string): string => words.replaceAll(/-(.)/g, (_dash, letter: string) => letter.toUpperCase());

/** What each is called in the code, where nothing else has that name. */
function identifiers(names: readonly string[], taken: Set<string>): ReadonlyMap<string, string> {
  return new Map(
    names.map((name) => {
      const word = identifier(name);
      let free = word;
      for (let nth = 1; taken.has(free); nth++) free = `${word}Node${nth === 1 ? '' : nth}`;
      taken.add(free);
      return [name, free];
    }),
  );
}

/** Whether code speaks of something that has this name. */
const speaksOf = (code: string, name: string): boolean =>
  new RegExp(`(?<![\\p{L}\\p{N}])${name}(?![\\p{L}\\p{N}])`, 'u').test(code);

const quoted = (text: string): string =>
  `'${JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
const keyText = (key: string): string => (/^[A-Za-z_$][\w$]*$/.test(key) ? key : quoted(key));

/** `params`: values for fields of the design; default: as written, with the first of each variant. */
export function designToTypeScript(design: Design, params: Values = {}): string {
  return new Writer(design, readParams(paramsOf(design), params)).text();
}

class Writer {
  private readonly design: Design;
  private readonly expected: ReturnType<typeof expectedWith>;
  private readonly parts: readonly ComponentDesign[];
  private readonly names: ReadonlyMap<string, string>;
  /** Of the user's own parts. */
  private readonly ownNames: ReadonlyMap<string, string>;
  private readonly used = new Set<string>(['defineScenario']);
  private nodes: ReadonlyMap<string, readonly NodeRef[]> = new Map();
  private calls = 0;

  constructor(design: Design, params: Values) {
    this.design = withParams(design, params);
    this.expected = expectedWith(design, params);
    this.parts = chosen(design, params);
    const taken = new Set([...WORDS.split(' '), ...Object.keys(MODELS), ...Object.keys(FAULTS).map(camelCase)]);
    this.ownNames = identifiers(Object.keys(design.uses), taken);
    this.names = identifiers(
      this.parts.map(({ name }) => name),
      taken,
    );
  }

  text(): string {
    const { name, question, run, seed, uses } = this.design;
    const build = this.build();
    const faults = faultsOf(this.design.faults, (target) => nodesAt(target, this.parts), this.design.places).map(
      (fault) => {
        // They are named when a schedule has them.
        return this.callText(camelCase(fault.kind), [{ ...fault, kind: undefined, id: undefined }], 3);
      },
    );
    const kept = { parts: this.parts, nodes: this.nodes };
    const checks = [...checksOf(this.design.promises, kept, this.writers()).values()]
      .flat()
      .map((check) => this.code(check, 3));
    const expectation = this.expectation();
    const parts = [...this.names.values()].filter((one) => checks.some((check) => speaksOf(check, one)));
    const argument = parts.length === 0 ? '()' : `({ ${parts.join(', ')} })`;
    const body = [
      `  name: ${quoted(name)},`,
      `  question: ${quoted(question)},`,
      ...(seed === undefined ? [] : [`  seed: ${quoted(seed)},`]),
      `  duration: ${quoted(durationText(run))},`,
      '  recovery: false,',
      '  build({ world }) {',
      ...build,
      `    return { ${[...this.names.values()].join(', ')} };`,
      '  },',
      ...(faults.length === 0 ? [] : ['  faults: () => [', ...faults.map((fault) => `    ${fault},`), '  ],']),
      `  checks: ${checks.length === 0 ? '() => []' : `${argument} => [`}${checks.length === 0 ? ',' : ''}`,
      ...(checks.length === 0 ? [] : [...checks.map((check) => `    ${check},`), '  ],']),
      `  expect: ${expectation},`,
    ];
    return [
      ...this.imports(),
      ...Object.entries(uses).map(([part, file]) => `import ${this.ownNames.get(part)} from ${quoted(file)};`),
      '',
      'export default defineScenario({',
      ...body,
      '});',
      '',
    ].join('\n');
  }

  private expectation(): string {
    const { checks, also } = this.expected;
    if (checks.length + also.length === 0) return this.callText('holds', [], 1);
    return this.callText('violates', also.length === 0 ? [checks] : [checks, { also }], 1);
  }

  private imports(): readonly string[] {
    const own = new Set(this.ownNames.values());
    const names = [...this.used].filter((name) => !own.has(name)).toSorted();
    const [engine, models] = [
      names.filter((name) => !MODEL_NAMES.has(name)),
      names.filter((name) => MODEL_NAMES.has(name)),
    ];
    const line = (from: readonly string[], door: string): string[] =>
      from.length === 0 ? [] : [`import {\n${from.map((name) => `  ${name},`).join('\n')}\n} from '${door}';`];
    return [...line(engine, 'orrery'), ...line(models, 'orrery/models')];
  }

  /** Writers in place of functions: each gives a mark that stands for its call. */
  private writerOf(name: string): (...args: readonly unknown[]) => object {
    return (...args) => ({ [`${CALL}${this.calls++}`]: { name, args } satisfies Written });
  }

  private writers(): Models {
    return Object.fromEntries(Object.keys(MODELS).map((name) => [name, this.writerOf(name)])) as unknown as Models;
  }

  private build(): readonly string[] {
    const placed: { readonly ref: NodeRef | string; readonly options: unknown }[] = [];
    let index = 0;
    const world = {
      ref: (id: string): NodeRef => ({ id, index: index++ }),
      node: (ref: NodeRef | string, options: unknown) => void placed.push({ ref, options }),
    } as unknown as WorldBuilder;
    this.nodes = refsOf(this.parts, world);
    const own = Object.fromEntries(
      [...this.ownNames].map(([name, word]) => [name, this.writerOf(word) as unknown as CustomComponent]),
    );
    const parts = new Map(this.parts.map((part) => [part.name, part]));
    const site = { world, duration: this.design.run, parts, nodes: this.nodes, own, use: this.writers(), places: {} };
    for (const part of this.parts) placePart(part, site);
    const lines = [`world.links(${this.code(networkOf(this.design.network), 2)});`];
    for (const [name, refs] of this.nodes) {
      const ids = refs.map(({ id }) => quoted(id));
      const made =
        ids.length === 1 ? `world.ref<never>(${ids[0]})` : `[${ids.join(', ')}].map((id) => world.ref<never>(id))`;
      lines.push(`const ${this.names.get(name)} = ${made};`);
    }
    for (const { ref, options } of oncePerPart(placed, this.nodes, (value) => this.code(value, 2))) {
      lines.push(
        ref.includes(' of ') ? `for (${ref}) world.node(node, ${options});` : `world.node(${ref}, ${options});`,
      );
    }
    return lines.map((line) => `    ${line}`);
  }

  private callText(name: string, args: readonly unknown[], depth: number): string {
    this.used.add(name);
    return `${name}(${args.map((arg) => this.code(arg, depth)).join(', ')})`;
  }

  /** A value as code. `key`: the field that it stands in. */
  private code(value: unknown, depth: number, key = ''): string {
    if (typeof value === 'string') return quoted(value);
    if (typeof value === 'number') return DURATIONS.has(key) && value > 0 ? quoted(durationText(value)) : String(value);
    if (typeof value !== 'object' || value === null) return String(value);
    if (Array.isArray(value)) return this.listCode(value, depth, key);
    const ref = this.refCode(value as NodeRef);
    if (ref !== undefined) return ref;
    const entries = Object.entries(value).filter(([, field]) => field !== undefined);
    const [only] = entries;
    if (entries.length === 1 && only?.[0].startsWith(CALL) === true) return this.writtenCode(only[1] as Written, depth);
    const { kind, value: fixed } = value as { kind?: unknown; value?: unknown };
    if (kind === 'constant') return this.code(fixed, depth, 'value');
    const fields = entries.map(([name, field]) =>
      name.startsWith(CALL)
        ? `...${this.writtenCode(field as Written, depth + 1)}`
        : `${keyText(name)}: ${this.code(field, depth + 1, name)}`,
    );
    const inLine = `{ ${fields.join(', ')} }`;
    if (fields.length === 0) return '{}';
    if (inLine.length + 2 * depth < 100 && !inLine.includes('\n')) return inLine;
    const indent = '  '.repeat(depth);
    return `{\n${fields.map((field) => `${indent}  ${field},`).join('\n')}\n${indent}}`;
  }

  private writtenCode({ name, args }: Written, depth: number): string {
    return this.callText(name, args, depth);
  }

  private listCode(values: readonly unknown[], depth: number, key: string): string {
    for (const [name, refs] of this.nodes) {
      if (refs.length > 1 && refs.length === values.length && refs.every((ref, i) => ref === values[i]))
        return this.names.get(name) as string;
    }
    return `[${values.map((value) => this.code(value, depth, key)).join(', ')}]`;
  }

  private refCode(value: NodeRef): string | undefined {
    for (const [name, refs] of this.nodes) {
      const at = refs.indexOf(value);
      if (at >= 0) return refs.length === 1 ? (this.names.get(name) as string) : `${this.names.get(name)}[${at}]!`;
    }
    return undefined;
  }
}

interface Line {
  readonly ref: string;
  readonly options: string;
}

/** Copies that are alike are made in one line. */
function oncePerPart(
  placed: readonly { readonly ref: NodeRef | string; readonly options: unknown }[],
  nodes: ReadonlyMap<string, readonly NodeRef[]>,
  codeOf: (value: unknown) => string,
): readonly Line[] {
  const lines: Line[] = [];
  const texts = new Map<NodeRef | string, string>(placed.map(({ ref, options }) => [ref, codeOf(options)]));
  const done = new Set<NodeRef | string>();
  for (const { ref } of placed) {
    if (done.has(ref)) continue;
    const options = texts.get(ref) as string;
    const copies = [...nodes.values()].find((refs) => refs.length > 1 && refs.includes(ref as NodeRef)) ?? [];
    const isSame = copies.length > 1 && copies.every((copy) => texts.get(copy) === options);
    for (const one of isSame ? copies : [ref]) done.add(one);
    const name = typeof ref === 'string' ? quoted(ref) : codeOf(ref);
    lines.push(isSame ? { ref: `const node of ${codeOf(copies)}`, options } : { ref: name, options });
  }
  return lines;
}
