/** Runs the steps that a scenario lists. */
import { truncate } from '../../../sim/base/text.ts';
import { mailTo } from '../../os/base/mailbox.ts';
import { sendAuthorised } from './authorised.ts';
import { succeeded, type Exchange, type SessionRequest } from './exchange.ts';
import { mailText } from './mail.ts';
import type { HttpMailStep, HttpRequestStep, HttpStep } from './options.ts';
import { SECOND, type Session } from './session.ts';
import { bodyOf } from './step-body.ts';
import { effectOf, graphqlOf, routeOf } from './step-resources.ts';
import { choicesFor, noteChoice, setValues, type Choice } from './step-values.ts';
import type { Task } from './task.ts';
import { capture, fillText, firstMatch, percentDecoded, placeholdersIn, textOf } from './template.ts';

type Phase = 'login' | 'load';

const MAX_EXCERPT = 200;

/** Returns undefined if the session lacks a value that the step needs. */
export function requestOf(
  step: HttpRequestStep,
  session: Session,
  choice: Choice = choicesFor(step, session.shared)[0] ?? [],
): SessionRequest | undefined {
  const { values, credentials, shared } = session;
  const { request, form, multipart, headers = {} } = step;
  if (credentials.token !== undefined) values.set('token', credentials.token);
  values.set('session.csrf', credentials.csrfToken(shared.transport.date));
  setValues(step, session, choice);
  session.renewUnique();
  if (!placeholdersIn([request, step.body, form, multipart, headers]).every((name) => values.has(name)))
    return undefined;
  // A placeholder at the start of the path is a link.
  const [, method = '', link = '', rest = ''] = /^(\w+) +(\{\{.*?\}\})?(.*)$/.exec(request) ?? [];
  const { type, body } = bodyOf(step, values);
  const own = Object.entries(headers).map(([name, value]) => [name.toLowerCase(), fillText(textOf(value), values)]);
  const encode = (one: string): string => encodeURIComponent(percentDecoded(Buffer.from(one).toString()));
  const { action, read } = effectOf(step, shared.settings.steps) ?? {};
  const key = fillText((action === 'create' ? step : read)?.request.replace(/^\w+ +|\?.*/g, '') ?? '', values, encode);
  return {
    resource: action && { action, key, parents: [key.slice(0, key.lastIndexOf('/'))] },
    route: routeOf(step),
    graphql: graphqlOf(step)?.kind,
    method: method.toUpperCase(),
    service: step.service,
    path: fillText(link, values) + fillText(rest, values, encode),
    headers: { ...(type !== undefined && { 'content-type': type }), ...Object.fromEntries(own) },
    body,
  };
}

export function noteProblem(
  { shared: { stepProblems } }: Session,
  step: HttpStep,
  problem: string | undefined,
): boolean {
  if (problem === undefined || !stepProblems.has(step)) stepProblems.set(step, problem);
  return problem === undefined;
}

function* readMail(step: HttpMailStep, session: Session): Task<boolean> {
  const patterns = Object.entries(step.capture ?? {});
  const address = fillText(step.mail, session.values);
  const found = yield* session.mail(address, 10 * SECOND, (message) => {
    const matches = patterns.map(([name, pattern]) => [name, firstMatch(pattern, mailText(message))] as const);
    return matches.every(([, value]) => value !== undefined) ? matches : undefined;
  });
  for (const [name, value] of found ?? []) session.values.set(name, value);
  if (found !== undefined) return noteProblem(session, step, undefined);
  const count = mailTo(session.shared.transport.thread.machine, address)?.length;
  if (count === undefined) return noteProblem(session, step, 'a step waits for mail, but there is no smtp() server');
  const outcome = count === 0 ? 'arrived' : `matched ${patterns.map(([, pattern]) => pattern).join(' and ')}`;
  return noteProblem(session, step, `no mail to ${step.mail} ${outcome}`);
}

