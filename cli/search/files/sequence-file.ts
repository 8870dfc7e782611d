/** The file in which a search keeps its request sequences, for later searches and for the user to read and correct. */
import { createHash } from 'node:crypto';
import { Document, isSeq } from 'yaml';
import { printable } from '../../../explain/base/printable.ts';
import { dataOfYaml } from '../../../models/base/yaml-data.ts';
import { checkSequenceSteps } from '../../../programs/clients/exploration/check-steps.ts';
import { isRecord } from '../../../sim/base/objects.ts';
import { preparedRowTexts } from '../../../sim/base/prepared-row.ts';
import { ConfigError } from '../../../sim/index.ts';
import type { ExploredSequence } from '../../../sim/world/clients/request-sequence.ts';

const HEADER = `# For each load and operation, the steps that made it succeed. A search replays a few in each schedule.
# You can correct and add sequences. An edited file is never overwritten, and the operations that it lacks are explored.
# To keep it under version control, move it beside the scenario or Compose file.
`;
const CHECKSUM = /^# checksum (\w+)\r?\n/m;

const checksumOf = (text: string): string =>
  createHash('sha256').update(text.replace(CHECKSUM, '').replaceAll(/\s+/g, ' ').trim()).digest('hex').slice(0, 16);

export const isEdited = (text: string): boolean => CHECKSUM.exec(text)?.[1] !== checksumOf(text);

function sequenceText({ route, steps, rejection }: ExploredSequence): string {
  const document = new Document({ [route]: steps }, { aliasDuplicateObjects: false });
  const list = document.get(route, true);
  if (isSeq(list)) for (const step of list.items) Object.assign(step as object, { flow: true });
  const lines = document.toString({ lineWidth: 0, singleQuote: true }).trimEnd().split('\n');
  if (rejection === undefined) return lines.map((line) => `  ${line}\n`).join('');
  const reason = `The closest attempt got ${printable(rejection).replaceAll(/\s+/g, ' ')}`;
  return [reason, ...lines].map((line) => `  # ${line}\n`).join('');
}

export function sequenceFileText(sequences: readonly ExploredSequence[]): string {
  const loads = [...Map.groupBy(sequences, ({ load }) => load)].map(([load, own]) => {
    const ordered = own.toSorted((a, b) => Number(a.rejection !== undefined) - Number(b.rejection !== undefined));
    return `${new Document(load).toString().trim()}:\n${ordered.map(sequenceText).join('')}`;
  });
  const ofLogin = preparedRowTexts({ sequences: sequences[0]?.discovered }).map(
    (text) => `# For each login, Orrery ${printable(text).replaceAll(/\s+/g, ' ')}\n`,
  );
  const body = [...ofLogin, ...loads].join('');
  return `${HEADER}# checksum ${checksumOf(HEADER + body)}\n${body}`;
}

/** `loads` are the names of the load generators that explore. @throws ConfigError if the file is invalid. */
export function parseSequenceFile(text: string, path: string, loads: readonly string[]): ExploredSequence[] {
  const data = dataOfYaml(text.replaceAll(/\r(?!\n)/g, '\n'), path) ?? {};
  if (!isRecord(data)) throw new ConfigError(path, data, `the sequences of each load, such as ${loads[0]}`);
  return Object.entries(data).flatMap(([load, routes]) => {
    if (load !== loads[0]) throw new ConfigError(path, load, `the name of the first load: ${loads[0]}`);
    if (routes !== null && !isRecord(routes))
      throw new ConfigError(`${path}: ${load}`, routes, 'steps by operation, such as POST /orders: [...]');
    return Object.entries(routes ?? {}).map(([route, steps]) => ({
      load,
      route,
      steps: checkSequenceSteps(steps, `${path}: ${load}.${route}`),
    }));
  });
}
