/** What depends on the host's time zone, locale and hardware. During a run, these are UTC, en-US and one fixed machine. */
import { DEFAULT_LOCALE, LOCAL_FUNCTIONS } from '../../base/local-functions.ts';
import { callingStub, type Owner, type Replacement } from './functions.ts';

const CORES = 4;

const constant = (value: unknown): Replacement => ({ isGetter: true, call: () => value });

function ownerOf([path, functions]: readonly [string, Owner['replacements']]): Owner {
  const { instant } = functions;
  const stubbed = callingStub('host-time', `${path}.instant`);
  const replacements = instant === undefined ? functions : { ...functions, instant: { ...instant, stubbed } };
  return { path: path.split('.'), isNative: true, replacements };
}

export const PLACE: readonly Owner[] = [
  ...Object.entries(LOCAL_FUNCTIONS).map(ownerOf),
  {
    path: ['navigator'],
    replacements: {
      language: constant(DEFAULT_LOCALE),
      languages: constant(Object.freeze([DEFAULT_LOCALE])),
      hardwareConcurrency: constant(CORES),
      platform: constant('Linux x86_64'),
    },
  },
  { path: ['node:os'], replacements: { availableParallelism: { call: () => CORES } } },
];
