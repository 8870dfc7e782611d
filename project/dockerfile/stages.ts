/** Evaluates the stages of a Dockerfile: how the container starts, and where its files come from. It runs nothing. */
import type { Fields } from '../base/data.ts';
import { joinPath } from '../base/sources.ts';
import { expand, InstructionError, type Scope } from './expansion.ts';
import { cutWord, execForm, instructionOf, parseDockerfile, splitWords, type Instruction } from './instructions.ts';

type Env = Readonly<Record<string, string>>;

export interface Copy {
  /** The stage that has the source. Without one, it is in the project. */
  readonly from: Stage | undefined;
  readonly source: string;
  readonly target: string;
  /** Whether the target is written as a folder. */
  readonly isIntoFolder?: boolean;
  /** Whether the instruction has `--chmod`. */
  readonly setsMode?: boolean;
}

export interface Stage {
  /** The image on which the first of its ancestors is built. */
  readonly base: string;
  readonly workdir: string;
  readonly env: Env;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly exposed: readonly string[];
  readonly user?: string;
  readonly volumes?: readonly string[];
  readonly stopSignal?: string | undefined;
  /** In the form of Compose's `healthcheck`. */
  readonly healthcheck?: Fields | undefined;
  readonly copies: readonly Copy[];
  /** The stage as it is at each RUN instruction, with that instruction as its command. */
  readonly runs: readonly Stage[];
  /** The instructions that could not be evaluated, each with its file and line. */
  readonly problems: readonly string[];
}

export interface Build {
  /** The name of the Dockerfile in messages. */
  readonly file: string;
  readonly text: string;
  readonly context: string;
  readonly args: Env;
  /** The name of a stage, or an empty string for the last. */
  readonly target: string;
}

/** A stage while it is built. A child stage inherits all of it but `hasOwnCommand`. */
interface State {
  readonly stage: Stage;
  /** The values of ARG and ENV, of which the later counts within a stage. An ARG can lack a value. */
  readonly variables: ReadonlyMap<string, string | undefined>;
  readonly shell: readonly string[];
  readonly triggers: readonly Instruction[];
  readonly hasOwnCommand: boolean;
}

const MAX_INSTRUCTIONS = 2_000;
const PLATFORM: Env = Object.fromEntries(
  ['BUILD', 'TARGET'].flatMap((prefix) =>
    Object.entries({ PLATFORM: 'linux/amd64', OS: 'linux', ARCH: 'amd64', VARIANT: '' }).map(([name, value]) => [
      prefix + name,
      value,
    ]),
  ),
);
/** These change nothing that a program can observe in the simulation. */
const WITHOUT_EFFECT: ReadonlySet<string> = new Set(['LABEL', 'MAINTAINER']);

/** Returns what is known about a published image. */
export function publishedStage(base: string): Stage {
  const empty = { base, env: {}, entrypoint: [], command: [], exposed: [], copies: [], runs: [], problems: [] };
  const name = base.split('@')[0]?.split('/').at(-1)?.split(':')[0];
  if (name === 'golang') return { ...empty, workdir: '/go', env: { GOPATH: '/go' } };
  return { ...empty, workdir: '/', entrypoint: name === 'air' ? ['air'] : [] };
}

/** Resolves a path of a container. */
function resolveIn(folder: string, path: string): string {
  const parts: string[] = [];
  for (const part of (path.startsWith('/') ? path : `${folder}/${path}`).split('/'))
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  return `/${parts.join('/')}`;
}

/** Returns the target stage. If Docker could not build it, its `problems` say why. */
export function stageOf(build: Build): Stage {
  const { file, text, target } = build;
  const { escape, instructions } = parseDockerfile(text);
  const failed = (problem: string): Stage => ({ ...publishedStage(''), problems: [`${file} ${problem}.`] });
  if (instructions.length > MAX_INSTRUCTIONS) return failed('has more than 2,000 instructions');
  const builder = new Builder(build, escape);
  for (const instruction of instructions) builder.add(instruction);
  const state = target === '' ? builder.states.at(-1) : builder.named(target);
  if (state !== undefined) return { ...state.stage, problems: [...builder.problems, ...state.stage.problems] };
  const names = [...builder.indices.keys()].join(', ') || 'none';
  return failed(target === '' ? 'has no FROM instruction' : `has no stage ${target}; its named stages are: ${names}`);
}

const flagOf = ({ flags }: Instruction, wanted: string): string | undefined =>
  flags.findLast(([name]) => name === wanted)?.[1];

function splitAssignment(word: string): readonly [name: string, value: string | undefined] {
  const at = word.indexOf('=');
  return at < 0 ? [word, undefined] : [word.slice(0, at), word.slice(at + 1)];
}

class Builder {
  readonly states: State[] = [];
  readonly indices = new Map<string, number>();
  /** The problems before the first stage. */
  readonly problems: string[] = [];
  private readonly build: Build;
  private readonly escape: string;
  private readonly args: ReadonlyMap<string, string>;
  private readonly globals: Map<string, string | undefined>;
  /** The problems of the current instruction. */
  private found: string[] = [];
  private count = 0;

