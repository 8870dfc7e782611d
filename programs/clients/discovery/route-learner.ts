/** Corrects the fields of one operation after each of its requests, until one has succeeded. */
import { ITEM, type FieldPath, type FieldRead } from '../observation/base/observation.ts';
import type { ApiOperation } from '../openapi/api.ts';
import { camelCase } from '../openapi/keys.ts';
import { normalise, referredKind, snakeCase } from '../openapi/names.ts';
import { asFields, namesIn, typeOf } from '../openapi/schema.ts';
import { candidatesFor, CREDENTIAL, ROLE, SET_BY_SERVER, SMALL, USUAL_HEADER } from './candidates.ts';
import { withInputs, type Inputs } from './discovered-api.ts';
import type { Evidence } from './evidence.ts';
import { referToRow, referToSeed } from './existing-rows.ts';
import { RouteInputs } from './route-inputs.ts';
import { nameOf, valueAt } from './schemas.ts';
import { Trials, type Guess, type Rejection } from './trials.ts';
import { flowsOf, type Flow } from './value-flow.ts';

/** A handler that rejects the first missing field takes one request for each field. */
const MAX_REPETITIONS = 40;
const INSERT = /\binsert\s+into\s+(?:\S+\.)?"?(\w+)/i;
/** These statuses say nothing about the types of the fields. */
const NOT_ABOUT_TYPES = [401, 402, 403, 404, 405, 409, 429];

export class RouteLearner {
  inputs: Inputs = {};
  isDone = false;
  private readonly operation: ApiOperation;
  private readonly fields: RouteInputs;
  private readonly trials = new Trials();
  private repetitions = 0;
  private spellings = 0;
  /** What error messages had taught before the latest one, as JSON. */
  private repairs = '[]';

  /** It changes `operation`, which the routes of all users share. */
  constructor(operation: ApiOperation) {
    this.operation = operation;
    this.fields = new RouteInputs({ ...operation });
  }

  /** Returns whether the request should be built and sent again. */
  learn(evidence: Evidence): boolean {
    const repeats = evidence.isSuccess ? this.learnSuccess(evidence) : this.learnFailure(evidence);
    this.isDone = repeats ? ++this.repetitions >= MAX_REPETITIONS : evidence.isSuccess;
    return repeats;
  }

  /** A handler may accept a request without any field, but that would test little. */
  private learnSuccess(evidence: Evidence): boolean {
    const { isLogin, sent, request, observation } = evidence;
    if (this.fields.isDescribed || request.method === 'GET') return false;
    this.trials.keep();
    this.absorb(evidence);
    const body = asFields(sent.body);
    // Later users repeat the sign-up that has worked.
    if (isLogin) this.fields.narrow((name) => name in body || /(role|type|kind)s?$/i.test(name));
    if (!this.apply(evidence) || isLogin) return false;
    const wanted = this.operation.fields.filter((one) => one.in === 'body' || one.in === 'header');
    return (
      wanted.some(({ name }) => !(name in body) && !(name in sent.header)) ||
      [...observation.reads.values()].some(({ path }) => path.length > 2 && valueAt(sent, path) === undefined) ||
      Object.keys(body).some((name) => !observation.reads.has(`body.${name}`))
    );
  }

  private learnFailure(evidence: Evidence): boolean {
    const { sent, statements, keys, progress } = evidence;
    const repairs = JSON.stringify(
      [...progress.repairs.values()].filter((one) => Object.keys(one.schema).length > 0).map((one) => one.schema),
    );
    const isExplained = repairs !== this.repairs;
    this.repairs = repairs;
    this.absorb(evidence);
    const flows = flowsOf(sent, statements, keys.tables);
    for (const flow of flows) this.takeType(flow);
    const links = flows.filter((flow) => flow.isMiss && referToRow(flow, evidence, this.fields));
    if (this.apply(evidence) || links.length > 0) {
      this.trials.keep();
      return true;
    }
    // Go programs and other frameworks keep to their document.
    const isSeen = evidence.observation.routes !== undefined;
    if (isSeen && (flows.length > 0 || keys.tables.length === 0) && referToSeed(evidence, flows)) return true;
    const wasTrial = this.trials.isRunning;
    if (isExplained && !wasTrial) return false;
    const isTrial = this.trials.next(this.rejectionOf(evidence, flows));
    // After the last trial, the request is sent as it was, so that reports show the original response.
    return this.apply(evidence) || isTrial;
  }

