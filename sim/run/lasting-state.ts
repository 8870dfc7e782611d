/**
 * Detects state of async nodes that outlives a run, such as a module's variable. It also survives a crash, and can therefore
 * hide a bug. A run is repeated at once, and the nodes must do the same in both.
 *
 * The first run of a scenario is the only one that sees such state unchanged, and a later one may be the first to change it after
 * a fault. So the runs with the numbers 1, 2, 4, 8 and so on are repeated.
 *
 * Nodes that each overwrite a global share it without any trace in the next run. The repetition therefore gives each boot its
 * own copy of the globals that the nodes have changed.
 */
import { SimulationError } from '../base/errors.ts';
import { truncate } from '../base/text.ts';
import { instantText } from '../base/time.ts';
import { stateFields } from '../trace/state-fields.ts';
import { asyncTraitsOf, EXERCISE_FILE_FORM, type AsyncObserver, type Globals } from '../world/event-loop.ts';
import type { Node } from '../world/nodes/node.ts';
import type { World } from '../world/world.ts';
import { uncounted } from './counting-runs.ts';
import type { RunResult } from './result.ts';
import type { Scenario } from './scenario.ts';

/** It is a mistake in the scenario, and no finding. */
export class LastingStateError extends SimulationError {}

const MAX_ACTIONS = 20_000;
const LONGEST_TEXT = 160;

interface Usage {
  runs: number;
  isWatched: boolean;
  hasRun: boolean;
  readonly globals: Globals;
}

/** Tools copy a scenario to wrap its `build`, so the key is a function that all copies have, unless the scenario is malformed. */
const usages = new WeakMap<object, Usage>();
const usageOf = (scenario: Scenario): Usage =>
  usages.getOrInsertComputed(typeof scenario.duration === 'function' ? scenario.duration : scenario, () => ({
    runs: 0,
    isWatched: false,
    hasRun: false,
    globals: new Map(),
  }));

/**
 * Makes the scenario's runs look for lasting state, and returns whether it has not run yet. Without it, a run is repeated only if
 * it has changed a global or passes after a reboot, so that a test's spies are usually called once.
 */
export function watchLastingState(scenario: Scenario): boolean {
  const usage = usageOf(scenario);
  if (!usage.isWatched) Object.assign(usage, { runs: 0, isWatched: true });
  return usage.runs === 0;
}

/** What the async nodes of one run have done. */
export class ActionLog implements AsyncObserver {
  readonly entries: { readonly node: Node; readonly text: string }[] = [];
  readonly changedGlobals: Globals = new Map();

  acted(node: Node, action: string, data: unknown): void {
    if (this.entries.length >= MAX_ACTIONS) return;
    const { guards, now } = node.world;
    guards.isObserving = true;
    const fields = data === undefined ? [] : stateFields('', data);
    guards.isObserving = false;
    const values = fields.map(([path, value]) => (path === '' ? value : `${path.replace(/^\./, '')} = ${value}`));
    this.entries.push({ node, text: `${action} ${values.join(', ')} at ${instantText(now)}`.replace('  ', ' ') });
  }

  /** Adds the final states. */
  end({ nodes, guards }: World): void {
    guards.isObserving = true;
    for (const node of nodes.filter(({ eventLoop }) => eventLoop !== undefined))
      for (const [path, value] of stateFields('state', node.state))
        this.entries.push({ node, text: `ends with ${path} = ${value}` });
    guards.isObserving = false;
  }
}

/** Called after `build`. Returns the log of a run that may be repeated. */
export function beginActionLog(scenario: Scenario, { guards }: World, hasFaults: boolean): ActionLog | undefined {
  if (!guards.hasAsyncNodes || guards.asyncObserver !== undefined) return undefined;
  const usage = usageOf(scenario);
  const number = usage.isWatched || hasFaults ? ++usage.runs : undefined;
  const isDue = number === undefined ? !usage.hasRun || usage.globals.size > 0 : (number & (number - 1)) === 0;
  usage.hasRun = true;
  return isDue ? (guards.asyncObserver = new ActionLog()) : undefined;
}

