/** The rules that decide which fields a request has. */
import { snakeCase } from '../../../sim/base/text.ts';
import type { FieldPath, FieldRead } from '../observation/base/observation.ts';
import { camelCase } from '../openapi/keys.ts';
import { candidatesFor, CREDENTIAL, ROLE, SET_BY_SERVER, USUAL_HEADER } from './candidates.ts';
import { depthOf, isDenied, mayBeAboutTypes, ownReadsOf, type Evidence } from './evidence.ts';
import type { Decision, Failure, RouteState } from './route-state.ts';
import { nameOf, valueAt } from './schemas.ts';
import type { Guess } from './trials.ts';

const INSERT = /\binsert\s+into\s+(?:\S+\.)?"?(\w+)/i;

function addGuess({ fields }: RouteState, evidence: Evidence, read: Pick<FieldRead, 'path' | 'reader'>): void {
  const { route, keys, sent, isSuccess, isLogin } = evidence;
  const { path } = read;
  if (fields.guesses.has(path.join('.')) || fields.isKnown(path)) return;
  const name = nameOf(path);
  const [first, ...untried] = candidatesFor(read, route, keys.columnOf(route.kind, name));
  const isSpare = isSuccess && valueAt(sent, path) === undefined;
  const schema = isSpare && isLogin && !ROLE.test(name) ? undefined : first;
  const isRequired = !isSpare && !fields.hasSchema(path[0]) && !ROLE.test(name);
  fields.guesses.set(path.join('.'), { path, schema, untried, trials: 0, isRequired });
}

/** A request has the fields and the files that its validators declare. */
function addValidatedFields({ fields }: RouteState, { observation }: Evidence): void {
  for (const [path, schema] of observation.schemas) if (path[0] !== 'path') fields.addSchema(path, schema);
  for (const name of observation.files) {
    const path: FieldPath = ['body', name];
    fields.guesses.set(path.join('.'), { path, schema: { type: 'file' }, untried: [], trials: 0, isRequired: true });
  }
}

/** A body has the fields that its handler reads. A sign-up also keeps those that the handler has only copied. */
function addReadFields(state: RouteState, evidence: Evidence): void {
  const { observation, isLogin, isSuccess, keys, route } = evidence;
  const isPlausible = isSuccess || ownReadsOf(evidence).length > 0 || keys.tableOf(route.kind) !== undefined;
  const keepsCopies = isLogin && isPlausible && !state.fields.hasSchema('body');
  for (const read of observation.reads.values())
    if (read.path[0] === 'body' && (!read.isCopy || keepsCopies)) addGuess(state, evidence, read);
}

/** Most queries and headers are optional, so they are only added when a request is rejected for no other known reason. */
function needsParameter({ path, isCopy }: FieldRead, { status, request, sent }: Evidence, isStuck: boolean): boolean {
  const name = nameOf(path);
  if (isCopy || valueAt(sent, path) !== undefined) return false;
  if (path[0] === 'header' && /idempotency/i.test(name)) return request.method !== 'GET';
  if (!isStuck) return false;
  if (path[0] === 'header') return !USUAL_HEADER.test(name) && [400, 401, 403, 422].includes(status);
  return path[0] === 'query' && !/token|secret|^callback$/i.test(name) && ![401, 403, 409, 429].includes(status);
}

/** A logger copies the body too, so a handler that reads fields itself gets further ones only if it needs them. */
function needsColumns(evidence: Evidence, isStuck: boolean): boolean {
  const { observation, statements, status, isSuccess, isLogin } = evidence;
  if (!observation.isBodyCopied || isDenied(evidence)) return false;
  if (isSuccess) return [...observation.reads.values()].some(({ path, isCopy }) => path[0] === 'body' && isCopy);
  if (ownReadsOf(evidence).length === 0 || statements.some((one) => one.hasBadData)) return true;
  return isStuck && mayBeAboutTypes(evidence) && (isLogin || status >= 500);
}

