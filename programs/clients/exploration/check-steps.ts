/** Validates the steps of a sequence that a user may have edited. */
import { isRecord } from '../../../sim/base/objects.ts';
import { isReference, type PreparedRow } from '../../../sim/base/prepared-row.ts';
import { checkOptions, ConfigError, type OptionFields } from '../../../sim/index.ts';
import type { HttpStep } from '../sessions/options.ts';
import { checkSteps } from '../sessions/settings.ts';
import { placeholdersIn } from '../sessions/template.ts';

const ROW: OptionFields<PreparedRow> = {
  table: 'the name of a table',
  where: "the values that select the row, such as { email: '{{email}}' }",
  set: true,
  insert: true,
  login: true,
  column: true,
};

function checkRow(row: PreparedRow, place: string): void {
  const { table, where, set = {}, insert = {}, login = false } = checkOptions(row, ROW, place);
  if (typeof table !== 'string') throw new ConfigError(`${place}.table`, table, 'the name of a table');
  if (typeof login !== 'boolean') throw new ConfigError(`${place}.login`, login, 'true or false');
  for (const [part, cells] of Object.entries({ where, set, insert })) {
    if (!isRecord(cells)) throw new ConfigError(`${place}.${part}`, cells, 'values by column, such as { role: admin }');
    for (const [name, value] of Object.entries(cells))
      if (isReference(value)) checkRow(value, `${place}.${part}.${name}`);
  }
}

/**
 * A placeholder that a step of the sequence captures must be captured before its use. Any other may be one of the
 * load's own, so only a run can show that it has no value.
 * @throws ConfigError if a step is invalid.
 */
export function checkSequenceSteps(steps: unknown, where: string): Record<string, unknown>[] {
  if (!Array.isArray(steps) || !steps.every((step) => isRecord(step) && !('mail' in step)))
    throw new ConfigError(where, steps, 'a list of requests, such as [{ request: GET /items }]');
  // A mask stands for a secret, which is valid where the mask is not, as in the name of a header.
  const given = JSON.parse(JSON.stringify(steps).replaceAll(/\[masked [\w .-]+\]/g, 'masked')) as Record<
    string,
    unknown
  >[];
  const captured = given.flatMap(({ capture }) => (isRecord(capture) ? Object.keys(capture) : []));
  const others = placeholdersIn(given).filter((name) => !captured.includes(name));
  const requests = given.map(({ rows = [], ...request }, at) => {
    if (!Array.isArray(rows) || !rows.every((row): boolean => isRecord(row)))
      throw new ConfigError(`${where}[${at}].rows`, rows, 'a list of rows, each with table and where');
    for (const [n, row] of rows.entries()) checkRow(row as PreparedRow, `${where}[${at}].rows[${n}]`);
    return request;
  });
  checkSteps(requests as unknown as HttpStep[], where, new Set(others));
  return steps as Record<string, unknown>[];
}
