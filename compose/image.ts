/** Reads how a container starts from its Dockerfile and its attributes, and maps its paths to the project's files. */
import { posix } from 'node:path';
import picomatch from 'picomatch/posix.js';
import { at, listAt, textAt, textOf } from '../design/import/base/data.ts';
import { joinPath, type Files } from '../design/import/base/sources.ts';
import { keyed } from '../design/import/compose/merge.ts';
import { buildContext } from '../design/import/compose/project-files.ts';
import { wordsOf } from '../programs/node/project/shell.ts';
import type { Container, Env } from './model.ts';

interface Copy {
  /** The stage that has the source. Without one, it is in the build context. */
  readonly from: Stage | undefined;
  readonly source: string;
  readonly target: string;
  /** Whether the target is written as a folder. */
  readonly isIntoFolder?: boolean;
}

interface Stage {
  readonly base: string;
  readonly workdir: string;
  readonly env: Env;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly exposed: readonly string[];
  readonly copies: readonly Copy[];
  /** The stage as it is at each RUN instruction, with that instruction as its command. */
  readonly runs: readonly Stage[];
}

export interface Image extends Pick<Stage, 'base' | 'workdir' | 'env' | 'exposed' | 'runs'> {
  /** The entry point followed by the command. */
  readonly words: readonly string[];
  /** Returns the paths in the project from which a path in the container can come, the most likely first. */
  sourcesOf(path: string): readonly string[];
  /** The files and folders that are copied or mounted into it. */
  readonly copies: readonly Copy[];
}

const EMPTY: Stage = {
  base: '',
  workdir: '/',
  env: {},
  entrypoint: [],
  command: [],
  exposed: [],
  copies: [],
  runs: [],
};

export function imageOf({ service, env }: Container, files: Files): Image {
  const isBuilt = at(service, 'build') !== undefined;
  const stage = isBuilt ? stageOf(service, files) : baseStage(textAt(service, 'image'));
  const given = (key: string): readonly string[] | undefined => {
    const value = at(service, key);
    return Array.isArray(value) ? value.map(textOf) : value === undefined ? undefined : wordsOf(textOf(value));
  };
  const entrypoint = given('entrypoint');
  const command = given('command') ?? (entrypoint === undefined ? stage.command : []);
  const mounts = listAt(service, 'volumes')
    .filter((one) => at(one, 'source') !== undefined)
    .map((one) => ({
      from: undefined,
      source: textAt(one, 'source'),
      target: posix.resolve('/', textAt(one, 'target')),
    }))
    .sort((a, b) => a.target.length - b.target.length);
  return imageOfStage({
    ...stage,
    workdir: posix.resolve(stage.workdir, textAt(service, 'working_dir')),
    env: { ...stage.env, ...env },
    entrypoint: entrypoint ?? stage.entrypoint,
    command,
    copies: [...stage.copies, ...mounts],
  });
}

export const imageOfStage = (stage: Stage): Image => ({
  ...stage,
  words: [...stage.entrypoint, ...stage.command],
  sourcesOf: (path) => [...new Set(sourcesOf(stage, path, new Map()))],
});

/** `RUN --mount` shows the build context only to one command. */
function runOf(stage: Stage, text: string, args: Env, context: string): Stage {
  const [, flags = '', script = ''] = /^((?:--\S+\s+)*)(.*)/.exec(text) ?? [];
  const bound = (flags.match(/--mount=(?!\S*(?:type=(?!bind)|from=))\S+/g) ?? []).map((flag) => ({
    from: undefined,
    source: joinPath(context, `./${/\b(?:source|src)=([^,]+)/.exec(flag)?.[1] ?? ''}`),
    target: posix.resolve(stage.workdir, /\b(?:target|dst)=([^,]+)/.exec(flag)?.[1] ?? ''),
  }));
  const command = jsonIn(script) ?? ['sh', '-c', script];
  return { ...stage, env: { ...args, ...stage.env }, entrypoint: [], command, copies: [...stage.copies, ...bound] };
}

const baseStage = (base: string): Stage =>
  /(?:^|\/)golang(?:[:@]|$)/.test(base)
    ? { ...EMPTY, base, workdir: '/go', env: { GOPATH: '/go' } }
    : { ...EMPTY, base, entrypoint: /\/air(?:[:@]|$)/.test(base) ? ['air'] : [] };

/** `seen` keeps the search from visiting a stage twice for one path. */
function sourcesOf(stage: Stage, path: string, seen: Map<Stage, Set<string>>): readonly string[] {
  const paths = seen.get(stage) ?? new Set();
  if (paths.has(path) || paths.size > 1_000) return [];
  seen.set(stage, paths.add(path));
  return stage.copies.toReversed().flatMap(({ from, source, target }) => {
    const inside = posix.relative(target, path);
    if (inside.startsWith('..')) return [];
    const name = posix.basename(source);
    const isFileInTarget = inside !== '' && name !== '' && !inside.includes('/') && picomatch(name)(inside);
    const found = [
      ...(isFileInTarget ? [posix.join(posix.dirname(source), inside)] : []),
      ...(source.includes('*') ? [] : [posix.join(source, inside)]),
    ];
    return from === undefined ? found : found.flatMap((one) => sourcesOf(from, one, seen));
  });
}

