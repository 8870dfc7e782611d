/** Fills in the options of one call. */
import type { YAMLMap } from 'yaml';
import { compile, type Distribution } from '../../sim/index.ts';
import type { Values } from '../../design/core/design.ts';
import { isSet, valueOf, type Field } from '../../design/core/field.ts';
import { scaledDistribution, timeText } from '../../design/core/uncertainty.ts';
import { distribution, duration } from '../../design/core/value-types.ts';
import { ROUTING } from '../../design/framework/call-fields.ts';
import { BACKOFF, CALL_TIMEOUT, RETRIES } from '../../design/framework/calls.ts';
import { withType } from '../../design/language/component-types.ts';
import { LATENCY } from '../../design/language/top-level.ts';
import { fixedRoutingOf } from '../../design/validation/call-option-problems.ts';
import type { Context } from './context.ts';
import type { Draft } from './draft.ts';
import type { LearnedStep } from './learned.ts';

/** A recorded timeout is a little longer than the configured one, because timers fire late. */
const TIMEOUT_TOLERANCE = 0.15;
/** A smaller difference, as a share and in µs, is not worth a warning. */
const TIMER_ERROR = { share: 0.03, us: 2_000 };

export interface FilledCall {
  /** Names the call in warnings. */
  readonly label: string;
  /** The options that the design gives the call. */
  readonly values: Values;
  /** The map that receives the new options. */
  readonly options: YAMLMap;
}

/** Keeps the timeout and the retries of the design, unless the recording contradicts them. */
export function fillPolicy(draft: Draft, call: FilledCall, { to, fields }: LearnedStep, { learned }: Context): void {
  const replace = (field: Field, before: string | number, value: unknown): void => {
    if (isSet(call, field))
      draft.warn(
        `${call.label} had \`${field.name}: ${before}\`, which the recording contradicts. It now has ${String(value)}.`,
      );
    draft.set(call.options, field, value);
  };
  const keep = (field: Field, kept: string | number, value: unknown): void =>
    draft.warn(
      `${call.label} keeps \`${field.name}: ${kept}\`, but the recording shows ${String(value)}. Check which is right.`,
    );
  const timeout = valueOf(call, CALL_TIMEOUT);
  const recorded = duration.parse(fields['timeout']);
  const hasTimedOut = recorded !== undefined && recorded !== learned.noTimeout;
  const isWrong = hasTimedOut
    ? Math.abs(recorded - timeout) > TIMEOUT_TOLERANCE * timeout
    : recorded !== undefined && (learned.design.recorded?.[to]?.p99 ?? 0) > timeout;
  if (isWrong) replace(CALL_TIMEOUT, timeText(timeout), fields['timeout']);
  else if (hasTimedOut && Math.abs(recorded - timeout) > TIMER_ERROR.share * timeout + TIMER_ERROR.us)
    keep(CALL_TIMEOUT, timeText(timeout), fields['timeout']);
  const retries = Number(fields['retries'] ?? 0);
  // A retry that succeeds shows only a lower limit, but a timeout without a retry shows that there are none.
  if (retries > valueOf(call, RETRIES) || (hasTimedOut && retries === 0 && valueOf(call, RETRIES) > 0))
    replace(RETRIES, valueOf(call, RETRIES), retries);
  else if (retries > 0 && retries < valueOf(call, RETRIES)) keep(RETRIES, valueOf(call, RETRIES), `at most ${retries}`);
  if (retries > 0 && !isSet(call, BACKOFF)) draft.set(call.options, BACKOFF, fields['backoff']);
}

/** Copies the recorded routing if the call of the design goes straight to a server whose callers can choose an instance. */
export function fillRouting(
  draft: Draft,
  options: YAMLMap,
  to: string,
  { fields }: LearnedStep,
  { design }: Context,
): void {
  const callee = design.components.find(({ name }) => name === to);
  if (fields['routing'] !== undefined && callee?.is === 'server' && fixedRoutingOf(withType(callee)) === undefined)
    draft.set(options, ROUTING, fields['routing']);
}

/** Returns the recorded network delay, without the round trip that the design's own network adds. */
export function networkDelayOf({ fields }: LearnedStep, { design }: Context): unknown {
  const text = fields['network delay'];
  const latency = design.network[LATENCY.key] as Distribution | undefined;
  const roundTrip = latency === undefined ? 0 : 2 * compile(latency).mean;
  if (text === undefined || roundTrip === 0) return text;
  const { mean } = compile(distribution.parse(text) as Distribution);
  return mean > roundTrip ? scaledDistribution(String(text), 1 - roundTrip / mean) : undefined;
}
