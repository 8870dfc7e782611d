/** Makes `Date`, `Intl`, `Temporal` and the `toLocale...` methods use the locale, time zone and clock of the current machine. */
import { DEFAULT_LOCALE, LOCAL_FUNCTIONS, type LocalFunction, type Place } from '../../../sim/base/local-functions.ts';
import { adjustArguments, replaceMethod, type Method } from './replace.ts';
import { currentEnvironment, zoneNamed } from './time-zone.ts';
import { currentMachine } from './turn.ts';

const { getCanonicalLocales } = Intl;
const locales = new Map<string, string>();

/** Converts a POSIX locale, such as `de_DE.UTF-8`, to a language tag. */
function tagOf(name: string): string {
  const [tag = ''] = name.replaceAll('_', '-').split(/[.@]/);
  try {
    return tag === 'POSIX' ? DEFAULT_LOCALE : (getCanonicalLocales(tag)[0] as string);
  } catch {
    return DEFAULT_LOCALE;
  }
}

const CURRENT: Place = {
  get zone() {
    return zoneNamed(currentEnvironment()?.['TZ']);
  },
  get locale() {
    const env = currentEnvironment() ?? {};
    const name = env['LC_ALL'] || env['LC_MESSAGES'] || env['LANG'] || 'C';
    return locales.getOrInsertComputed(name, () => tagOf(name));
  },
  get unixMs() {
    return currentMachine()?.wallMs() ?? Date.now();
  },
};

/** Returns undefined for host code. */
export const currentPlace = (): Place | undefined => (currentMachine() === undefined ? undefined : CURRENT);

const localized = ({ call }: LocalFunction, original: Method): Method =>
  function (...args) {
    const place = currentPlace();
    return place === undefined ? original.apply(this, args) : call(place, args, original, this);
  };

function replace(owner: object, name: string, local: LocalFunction): void {
  const { construct, isGetter } = local;
  if (isGetter) {
    const get = localized(local, Object.getOwnPropertyDescriptor(owner, name)?.get as Method);
    Object.defineProperty(owner, name, { get });
  } else if (construct === undefined) replaceMethod(owner, name, (original) => localized(local, original));
  else adjustArguments(owner, name, (args) => (currentPlace() === undefined ? args : construct(CURRENT, args)));
}

/** Replaces the functions of a context. */
export function localize(global: object): void {
  for (const [path, functions] of Object.entries(LOCAL_FUNCTIONS)) {
    const owner = path.split('.').reduce<object | undefined>((outer, key) => outer && Reflect.get(outer, key), global);
    if (owner !== undefined) for (const [name, local] of Object.entries(functions)) replace(owner, name, local);
  }
}
