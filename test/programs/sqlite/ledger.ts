/** Runs ledger.cjs through a series of faults. */
import { crash, kill } from '../../../sim/index.ts';
import { simulate } from '../simulate.ts';

/** Returns what each start found, with the last batch whose commit had been reported before. */
export async function startsOfLedger(env, seed) {
  const faults = [crash, kill, crash, crash].map((fault, i) =>
    fault({ node: 'db', at: `${300 * (i + 1) + ((seed * 7 * (i + 1)) % 37)}ms`, for: '10ms' }),
  );
  const programs = { db: { main: 'ledger.cjs', env } };
  const { lines } = await simulate('test/programs/sqlite', programs, {
    faults,
    seed: String(seed),
    duration: '1500ms',
  });
  let acknowledged = 0;
  return lines('db').flatMap((line) => {
    if (!line.startsWith('{')) throw new Error(lines('db').join('\n'));
    const { committed, ...start } = JSON.parse(line);
    const result = committed === undefined ? [{ ...start, acknowledged }] : [];
    acknowledged = committed ?? start.found;
    return result;
  });
}

/** Returns the starts that lost a reported commit or found part of a transaction. A commit can precede its report. */
export const damagedAmong = (starts) =>
  starts.filter(
    ({ found, acknowledged, isWhole, integrity }) =>
      !isWhole || integrity !== 'ok' || found < acknowledged || found > acknowledged + 1,
  );
