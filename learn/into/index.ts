/** Fills the numbers of a learned design into an existing one, which keeps its structure, comments, faults and checks. */
import { Scalar, type YAMLMap } from 'yaml';
import { ConfigError } from '../../sim/index.ts';
import { withType } from '../../design/language/component-types.ts';
import { LATENCY, NETWORK, RECORDED, USES } from '../../design/language/top-level.ts';
import type { Design, Problem } from '../../design/core/design.ts';
import { parseDesign } from '../../design/parse.ts';
import { cleanPasted } from '../../design/parse.ts';
import { withDesignedCaches } from './caches.ts';
import { callEdits } from './calls.ts';
import { clientEdits, clientGroups, type ClientGroup } from './clients.ts';
import { componentEdits } from './components.ts';
import { endpointName, type Context } from './context.ts';
import { Draft, pairAt, pairOf, type Edit } from './draft.ts';
import { printer } from './formatting.ts';
import { readLearned } from './learned.ts';
import { isProxy, Matching } from './matching.ts';

export interface FilledDesign {
  /** A valid design. */
  readonly text: string;
  /** What is on only one side, and what the recording contradicts. */
  readonly warnings: readonly string[];
}

/**
 * @param fileName The name of the existing design in errors.
 * @param moved Returns a path under `uses` as the result has to write it, if that is saved in another folder.
 * @throws ConfigError if a design is invalid, or if the two have no component in common.
 */
export function fillInto(
  existingText: string,
  learnedText: string,
  fileName: string,
  moved = (path: string): string => path,
): FilledDesign {
  const design = validDesign(existingText, fileName);
  const recorded = readLearned(learnedText, validDesign(learnedText, 'the learned design'));
  const components = design.components.map(withType);
  const learned = withDesignedCaches(recorded, new Matching(components, recorded));
  const context: Context = { design, learned, matching: new Matching(components, learned) };
  // Callees come first, so that an endpoint exists before a call names it.
  const pairs = [...learned.parts.values()]
    .toReversed()
    .flatMap((part) =>
      components.flatMap((one) => (context.matching.partOf(one.name) === part ? [{ one, part }] : [])),
    );
  if (pairs.length === 0) {
    const names = [...learned.parts.values()].flatMap(({ name, type }) => (type === 'clients' ? [] : [name]));
    const expected = `components with the names of the recorded services: ${names.slice(0, 20).join(', ')}`;
    throw new ConfigError(`${fileName}: components`, [...context.matching.components.keys()], expected);
  }
  const groups = clientGroups(context);
  const edits = [
    ...usesEdits(design, moved),
    ...networkEdits(context),
    ...pairs.flatMap(({ one, part }) => componentEdits(one, part, context)),
    ...pairs.flatMap(({ one, part }) => callEdits(one, part, context)),
    ...groups.flatMap((group) => clientEdits(group, context)),
    ...recordedEdits(context, groups),
  ];
  const mark = existingText.startsWith('\ufeff') ? '\ufeff' : '';
  const source = existingText.slice(mark.length).replaceAll(/\r\n?/g, '\n');
  const { text, warnings } = withValidEdits(source.endsWith('\n') ? source : `${source}\n`, edits);
  return {
    text: mark + (existingText.includes('\r\n') ? text.replaceAll('\n', '\r\n') : text),
    warnings: [...unmatchedWarnings(context, groups, fileName), ...warnings],
  };
}

function validDesign(text: string, fileName: string): Design {
  const { design, problems } = parseDesign(text, 'design');
  const [first] = problems;
  if (first === undefined) return design;
  throw new ConfigError(`${fileName}:${first.line}:${first.column}`, first.path, `a valid design (${first.message})`);
}