  private absorb(evidence: Evidence): void {
    const { observation, isLogin, isSuccess, sent } = evidence;
    const { fields } = this;
    for (const [path, schema] of observation.schemas) fields.addSchema(path, schema);
    for (const name of observation.files) {
      const path: FieldPath = ['body', name];
      fields.guesses.set(path.join('.'), { path, schema: { type: 'file' }, untried: [], trials: 0, isRequired: true });
    }
    const reads = [...observation.reads.values()];
    const ofBody = reads.filter(({ path }) => path[0] === 'body');
    const hasOwnReads = ofBody.some(({ isCopy }) => !isCopy);
    // A sign-up keeps the fields that it has guessed.
    const keepsCopies =
      isLogin &&
      (isSuccess || hasOwnReads || evidence.keys.tableOf(evidence.route.kind) !== undefined) &&
      !fields.hasSchema('body');
    const before = fields.guesses.size;
    for (const read of ofBody) if (!read.isCopy || keepsCopies) this.addGuess(read, evidence);
    const isStuck = fields.guesses.size === before && !isSuccess;
    for (const read of reads)
      if (!read.isCopy && valueAt(sent, read.path) === undefined && needsParameter(read, evidence, isStuck))
        this.addGuess(read, evidence);
    // A logger copies the body too, so a handler that reads fields itself gets further ones only if it needs them.
    const needsMore = isSuccess
      ? ofBody.some(({ isCopy }) => isCopy)
      : !hasOwnReads ||
        evidence.statements.some((one) => one.hasBadData) ||
        (isStuck && !NOT_ABOUT_TYPES.includes(evidence.status) && (isLogin || evidence.status >= 500));
    if (observation.isBodyCopied && needsMore && !fields.hasSchema('body')) this.addColumns(evidence);
  }

  /** The reads of a copy are not observed, so the columns of the resource's table stand for them. */
  private addColumns(evidence: Evidence): void {
    const { statements, keys, route, status, isLogin, isSuccess, observation } = evidence;
    const { guesses } = this.fields;
    if (status === 401 || status === 403) return;
    const target = INSERT.exec(statements.find(({ hasBadData }) => hasBadData)?.sql ?? '')?.[1];
    const inserted = keys.tables.find(({ name }) => name === target);
    if (inserted !== undefined) keys.assign(route.kind, inserted);
    this.fields.isOpen ||= !isLogin;
    const table = keys.tableOf(route.kind);
    if (!isLogin || isSuccess || table === undefined) return;
    // Later runs sign up without the catalogue, so the columns become fields: in camel case, and then as they are.
    const spell = [camelCase, String][this.spellings++];
    if (spell === undefined) return;
    const names = table.columns
      .filter(({ name, isRequired }) => (isRequired || CREDENTIAL.test(name)) && !SET_BY_SERVER.test(snakeCase(name)))
      .map(({ name }) => (/passw|hash/i.test(name) ? 'password' : spell(name)));
    for (const [key, guess] of spell === camelCase ? [] : guesses)
      if (observation.reads.get(key)?.isCopy === true && !names.includes(nameOf(guess.path))) guess.schema = undefined;
    const role = table.columns.filter(({ name }) => ROLE.test(name)).map(({ name }) => name);
    for (const name of [...names, ...role]) this.addGuess({ path: ['body', name], reader: undefined }, evidence);
  }

  private addGuess(
    { path, reader }: Pick<FieldRead, 'path' | 'reader'>,
    { route, keys, sent, isSuccess, isLogin }: Evidence,
  ): void {
    const { fields } = this;
    if (fields.guesses.has(path.join('.')) || fields.isKnown(path)) return;
    const name = nameOf(path);
    const [first, ...untried] = candidatesFor({ path, reader }, route, keys.columnOf(route.kind, name));
    const isSpare = isSuccess && valueAt(sent, path) === undefined;
    const schema = isSpare && isLogin && !ROLE.test(name) ? undefined : first;
    const isRequired = !isSpare && !fields.hasSchema(path[0]) && !ROLE.test(name);
    fields.guesses.set(path.join('.'), { path, schema, untried, trials: 0, isRequired });
  }

