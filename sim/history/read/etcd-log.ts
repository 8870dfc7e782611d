/**
 * Reads the log of a register test, in the format of Porcupine's etcd logs:
 * `INFO  jepsen.util - 4\t:invoke\t:cas\t[1 2]`. In this format, nil is a value, `:fail :cas` without an error means
 * that the comparison failed, and the line order is the only clock. Other lines (the nemesis, other loggers, stack
 * traces) are ignored.
 */
import { clientOf } from './edn-history.ts';
import { OperationLines } from './jepsen-line.ts';
import { outputOf, Pairing, type OutputReader } from './pairing.ts';
import type { HistoryReader } from './recorded.ts';

const answer: OutputReader = ({ f, value: input }, { value }) =>
  f === 'read' || f === 'dequeue' ? value : outputOf(input, value);

export function etcdLog(name: string): HistoryReader {
  const pairing = new Pairing(name, answer);
  const lines = new OperationLines(name);
  return {
    line(text) {
      const operation = lines.next(text);
      if (operation === undefined) return;
      const { process, type, f, error } = operation;
      const value = lines.valueOf(operation);
      const event = { line: lines.number, ...clientOf(process), type, f, key: '' };
      if (type === 'invoke') pairing.add({ ...event, value: f === 'read' ? (value ?? undefined) : value });
      else if (type === 'fail' && f === 'cas' && Array.isArray(value) && error === '')
        pairing.add({ ...event, value, error: 'precondition-failed' });
      else pairing.add({ ...event, value });
    },
    end: () => pairing.end(),
  };
}
