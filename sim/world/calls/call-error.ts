/**
 * The failure of a call. CallError does not extend Error, because a simulation may create millions and a stack trace
 * would be useless.
 *
 * If `definite` is true, the request certainly had no effect. If it is false, the request may have taken effect, as
 * after a timeout, a reset, or the rejection of a request that the network duplicated. A client must record an
 * indefinite failure as `info`, never as `fail`.
 */
import { recognisable } from '../../base/brand.ts';

/** The category of a failed call. */
export type CallErrorKind = 'timeout' | 'reset' | 'rejected' | 'overloaded' | 'quorum' | 'disk';

/** The failure of a call or another operation. `definite` is true if the request certainly had no effect. */
export class CallError {
  static {
    recognisable(this, 'CallError');
  }

  readonly kind: CallErrorKind;
  /** A stable error code, such as `not-leader`, `queue-full` or `timeout`. */
  readonly code: string;
  readonly message: string;
  readonly definite: boolean;
  /** Additional plain data for the caller, such as the current leader. */
  readonly detail: unknown;

  constructor(kind: CallErrorKind, code: string, message: string, definite: boolean, detail?: unknown) {
    this.kind = kind;
    this.code = code;
    this.message = message;
    this.definite = definite;
    this.detail = detail;
  }

  toString(): string {
    return `${this.code}: ${this.message}`;
  }
}

/**
 * Creates the error that a handler throws to reject a request:
 * `throw reject('not-leader', 'n1 follows n2', { leader })`. The failure is definite unless `definite` is false.
 */
export const reject = (code: string, message = code, detail?: unknown, definite = true): CallError =>
  new CallError('rejected', code, message, definite, detail);

/** Creates the error for a call that timed out. The request may have taken effect. */
export const timeout = (message: string): CallError => new CallError('timeout', 'timeout', message, false);

/** Creates the error for a call whose connection was reset. The request may have taken effect. */
export const connectionReset = (message: string): CallError => new CallError('reset', 'reset', message, false);

const REFUSED = 'refused';

/** Creates the error for a request to a process that is down. A caller cannot tell it from a reset, unless it uses `definiteIfRefused`. */
export const connectionRefused = (message: string): CallError =>
  new CallError('reset', 'reset', message, false, REFUSED);

/** A proxy notices that its idle connections have closed, so it connects again and knows that it has sent nothing. */
export const definiteIfRefused = (error: CallError): CallError =>
  error.kind === 'reset' && error.detail === REFUSED ? new CallError('reset', 'reset', error.message, true) : error;

/** Creates the error for a full CPU queue. The request was not started. */
export const overloaded = (message: string): CallError => new CallError('overloaded', 'queue-full', message, true);

/**
 * Returns the failure that a caller sees if its callee responds with `error`. The timeout or reset of another connection
 * keeps its code, but arrives as an ordinary response, as a 502 or 504 does in HTTP.
 */
export const asResponse = (error: CallError): CallError =>
  error.code === error.kind && isOfConnection(error.code)
    ? new CallError('rejected', error.code, error.message, error.definite, error.detail)
    : error;

const isOfConnection = (code: string): boolean => code === 'timeout' || code === 'reset';

/** Returns whether a callee has responded that one of its own calls timed out or was reset. */
export const isPassedOn = ({ kind, code }: CallError): boolean => kind === 'rejected' && isOfConnection(code);
