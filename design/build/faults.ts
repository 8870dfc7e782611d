/** The faults of a document as the engine has them. A part stands for all its copies. */
import { ConfigError, ms, parseFault, type Fault } from '../../sim/index.ts';
import type { Design, FaultDesign } from '../language/topology.ts';
import { FAULTS, type FaultForm } from '../language/fault-types.ts';
import { isDisabled } from '../core/special-values.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Where a document may leave out what a fault needs. */
const DEFAULTS: Readonly<Record<string, Fields>> = {
  'hot-key': { key: 'k1' },
  reorder: { window: ms(10) },
  'clock-freeze': { clock: 'both' },
};

/** What the engine calls the fields that a document writes in its own way. */
function fieldsOf(
  kind: string,
  { by, 'bytes per second': bytesPerSecond, 'dies after': diesAfter, stays, ...values }: Fields,
): Fields {
  const renamed = {
    ...(bytesPerSecond === undefined ? {} : { bytesPerSecond }),
    ...(diesAfter === undefined ? {} : { diesAfter }),
    ...(stays === true ? { stays } : {}),
  };
  if (by === undefined) return { ...values, ...renamed };
  if (kind.startsWith('clock')) return { ...values, ...renamed, by };
  if (typeof by === 'number') return { ...values, ...renamed, factor: by };
  const { factor, delay } = by as { readonly factor?: number; readonly delay?: number };
  if (factor !== undefined) return { ...values, ...renamed, factor };
  return { ...values, ...renamed, ...(kind === 'link-delay' ? { extra: delay } : { delay }) };
}

/** `nodesNamed`: the nodes that a name stands for; `*` is everybody. Throws ConfigError naming the fault by its place in the document. */
export function faultsOf(
  designs: readonly FaultDesign[],
  nodesNamed: (name: string) => readonly string[],
  places: Design['places'] = {},
): readonly Fault[] {
  return designs.flatMap((design, i) => {
    if (isDisabled(design)) return [];
    const { kind, values } = design;
    const own = fieldsOf(kind, { ...DEFAULTS[kind], ...values });
    return strikes(design, nodesNamed).flatMap((on): Fault[] => {
      try {
        return [parseFault({ kind, ...on, ...own }, '')];
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        const line = places[`faults.${i}`]?.line;
        const place = `${line === undefined ? '' : `line ${line}, `}faults.${i}`;
        throw new ConfigError(`${place}: ${error.field.replace(/^\./, '')}`, error.value, error.expected);
      }
    });
  });
}

/** Where it strikes: one entry for each fault that it takes. */
function strikes({ kind, on }: FaultDesign, nodesNamed: (name: string) => readonly string[]): readonly Fields[] {
  const { target } = FAULTS[kind] as FaultForm;
  const names = on as readonly string[];
  const sides = on as readonly (readonly string[])[];
  const nodes = (): readonly string[] => names.flatMap(nodesNamed);
  const [from = '', to = ''] = names;
  const endOf = (name: string): string | readonly string[] => (name === '*' ? name : nodesNamed(name));
  switch (target) {
    case 'nodes':
      return nodes().map((node) => ({ node }));
    case 'together':
    case 'clients':
      return [{ nodes: nodes() }];
    case 'zone':
    case 'region':
      return names.map((name) => ({ [target]: name }));
    case 'sides':
      return [{ groups: sides.map((side) => side.flatMap(nodesNamed)) }];
    case 'pairs':
      return [{ pairs: sides.flatMap(([a = '', b = '']) => pairsOf(nodesNamed(a), nodesNamed(b))) }];
    case 'link':
      return [{ from: endOf(from), to: endOf(to) }];
  }
}

const pairsOf = (from: readonly string[], to: readonly string[]): readonly (readonly [string, string])[] =>
  from.flatMap((a) => to.flatMap((b) => (a === b ? [] : [[a, b] as const])));
