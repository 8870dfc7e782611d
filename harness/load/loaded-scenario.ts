/** A scenario with its source, and the kinds of source. */
import { existsSync } from 'node:fs';
import { basename, extname } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ScenarioPlan } from '../../compose/base/model.ts';
import type { Scenario } from '../../sim/index.ts';
import { readText } from '../host/files.ts';
import { inPackage } from '../host/package-paths.ts';

export interface LoadedScenario {
  readonly scenario: Scenario;
  /** The absolute path of the user's file. It is absent for a bundled scenario. */
  readonly file?: string;
  /** For a scenario object of a test, which has no file: the folder whose project has its code. */
  readonly folder?: string;
  /** The path as the user typed it. */
  readonly given?: string;
  /** The names of the file's scenarios, if it has several. Commands then refer to one as `file#name`. */
  readonly namesInFile?: readonly string[];
  /** The digest of the bundled code and of the data files that it read when it was loaded. It is the same in any folder. */
  readonly code?: string;
  /** The bundled code. Other threads load this, so that they do not see later edits of the file. */
  readonly bundle?: string;
  /** The absolute paths of the bundle's source files, and of the data files that it read when it was loaded. */
  readonly inputs?: readonly string[];
  /** The scenario's script for HTML reports (cli/html/engine.ts). It is only set if reports are written. */
  readonly pageScript?: string;
  /** The mapping of the services, if the file is a Compose file. */
  readonly compose?: ScenarioPlan;
}

export const isBundled = ({ file, folder }: Pick<LoadedScenario, 'file' | 'folder'>): boolean =>
  file === undefined && folder === undefined;

/** Returns whether a scenario is a YAML design. */
export const isDesign = ({ file, compose }: LoadedScenario): boolean =>
  file !== undefined && compose === undefined && isYamlFile(file);

export const isYamlFile = (path: string): boolean => ['.yaml', '.yml'].includes(extname(path).toLowerCase());

/** A design has components. Any other YAML file counts if it has the name or the keys of a Compose file. */
export function isComposeFile(path: string): boolean {
  if (!/\.ya?ml$/i.test(path) || !existsSync(path)) return false;
  const text = readText(path, 'scenario file');
  if (/^["']?(?:components|parts)["']?\s*:/m.test(text)) return false;
  if (/^(?:docker-)?compose\b/i.test(basename(path)) || /^["']?(?:x-orrery|include)["']?\s*:/m.test(text)) return true;
  return /\bservices["']?\s*:/.test(text) && /\b(?:image|build|extends)["']?\s*:/.test(text);
}

const PROGRAMS_URL = pathToFileURL(inPackage('dist/programs/index.js')).href;

/** Returns whether a scenario's bundle imports orrery/programs. */
export const hasPrograms = (bundle: string): boolean => bundle.includes(PROGRAMS_URL);

export const runsPrograms = ({ bundle = '' }: Pick<LoadedScenario, 'bundle'>): boolean => hasPrograms(bundle);
