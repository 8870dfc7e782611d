/** The top-level fields of a YAML design. */
import { s } from '../../sim/index.ts';
import { field, needed, type Fields } from '../core/field.ts';
import { distribution, period, text } from '../core/value-types.ts';

/** What a document says besides its parts, faults, promises and expectations. */
export const DOCUMENT: Fields = {
  question: needed(text, 'what the run answers'),
  run: field(period, 'how long; default 30s'),
  seed: field(text, 'everything drawn derives from it; default: the name of the file'),
};

/** Delays of the network. */
export const NETWORK: Fields = {
  latency: field(distribution, 'one way, within a zone; default about 250us'),
  'between zones': field(distribution, 'default about 800us'),
  'between regions': field(distribution, 'default about 40ms'),
};

/** Parts of a document that are no single values. */
export const SECTIONS = ['parts', 'faults', 'promises', 'expect', 'network', 'uses'] as const;

/** The duration of a design without `run`. */
export const DEFAULT_RUN = s(30);
