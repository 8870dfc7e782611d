/**
 * Attributes committed writes and mail to the requests that were in progress, and learns what each route writes. It uses
 * times and values, because following causes through a program is slow, and works only for Node. The check of lost
 * resources uses it to recognise a deliberate deletion.
 */
import { statementLogOf } from '../hosting/statement-log.ts';
import type { Micros } from '../../sim/index.ts';
import { isServerFailure, succeeded, type Exchange } from '../clients/sessions/exchange.ts';
import { openMailbox } from '../os/base/mailbox.ts';
import type { EndedRun } from './ended-run.ts';
import { endOf, exchangesOf, isRead } from './session-requests.ts';

const MAIL = 'a mail';
/** A statement can still be on its way when its sender dies. */
const IN_TRANSIT: Micros = 50_000;

/** A partition can deliver a statement this long after its request has failed. */
const MAX_DELAY: Micros = 30_000_000;

interface Write {
  /** Such as `INSERT INTO users`. */
  readonly name: string;
  readonly at: Micros;
  /** False if it changed no row, or if a crash may have undone it. */
  readonly isCertain: boolean;
  /** The requests that may have caused it. */
  readonly owners: readonly Exchange[];
}

export const tableOf = (name: string): string => name.slice(name.lastIndexOf(' ') + 1);

/** Returns the values in a request's JSON or form, by their paths. */
function fieldsOf({ request: { body } }: Exchange): ReadonlyMap<string, unknown> {
  if (typeof body !== 'string') return new Map();
  const leaves = (value: unknown, path: string): [string, unknown][] =>
    typeof value === 'object' && value !== null
      ? Object.entries(value).flatMap(([key, inner]) => leaves(inner, `${path}.${key}`))
      : [[path, value]];
  try {
    return new Map(leaves(JSON.parse(body), ''));
  } catch {
    return new Map(new URLSearchParams(body));
  }
}

/** Counts the values of a request that occur in a string, and are too long to do so by chance. */
const valuesIn = (text: string, one: Exchange): number =>
  [...fieldsOf(one).values()].filter((value) => typeof value === 'string' && value.length >= 6 && text.includes(value))
    .length;

/** A request that has already failed counts only by its values, and only while no other write is in progress. */
function likeliest(requests: readonly Exchange[], at: Micros, text: () => string): readonly Exchange[] {
  const isOpen = (one: Exchange): boolean => at <= endOf(one) + (one.status === undefined ? IN_TRANSIT : 0);
  if (requests.length < 2 && requests.every(isOpen)) return requests;
  const whole = text();
  const isBusy = requests.some((one) => isOpen(one) && !isRead(one));
  const scores = requests.map((one) => (isRead(one) || (isBusy && !isOpen(one)) ? 0 : valuesIn(whole, one)));
  const best = Math.max(...scores);
  const matching = requests.filter((_, i) => scores[i] === best);
  return best === 0 || matching.some(isOpen) ? matching.filter(isOpen) : matching.slice(0, 1);
}

export class Writes {
  /** In time order. */
  readonly all: readonly Write[];
  private readonly owned = new Map<Exchange, Write[]>();

  constructor({ world }: EndedRun) {
    const rows = (statementLogOf(world) ?? [])
      .filter(({ state }) => state === 'committed' || state === 'committing')
      .flatMap(({ at, changes, hasRows, state, text }) =>
        changes.map((name) => ({ name, at, text, isCertain: hasRows && state === 'committed' })),
      );
    const mail = openMailbox({ run: world }).map(({ at, to }) => ({
      name: MAIL,
      at,
      text: () => to.join(),
      isCertain: false,
    }));
    const waiting = exchangesOf(world)
      .filter(({ error }) => error !== 'ECONNREFUSED')
      .reverse();
    let open: Exchange[] = [];
    this.all = [...rows, ...mail]
      .sort((a, b) => a.at - b.at)
      .map(({ text, ...effect }) => {
        while ((waiting.at(-1)?.start ?? Infinity) <= effect.at) open.push(waiting.pop() as Exchange);
        open = open.filter((one) => effect.at <= endOf(one) + (isServerFailure(one) ? MAX_DELAY : 0));
        const write = { ...effect, owners: likeliest([...open], effect.at, text) };
        for (const one of write.owners)
          if (this.owned.get(one)?.push(write) === undefined) this.owned.set(one, [write]);
        return write;
      });
  }

  /** Returns the writes that a request may have caused. */
  of(one: Exchange, name?: string): readonly Write[] {
    return (this.owned.get(one) ?? []).filter((write) => name === undefined || write.name === name);
  }

  /** Returns the names of the writes that all the successes among these requests have made. */
  usual(requests: readonly Exchange[]): readonly string[] {
    const successes = requests.filter(succeeded);
    const names = new Set(successes.slice(0, 1).flatMap((one) => this.of(one).map(({ name }) => name)));
    const isSure = ({ name, owners, isCertain }: Write): boolean => owners.length === 1 && (isCertain || name === MAIL);
    return [...names].filter((name) => {
      const lists = successes.map((one) => this.of(one, name));
      // Two requests must have made it while no other could have.
      return lists.every((list) => list.length > 0) && lists.filter((list) => list.some(isSure)).length >= 2;
    });
  }
}
