/** Learns a design from the requests of a recording. */
import { quantilesOf, sumOf } from '../base/collections.ts';
import { allRequests, durationOf, type Recording, type Request } from '../traces/request.ts';
import { learnClients } from './clients.ts';
import { topologyOf } from './components.ts';
import type { LearnedComponent, LearnedDesign } from './design.ts';
import { modelWarnings } from './warnings.ts';
import { layoutOf } from './layout.ts';
import { loadOf } from './load.ts';
import { routingOf } from './routing.ts';
import { withinLimits } from './size.ts';
import { capacityOf, learnComponent, type WorkContext } from './work.ts';

/** The limits that the user states, by the name of a component or of its service. */
type Limits = Readonly<Record<'cores' | 'threads', ReadonlyMap<string, number>>>;

export function learnModel(recording: Recording, limits: Limits, onStep?: (step: string) => void): LearnedDesign {
  onStep?.('finding endpoints and calls');
  const { entries, resolution } = recording;
  const topology = topologyOf(entries);
  const layout = layoutOf(topology, resolution);
  const named = [...layout.components.values()];
  const names = new Set(named.map(({ name }) => name));
  const requests = allRequests(entries);
  const load = loadOf(recording, topology.components);
  const sampling = entries.length / sumOf(entries, ({ weight }) => weight);
  const queued = new Set<Request>();
  const repeats = new Map<string, number>();
  const routing = routingOf(topology, layout, sampling);
  const context: WorkContext = {
    layout,
    routing,
    repeats,
    queued,
    clientSpans: new Map(entries.flatMap(({ call }) => call?.attempts ?? []).map((one) => [one.callee, one])),
  };
  const components = named.toReversed().map((one, i): LearnedComponent => {
    onStep?.(`fitting ${i + 1} of ${named.length} · ${one.name}`);
    const [cores, threads] = [limits.cores, limits.threads].map(
      (stated) =>
        stated.get(one.name) ?? (names.has(one.component.service) ? undefined : stated.get(one.component.service)),
    );
    const learned = learnComponent(one, capacityOf(one, { resolution, sampling, cores, threads }, queued), context);
    const calls = learned.endpoints.flatMap((endpoint) => endpoint.calls);
    repeats.set(one.address, Math.max(1, ...calls.map(({ to, times }) => times * (repeats.get(to) ?? 1))));
    return learned;
  });
  const known = new Set(named.flatMap(({ name, component }) => [name, component.service]));
  const unknown = Object.entries(limits).flatMap(([limit, stated]) =>
    [...stated.keys()].filter((name) => !known.has(name)).map((name) => `${limit} of "${name}"`),
  );
  const percent = Number((100 * sampling).toPrecision(3));
  const waits = requests.flatMap(({ calls }) => calls.flatMap(({ attempts }) => attempts.map(durationOf)));
  const sizeNotes: string[] = [];
  return {
    length: load.length,
    recordedLength: load.recordedLength,
    longest: quantilesOf([...requests.map(durationOf), ...waits])(1),
    components: withinLimits(components.toReversed(), sizeNotes),
    ...learnClients(topology, load, context),
    notes: [
      ...(percent < 100 ? [`The recording has ${percent}% of the traces, so its rates are scaled up.`] : []),
      ...modelWarnings(named, components.toReversed(), sampling),
      ...routing.notes,
      ...load.notes,
      ...recording.notes,
      ...topology.notes,
      ...layout.notes,
      ...sizeNotes,
      ...unknown.map((limit) => `The ${limit} are ignored, because the recording has no such service.`),
    ],
  };
}
