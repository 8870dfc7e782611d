/** Every field matters: it changes a measurement, is rejected, or gets a warning that is true. */
import { designToTypeScript, machinesOf, type Problem } from '../../../design/index.ts';
import seedrandom from 'seedrandom';
import { differences, measure, parsed, valueAt, withValue, yamlOf, type Draft, type Path } from './drafts.ts';
import { CALL_POSITIONS, COMPONENT_POSITIONS, valuesOf, type Position } from './positions.ts';

export interface Finding {
  readonly outcome: 'effective' | 'warned' | 'rejected' | 'failed';
  readonly detail: string;
}

const failed = (what: string, design: Draft): Finding => ({ outcome: 'failed', detail: `${what}\n${yamlOf(design)}` });

/** Returns the message about the entry at `path`, or about an entry that contains it. A fault is reported at its target. */
const about = (found: readonly Problem[], path: Path) =>
  found.find(
    (one) =>
      `${path.join('.')}.`.startsWith(`${one.path}.`) || (path[0] === 'faults' && one.path.startsWith('faults.0.')),
  );

/** Returns the measurements that contradict a warning. The number of cores also sets the default cost of a machine. */
const contradictions = ({ message }: Problem, changed: readonly string[]) =>
  message.startsWith('has no effect')
    ? changed.filter((name) => name !== 'machines' || !message.startsWith('has no effect on the run'))
    : [];

const pathsOf = (found: readonly Problem[]) => found.map(({ path }) => path).join();

function guarded(name: string, design: Draft, examine: () => Finding): Finding {
  try {
    return examine();
  } catch (error) {
    return failed(`${name}: ${String(error)}`, design);
  }
}

/** Runs the witness of a position with both of its values. */
export function examinePosition(position: Position): Finding {
  const { owner, field, path, witness, observed, warnedAt = path } = position;
  const name = `${owner}: ${field}`;
  const hostWith = (given: readonly string[]) =>
    valuesOf(position).map((value) => withValue(position.host(given), path, value)) as [Draft, Draft];
  // Some callers and callees cannot have what the witness adds, such as replicas or a second call.
  const full = hostWith(witness!.slice(1));
  const isCall = path.includes('calls');
  const [first, second] = isCall && parsed(full[1]).problems.length > 0 ? hostWith([]) : full;
  const { problems, warnings } = parsed(second);
  const rejection = isCall ? about(problems, path) : undefined;
  if (rejection !== undefined) return { outcome: 'rejected', detail: `${name}: ${rejection.message}` };
  return guarded(name, second, () => {
    const changed = differences(measure(first, observed), measure(second, observed));
    const warning = about(warnings, warnedAt);
    if (warning === undefined)
      return changed.length > 0
        ? { outcome: 'effective', detail: `${name}: ${changed.join()}` }
        : failed(`${name} does nothing`, second);
    return contradictions(warning, changed).length === 0
      ? { outcome: 'warned', detail: name }
      : failed(`${name} has a warning, but changes ${changed.join()}`, second);
  });
}

/** Generates a valid design that sets several fields of one component or call, with or without the fields that they need. */
function combination(seed: string) {
  const random = seedrandom(seed);
  const pick = <T>(all: readonly T[]): T => all[Math.floor(random() * all.length)]!;
  for (;;) {
    const all = pick([COMPONENT_POSITIONS, CALL_POSITIONS]);
    const { owner } = pick(all);
    const siblings = all.filter((one) => one.owner === owner);
    const chosen = [...new Set(Array.from({ length: 5 }, () => pick(siblings)))];
    let design: Draft = {
      ...chosen[0]!.host(chosen.flatMap(({ witness }) => (random() < 0.5 ? witness!.slice(1) : []))),
      seed,
    };
    if (parsed(design).problems.length > 0) continue;
    const attempt = (path: Path, value: unknown) => {
      const next = withValue(design, path, value);
      if (parsed(next).problems.length === 0) design = next;
    };
    // Fields of the caller and the callee, checks and a second call can all interact with the chosen fields.
    for (const name of all === CALL_POSITIONS ? ['it', 'to'] : []) {
      const one = pick(
        COMPONENT_POSITIONS.filter((other) => other.owner === valueAt(design, ['components', name, 'type'])),
      );
      attempt(one.path.with(1, name), valuesOf(one)[1]);
    }
    if (owner.startsWith('endpoint') && random() < 0.5) {
      attempt(['components', 'it', 'endpoints', 'away'], { calls: 'to' });
      attempt(['components', 'guests'], { type: 'clients', rate: '20/s', endpoint: 'away', calls: 'it' });
    }
    attempt(['checks'], pick([{ reads: 'never stale' }, { writes: 'never lost' }, { messages: 'never lost' }]));
    for (const one of chosen) attempt(one.path, valuesOf(one)[1]);
    return { design, chosen: chosen.filter((one) => valueAt(design, one.path) === valuesOf(one)[1]) };
  }
}

/** The options of all models, and the machines. Undefined if the design is invalid. */
function modelsOf(draft: Draft): string | undefined {
  const { design, problems } = parsed(draft);
  return problems.length > 0 ? undefined : designToTypeScript(design) + JSON.stringify(machinesOf(design));
}

/** In a generated design, removing an entry with a warning changes no measurement, and every other field reaches a model. */
export function examineCombination(seed: string): Finding {
  const { design, chosen } = combination(seed);
  return guarded(seed, design, () => {
    const { warnings } = parsed(design);
    const measured = measure(design);
    const models = modelsOf(design);
    const ignored = warnings.filter(
      ({ path, message }) => message.startsWith('has no effect') && !path.startsWith('faults'),
    );
    for (const warning of ignored) {
      const without = withValue(design, warning.path.split('.'), null);
      if (parsed(without).problems.length > 0) continue;
      const changed = contradictions(warning, differences(measured, measure(without)));
      if (changed.length > 0)
        return failed(`${seed}: ${warning.path} has a warning, but changes ${changed.join()}`, design);
    }
    const dropped = chosen.find((one) => {
      const other = withValue(design, one.path, valuesOf(one)[0]);
      return (
        modelsOf(other) === models &&
        pathsOf(parsed(other).warnings) === pathsOf(warnings) &&
        about(warnings, one.path) === undefined
      );
    });
    if (dropped !== undefined) return failed(`${seed}: ${dropped.owner}: ${dropped.field} reaches no model`, design);
    return { outcome: ignored.length > 0 ? 'warned' : 'effective', detail: seed };
  });
}

export const failuresOf = (findings: readonly Finding[]): readonly string[] =>
  findings.filter(({ outcome }) => outcome === 'failed').map(({ detail }) => detail);
