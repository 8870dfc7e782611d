/**
 * Converts a YAML design to a TypeScript scenario. It runs the normal builders with stand-ins for the models that record their calls, and prints
 * those calls. The generated code therefore builds exactly the same world.
 */
import * as engine from '../sim/index.ts';
import * as designChecks from './checks/index.ts';
import { durationText, readParams, type NodeRef, type WorldBuilder } from '../sim/index.ts';
import { buildChecks, expectedViolations, type ExpectedViolations } from './build/checks.ts';
import { buildFaults, faultLimits, healsAlways } from './build/faults.ts';
import { buildLagMeters } from './build/lag-meters.ts';
import { buildAccounts, buildLedger } from './build/ledger.ts';
import { steadyStateOf } from './build/steady-state.ts';
import { buildNodes, networkOf } from './build/nodes.ts';
import type { Design, Values } from './core/design.ts';
import type { CustomComponent } from './framework/custom-component.ts';
import { hasOperator, operatorName } from './framework/replication.ts';
import type { Site, UseModels } from './framework/site.ts';
import { withParams } from './language/overrides.ts';
import { expandComponents } from './language/topology.ts';
import { paramsOf } from './parameters.ts';

/** The prefix of the key that holds a recorded call. It is the only key of a marker, unless the marker was spread into another object. */
const CALL = '\0call ';

interface RecordedCall {
  readonly name: string;
  readonly args: readonly unknown[];
  /** The function is the default export of a module under `uses`. */
  readonly isCustom: boolean;
}

/** The options whose numbers are printed as durations, in any model. */
const DURATIONS = new Set(
  'at for since deadline service timeout serviceTime maxWait until within openFor base cap term ttl silence lag visibilityTimeout every stagger window per interval probeEvery extra delay busy quiet from period peakAt think over reportTtl minTtl staleFor maxLag mtbf mttr startUp bake idleAfter lateness networkDelay maxClockSkew maxPause maxMessageDelay'.split(
    ' ',
  ),
);

/** The parameters of distributions. Elsewhere, names such as `mean` and `max` hold rates and counts. */
const DISTRIBUTION_PARAMETERS = new Set(['mean', 'median', 'p99', 'min', 'max', 'value']);

const identifier = (name: string): string => {
  const words = name.split(/[^\p{L}\p{N}]+/u).filter((word) => word !== '');
  const joined = words.map((word, i) => (i === 0 ? word : word.charAt(0).toUpperCase() + word.slice(1))).join('');
  return /^\p{L}/u.test(joined) ? joined : `its${joined}`;
};

/** The reserved words of JavaScript, and the names that the generated code itself uses. */
const RESERVED_WORDS =
  'arguments await break case catch class const continue debugger default delete do else enum eval export extends false finally for function if implements import in instanceof interface let new null package private protected public return static super switch this throw true try typeof var void while with yield id node world ledger defineScenario holds violates';
const camelCase = (words: string): string => words.replaceAll(/-(.)/g, (_dash, letter: string) => letter.toUpperCase());

/** Assigns each name an identifier that is not yet taken. */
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

/** Returns whether the code contains this identifier. */
const mentions = (code: string, name: string): boolean =>
  new RegExp(`(?<![\\p{L}\\p{N}])${name}(?![\\p{L}\\p{N}])`, 'u').test(code);

