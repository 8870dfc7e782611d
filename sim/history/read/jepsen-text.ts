/**
 * Reads the operations that Jepsen prints in `history.txt` (`4<tab>:invoke<tab>:write<tab>1`), or among other output in
 * `jepsen.log` or on the console. They have the same meaning as in `history.edn`.
 */
import { clientOf, jepsenOutput } from './edn-history.ts';
import { errorOf } from './error-text.ts';
import { OperationLines } from './jepsen-line.ts';
import { Pairing } from './pairing.ts';
import type { HistoryReader } from './recorded.ts';
import { operationName } from './transaction-name.ts';

export function jepsenText(name: string): HistoryReader {
  const pairing = new Pairing(name, jepsenOutput);
  const lines = new OperationLines(name);
  return {
    line(text) {
      const operation = lines.next(text);
      if (operation === undefined) return;
      const { process, type, f, error } = operation;
      const value = lines.valueOf(operation) ?? undefined;
      pairing.add({
        line: lines.number,
        ...(process === 'nil' ? { client: '' } : clientOf(process)),
        type,
        f: operationName(f === 'nil' ? undefined : f, type, value) ?? f,
        key: '',
        value,
        ...errorOf(error.replace(/^:/, '')),
      });
    },
    end: () => pairing.end(lines.isLog),
  };
}
