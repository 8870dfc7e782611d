/** Lists the formats of recorded histories, and detects the format of a file. */
import { ConfigError } from '../../base/errors.ts';
import { ednHistory } from './edn-history.ts';
import { etcdLog } from './etcd-log.ts';
import { isLogLine, operationLine } from './jepsen-line.ts';
import { jepsenText } from './jepsen-text.ts';
import { jsonLines } from './json-lines.ts';
import { placeOf, type HistoryReader } from './recorded.ts';

/**
 * The supported formats. `jsonl`: JSON, with one object per line or all in one array. `edn`: Jepsen and Knossos.
 * `etcd`: Porcupine's register logs. `kv`: Porcupine's key-value logs, which are also EDN. `jepsen`: Jepsen's
 * history.txt and jepsen.log.
 */
export const HISTORY_FORMATS = ['jsonl', 'edn', 'etcd', 'kv', 'jepsen'] as const;
export type HistoryFormat = (typeof HISTORY_FORMATS)[number];

/** Creates the reader for a format. `name` is the file name for error messages. */
function historyReader(format: HistoryFormat, name: string): HistoryReader {
  if (format === 'jsonl') return jsonLines(name);
  if (format === 'jepsen') return jepsenText(name);
  return format === 'etcd' ? etcdLog(name) : ednHistory(name);
}

/** Detects the format from the first non-blank lines. Returns undefined if they are neither JSON nor EDN. */
function formatOf(text: string): HistoryFormat | undefined {
  if (/^\[?\s*\{\s*["}]/.test(text)) return 'jsonl';
  if (!/^(?:[[({;]|#\S)/.test(text) || isLogLine(text)) return undefined;
  return /:f\s+:(?:get|put|append)\b/.test(text) ? 'kv' : 'edn';
}

/** Detects the format of a log from its first operation. Returns undefined if the line is not an operation. */
function logFormatOf(line: string): HistoryFormat | undefined {
  const layout = operationLine(line)?.layout;
  return layout && (layout === 'legacy' ? 'etcd' : 'jepsen');
}

/** Matches a line with only opening brackets, which could start either JSON or EDN. */
const OPEN = /^[[{\s]*$/;

/** Creates a history reader that detects the format, unless one is given. */
export function autoDetectingReader(
  name: string,
  given?: HistoryFormat,
): HistoryReader & { readonly format: HistoryFormat | undefined } {
  let format = given;
  let reader = format === undefined ? undefined : historyReader(format, name);
  /** The lines up to and including the first that has more than opening brackets. */
  const head: string[] = [];
  /** The number of lines after the head that are not operations. A log may start with any other output. */
  let skipped: number | undefined;
  const detect = (line: string): void => {
    if (skipped === undefined) {
      head.push(line);
      if (OPEN.test(line)) return;
      format = formatOf(head.join('\n').trimStart());
    }
    format ??= logFormatOf(line);
    if (format === undefined) skipped = (skipped ?? -1) + 1;
    else reader = begin(format, skipped === undefined ? [] : [...Array<string>(skipped).fill(''), line]);
  };
  const begin = (found: HistoryFormat, rest: readonly string[]): HistoryReader => {
    const begun = historyReader(found, name);
    for (const line of [...head, ...rest]) begun.line(line);
    return begun;
  };
  return {
    get format() {
      return format;
    },
    line: (text) => (reader === undefined ? detect(text) : reader.line(text)),
    end() {
      if (reader !== undefined) return reader.end();
      const text = head.join('\n').trim();
      if (text === '' || isLogLine(text)) throw new ConfigError(name, '', 'at least one operation');
      format = formatOf(text);
      if (format === undefined)
        throw new ConfigError(
          placeOf(name, head.length),
          head.at(-1),
          'JSON lines, EDN or a log of operations (see --format)',
        );
      return begin(format, []).end();
    },
  };
}
