/**
 * Lists the authorities in a PKCS #12 archive, which Node trusts. Node has no function for this, but a server that uses
 * the archive sends them after its own certificate, and TLS 1.2 does not encrypt that message.
 */
import { certificateFrom, type Certificate } from '../../os/tls/certificate.ts';
import { Codec } from './codec.ts';
import { nativeContextClass, type NativeContext } from './native.ts';
import { HEADER } from '../../os/tls/record-layout.ts';

const TLS_1_2 = 0x303;
const CERTIFICATE_MESSAGE = 11;

export function authoritiesIn(archive: ArrayBufferView, ...passphrase: readonly ArrayBufferView[]): Certificate[] {
  const client = createContext();
  const server = createContext();
  server.loadPKCS12(archive, ...passphrase);
  const hello = outputOf(client, false, (codec) => codec.call('start'));
  const records = outputOf(server, true, (codec) => codec.decode(hello));
  const messages = Buffer.concat(split(records, HEADER - 2, 2).map(({ body }) => body));
  const list = split(messages, 1, 3).find(({ type }) => type === CERTIFICATE_MESSAGE)?.body;
  const chain = list === undefined ? [] : split(list.subarray(3), 0, 3);
  return chain.slice(1).flatMap(({ body }) => certificateFrom(body) ?? []);
}

function createContext(): NativeContext {
  const context = new (nativeContextClass())();
  context.init(undefined, TLS_1_2, TLS_1_2);
  context.setCiphers('ALL:!aNULL:@SECLEVEL=0');
  return context;
}

function outputOf(context: NativeContext, isServer: boolean, act: (codec: Codec) => void): Buffer {
  const output: Buffer[] = [];
  const ignore = (): void => undefined;
  const send = (bytes: Buffer): number => (output.push(bytes), 0);
  const codec = new Codec(context, isServer, { send, received: ignore, ended: ignore, uncaught: ignore });
  act(codec);
  codec.release();
  return Buffer.concat(output);
}

/** Splits a list whose items have `skip` leading bytes, then a length of `width` bytes, then a body. */
function split(list: Buffer, skip: number, width: number): { readonly type: number; readonly body: Buffer }[] {
  const items = [];
  for (let at = 0; at < list.length;) {
    const start = at + skip + width;
    const end = start + list.readUIntBE(at + skip, width);
    items.push({ type: list.readUInt8(at), body: list.subarray(start, end) });
    at = end;
  }
  return items;
}