const passesAfterReboot = ({ nodes, guards }: World, { status, operations }: RunResult): boolean =>
  status === 'held' &&
  nodes.some(({ eventLoop, processes }) => eventLoop !== undefined && processes > 1) &&
  (operations.length > 0 || guards.host?.lastRead !== undefined);

/**
 * Repeats a finished run, if it needs that.
 * @throws LastingStateError if the nodes behave differently.
 */
export function rejectLastingState(
  scenario: Scenario,
  first: { readonly world: World; readonly log: ActionLog; readonly result: RunResult },
  repeat: (scenario: Scenario) => unknown,
): void {
  const { isWatched, globals } = usageOf(scenario);
  for (const [name, global] of first.log.changedGlobals) if (!globals.has(name)) globals.set(name, global);
  if (!isWatched && globals.size === 0 && !passesAfterReboot(first.world, first.result)) return;
  const difference = repeated(scenario, first.log, globals, repeat);
  if (difference !== undefined) throw difference;
}

/** Returns the error about the first difference. */
function repeated(
  scenario: Scenario,
  first: ActionLog,
  globals: Globals,
  repeat: (scenario: Scenario) => unknown,
): Error | undefined {
  const { size } = globals;
  const second = Object.assign(new ActionLog(), { ownGlobals: globals });
  let failure: unknown;
  let builds = 0;
  const build: Scenario['build'] = (context) => {
    const world = context.world as World;
    // A check may start further runs, such as one without faults.
    const log = builds++ === 0 ? second : {};
    world.guards.asyncObserver = log;
    if (log === second) world.cleanUps.push(() => second.end(world));
    return scenario.build(context);
  };
  try {
    repeat(uncounted({ ...scenario, build }));
  } catch (error) {
    failure = error;
  }
  const difference = differenceOf(first.entries, second.entries, failure, globals);
  // If the run has removed a global, the repetition has lacked one that a module sets only once.
  return difference !== undefined && globals.size < size ? repeated(scenario, first, globals, repeat) : difference;
}

function differenceOf(
  first: ActionLog['entries'],
  second: ActionLog['entries'],
  failure: unknown,
  globals: Globals,
): Error | undefined {
  let i = 0;
  while (i < first.length && first[i]?.text === second[i]?.text && first[i]?.node.id === second[i]?.node.id) i++;
  const node = (first[i] ?? second[i])?.node;
  if (node === undefined) return undefined;
  const traits = asyncTraitsOf(node);
  const [one, other] = [first[i], second[i]].map((entry) =>
    entry === undefined
      ? 'nothing more happens'
      : `${traits?.isExercise ? '' : `${entry.node.id} `}${truncate(entry.text, LONGEST_TEXT, LONGEST_TEXT)}`,
  );
  if (traits?.isExercise && traits.isInline) {
    const text = `state outlives a run, such as a variable of a module or a package. In one run, ${one}. In the next with the same seed, ${other}`;
    return new LastingStateError('determinism', `${text}. ${EXERCISE_FILE_FORM}`);
  }
  const remedy = traits?.isInline
    ? `Move the node's code to its own file, which is evaluated for each node at each boot: asyncNodes(world, '${node.role}', ids, { main: './${node.role}.ts' })`
    : "Look for an undeclared variable, a change of a built-in object or of one of Node's modules, or a variable of the scenario's file";
  const names = [...globals.keys()].join(', ');
  const change = names === '' ? '' : ', in which each boot has its own globals';
  const sentences = [
    names === ''
      ? "either state outlives a run, such as a module's variable, and would also survive a crash, or a module has saved a function such as Date.now before orrery/test was imported"
      : `state outlives a run, such as ${names}, so it would also survive a crash`,
    `In one run, ${one}`,
    `In the next with the same seed${change}, ${other}${failure instanceof Error ? ` (${failure.message})` : ''}`,
    remedy,
  ];
  return new LastingStateError('determinism', sentences.join('. '));
}
