/** Describes broker errors without their messages or properties, which may contain the address. */

/** Descriptions of system, Redis and PostgreSQL error codes. */
const WORDS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused at ORRERY_FLEET_URL',
  ENOTFOUND: 'the host in ORRERY_FLEET_URL was not found',
  EAI_AGAIN: 'the DNS lookup of the host in ORRERY_FLEET_URL failed',
  ETIMEDOUT: 'the connection timed out',
  ECONNRESET: 'the connection was closed',
  EPIPE: 'the connection was closed',
  WRONGPASS: 'wrong user name or password',
  NOAUTH: 'a password is required; set ORRERY_FLEET_PASSWORD',
  NOPERM: 'the user lacks permissions that the fleet needs',
  OOM: 'out of memory',
  '57P01': 'the connection was closed',
  '57P03': 'not ready yet',
  '28P01': 'wrong user name or password',
  '28000': 'the user was rejected',
  '3D000': 'no such database',
};

/** The codes of permanent errors. */
const FINAL: readonly string[] = ['WRONGPASS', 'NOAUTH', 'NOPERM', '28P01', '28000', '3D000'];

export interface BrokerError {
  readonly text: string;
  /** Whether the error is permanent, so that retrying is pointless. */
  readonly isFinal: boolean;
}

/** Whether Redis rejected the `SELECT` with which a connection chooses its database. */
export const isSelectError = (error: unknown): boolean =>
  (error as { readonly command?: { readonly name?: string } }).command?.name === 'select';

const NO_SUCH_DATABASE =
  'Redis has no database with the number in ORRERY_FLEET_URL; use a number below its `databases` setting (16 by default), or none';

/**
 * Classifies an error. Returns undefined if the broker is not at fault, as when a worker responds to a task whose lock
 * it has lost.
 */
export function classifyBrokerError(error: unknown): BrokerError | undefined {
  const { code, message = '' } = error as { readonly code?: unknown; readonly message?: string };
  if (/^(Missing (lock|key)|Connection is closed|Could not renew lock|could not renew lock)/.test(message))
    return undefined;
  // A Redis error reply starts with its code.
  const [redis] = /^[A-Z]{3,}\b/.exec(message) ?? [];
  const known = typeof code === 'string' ? code : redis;
  if (known === 'ERR' && isSelectError(error)) return { text: NO_SUCH_DATABASE, isFinal: true };
  return { text: textOf(known), isFinal: FINAL.includes(known ?? '') };
}

function textOf(code: string | undefined): string {
  if (code === undefined) return 'unknown error';
  if (/CERT|SIGNATURE/.test(code)) return `its certificate is not trusted (${code}); set NODE_EXTRA_CA_CERTS`;
  return WORDS[code] ?? `error ${code}`;
}