function stageOf(service: unknown, files: Files): Stage {
  const context = buildContext(service);
  const path = joinPath(context, textAt(service, 'build.dockerfile') || 'Dockerfile');
  const text = textAt(service, 'build.dockerfile_inline') || (files.read(path) ?? '');
  const lines = text
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(/^[ \t]*#.*\n/gm, '')
    .replaceAll(
      /^(RUN .*?)<<-?["']?(\w+)["']?.*\n([^]*?)\n\s*\2$/gm,
      (_, start: string, _end, script: string) => start + script.replaceAll(/(?<!\\)\n/g, '; '),
    )
    .replaceAll(/<<-?["']?(\w+)["']?.*\n[^]*?\n\s*\1$/gm, '')
    .replaceAll(/\\[ \t]*\n/g, ' ')
    .split('\n');
  const given = keyed(at(service, 'build.args'));
  const args: Record<string, string> = {};
  const stages = new Map<string, Stage>();
  let [stage, names, count] = [EMPTY, [] as string[], 0];
  for (const line of lines) {
    const [, word = '', rest = ''] = /^(\w+)\s+(.*)/.exec(line.trim()) ?? [];
    const instruction = word.toUpperCase();
    const words = jsonIn(rest.replace(/^(?:--\S+\s+)+/, '')) ?? wordsOf(rest, { ...args, ...stage.env });
    const plain = words.filter((one) => !one.startsWith('--'));
    const from = /^(?:--\S+\s+)*?--from=(\S+)/.exec(rest)?.[1]?.toLowerCase();
    if (instruction === 'FROM') {
      const [base = '', , alias = ''] = plain;
      [stage, names] = [stages.get(base.toLowerCase()) ?? baseStage(base), [alias.toLowerCase(), `${count++}`]];
    } else if (instruction === 'ARG') {
      for (const [name, value] of Object.entries(keyed(words))) args[name] = textOf(given[name] ?? value ?? args[name]);
    } else if (instruction === 'COPY' || instruction === 'ADD') {
      const source = from === undefined ? undefined : (stages.get(from) ?? EMPTY);
      const target = posix.resolve(stage.workdir, plain.at(-1) ?? '');
      const root = source === undefined ? context : '/';
      const isIntoFolder = /[./]$/.test(plain.at(-1) ?? '');
      const added = plain
        .slice(0, -1)
        .map((one) => ({ from: source, source: joinPath(root, `./${one}`), target, isIntoFolder }));
      stage = { ...stage, copies: [...stage.copies, ...added] };
    } else if (instruction === 'RUN') stage = { ...stage, runs: [...stage.runs, runOf(stage, rest, args, context)] };
    else stage = { ...stage, ...changeBy(instruction, rest, words, stage) };
    for (const name of names) stages.set(name, stage);
  }
  return stages.get(textAt(service, 'build.target').toLowerCase() || (names[1] ?? '')) ?? stage;
}

function changeBy(instruction: string, text: string, words: readonly string[], stage: Stage): Partial<Stage> {
  const [first = '', ...others] = words;
  switch (instruction) {
    case 'WORKDIR':
      return { workdir: posix.resolve(stage.workdir, first) };
    case 'EXPOSE':
      return { exposed: [...stage.exposed, ...words] };
    case 'CMD':
      return { command: jsonIn(text) ?? ['sh', '-c', text] };
    case 'ENTRYPOINT':
      return { entrypoint: jsonIn(text) ?? ['sh', '-c', text] };
    case 'ENV': {
      const added = first.includes('=') ? Object.entries(keyed(words)) : [[first, others.join(' ')] as const];
      return { env: { ...stage.env, ...Object.fromEntries(added.map(([name, value]) => [name, textOf(value)])) } };
    }
    default:
      return {};
  }
}

function jsonIn(text: string): readonly string[] | undefined {
  try {
    return text.startsWith('[') ? (JSON.parse(text) as unknown[]).map(textOf) : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the project's files that are in a folder of the container, in the order of their names there. */
export function filesIn(image: Image, folder: string, files: Files): readonly string[] {
  const names = image.copies.flatMap(({ source, target }) => {
    if (target !== folder) return posix.dirname(target) === folder ? [posix.basename(target)] : [];
    const inside = files.entries(source.includes('*') ? posix.dirname(source) : source);
    return [posix.basename(source), ...inside.map(({ name }) => name)];
  });
  return [...new Set(names)]
    .sort()
    .flatMap((name) => image.sourcesOf(`${folder}/${name}`).find((path) => files.read(path) !== undefined) ?? []);
}