/** Sends a step's request, and again with fallbacks while the service rejects its values. */
function* send(step: HttpRequestStep, session: Session, phase: Phase, mayRepeat: boolean): Task<Exchange | undefined> {
  const { shared } = session;
  const choices = choicesFor(step, shared);
  let exchange: Exchange | undefined;
  for (const choice of choices) {
    const stated = requestOf(step, session, choice);
    if (stated === undefined || shared.backoff(stated.route) > 5 * SECOND) break;
    const request = choice === choices.at(-1) ? stated : { ...stated, generated: true };
    yield* shared.transport.sleep(shared.backoff(request.route));
    exchange = yield* phase === 'load'
      ? sendAuthorised(session, request, phase)
      : mayRepeat
        ? session.perform(request, phase)
        : session.send(request, { phase });
    if (!noteChoice(step, shared, choice, exchange)) break;
  }
  return exchange;
}

/** Shows the part of a response in which a capture has looked. */
function excerptOf({ status, headers = {}, body }: Exchange, source: string): string {
  const text = /^(header|cookie):/.test(source)
    ? `with the headers ${Object.keys(headers).join(', ')}`
    : body.replace(/\s+/g, ' ').trim() || 'without a body';
  return `${status} ${truncate(text, MAX_EXCERPT, MAX_EXCERPT)}`;
}

/** Returns whether the later steps may run: the step succeeded and captured its values, or is optional. */
export function* runStep(step: HttpStep, session: Session, phase: Phase, mayRepeat = true): Task<boolean> {
  if ('mail' in step) return yield* readMail(step, session);
  const { shared, credentials, values } = session;
  const { optional = false, capture: sources = {} } = step;
  const exchange = yield* send(step, session, phase, mayRepeat);
  // The steps that need these values are skipped, and do not use those of an earlier pass.
  if (optional) for (const name of Object.keys(sources)) values.delete(name);
  if (exchange === undefined || !succeeded(exchange)) return optional;
  let problem: string | undefined;
  for (const [name, source] of Object.entries(sources)) {
    const value = capture(source, exchange, (cookie) => credentials.cookie(cookie), values);
    if (value === undefined) {
      problem ??= `the response to ${exchange.request.route} has no ${source} to capture as ${name}: ${excerptOf(exchange, source)}`;
      if (optional) continue;
      break;
    }
    values.set(name, value);
    if (name === 'token') credentials.token = textOf(value).replace(/^Bearer /i, '');
  }
  if (problem !== undefined) return noteProblem(session, step, problem) || optional;
  const effect = effectOf(step, shared.settings.steps);
  // 202 only promises that the resource will be created.
  const readBack = effect?.action === 'create' && exchange.status !== 202 ? requestOf(effect.read, session) : undefined;
  if (readBack?.resource) Object.assign(exchange, { readBack, resource: { ...readBack.resource, action: 'create' } });
  return noteProblem(session, step, undefined);
}

/** A later login repeats the step that captures the token, or else the last write, with the reads around it. */
export function* logInBySteps(steps: readonly HttpStep[], session: Session): Task {
  const isRead = (step: HttpStep): boolean =>
    'request' in step && (/^GET [^{]*$/i.test(step.request) || graphqlOf(step)?.kind === 'query');
  const withToken = steps.findLastIndex((step) => 'request' in step && step.capture?.['token'] !== undefined);
  const login = withToken >= 0 ? withToken : steps.findLastIndex((step) => !isRead(step));
  const run = function* (from: number, to: number): Task<boolean> {
    for (let i = from; i < to; i++) {
      const step = steps[i] as HttpStep;
      const isDone = yield* runStep(step, session, 'login', i !== login);
      // A sign-up that failed may have created the account, or the account may have existed.
      if (!isDone && (i >= login || step.capture !== undefined)) return false;
    }
    return true;
  };
  if (!(yield* run(0, steps.length))) return;
  const from = steps.findLastIndex((step, i) => i < login && !isRead(step)) + 1;
  const to = steps.findIndex((step, i) => i > login && !isRead(step));
  session.logInAgain = () => run(from, to < 0 ? steps.length : to);
}
