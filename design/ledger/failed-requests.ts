/** Warns about what a request has left behind although its client saw an error. The ledger's table has only acknowledged requests. */
import { groupBy } from '../../sim/base/collections.ts';
import { hasOutsideEffects, isCalledDirectly } from './account.ts';
import type { Entry } from './entry.ts';
import { debtOnSuccess, type Item } from './items.ts';
import type { AccountBalance } from './warnings.ts';

/** No design can prevent that a response is lost now and then. More than this share is a defect. */
const USUAL_LOST_RESPONSES = 0.01;
const LEAST_LOST_RESPONSES = 5;
const NO_RESPONSE: readonly unknown[] = ['timeout', 'reset'];

const hasFailed = ({ request }: Entry): boolean => request?.outcome === 'fail' || request?.outcome === 'info';

const isLeftBehind = ({ entry, state, accepted, isPromised }: Item): boolean =>
  hasFailed(entry) && accepted !== undefined && !isPromised && state !== 'lost';

const requestsText = (count: number): string => (count === 1 ? '1 request' : `${count} requests`);

/** A failed request that one component has acknowledged, and that another one on its route does not have. */
interface HalfDone {
  readonly entry: Entry;
  readonly doneAt: string;
  readonly missingFrom: string;
}

function halfDone(all: readonly AccountBalance[]): readonly HalfDone[] {
  const direct = all.filter(({ account }) => isCalledDirectly(account));
  if (direct.length < 2) return [];
  const holders = direct.map(({ account, balance }) => {
    const items = balance.items.filter(({ entry }) => hasFailed(entry));
    return {
      account,
      done: new Set(items.filter(isLeftBehind).map(({ entry }) => entry)),
      possible: new Set(items.flatMap(({ entry, state, mayBeDone }) => (state !== 'unowed' || mayBeDone ? entry : []))),
    };
  });
  return [...new Set(holders.flatMap(({ done }) => [...done]))].flatMap((entry) => {
    const owed = holders.filter(({ account }) => debtOnSuccess(entry, account) > 0);
    const doneAt = owed.find(({ done }) => done.has(entry))?.account.name;
    const missingFrom = owed.find(({ possible }) => !possible.has(entry))?.account.name;
    return doneAt === undefined || missingFrom === undefined ? [] : { entry, doneAt, missingFrom };
  });
}

/** Finds charges, sales and parcels of failed requests, other than those in `reported`. */
function outsideEffects({ account, balance }: AccountBalance, reported: ReadonlySet<Entry>): string | [] {
  if (!hasOutsideEffects(account)) return [];
  const done = balance.items.filter((item) => item.state === 'done' && isLeftBehind(item) && !reported.has(item.entry));
  const isDefect =
    done.some(({ entry: { request } }) => !NO_RESPONSE.includes(request?.error)) ||
    (done.length >= LEAST_LOST_RESPONSES && done.length > USUAL_LOST_RESPONSES * balance.acknowledged);
  return isDefect ? `${requestsText(done.length)} took effect at ${account.name}, but the client saw an error` : [];
}

export function failedRequestWarnings(all: readonly AccountBalance[]): readonly string[] {
  const partial = halfDone(all);
  const reported = new Set(partial.map(({ entry }) => entry));
  const byRoute = groupBy(partial, ({ doneAt, missingFrom }) => `took effect at ${doneAt} but not at ${missingFrom}`);
  return [
    ...[...byRoute].map(
      ([harm, { length }]) =>
        `${requestsText(length)} ${harm}, and failed; nothing completes or undoes the work, so retry the call or send it through a queue`,
    ),
    ...all.flatMap((one) => outsideEffects(one, reported)),
  ];
}