const quoted = (text: string): string =>
  `'${JSON.stringify(text).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
const keyText = (key: string): string => (/^[A-Za-z_$][\w$]*$/.test(key) ? key : quoted(key));

/**
 * Converts a YAML design to the source code of an equivalent TypeScript scenario.
 *
 * @param params Values for fields of the design. Other fields keep the value in the file, or their first variant.
 * @throws ConfigError if a parameter is unknown or invalid.
 */
export function designToTypeScript(design: Design, params: Values = {}): string {
  const values = readParams(paramsOf(design), params);
  // A first pass finds the imported names, so that the second can keep the names of variables distinct from them.
  const draft = new Writer(design, values, []);
  draft.text();
  return new Writer(design, values, draft.importedNames()).text();
}

class Writer {
  private readonly design: Design;
  private readonly expected: ExpectedViolations;
  /** The variable name of each component. */
  private readonly names: ReadonlyMap<string, string>;
  /** The name under which each custom type is imported. */
  private readonly customNames: ReadonlyMap<string, string>;
  private readonly imported = new Set<string>(['defineScenario']);
  private nodes: ReadonlyMap<string, readonly NodeRef[]> = new Map();
  /** The values that `build` has assigned to a variable. */
  private readonly variables = new Map<unknown, string>();
  private calls = 0;

  constructor(design: Design, params: Values, reserved: readonly string[]) {
    this.design = withParams(design, params);
    this.expected = expectedViolations(design, params);
    const taken = new Set([...RESERVED_WORDS.split(' '), ...reserved]);
    this.customNames = identifiers(Object.keys(design.uses), taken);
    const components = [...expandComponents(this.design).values()];
    const operators = components.filter(hasOperator).map(operatorName);
    this.names = identifiers([...components.map(({ name }) => name), ...operators], taken);
  }

  importedNames(): readonly string[] {
    return [...this.imported].toSorted();
  }

  text(): string {
    const { name, question, run, seed, uses, intended } = this.design;
    const { site, lines: build } = this.build();
    const faults = buildFaults(this.design, site).map((fault) =>
      this.importedCall(
        camelCase(fault.kind),
        [{ ...fault, kind: undefined, id: fault.id || undefined, ...(fault.after && { at: undefined }) }],
        3,
      ),
    );
    const accounts = buildAccounts(site);
    const ledger = buildLedger(site, accounts);
    const hasLedger = accounts.length > 0;
    const ledgerLines = hasLedger ? [`    const ledger = ${this.code(ledger, 2)};`] : [];
    this.variables.set(ledger, 'ledger');
    const variables = [...this.names.values(), ...(hasLedger ? ['ledger'] : [])];
    const checks = buildChecks(this.design, site, ledger).map((check) => this.code(check, 3));
    const expectation = this.expectation();
    const limits = faultLimits(this.design);
    const audits = [...(hasLedger ? ['ledger'] : []), ...buildLagMeters(site).map((meter) => this.code(meter, 2))];
    const steadyState = this.code(steadyStateOf(this.design, site), 1);
    const argumentOf = (code: readonly string[]): string => {
      const parts = variables.filter((one) => code.some((line) => mentions(line, one)));
      return parts.length === 0 ? '()' : `({ ${parts.join(', ')} })`;
    };
    const body = [
      `  name: ${quoted(name)},`,
      `  question: ${quoted(question)},`,
      ...(seed === undefined ? [] : [`  seed: ${quoted(seed)},`]),
      `  duration: ${quoted(durationText(run))},`,
      '  recovery: false,',
      ...(Object.keys(limits).length === 0 ? [] : [`  nemesis: ${this.code({ limits }, 1)},`]),
      '  build({ world }) {',
      ...build,
      ...ledgerLines,
      `    return { ${variables.join(', ')} };`,
      '  },',
      ...(faults.length === 0 ? [] : ['  faults: () => [', ...faults.map((fault) => `    ${fault},`), '  ],']),
      `  checks: ${checks.length === 0 ? '() => []' : `${argumentOf(checks)} => [`}${checks.length === 0 ? ',' : ''}`,
      ...(checks.length === 0 ? [] : [...checks.map((check) => `    ${check},`), '  ],']),
      ...(audits.length === 0 ? [] : [`  audits: ${argumentOf(audits)} => [${audits.join(', ')}],`]),
      `  steadyState: ${argumentOf([steadyState])} => (${steadyState}),`,
      ...(intended === undefined ? [] : [`  intended: ${this.code(intended, 1)},`]),
      `  expect: ${expectation},`,
    ];
    return [
      ...this.imports(),
      ...Object.entries(uses).map(([part, file]) => `import ${this.customNames.get(part)} from ${quoted(file)};`),
      '',
      'export default defineScenario({',
      ...body,
      '});',
      '',
    ].join('\n');
  }

  private expectation(): string {
    const { checks, also } = this.expected;
    if (checks.length + also.length === 0) return this.importedCall('holds', [], 1);
    return this.importedCall('violates', also.length === 0 ? [checks] : [checks, { also }], 1);
  }

  private imports(): readonly string[] {
    const entryOf = (name: string): string =>
      Object.hasOwn(designChecks, name) ? 'orrery/design' : Object.hasOwn(engine, name) ? 'orrery' : 'orrery/models';
    return ['orrery', 'orrery/design', 'orrery/models'].flatMap((entry) => {
      const names = this.importedNames().filter((name) => entryOf(name) === entry);
      return names.length === 0
        ? []
        : [`import {\n${names.map((name) => `  ${name},`).join('\n')}\n} from '${entry}';`];
    });
  }

  /** Returns a stand-in for a function. Its result is a marker that represents the call. */
  private recorder(name: string, isCustom = false): (...args: readonly unknown[]) => object {
    return (...args) => ({ [`${CALL}${this.calls++}`]: { name, args, isCustom } satisfies RecordedCall });
  }

  private build(): { readonly site: Site; readonly lines: readonly string[] } {
    const placed: { readonly ref: NodeRef | string; readonly options: unknown }[] = [];
    let index = 0;
    const world = {
      ref: (id: string): NodeRef => ({ id, index: index++ }),
      node: (ref: NodeRef | string, options: unknown) => void placed.push({ ref, options }),
    } as unknown as WorldBuilder;
    const custom = Object.fromEntries(
      [...this.customNames].map(([type, name]) => [type, this.recorder(name, true) as unknown as CustomComponent]),
    );
    const use: UseModels = (models) =>
      Object.fromEntries(Object.keys(models).map((name) => [name, this.recorder(name)])) as never;
    const site = buildNodes(this.design, { world, duration: this.design.run, custom, use });
    this.nodes = site.nodes;
    const lines = [`world.links(${this.code(networkOf(this.design), 2)});`];
    for (const [name, refs] of this.nodes) {
      const ids = refs.map(({ id }) => quoted(id));
      const made =
        ids.length === 1 ? `world.ref<never>(${ids[0]})` : `[${ids.join(', ')}].map((id) => world.ref<never>(id))`;
      lines.push(`const ${this.names.get(name)} = ${made};`);
    }
    for (const { ref, options } of mergeInstances(placed, this.nodes, (value) => this.code(value, 2))) {
      lines.push(
        ref.includes(' of ') ? `for (${ref}) world.node(node, ${options});` : `world.node(${ref}, ${options});`,
      );
    }
    return { site, lines: lines.map((line) => `    ${line}`) };
  }

  private importedCall(name: string, args: readonly unknown[], depth: number): string {
    this.imported.add(name);
    return this.callCode(name, args, depth);
  }

  private callCode(name: string, args: readonly unknown[], depth: number): string {
    return `${name}(${args.map((arg) => this.code(arg, depth)).join(', ')})`;
  }

  /** Prints a value as code. `key` is the name of the option that holds it. */
  private code(value: unknown, depth: number, key = ''): string {
    if (value === healsAlways) return '() => true';
    if (typeof value === 'string') return quoted(value);
    if (typeof value === 'number')
      return DURATIONS.has(key) && Number.isInteger(value) && value > 0 ? quoted(durationText(value)) : String(value);
    if (typeof value !== 'object' || value === null) return String(value);
    if (Array.isArray(value)) return this.listCode(value, depth, key);
    const ref = this.variables.get(value) ?? this.refCode(value as NodeRef);
    if (ref !== undefined) return ref;
    const entries = Object.entries(value).filter(([, field]) => field !== undefined);
    const [only] = entries;
    if (entries.length === 1 && only?.[0].startsWith(CALL) === true)
      return this.recordedCode(only[1] as RecordedCall, depth);
    const { kind, value: fixed } = value as { kind?: unknown; value?: unknown };
    if (kind === 'constant') return this.code(fixed, depth, 'delay');
    // A payload reaches its receiver as it is, so its durations must stay numbers.
    const keyOf = (name: string): string => {
      if (key === 'payload') return key;
      // These are the periods of a fault, but the thresholds of a health check.
      if ((name === 'up' || name === 'down') && 'at' in value) return 'delay';
      if (kind === 'empirical' && name === 'points') return 'quantiles';
      return kind !== undefined && DISTRIBUTION_PARAMETERS.has(name) ? 'delay' : name;
    };
    const fields = entries.map(([name, field]) =>
      name === this.variables.get(field)
        ? name
        : name.startsWith(CALL)
          ? `...${this.recordedCode(field as RecordedCall, depth + 1)}`
          : `${keyText(name)}: ${this.code(field, depth + 1, keyOf(name))}`,
    );
    const inLine = `{ ${fields.join(', ')} }`;
    if (fields.length === 0) return '{}';
    if (inLine.length + 2 * depth < 100 && !inLine.includes('\n')) return inLine;
    const indent = '  '.repeat(depth);
    return `{\n${fields.map((field) => `${indent}  ${field},`).join('\n')}\n${indent}}`;
  }

  private recordedCode({ name, args, isCustom }: RecordedCall, depth: number): string {
    return isCustom ? this.callCode(name, args, depth) : this.importedCall(name, args, depth);
  }

  private listCode(values: readonly unknown[], depth: number, key: string): string {
    for (const [name, refs] of this.nodes) {
      if (refs.length > 1 && refs.length === values.length && refs.every((ref, i) => ref === values[i]))
        return this.names.get(name) as string;
    }
    const pointCode = ([quantile, time]: readonly number[]): string =>
      `[${quantile}, ${this.code(time, depth, 'delay')}]`;
    const itemsAt = (level: number): readonly string[] =>
      values.map((value) => (key === 'quantiles' ? pointCode(value as number[]) : this.code(value, level, key)));
    if (key !== 'accounts') return `[${itemsAt(depth).join(', ')}]`;
    const indent = '  '.repeat(depth);
    return `[\n${itemsAt(depth + 1)
      .map((item) => `${indent}  ${item},\n`)
      .join('')}${indent}]`;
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

/** Merges the instances of a component into one loop if they have identical options. */
function mergeInstances(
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
    const instances = [...nodes.values()].find((refs) => refs.length > 1 && refs.includes(ref as NodeRef)) ?? [];
    const isSame = instances.length > 1 && instances.every((instance) => texts.get(instance) === options);
    for (const one of isSame ? instances : [ref]) done.add(one);
    const name = typeof ref === 'string' ? quoted(ref) : codeOf(ref);
    lines.push(isSame ? { ref: `const node of ${codeOf(instances)}`, options } : { ref: name, options });
  }
  return lines;
}