  private takeType({ path, value, column }: Flow): void {
    const isItem = path.at(-1) === ITEM;
    const guess = this.fields.guesses.get((isItem ? path.slice(0, -1) : path).join('.'));
    const { type, format, enum: allowed, maxLength = Infinity } = column.schema;
    const isNumber = type === 'integer' || type === 'number';
    const isText = type === 'string' && !format && !allowed && String(value).length <= Number(maxLength);
    if (guess === undefined || (guess.trials > 0 && !isItem) || isText || (isNumber && !Number.isNaN(Number(value))))
      return;
    guess.schema = isItem ? { ...guess.schema, items: column.schema } : column.schema;
    guess.untried = [...(isNumber ? [SMALL] : []), undefined];
  }

  private rejectionOf({ observation, statements, status, response }: Evidence, flows: readonly Flow[]): Rejection {
    const guessAt = ({ path }: Pick<Flow, 'path'>): Guess | [] => this.fields.guesses.get(path.join('.')) ?? [];
    const reads = [...observation.reads.values()].filter(({ path, isCopy }) => path[0] === 'body' && !isCopy);
    const guesses = [...observation.reads.values()].flatMap(guessAt).reverse();
    const words = `_${snakeCase(response.replace(/"(?:message|status|code|name|data|type)":/g, ''))}_`;
    const named = guesses.filter(({ path }) => words.includes(`_${snakeCase(nameOf(path))}_`));
    // A handler that has queried its database has accepted the types, unless it then fails.
    const hasQueried = statements.some(({ at }) => at > (reads.at(-1)?.at ?? Infinity));
    const hasBadData = statements.some((one) => one.hasBadData);
    const hasFailed = status >= 500 || hasBadData;
    const missed = flows.filter(({ isMiss }) => isMiss).flatMap(guessAt);
    const isAboutTypes = !NOT_ABOUT_TYPES.includes(status) && (hasFailed || !hasQueried) && missed.length === 0;
    const stored = flows.flatMap(guessAt);
    const isNumber = ({ schema = {}, path }: Guess): boolean =>
      /integer|number/.test(typeOf(schema)) && referredKind(nameOf(path)) === undefined;
    const suspects = [...new Set([...named, ...guesses])].filter((one) => !stored.includes(one) || isNumber(one));
    // A small number cannot be traced to its column, so it may be the value that a constraint has rejected.
    const untraced = hasBadData ? guesses.filter((one) => isNumber(one) && !stored.includes(one)) : [];
    return {
      depth: reads.length + statements.filter(({ state }) => state !== 'failed').length,
      named,
      suspects: isAboutTypes ? suspects : [],
      doubted: [
        ...missed,
        ...untraced,
        ...named.filter((one) => !isNumber(one) && referredKind(nameOf(one.path)) === undefined),
      ],
    };
  }

  /** Gives the operation its present fields, and returns whether they have changed. */
  private apply({ progress: { repairs } }: Evidence): boolean {
    const { inputs, declared } = this.fields;
    if (JSON.stringify(inputs) === JSON.stringify(this.inputs)) return false;
    this.inputs = inputs;
    Object.assign(this.operation, withInputs(declared, inputs));
    // An error message may have named the same field, with another spelling or place.
    const names = namesIn(Object.values(inputs)).map(normalise);
    for (const [key, repair] of repairs)
      if (repair.added && names.includes(normalise(key)))
        repairs.set(key, { ...repair, added: false, parent: undefined });
    return true;
  }
}

/** Most queries and headers are optional, so they are only added when a request is rejected for no other known reason. */
function needsParameter({ path }: FieldRead, { status, request }: Evidence, isStuck: boolean): boolean {
  const name = nameOf(path);
  if (path[0] === 'header' && /idempotency/i.test(name)) return request.method !== 'GET';
  if (!isStuck || path[0] === 'body') return false;
  if (path[0] === 'header') return !USUAL_HEADER.test(name) && [400, 401, 403, 422].includes(status);
  return !/token|secret|^callback$/i.test(name) && ![401, 403, 409, 429].includes(status);
}
