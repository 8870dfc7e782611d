/** The reactions of a session to invalid frames. */
import { CODE, ERROR } from './frames.ts';
import type { Session } from './session.ts';

/** The connection errors that Node reports to the program. After any other, it only sends GOAWAY. */
const REPORTED: Readonly<Record<number, number>> = {
  [CODE.protocol]: ERROR.protocol,
  [CODE.streamClosed]: ERROR.streamClosed,
};

export function connectionError(session: Session, code: number = CODE.protocol): void {
  session.listener.onInvalidFrame(REPORTED[code]);
  session.terminate(code);
}

/** Rejects a malformed message. */
export function rejectStream(session: Session, id: number, code: number): void {
  if (session.options.promotesStreamErrors && code !== CODE.refusedStream) session.terminate(code);
  else session.reset(id, code);
}

export function streamError(session: Session, id: number, code: number): void {
  rejectStream(session, id, code);
  session.listener.onInvalidFrame();
}

/** Stops reading, and leaves it to the program to destroy the session. */
export function fatalError(session: Session, error: number): void {
  session.ignoresInput = true;
  session.listener.onError(error);
}
