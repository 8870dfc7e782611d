/** Creates the error for a certificate that failed verification, with advice if the run's start date is the cause. */
import { X509Certificate } from 'node:crypto';
import type { Thread } from '../runtime/thread.ts';
import { isFromTestAuthority } from '../../os/tls/authority.ts';
import { MESSAGES, type Failure } from './verify.ts';

const advised = new WeakSet<Thread>();

const day = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

/** A test authority issues an expired certificate only on request, so that needs no advice. */
function adviceFor({ code, certificate }: Failure, start: number): string | undefined {
  const { validFrom, validTo, der } = certificate;
  if (code !== 'CERT_HAS_EXPIRED' && code !== 'CERT_NOT_YET_VALID') return undefined;
  if (isFromTestAuthority(certificate) || (validFrom <= start && start < validTo)) return undefined;
  const subject = new X509Certificate(der).subject?.replaceAll('\n', ', ') ?? 'the peer';
  const cause = `the certificate of ${subject} is valid from ${day(validFrom)} to ${day(validTo)}, but the run starts on ${day(start)}`;
  return `${cause}: set the option startDate of machines(), or issue a certificate with testAuthority()`;
}

/** `isFatal` says whether the connection will be closed. Programs often hide the error, so the advice is also printed. */
export function verifyError(thread: Thread, failure: Failure, isFatal: boolean): Error {
  const advice = adviceFor(failure, thread.machine.settings.epoch / 1_000);
  if (advice !== undefined && isFatal && !advised.has(thread)) {
    advised.add(thread);
    thread.owner.write(2, `orrery: ${advice}\n`);
  }
  const message = MESSAGES[failure.code] + (advice === undefined ? '' : `; ${advice}`);
  return withoutFrames(Object.assign(new Error(message), { code: failure.code }));
}

/** Removes the stack frames of the simulator, which contain paths of the host. */
export const withoutFrames = (error: Error): Error =>
  Object.assign(error, { stack: `${error.name}: ${error.message}` });