  constructor(build: Build, escape: string) {
    this.build = build;
    this.escape = escape;
    this.args = new Map(Object.entries(build.args));
    this.globals = new Map(Object.entries(PLATFORM).map(([name, value]) => [name, this.args.get(name) ?? value]));
  }

  named(name: string): State | undefined {
    return this.states[this.indices.get(name.toLowerCase()) ?? -1];
  }

  add(instruction: Instruction): void {
    const { name, line } = instruction;
    const state = this.states.at(-1);
    this.found = [];
    let triggers: readonly Instruction[] = [];
    try {
      if (++this.count > 2 * MAX_INSTRUCTIONS) return;
      if (name === 'FROM') triggers = this.begin(instruction);
      else if (state !== undefined)
        this.states[this.states.length - 1] = { ...state, ...this.changeBy(instruction, state) };
      else if (name === 'ARG') this.declareArguments(instruction, this.globals);
      else throw new InstructionError('it comes before the first FROM');
    } catch (error) {
      if (!(error instanceof InstructionError)) throw error;
      this.found.push(`is left out, because ${error.message}`);
    }
    this.report(this.found.map((problem) => `${this.build.file}:${line}: ${name} ${problem}.`));
    for (const trigger of triggers) this.add(trigger);
  }

  private report(problems: readonly string[]): void {
    const state = this.states.pop();
    if (state === undefined) this.problems.push(...problems);
    else this.states.push({ ...state, stage: { ...state.stage, problems: [...state.stage.problems, ...problems] } });
  }

  private scopeOf(variables: State['variables']): Scope {
    return {
      escape: this.escape,
      valueOf: (name) => variables.get(name),
      onUnset: (name) => {
        // The simulation has its own PATH.
        if (!variables.has(name) && name !== 'PATH')
          this.found.push(`uses $${name}, which is empty here, although the base image may set it`);
      },
    };
  }

  /** Starts a stage, and returns the ONBUILD instructions of its parent. */
  private begin({ text }: Instruction): readonly Instruction[] {
    const [written = '', , alias] = text.split(/\s+/);
    const fresh = (base: string): State => {
      const stage = publishedStage(base);
      const variables = new Map(Object.entries(stage.env));
      return { stage, variables, shell: ['sh', '-c'], triggers: [], hasOwnCommand: false };
    };
    // The stage exists even if its base is invalid.
    const index = this.states.push(fresh('')) - 1;
    try {
      const base = expand(written, { ...this.scopeOf(this.globals), onUnset() {} });
      if (base === '') throw new InstructionError(`the name of its image, ${written}, is empty`);
      const parent = this.named(base) ?? fresh(base);
      const variables = new Map([...parent.variables, ...Object.entries(parent.stage.env)]);
      this.states[index] = { ...parent, variables, triggers: [], hasOwnCommand: false };
      return parent.triggers;
    } finally {
      if (alias !== undefined) this.indices.set(alias.toLowerCase(), index);
    }
  }

  private declareArguments({ text }: Instruction, variables: Map<string, string | undefined>): void {
    for (const [name, fallback] of splitWords(text, this.escape).map(splitAssignment)) {
      const own = fallback === undefined ? this.globals.get(name) : expand(fallback, this.scopeOf(variables));
      variables.set(name, this.args.get(name) ?? own ?? variables.get(name));
    }
  }

  private changeBy(instruction: Instruction, state: State): Partial<State> {
    const { name, text, line } = instruction;
    const { stage, shell } = state;
    const scope = this.scopeOf(state.variables);
    const changed = (change: Partial<Stage>): Partial<State> => ({ stage: { ...stage, ...change } });
    const command = execForm(text) ?? [...shell, text];
    switch (name) {
      case 'ARG': {
        const variables = new Map(state.variables);
        this.declareArguments(instruction, variables);
        return { variables };
      }
      case 'ENV': {
        const added = assignmentsOf(text, scope);
        const env = { ...stage.env, ...Object.fromEntries(added) };
        return { ...changed({ env }), variables: new Map([...state.variables, ...added]) };
      }
      case 'WORKDIR':
        return changed({ workdir: resolveIn(stage.workdir, expand(text, scope)) });
      case 'EXPOSE':
        return changed({
          exposed: [...stage.exposed, ...(expand(text, { ...scope, onUnset() {} }).match(/\S+/g) ?? [])],
        });
      case 'USER':
        return changed({ user: expand(text, { ...scope, onUnset() {} }) || text });
      case 'VOLUME': {
        const paths = (execForm(text) ?? text.split(/\s+/)).map((word) => resolveIn('/', expand(word, scope)));
        return changed({ volumes: [...(stage.volumes ?? []), ...paths] });
      }
      case 'STOPSIGNAL':
        return changed({ stopSignal: expand(text, scope) });
      case 'HEALTHCHECK':
        return changed({ healthcheck: healthcheckOf(instruction) });
      case 'CMD':
        return { ...changed({ command }), hasOwnCommand: true };
      case 'ENTRYPOINT':
        return changed({ entrypoint: command, command: state.hasOwnCommand ? stage.command : [] });
      case 'SHELL':
        if (execForm(text) === undefined) throw new InstructionError('it is not a JSON list of strings');
        return { shell: command };
      case 'ONBUILD':
        return { triggers: [...state.triggers, instructionOf(text, line, this.escape)] };
      case 'COPY':
      case 'ADD':
        return changed({ copies: [...stage.copies, ...this.copiesOf(instruction, stage, scope)] });
      case 'RUN':
        return changed({ runs: [...stage.runs, this.runOf(instruction, state, scope)] });
      default:
        if (!WITHOUT_EFFECT.has(name)) throw new InstructionError('it is no instruction of a Dockerfile');
        return {};
    }
  }

