/** The rules that find the type of a field that no validator describes. */
import { ITEM } from '../observation/base/observation.ts';
import { normalise, referredKind } from '../openapi/names.ts';
import { flatten, propertiesOf, typeOf } from '../openapi/schema.ts';
import { SMALL } from './candidates.ts';
import { depthOf, mayBeAboutTypes, namesField, ownReadsOf, type Evidence } from './evidence.ts';
import type { Decision, Failure, RouteState } from './route-state.ts';
import { nameOf } from './schemas.ts';
import type { Guess, Rejection } from './trials.ts';
import type { Flow } from './value-flow.ts';

const isReference = ({ path }: Guess): boolean => referredKind(nameOf(path)) !== undefined;
const isQuantity = (guess: Guess): boolean => /integer|number/.test(typeOf(guess.schema ?? {})) && !isReference(guess);

/** A field whose value does not fit the column that it has reached gets the type of that column. */
export function takeColumnType({ fields }: RouteState, { path, value, column }: Flow): void {
  const isItem = path.at(-1) === ITEM;
  const guess = fields.guesses.get((isItem ? path.slice(0, -1) : path).join('.'));
  if (guess === undefined || (guess.trials > 0 && !isItem)) return;
  const { type, format, enum: allowed, maxLength = Infinity } = column.schema;
  const isNumber = type === 'integer' || type === 'number';
  const isText = type === 'string' && !format && !allowed && String(value).length <= Number(maxLength);
  if (isText || (isNumber && !Number.isNaN(Number(value)))) return;
  guess.schema = isItem ? { ...guess.schema, items: column.schema } : column.schema;
  guess.untried = [...(isNumber ? [SMALL] : []), undefined];
}

/** A validator's list of objects replaces the type that was guessed from a message, which knows none of their fields. */
export function preferValidatedLists({ observation, progress }: Evidence): void {
  for (const { name, schema } of observation.schemas.flatMap(([, one]) => propertiesOf(flatten(one)))) {
    const repair = progress.repairs.get(normalise(name));
    if (repair === undefined || propertiesOf(flatten(schema.items)).length === 0) continue;
    repair.schema = Object.fromEntries(
      Object.entries(repair.schema).filter(([key]) => key !== 'type' && key !== 'items'),
    );
  }
}

/** A handler that has queried its database has accepted the types, unless it then fails. */
function isAboutTypes(failure: Failure): boolean {
  const { statements, status } = failure;
  const lastRead = ownReadsOf(failure).at(-1)?.at ?? Infinity;
  const hasFailed = status >= 500 || statements.some((one) => one.hasBadData);
  return mayBeAboutTypes(failure) && (hasFailed || !statements.some(({ at }) => at > lastRead));
}

function rejectionOf({ fields }: RouteState, failure: Failure): Rejection {
  const { observation, statements, flows } = failure;
  const guessAt = ({ path }: Pick<Flow, 'path'>): Guess | [] => fields.guesses.get(path.join('.')) ?? [];
  const guesses = [...observation.reads.values()].flatMap(guessAt).reverse();
  const named = guesses.filter(({ path }) => namesField(failure, path));
  const missed = flows.filter(({ isMiss }) => isMiss).flatMap(guessAt);
  const stored = flows.flatMap(guessAt);
  const suspects = [...new Set([...named, ...guesses])].filter((one) => !stored.includes(one) || isQuantity(one));
  // A small number cannot be traced to its column, so it may be the value that a constraint has rejected.
  const hasBadData = statements.some((one) => one.hasBadData);
  const untraced = hasBadData ? guesses.filter((one) => isQuantity(one) && !stored.includes(one)) : [];
  return {
    depth: depthOf(failure),
    named,
    suspects: isAboutTypes(failure) && missed.length === 0 ? suspects : [],
    doubted: [...missed, ...untraced, ...named.filter((one) => !isQuantity(one) && !isReference(one))],
  };
}

/** Changes the type of one field, or omits it. */
export function tryAnotherType(state: RouteState, failure: Failure): Decision {
  const isTrial = state.trials.next(rejectionOf(state, failure));
  // After the last trial, the request is sent as it was, so that reports show the original response.
  return state.apply(failure) || isTrial ? 'repeat' : undefined;
}
