/** Corrects the fields of one operation after each of its requests, until one has succeeded. */
import type { ApiOperation } from '../openapi/api.ts';
import { mailDomainIn } from '../openapi/errors/mail-domain.ts';
import { asFields } from '../openapi/schema.ts';
import type { Inputs } from './discovered-api.ts';
import type { Evidence } from './evidence.ts';
import { referToRow, referToSeed } from './existing-rows.ts';
import { addFields, undoHarmfulGuess } from './field-rules.ts';
import { RouteState, type Decision, type Failure } from './route-state.ts';
import { valueAt } from './schemas.ts';
import { preferValidatedLists, takeColumnType, tryAnotherType } from './type-rules.ts';
import { flowsOf } from './value-flow.ts';
import {
  tryComparedPathValue,
  tryNamedValue,
  tryReadValue,
  undoUselessValue,
  useDeclaredPathValues,
} from './value-rules.ts';

/** A handler that rejects the first missing field takes one request for each field. */
const MAX_REPETITIONS = 40;

/** A limiter has kept the request from its handler, so a running trial has no result yet. */
const ignoreRateLimit = (_: RouteState, { status }: Failure): Decision => (status === 429 ? 'stop' : undefined);

/** Uses the fields that the handler has read, and the columns that their values have reached. */
function useObservation(state: RouteState, failure: Failure): Decision {
  state.added = { guesses: addFields(state, failure), baseline: failure };
  for (const flow of failure.flows) takeColumnType(state, flow);
  const links = failure.flows.filter((flow) => flow.isMiss && referToRow(flow, failure, state.fields));
  if (!state.apply(failure) && links.length === 0) return undefined;
  state.trials.keep();
  return 'repeat';
}

/** A made-up id becomes that of a seeded row. Go programs and other frameworks keep to their document. */
function useSeededRow(_: RouteState, failure: Failure): Decision {
  const { observation, flows, keys } = failure;
  const isTraced = observation.routes !== undefined && (flows.length > 0 || keys.tables.length === 0);
  return isTraced && referToSeed(failure, flows) ? 'repeat' : undefined;
}

/** An error message that states a constraint makes trials unnecessary. */
const followErrorMessage = ({ trials }: RouteState, { isExplained }: Failure): Decision =>
  isExplained && !trials.isRunning ? 'stop' : undefined;

/** The account changes its own address. */
const followMailDomain = (_: RouteState, { isLogin, response, sent }: Failure): Decision =>
  isLogin && mailDomainIn(response, JSON.stringify(sent)) !== undefined ? 'stop' : undefined;

type Rule = (state: RouteState, failure: Failure) => Decision;

/** The first rule with a decision handles a failure. Undoing comes before facts, and facts come before trials. */
const RULES: readonly Rule[] = [
  ignoreRateLimit,
  undoUselessValue,
  undoHarmfulGuess,
  useDeclaredPathValues,
  useObservation,
  tryComparedPathValue,
  useSeededRow,
  followErrorMessage,
  followMailDomain,
  tryNamedValue,
  tryAnotherType,
  tryReadValue,
];

/** A handler may accept a request without any field, but that would test little. Returns whether to send a fuller one. */
function completeSuccess(state: RouteState, evidence: Evidence): boolean {
  const { isLogin, sent, request, observation } = evidence;
  if (state.fields.isDescribed || request.method === 'GET') return false;
  state.trials.keep();
  state.offer = undefined;
  state.added = undefined;
  addFields(state, evidence);
  const body = asFields(sent.body);
  // Later users repeat the sign-up that has worked.
  if (isLogin) state.fields.narrow((name) => name in body || /(role|type|kind)s?$/i.test(name));
  if (!state.apply(evidence) || isLogin) return false;
  const wanted = state.operation.fields.filter((one) => one.in === 'body' || one.in === 'header');
  return (
    wanted.some(({ name }) => !(name in body) && !(name in sent.header)) ||
    [...observation.reads.values()].some(({ path }) => path.length > 2 && valueAt(sent, path) === undefined) ||
    Object.keys(body).some((name) => !observation.reads.has(`body.${name}`))
  );
}

export class RouteLearner {
  /** Once it is set, the operation's requests are not observed. */
  isDone = false;
  private readonly state: RouteState;
  private repetitions = 0;
  /** The constraints that error messages had stated before the latest one, as JSON. */
  private repairs = '[]';
  /** The status of the observed failure that the next request repeats without observation. */
  private doubtedStatus: number | undefined;
  private hasRunControl = false;

  constructor(operation: ApiOperation) {
    this.state = new RouteState(operation);
  }

  get inputs(): Inputs {
    return this.state.inputs;
  }

  /** Whether the next request is the control, which shows if the observation itself makes the handler fail. */
  get needsControl(): boolean {
    return this.doubtedStatus !== undefined;
  }

  /** Returns whether the request should be built and sent again. */
  learn(evidence: Evidence): boolean {
    const repeats = evidence.isSuccess ? completeSuccess(this.state, evidence) : this.learnFailure(evidence);
    this.isDone = repeats ? ++this.repetitions >= MAX_REPETITIONS : evidence.isSuccess;
    return repeats;
  }

  /** Ends the observation if the control has done better. A conflict may come from the failed request's own writes. */
  concludeControl({ status, isSuccess }: Pick<Evidence, 'status' | 'isSuccess'>): void {
    if (status === 429) return;
    this.isDone = isSuccess || (this.doubtedStatus === 500 && status < 500 && status !== 409);
    this.doubtedStatus = undefined;
    this.hasRunControl = true;
  }

  private learnFailure(evidence: Evidence): boolean {
    preferValidatedLists(evidence);
    const failure = this.failureOf(evidence);
    for (const decide of RULES) {
      const decision = decide(this.state, failure);
      if (decision === undefined) continue;
      this.state.apply(failure);
      return decision === 'repeat';
    }
    return this.startControl(failure);
  }

  private failureOf(evidence: Evidence): Failure {
    const { sent, statements, keys, progress } = evidence;
    const schemas = [...progress.repairs.values()].map(({ schema }) => schema);
    const before = this.repairs;
    this.repairs = JSON.stringify(schemas.filter((one) => Object.keys(one).length > 0));
    return { ...evidence, flows: flowsOf(sent, statements, keys.tables), isExplained: this.repairs !== before };
  }

  /** Error handlers turn an exception into status 400 or 500. */
  private startControl({ status, observation }: Failure): boolean {
    if (this.hasRunControl || observation.routes === undefined) return false;
    if (status === 400 || status === 500) this.doubtedStatus = status;
    return this.needsControl;
  }
}
