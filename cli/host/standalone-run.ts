/**
 * Decides whether a command can use the standalone script (standalone.ts). The script has its own copy of the engine,
 * so it must not load code that imports the package: scenario files, custom components or a configuration module.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { CONFIGURATIONS, findUp } from './find-up.ts';
import { inPackage } from './package-paths.ts';

export const standaloneFile = (): string => inPackage('dist/cli/standalone.cjs');

/** Options of `orrery run` that load no code. Any other option selects the ordinary modules, which support all. */
const WITH_VALUE = /^(-[proj]|--(param|seed|faults|timeout|reporter|out|pages|jobs))$/;
const WITHOUT_VALUE = /^--(json|summary|no-summary)$/;

/** Returns whether the command runs one YAML design and no user code. In case of doubt it returns false. */
export function isStandaloneRun([command, ...words]: readonly string[], folder = process.cwd()): boolean {
  if (command !== 'run' || !existsSync(standaloneFile())) return false;
  const files: string[] = [];
  for (let i = 0; i < words.length; i++) {
    const word = words[i] as string;
    if (WITH_VALUE.test(word)) {
      if (words[++i]?.startsWith('-') !== false) return false;
    } else if (!WITHOUT_VALUE.test(word) && !WITH_VALUE.test(word.replace(/=.+/s, ''))) files.push(word);
  }
  const [file = ''] = files;
  if (files.length !== 1 || !/^[^-].*\.ya?ml$/i.test(file) || mayUseCode(file)) return false;
  const modules = CONFIGURATIONS.filter((name) => !name.endsWith('.json'));
  return findUp(folder, modules) === undefined;
}

/** The key `uses`, but not the verb in a sentence. An escape sequence or UTF-16 could hide the key. */
const MAY_BE_USES = /(?<![a-z])uses(?! *[a-z\d])|\\|\p{Cc}(?<![\t\n\r])/iu;

/** Returns false only if the design certainly has no custom components. A pipe is not read, because that consumes it. */
function mayUseCode(file: string): boolean {
  try {
    return !statSync(file).isFile() || MAY_BE_USES.test(readFileSync(file, 'utf8').normalize('NFKC'));
  } catch {
    return true;
  }
}
