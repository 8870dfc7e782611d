/**
 * The one migration of stored files. Their readers call it before they validate, so that no other code knows an old field
 * or name. It never rejects a value: whatever it does not recognise is left for the validation.
 */
import { isRecord } from '../base/objects.ts';
import type { Warning } from '../base/diagnostics/warning.ts';
import { CHECK_IDS } from './check-ids.ts';
import { SCENARIO_NAMES } from './scenario-names.ts';
import { YAML_SPELLINGS } from './yaml-spellings.ts';

/** These fields of a repro selected the behaviour and the random streams of the release that wrote it. */
const OLD_FIELD = /^(behaviour|streams|legacy(Programs|Timing|Behaviour|Routes|Designs))$/;

/** The releases up to 0.9 wrote the old names of bundled scenarios and of checks. */
const WROTE_OLD_NAMES = /^0\.\d\./;

export const currentScenarioName = (name: string): string => SCENARIO_NAMES.get(name) ?? name;

/** Returns today's names for an old spelling in a YAML design. It can have several, in different places. */
export const currentYamlNames = (isWritten: (spelling: string) => boolean): string[] =>
  YAML_SPELLINGS.flatMap(([old, name]) => (isWritten(old) ? name : []));

/** Returns today's default title of a check of the library. */
export const currentCheckTitle = (title: string): string =>
  title === 'no operation takes effect twice' ? 'each operation takes effect once' : title;

function withNames<T>(stored: T, rename: (text: string, key?: string) => string, field?: string): T {
  if (typeof stored === 'string') return rename(stored, field) as T;
  if (Array.isArray(stored)) return stored.map((item) => withNames(item, rename)) as T;
  if (!isRecord(stored)) return stored;
  const entries = Object.entries(stored).map(([key, value]) => [rename(key), withNames(value, rename, key)]);
  return Object.fromEntries(entries) as T;
}

/** Translates every `scenario` field and every check id in the stored data of a bundled scenario. */
export const withBundledNames = <T>(stored: T): T =>
  withNames(stored, (text, key) =>
    key === 'scenario' ? currentScenarioName(text) : currentCheckTitle(CHECK_IDS.get(text) ?? text),
  );

/** Translates the names in a file that the release `version` wrote. */
function withCurrentNames<T>(stored: T, version: unknown, isBundled: boolean): T {
  if (!WROTE_OLD_NAMES.test(String(version))) return stored;
  return isBundled ? withBundledNames(stored) : withNames(stored, currentCheckTitle);
}

/**
 * A repro without a `file` is that of a bundled scenario, or of a test's scenario object. The caller passes `isOwn` if
 * it has such an object, whose names must stay as they are.
 */
export function migrateRepro(stored: unknown, isOwn = false): unknown {
  if (!isRecord(stored)) return stored;
  const repro = Object.fromEntries(Object.entries(stored).filter(([field]) => !OLD_FIELD.test(field)));
  const isBundled = !isOwn && repro['file'] === undefined;
  return withCurrentNames(repro, repro['engine'], isBundled);
}

/** Every payload is copied, so the warning `shared-payload` says nothing about a scenario. */
function withoutSharedPayloads(file: unknown): unknown {
  if (!isRecord(file) || !isRecord(file['coverage'])) return file;
  const { actorWarnings } = file['coverage'];
  if (!Array.isArray(actorWarnings)) return file;
  const kept = actorWarnings.filter((one) => !isRecord(one) || one['code'] !== 'shared-payload');
  return { ...file, coverage: { ...file['coverage'], actorWarnings: kept } };
}

/** The repros in a search file need `migrateRepro` too. */
export function migrateSearchFile(file: unknown): unknown {
  const stored = withoutSharedPayloads(file);
  return isRecord(stored) ? withCurrentNames(stored, stored['version'], stored['file'] === undefined) : stored;
}

const PAGE_ERROR = /: an uncaught error$/;

/** Returns an entry of orrery.known.yaml with the code and subject that its diagnostic has today. */
export function migrateAccepted<T extends Pick<Warning, 'code' | 'subject'>>(entry: T): T {
  const { code, subject } = entry;
  if (code === 'hidden-duplicates' || code === 'optimistic-default') return { ...entry, code: 'product-limit' };
  const isOfPage = code === 'async-api' && PAGE_ERROR.test(subject);
  return isOfPage ? { ...entry, code: 'page-error', subject: subject.replace(PAGE_ERROR, '') } : entry;
}

const DESIGN_IMPORT = /(?<=\.ya?ml\nimport \{ scenarioOf(?: as \w+)? \} from )"orrery\/design"/gi;
const DESIGN_LISTS = /(scenarioOf\d*\(\{ ?"name":.*?)"components"(: ?\[.*)"checks"(: ?\[.*"broken":)/g;

/**
 * Returns the text of a scenario's bundle as every release digests it, with the old names in the modules of designs.
 * A repro holds that digest, which shows whether the user has changed the code.
 */
export const digestedText = (bundle: string): string =>
  bundle.replace(DESIGN_IMPORT, '"orrery/models/documents"').replace(DESIGN_LISTS, '$1"parts"$2"promises"$3');