/** The reads of a copy are not observed, so the columns of the resource's table stand for them. */
function addColumns(state: RouteState, evidence: Evidence): void {
  const { statements, keys, route, isLogin, isSuccess } = evidence;
  const target = INSERT.exec(statements.find(({ hasBadData }) => hasBadData)?.sql ?? '')?.[1];
  const inserted = keys.tables.find(({ name }) => name === target);
  if (inserted !== undefined) keys.assign(route.kind, inserted);
  if (!isLogin) state.fields.isOpen = true;
  else if (!isSuccess) addAccountColumns(state, evidence);
}

/** Later runs sign up without the catalogue, so the columns become fields: in camel case, and then as they are. */
function addAccountColumns(state: RouteState, evidence: Evidence): void {
  const { keys, route, observation } = evidence;
  const table = keys.tableOf(route.kind);
  if (table === undefined) return;
  const spell = [camelCase, String][state.spellings++];
  if (spell === undefined) return;
  const names = table.columns
    .filter(({ name, isRequired }) => (isRequired || CREDENTIAL.test(name)) && !SET_BY_SERVER.test(snakeCase(name)))
    .map(({ name }) => (/passw|hash/i.test(name) ? 'password' : spell(name)));
  for (const [key, guess] of spell === camelCase ? [] : state.fields.guesses)
    if (observation.reads.get(key)?.isCopy === true && !names.includes(nameOf(guess.path))) guess.schema = undefined;
  const role = table.columns.filter(({ name }) => ROLE.test(name)).map(({ name }) => name);
  for (const name of [...names, ...role]) addGuess(state, evidence, { path: ['body', name], reader: undefined });
}

/** Applies the rules above, and returns the guesses that they have added. */
export function addFields(state: RouteState, evidence: Evidence): Guess[] {
  const { fields } = state;
  addValidatedFields(state, evidence);
  const before = fields.guesses.size;
  addReadFields(state, evidence);
  const isStuck = fields.guesses.size === before && !evidence.isSuccess;
  for (const read of evidence.observation.reads.values())
    if (needsParameter(read, evidence, isStuck)) addGuess(state, evidence, read);
  if (!fields.hasSchema('body') && needsColumns(evidence, isStuck)) addColumns(state, evidence);
  return [...fields.guesses.values()].slice(before);
}

function isHarmful({ path }: Guess, failure: Failure, baseline: Failure): boolean {
  const gain = depthOf(failure) - depthOf(baseline);
  // Any other rejection of a field in the body may be about its type, which trials can correct.
  if (path[0] === 'body') return gain < 0 && isDenied(failure) && !failure.isLogin;
  const hasReadMore = failure.observation.reads.size > baseline.observation.reads.size;
  return gain < 0 || (gain === 0 && isDenied(failure) && !hasReadMore);
}

/**
 * Drops a new field with which the request fails earlier, such as an optional key that middleware checks if it is
 * present. Of several new fields, the one that was read last goes first. If no read was seen, as in a hook that runs
 * before the observation starts, all new parameters go.
 */
export function undoHarmfulGuess(state: RouteState, failure: Failure): Decision {
  if (state.added === undefined || failure.isExplained) return undefined;
  const { guesses, baseline } = state.added;
  const culprit = [...failure.observation.reads.keys()]
    .flatMap((key) => guesses.filter(({ path, schema }) => schema !== undefined && path.join('.') === key))
    .findLast((guess) => isHarmful(guess, failure, baseline));
  const isEarlier = depthOf(failure) < depthOf(baseline) && !isDenied(failure);
  const parameters = guesses.filter(({ path, schema }) => isEarlier && schema !== undefined && path[0] !== 'body');
  const dropped = culprit === undefined ? parameters : [culprit];
  for (const guess of dropped) {
    guess.schema = undefined;
    guess.untried = [];
  }
  return dropped.length > 0 ? 'repeat' : undefined;
}
