/** What goes wrong with a broker, in words that hold nothing of its address: messages and properties of such errors do. */

/** Codes of the system, of Redis and of PostgreSQL. */
const WORDS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'nobody listens at ORRERY_FLEET_URL',
  ENOTFOUND: 'the host of ORRERY_FLEET_URL is not known',
  EAI_AGAIN: 'the host of ORRERY_FLEET_URL cannot be looked up',
  ETIMEDOUT: 'it does not answer',
  ECONNRESET: 'it has ended the connection',
  EPIPE: 'it has ended the connection',
  WRONGPASS: 'it refuses the user or the password',
  NOAUTH: 'it wants a password: ORRERY_FLEET_PASSWORD',
  NOPERM: 'the user may not do all that a fleet needs',
  OOM: 'its memory is full',
  '57P01': 'it has ended the connection',
  '57P03': 'it is not ready yet',
  '28P01': 'it refuses the user or the password',
  '28000': 'it refuses the user',
  '3D000': 'it has no such database',
};

/** These do not go away by themselves. */
const FINAL: readonly string[] = ['WRONGPASS', 'NOAUTH', 'NOPERM', '28P01', '28000', '3D000'];

export interface Trouble {
  readonly text: string;
  /** Trying again does not help. */
  readonly isFinal: boolean;
}

/** Whether Redis rejected the `SELECT` with which a connection chooses its database. */
export const isSelectError = (error: unknown): boolean =>
  (error as { readonly command?: { readonly name?: string } }).command?.name === 'select';

const NO_SUCH_DATABASE =
  'Redis has no database with the number in ORRERY_FLEET_URL; use a number below its `databases` setting (16 by default), or none';

/** Undefined: no trouble of the broker. A worker that had lost a task may still try to answer it. */
export function troubleIn(error: unknown): Trouble | undefined {
  const { code, message = '' } = error as { readonly code?: unknown; readonly message?: string };
  if (/^(Missing (lock|key)|Connection is closed|Could not renew lock|could not renew lock)/.test(message))
    return undefined;
  // Redis begins its answers with a code.
  const [redis] = /^[A-Z]{3,}\b/.exec(message) ?? [];
  const known = typeof code === 'string' ? code : redis;
  if (known === 'ERR' && isSelectError(error)) return { text: NO_SUCH_DATABASE, isFinal: true };
  return { text: textOf(known), isFinal: FINAL.includes(known ?? '') };
}

function textOf(code: string | undefined): string {
  if (code === undefined) return 'an error without a code';
  if (/CERT|SIGNATURE/.test(code)) return `its certificate is not trusted (${code}): NODE_EXTRA_CA_CERTS`;
  return WORDS[code] ?? `error ${code}`;
}
