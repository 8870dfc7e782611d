/** Parses `--faults`: the path of a JSON file, or inline JSON as test failure messages print it. */
import { existsSync } from 'node:fs';
import { ConfigError, parseSchedule, type FaultSchedule } from '../../sim/index.ts';
import { parseJson, readText } from '../../harness/host/files.ts';

/** @throws ConfigError if the schedule cannot be read or is invalid. */
export function readFaults(word: string): FaultSchedule {
  const isInline = word.trimStart().startsWith('[');
  if (!isInline && !existsSync(word) && /^\s*(\{|- )|: |\s(at|for) \d/.test(word)) throw wrongSyntax(word);
  const text = isInline ? word : readText(word, '--faults');
  if (UNQUOTED_KEY.test(text)) throw wrongSyntax(word);
  const json = parseJson(text, word, '--faults');
  if (Array.isArray(json) && json.some(isDesignFault)) throw wrongSyntax(word);
  try {
    return parseSchedule(json);
  } catch (error) {
    if (!isInline && error instanceof ConfigError) error.message = `${word}: ${error.message}`;
    throw error;
  }
}

/** Matches a line or a list that starts with an unquoted key, which is YAML and never JSON. */
const UNQUOTED_KEY = /^[\s[{-]*[a-z][a-z ]*:/m;

/** A YAML design writes a fault as `{ crash: db, at: 2s }`, without a `kind`. */
const isDesignFault = (fault: unknown): boolean =>
  typeof fault === 'object' &&
  fault !== null &&
  !('kind' in fault) &&
  Object.entries(fault).some(([key, value]) => !['node', 'id', 'at', 'for'].includes(key) && typeof value === 'string');

const wrongSyntax = (word: string): ConfigError =>
  new ConfigError(
    '--faults',
    word,
    `a JSON array such as '[{"kind":"crash","node":"db","at":"2s","for":"1s"}]', or the path of a file that contains one. ` +
      'The syntax of YAML designs, such as { crash: db, at: 2s }, only works under `faults:` in the design',
  );
