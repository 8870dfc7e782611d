/**
 * Detects that nodes communicate through memory, or that memory survives a crash.
 *
 * A run is repeated with separate outer memory for each boot. If the nodes then behave differently, further runs separate one variable
 * at a time, to name it. Memory that nodes only write, or that only saves them a computation, changes no behaviour.
 *
 * Only a few runs of a scenario are examined: the first, and some of those in which a role boots again.
 */
import { exceptionFor } from '../base/diagnostics/exceptions.ts';
import { truncate } from '../base/text.ts';
import { instantText } from '../base/time.ts';
import { asyncTraitsOf } from '../world/event-loop.ts';
import { actorWarning, type ActorWarning } from '../world/guards/actor-warning.ts';
import { rejectMistakes } from '../world/guards/mistakes.ts';
import type { Node } from '../world/nodes/node.ts';
import type { World } from '../world/world.ts';
import { uncounted } from './counting-runs.ts';
import type { Scenario } from './scenario.ts';
import { Probe, type Action, type ProbeOptions } from './shared-memory/probe.ts';
import { watches, type Repeat } from './shared-memory-watches.ts';

interface Watch {
  /** The scenario without the wrappers that a tool adds for one run. */
  readonly scenario: Scenario;
  isExamined: boolean;
  /** By role, the number of runs in which it has booted again. */
  readonly reboots: Map<string, number>;
  /** The roles that have changed outer memory. */
  readonly writers: Set<string>;
  /** The variables that only choose the operations of a workload. */
  readonly ofWorkload: Set<string>;
}

/** A crash may come before a role has changed its memory, or after its last use. So these later reboots of a writer count too. */
const LATER_REBOOTS = [4, 32];
const LONGEST_TEXT = 120;

/** Makes the runs of a scenario, and of its copies, look for shared memory. */
export function watchSharedMemory(scenario: Scenario): void {
  if (typeof scenario.duration !== 'function') return;
  const watch: Watch = {
    scenario,
    isExamined: false,
    reboots: new Map(),
    writers: new Set(),
    ofWorkload: new Set(),
  };
  watches.set(scenario.duration, (world, repeat) => rejectSharedMemory(watch, world, repeat));
}

/** A node with its own file has no outer memory, and an exercise has one boot. */
function mayShare(node: Node): boolean {
  const traits = asyncTraitsOf(node);
  return node.guard !== undefined && (traits === undefined || (traits.isInline && !traits.isExercise));
}

/** Counts the run, and returns whether to examine it. */
function isDue(watch: Watch, { nodes, guards }: World): boolean {
  if (!guards.hasCustomActors || guards.host?.isBesidePrograms !== false) return false;
  const own = nodes.filter(mayShare);
  let due = own.length > 0 && !watch.isExamined;
  watch.isExamined = true;
  for (const role of new Set(own.filter(({ processes }) => processes > 1).map((node) => node.role))) {
    const count = (watch.reboots.get(role) ?? 0) + 1;
    watch.reboots.set(role, count);
    due ||= count === 1 || (watch.writers.has(role) && LATER_REBOOTS.includes(count));
  }
  return due;
}

interface Probed {
  readonly probe: Probe;
  /** The statuses of the checks, or the error that has ended the run. */
  readonly outcome: string;
}

/** A check may read the outer memory, and would fail on a part of it. So only a run that shares it all has checks. */
function probed(scenario: Scenario, repeat: Repeat, options: ProbeOptions): Probed | undefined {
  let probe: Probe | undefined;
  const build: Scenario['build'] = (context) => {
    const { guards } = context.world as World;
    // A check may start further runs, such as one without faults.
    if (probe === undefined) guards.probe = probe = new Probe(context.world as World, options);
    else probe.end();
    guards.asyncObserver = {};
    return scenario.build(context);
  };
  const unchecked = options.isSeparate !== NOTHING && {
    checks: (built: unknown) => scenario.checks(built).slice(0, 0),
    recovery: false as const,
  };
  try {
    const verdicts = repeat(uncounted({ ...scenario, ...unchecked, build }))?.verdicts ?? [];
    return probe && { probe, outcome: verdicts.map(({ status }) => status).join() };
  } catch (error) {
    return probe && { probe, outcome: String(error) };
  }
}

const NOTHING = (): boolean => false;

const isSameEvent = (one?: Action, other?: Action): boolean =>
  one?.node.id === other?.node.id && one?.at === other?.at && one?.what === other?.what;
const isSame = (one?: Action, other?: Action): boolean => isSameEvent(one, other) && one?.data === other?.data;

type Difference = readonly [shared: Action | undefined, separate: Action | undefined];

/** `control` repeats `shared`. What differs between these two, such as an id from a package's counter, does not count. */
function differences(shared: Probe, separate: Probe, control = shared): Difference[] {
  const lengths = [shared.actions.length, separate.actions.length];
  const length = shared.isCutShort || separate.isCutShort ? Math.min(...lengths) : Math.max(...lengths);
  const all: Difference[] = [];
  for (let i = 0; i < length && isSameEvent(shared.actions[i], control.actions[i]); i++) {
    const one = shared.actions[i];
    const other = separate.actions[i];
    if (isSame(one, control.actions[i]) ? !isSame(one, other) : !isSameEvent(one, other)) all.push([one, other]);
  }
  return all;
}