/** Applies the edits. If the result is invalid, it finds the edits that cause this by bisection, and leaves them out. */
function withValidEdits(source: string, edits: readonly Edit[]): FilledDesign {
  const print = printer(source);
  const accepted: Edit[] = [];
  const rejections: string[] = [];
  let result: FilledDesign = { text: source, warnings: [] };
  const attempt = (more: readonly Edit[]): void => {
    const draft = new Draft(cleanPasted(source));
    for (const edit of [...accepted, ...more]) edit.apply(draft);
    const text = print(draft.document);
    const problem: Problem | undefined = parseDesign(text, 'design').problems[0];
    if (problem === undefined) {
      accepted.push(...more);
      result = { text, warnings: [...draft.warnings] };
    } else if (more.length <= 1) {
      rejections.push(`${more[0]?.subject} could not be filled in. ${problem.path}: ${problem.message}`);
    } else {
      attempt(more.slice(0, more.length >> 1));
      attempt(more.slice(more.length >> 1));
    }
  };
  attempt(edits);
  return { text: result.text, warnings: [...result.warnings, ...rejections] };
}

/** Adds a blank line before a section that is new. */
function sectionOf(draft: Draft, key: typeof NETWORK): YAMLMap {
  const isNew = pairOf(draft.root, key) === undefined;
  const section = draft.section(key);
  if (isNew) (pairAt(draft.root, key).key as Scalar).spaceBefore = true;
  return section;
}

const usesEdits = ({ uses }: Design, moved: (path: string) => string): readonly Edit[] =>
  Object.entries(uses)
    .filter(([, path]) => moved(path) !== path)
    .map(([name, path]) => ({
      subject: `The path of "${name}"`,
      apply: (draft) => draft.set(draft.section(USES), name, moved(path)),
    }));

/** The recorded times include the network, so the default latency would count it twice. */
function networkEdits({ design, learned }: Context): readonly Edit[] {
  const latency = learned.network['latency'];
  if (latency === undefined || LATENCY.key in design.network) return [];
  const note = 'each call has its own `network delay`';
  return [
    { subject: 'The network latency', apply: (draft) => draft.set(sectionOf(draft, NETWORK), LATENCY, latency, note) },
  ];
}

/** Replaces `recorded`, because values of an earlier recording would be compared with the new numbers. */
function recordedEdits(context: Context, groups: readonly ClientGroup[]): readonly Edit[] {
  const { learned, matching } = context;
  const entries = Object.entries(learned.recorded).flatMap(([key, values]): Edit[] => {
    const [part = '', endpoint] = key.split('.');
    const [name, other] = [
      ...matching.namesOf(part),
      ...groups.flatMap((one) => (one.part.name === part ? one.name : [])),
    ];
    const component = matching.components.get(name ?? '');
    const own = component && endpointName(component, endpoint, context);
    if (name === undefined || other !== undefined || (endpoint !== undefined && own === undefined)) return [];
    const target = own === undefined ? name : `${name}.${own}`;
    const apply = (draft: Draft): void =>
      sectionOf(draft, RECORDED).set(new Scalar(target), draft.document.createNode(values, { flow: true }));
    return [{ subject: `The recorded latency of "${target}"`, apply }];
  });
  if (context.design.recorded === undefined) return entries;
  return [{ subject: '`recorded`', apply: (draft) => void (sectionOf(draft, RECORDED).items = []) }, ...entries];
}

function unmatchedWarnings(
  { learned, matching }: Context,
  groups: readonly ClientGroup[],
  fileName: string,
): readonly string[] {
  const onlyRecorded = [...learned.parts.values()].filter(
    (part) => matching.namesOf(part.name).length === 0 && !groups.some((one) => one.part === part),
  );
  const onlyDesigned = [...matching.components.values()].filter(
    (one) => !matching.partOf(one.name) && !groups.some(({ name }) => name === one.name),
  );
  return [
    ...onlyRecorded.flatMap((part) => {
      const { name, type, works } = part;
      if (type === 'clients')
        return `The recorded requests to "${works[0]?.calls[0]?.to}" are left out, because ${fileName} has no clients with a \`rate\` that call it.`;
      if (groups.some((one) => one.generator === part)) return [];
      const effect = matching.forwards(part) ? 'its own time is' : 'its time and its calls are';
      return `"${name}" (${type}) is only in the recording, so ${effect} left out. Add it to ${fileName}, or give its component that name.`;
    }),
    ...onlyDesigned.map((one) =>
      isProxy(one)
        ? `"${one.name}" has no spans. Calls to it get the numbers of the calls to the components behind it.`
        : `"${one.name}" is not in the recording, and keeps its numbers.`,
    ),
  ];
}
