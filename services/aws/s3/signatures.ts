/**
 * Verifies presigned URLs and forms (Signature Version 4). Any credentials work, so a signature is valid if one of the
 * programs' secrets produces it. Otherwise it is rejected if the secret of its access key is known, and a gap if not.
 */
import { createHash, createHmac } from 'node:crypto';
import { Unsupported, type HeaderValues, type RequestHead } from '../http/api.ts';
import { s3Error } from './errors.ts';
import { percentDecoded } from './operation.ts';

interface Signed {
  /** The access key id and the scope, separated by slashes. */
  readonly credential: string;
  readonly signature: string;
  text(): string;
}

/** Also matches what is left of a parameter after its separator has been escaped, as in `&amp;X-Amz-Signature`. */
const PRESIGNED = /X-Amz-(Algorithm|Credential|SignedHeaders|Signature)$/i;

const keyIdOf = ({ credential }: Signed): string => credential.split('/').slice(0, -4).join('/');
const scopeOf = (credential: string): string[] => credential.split('/').slice(-4);

const encoded = (text: string): string =>
  encodeURIComponent(text).replaceAll(/[!'()*]/g, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`);

function stringToSign({ method, path, query, headers }: RequestHead, credential: string, names: string): string {
  const parameters = [...query]
    .filter(([name]) => name !== 'X-Amz-Signature')
    .map(([name, value]) => [encoded(name), encoded(value)] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  const canonical = [
    method,
    encoded(percentDecoded(path)).replaceAll('%2F', '/'),
    parameters.map((pair) => pair.join('=')).join('&'),
    ...names.split(';').map((name) => `${name}:${String(headers[name] ?? '').replaceAll(/[ \t]+/g, ' ')}`),
    '',
    names,
    query.get('X-Amz-Content-Sha256') ?? headers['x-amz-content-sha256'] ?? 'UNSIGNED-PAYLOAD',
  ];
  const hash = createHash('sha256').update(canonical.join('\n'), 'latin1').digest('hex');
  const date = query.get('X-Amz-Date') ?? headers['x-amz-date'];
  return ['AWS4-HMAC-SHA256', date, scopeOf(credential).join('/'), hash].join('\n');
}

function isSignedWith(secrets: readonly string[], { credential, signature, text }: Signed): boolean {
  const steps = [...scopeOf(credential), text()];
  const hmac = (key: Buffer, step: string): Buffer => createHmac('sha256', key).update(step).digest();
  return secrets.some((secret) => steps.reduce(hmac, Buffer.from(`AWS4${secret}`)).toString('hex') === signature);
}

export class Signatures {
  private readonly configured = new Set<string>();
  /** The access key ids whose secrets are known. */
  private readonly known = new Set<string>();
  /** One ordinary request for each access key id. It can prove that the secret is known. */
  private readonly samples = new Map<string, Signed>();
  private readonly observed: () => Iterable<string>;

  /** `observed` returns the secrets that programs have signed with. */
  constructor(environments: readonly Readonly<Record<string, unknown>>[], observed: () => Iterable<string>) {
    this.observed = observed;
    for (const env of environments) {
      for (const [name, value] of Object.entries(env))
        if (/secret|key|pass/i.test(name)) this.configured.add(String(value));
      if (env['AWS_SECRET_ACCESS_KEY'] !== undefined) this.known.add(String(env['AWS_ACCESS_KEY_ID']));
    }
  }

  checkRequest({ method, path, query, headers, hostname }: RequestHead): void {
    const signedBy = (credential = '', names = '', signature = ''): Signed => ({
      credential,
      signature,
      text: () => stringToSign({ method, path, query, headers, hostname }, credential, names),
    });
    const version2 = ['AWSAccessKeyId', 'Signature', 'Expires'].map((name) => query.has(name));
    if ((version2[0] || version2[1]) && version2.includes(false))
      throw s3Error('AccessDenied', 'A parameter of the query-string authentication is missing.');
    const parts = ['Credential', 'SignedHeaders', 'Signature'].map((name) => query.get(`X-Amz-${name}`));
    if (![...query.keys()].some((name) => PRESIGNED.test(name))) {
      const header = /Credential=([^,]+), ?SignedHeaders=([^,]+), ?Signature=(\w+)/.exec(
        headers['authorization'] ?? '',
      );
      const sample = header && signedBy(...header.slice(1));
      if (sample) this.samples.set(keyIdOf(sample), sample);
      return;
    }
    if (parts.includes(undefined) || ['Algorithm', 'Date', 'Expires'].some((name) => !query.has(`X-Amz-${name}`)))
      throw s3Error('AuthorizationQueryParametersError', 'A parameter of the query-string authentication is missing.');
    const names = parts[1]?.split(';') ?? [];
    if (Object.keys(headers).some((name) => /^x-amz-(?!content-sha256)/.test(name) && !names.includes(name)))
      throw s3Error('AccessDenied', 'There were headers present in the request which were not signed');
    this.check(signedBy(...parts));
  }

  checkForm(fields: HeaderValues): void {
    const { 'x-amz-credential': credential, 'x-amz-signature': signature = '', policy = '' } = fields;
    if (credential !== undefined) this.check({ credential, signature, text: () => policy });
  }

  private check(signed: Signed): void {
    const keyId = keyIdOf(signed);
    const secrets = [...this.observed(), ...this.configured, keyId];
    if (isSignedWith(secrets, signed)) return void this.known.add(keyId);
    const sample = this.samples.get(keyId);
    if (this.known.has(keyId) || (sample && isSignedWith(secrets, sample))) throw s3Error('SignatureDoesNotMatch');
    throw new Unsupported(
      `a presigned request with an unknown secret (access key ${keyId})`,
      'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the env of the program that signs it',
    );
  }
}