const isDataOf = (verb: string, [one, other]: Difference): boolean =>
  isSameEvent(one, other) && one?.what.startsWith(verb) === true;

/** Finds the variables behind a difference. */
class Examination {
  private readonly watch: Watch;
  private readonly repeat: Repeat;
  private readonly shared: Probed;
  private readonly control: Probed;

  constructor(watch: Watch, repeat: Repeat) {
    this.watch = watch;
    this.repeat = repeat;
    this.shared = this.run({ isSeparate: NOTHING });
    this.control = this.run({ isSeparate: NOTHING });
  }

  private run(options: ProbeOptions): Probed {
    return probed(this.watch.scenario, this.repeat, options) as Probed;
  }

  /** Returns the mistake that separating these variables shows, if any. */
  mistakeOf(variables: readonly string[]): ActorWarning | undefined {
    const { shared, control, watch } = this;
    const { probe } = this.run({ isSeparate: (variable) => variables.includes(variable) });
    const all = differences(shared.probe, probe, control.probe);
    const [first] = all;
    if (first === undefined) return undefined;
    // Any choice of operations is a valid workload, so clients may share a counter for unique values.
    if (isDataOf('invokes', first)) return void variables.forEach((variable) => watch.ofWorkload.add(variable));
    // A handler such as `(entry) => log.push(entry)` replies with a value that its caller may not use.
    const isInReplies =
      isDataOf('replies', first) && all.every((one) => isDataOf('replies', one) || isDataOf('completes', one));
    if (isInReplies && this.run({ isSeparate: NOTHING, replies: probe.replies }).outcome === shared.outcome)
      return undefined;
    return actorWarning('shared-state', variables[0] as string, undefined, textOf(variables, first, shared.probe));
  }
}

function actionText(action: Action | undefined): string {
  if (action === undefined) return 'nothing more happens';
  const { node, what, data, at } = action;
  return `${node.id} ${what}${data && ` with ${truncate(data, LONGEST_TEXT, LONGEST_TEXT)}`} at ${instantText(at)}`;
}

function textOf(variables: readonly string[], [shared, separate]: Difference, { memory }: Probe): string {
  const boots = variables.flatMap((variable) => [...(memory.writers.get(variable) ?? [])]);
  const reader = ((shared ?? separate) as Action).node;
  const writer = boots[0]?.node ?? reader;
  const [first, second] = new Set([...boots.map(({ node }) => node.id), reader.id]);
  const problem = second === undefined ? `it survives a crash of ${first}` : `${first} and ${second} share it`;
  const remedy = asyncTraitsOf(writer)
    ? `Create it inside the node's function, or give the node its own file: asyncNodes(world, '${writer.role}', ids, { main: './${writer.role}.ts' })`
    : "Keep it in the actor's state, and create it in init";
  return [
    `the variable ${variables.join(' or ')} is outside the nodes, so ${problem}`,
    `As it is, ${actionText(shared)}`,
    `With separate memory for each boot, ${actionText(separate)}`,
    remedy,
  ].join('. ');
}

const savedFunction = ([name, variable]: readonly [string, string]): ActorWarning => {
  const text = `${variable || 'the code of a node'} has saved the host's ${name}, which no run simulates: import orrery/test before that module, pass the scenario's file to assertHolds, or give the node its own file`;
  return actorWarning(name === 'Math.random' ? 'host-random' : 'host-time', name, undefined, text);
};

/**
 * Examines a run that has no violation, if it is due.
 * @throws ConfigError if the nodes depend on shared memory, or have saved one of the host's clocks.
 */
function rejectSharedMemory(watch: Watch, world: World, repeat: Repeat): void {
  if (!isDue(watch, world)) return;
  const { exceptions } = world;
  const isSeparate = (variable: string): boolean =>
    !watch.ofWorkload.has(variable) && !exceptionFor(exceptions, { code: 'shared-state', subject: variable });
  const separate = probed(watch.scenario, repeat, { isSeparate })?.probe;
  if (separate === undefined) return;
  rejectMistakes([...separate.saved].map(savedFunction), exceptions);
  const { writers } = separate.memory;
  if (writers.size === 0) return;
  for (const boots of writers.values()) for (const { node } of boots) watch.writers.add(node.role);
  // The caller may read the memory, so it must be as a run leaves it.
  const plain = (): Probe =>
    probed(watch.scenario, repeat, { isSeparate: NOTHING, keepsChanges: true })?.probe as Probe;
  if (differences(plain(), separate).length === 0) return;
  const examination = new Examination(watch, repeat);
  const changed = [...writers.keys()];
  for (const variable of changed.filter(isSeparate))
    rejectMistakes([examination.mistakeOf([variable]) ?? []].flat(), exceptions);
  const rest = changed.filter(isSeparate);
  if (rest.length > 1) rejectMistakes([examination.mistakeOf(rest) ?? []].flat(), exceptions);
  plain();
}