  /** Returns where a path of a stage, of an image or, without `from`, of the build context comes from. */
  private originOf(from: string | undefined, path: string): Pick<Copy, 'from' | 'source'> {
    const inside = resolveIn('/', path);
    if (from === undefined) return { from, source: joinPath(this.build.context, `.${inside}`) };
    const state = this.named(from) ?? (/^\d+$/.test(from) ? this.states[Number(from)] : undefined);
    return { from: state?.stage ?? publishedStage(from), source: inside };
  }

  private copiesOf(instruction: Instruction, { workdir }: Stage, scope: Scope): readonly Copy[] {
    const { text, heredocs } = instruction;
    const words = (execForm(text) ?? text.split(/\s+/)).filter((word) => heredocs.every((one) => one.marker !== word));
    const paths = words.map((word) => expand(word, scope));
    const written = paths.pop();
    if (written === undefined || paths.length + heredocs.length === 0)
      throw new InstructionError('it needs a source and a destination');
    const target = resolveIn(workdir, written);
    if (heredocs.length > 0) this.found.push(`writes ${target} from a here-document, so the program lacks that file`);
    const mode = flagOf(instruction, 'chmod') === undefined ? {} : { setsMode: true };
    const keepsParents = (flagOf(instruction, 'parents') ?? 'false') !== 'false';
    return paths.flatMap((path): Copy | [] => {
      if (/^(?:\w+:\/\/|git@)/.test(path)) {
        this.found.push(`downloads ${target}, so the program lacks that file`);
        return [];
      }
      const origin = { ...this.originOf(flagOf(instruction, 'from'), path), ...mode };
      if (keepsParents) return { ...origin, target: resolveIn(target, `./${path.split('/./').at(-1)}`) };
      return { ...origin, target, isIntoFolder: written.endsWith('/') || written.endsWith('.') };
    });
  }

  /** A RUN instruction also sees the build arguments, and the folders that it mounts. */
  private runOf({ flags, text, heredocs }: Instruction, { stage, variables, shell }: State, scope: Scope): Stage {
    const mounts = flags.flatMap(([name, value]): Copy | [] => {
      const options = new Map(
        expand(value, { ...scope, onUnset() {} })
          .split(',')
          .map(splitAssignment),
      );
      if (name !== 'mount' || (options.get('type') ?? 'bind') !== 'bind') return [];
      const target = options.get('target') ?? options.get('dst') ?? options.get('destination') ?? '';
      const origin = this.originOf(options.get('from'), options.get('source') ?? options.get('src') ?? '');
      return { ...origin, target: resolveIn(stage.workdir, target) };
    });
    const [first] = heredocs;
    const script =
      first?.marker === text ? first.body : text + heredocs.map(({ body, end }) => `\n${body}${end}`).join('');
    return {
      ...stage,
      env: Object.fromEntries([...variables].flatMap(([name, value]) => (value === undefined ? [] : [[name, value]]))),
      entrypoint: [],
      command: execForm(text) ?? [...shell, script],
      copies: [...stage.copies, ...mounts],
    };
  }
}

/** Every value of one ENV instruction sees the variables from before it. */
function assignmentsOf(text: string, scope: Scope): readonly (readonly [string, string])[] {
  const words = splitWords(text, scope.escape);
  const pairs = words[0]?.includes('=') === true ? words.map(splitAssignment) : [cutWord(text)];
  return pairs.map(([name, value]) => {
    if (value === undefined || name === '' || text === name)
      throw new InstructionError(`"${name}" is not of the form name=value`);
    return [expand(name, scope), expand(value, scope)];
  });
}

function healthcheckOf({ flags, text }: Instruction): Fields {
  const [kind, command] = cutWord(text);
  if (kind.toUpperCase() === 'NONE') return { disable: true };
  if (kind.toUpperCase() !== 'CMD') throw new InstructionError('it has neither CMD nor NONE');
  const words = execForm(command);
  const options = flags.map(([name, value]) => [name.replaceAll('-', '_'), value.replaceAll(/["']/g, '')]);
  return { ...Object.fromEntries(options), test: words === undefined ? ['CMD-SHELL', command] : ['CMD', ...words] };
}
