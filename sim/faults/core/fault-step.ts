/** Parses and prints the step at which a fault starts (`after`) or ends (`until`). */
import { ConfigError } from '../../base/errors.ts';
import { rejectUnknownFields } from '../../base/known-fields.ts';
import { durationText, parseDuration, parsePeriod, type Micros } from '../../base/time.ts';
import type { StepVerb } from '../../world/recording/steps.ts';
import type { FaultStep, StepActions } from '../kinds/step.ts';

/** The words for each verb: in the past tense, and before the name of the peer if the verb has one. */
const WORDS: Readonly<Record<StepVerb, readonly [past: string, toPeer?: string]>> = {
  receives: ['received', 'from'],
  sends: ['sent', 'to'],
  replies: ['replied to', 'from'],
  rejects: ['rejected', 'from'],
  resumes: ['got the response to', 'from'],
  fires: ['fired the timer'],
  writes: ['wrote'],
  syncs: ['synced'],
  boots: ['booted as'],
  becomes: ['became'],
  marks: ['marked'],
  reaches: ['reached'],
};

/** The verbs with which `after` and `until` name a step. */
export const STEP_VERBS = Object.keys(WORDS) as readonly (keyof StepActions)[];
const FIELDS = ['node', 'role', ...STEP_VERBS, 'peer', 'nth', 'since', 'delay', 'deadline'];

/** The targets that stand for the node and the peer of a fault's `after` step. */
export const NODE = '$node';
export const PEER = '$peer';

export const verbOf = (step: FaultStep): StepVerb => STEP_VERBS.find((verb) => step[verb] !== undefined) as StepVerb;

export const hasPeer = (verb: StepVerb): boolean => WORDS[verb][1] !== undefined;

/** Describes an action in the past tense: `sent “vote” to n3`. */
export function actionText(verb: StepVerb, name: string, peer?: string): string {
  const [past, toPeer] = WORDS[verb];
  return `${past} “${name}”${peer === undefined ? '' : ` ${toPeer} ${peer}`}`;
}

/** Returns the fault that `since` names, unless it is a time. */
export function sinceFault(since: unknown): { readonly id: string; readonly isEnd: boolean } | undefined {
  const found = typeof since === 'string' ? /^([\w.:-]{1,64}) (starts|ends)$/.exec(since) : null;
  return found === null ? undefined : { id: found[1] as string, isEnd: found[2] === 'ends' };
}

function nameFrom(value: unknown, field: string, expected: string): string {
  if (typeof value !== 'string' || value === '') throw new ConfigError(field, value, expected);
  return value;
}

function nodesFrom(value: unknown, field: string): string | readonly string[] {
  const expected = 'the name of a node, or a list of names';
  if (!Array.isArray(value) || value.length === 0) return nameFrom(value, field, expected);
  return Array.from(value, (name, i) => nameFrom(name, `${field}[${i}]`, 'the name of a node'));
}

function sinceFrom(value: unknown, field: string): Micros | string {
  if (sinceFault(value) !== undefined) return value as string;
  try {
    return parseDuration(value, field);
  } catch {
    throw new ConfigError(field, value, 'a time such as "2s", or the id of a fault as in "F1 starts" or "F1 ends"');
  }
}

/** @throws ConfigError if the step is invalid. `field` is its name in error messages. */
export function parseStep(value: unknown, field: string): FaultStep {
  const example = '{ node: "n1", sends: "vote" }';
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new ConfigError(field, value, `a step such as ${example}; for a time, use \`at\` and \`for\``);
  rejectUnknownFields(value, FIELDS, field);
  const given = value as Readonly<Record<string, unknown>>;
  const [verb, second] = STEP_VERBS.filter((one) => given[one] !== undefined);
  if (verb === undefined || second !== undefined)
    throw new ConfigError(field, value, `exactly one of the fields ${STEP_VERBS.join(', ')}, as in ${example}`);
  const { node, role, peer, nth, since, delay, deadline } = given;
  if (node !== undefined && role !== undefined)
    throw new ConfigError(`${field}.role`, role, 'either `node` or `role`, not both');
  if (peer !== undefined && !hasPeer(verb))
    throw new ConfigError(
      `${field}.peer`,
      peer,
      `no peer, because only ${STEP_VERBS.filter(hasPeer).join(', ')} have one`,
    );
  if (nth !== undefined && !(Number.isSafeInteger(nth) && (nth as number) >= 1))
    throw new ConfigError(`${field}.nth`, nth, 'an integer of at least 1');
  return {
    ...(node !== undefined && { node: nodesFrom(node, `${field}.node`) }),
    ...(role !== undefined && { role: nameFrom(role, `${field}.role`, 'the name of a role') }),
    [verb]: nameFrom(given[verb], `${field}.${verb}`, 'a name, or "*" for any'),
    ...(peer !== undefined && { peer: nodesFrom(peer, `${field}.peer`) }),
    ...(nth !== undefined && { nth: nth as number }),
    ...(since !== undefined && { since: sinceFrom(since, `${field}.since`) }),
    ...(delay !== undefined && { delay: parsePeriod(delay, `${field}.delay`) }),
    ...(deadline !== undefined && { deadline: parsePeriod(deadline, `${field}.deadline`) }),
  };
}

/** Converts a step to JSON, with its durations as strings. */
export const stepJson = (step: FaultStep): Record<string, unknown> => ({
  ...step,
  ...(typeof step.since === 'number' && { since: durationText(step.since) }),
  ...(step.delay !== undefined && { delay: durationText(step.delay) }),
  ...(step.deadline !== undefined && { deadline: durationText(step.deadline) }),
});
