/** Finds the responses of a server in its cleartext HTTP/1 and HTTP/2 connections. */
import { PREFACE } from '../../os/protocols/http2/frames.ts';
import type { Tap } from '../../os/network/network.ts';
import type { Decoder, Messages } from '../../os/protocols/decoder.ts';
import { httpDecoder } from '../../os/protocols/http.ts';
import { http2Decoder } from '../../os/protocols/http2.ts';
import type { MachineServices } from '../../os/base/machine-services.ts';

/** The number of bytes that tell the protocols apart. */
const START = 4;

/** Returns a tap for an accepted connection. It ignores other protocols. */
export function responseTap(onResponse: (isError: boolean) => void, machine: MachineServices): Tap {
  let decoder: Decoder | undefined;
  /** What each side has sent before the protocol is known. An HTTP/2 server can be the first to write. */
  let early: { read: string; written: string } | undefined = { read: '', written: '' };
  const messages: Messages = {
    request: (name) => ({ name }),
    response: (_call, isError, isServerError) => {
      onResponse(isServerError === true);
      machine.responded(!isError);
    },
    message: () => {},
    upgraded: () => (decoder = undefined),
  };
  const decode = (side: keyof Decoder, bytes: string): void => {
    try {
      decoder?.[side](bytes);
    } catch {
      decoder = undefined;
    }
  };
  return {
    read(bytes) {
      if (early === undefined) return decode('fromClient', bytes);
      if ((early.read += bytes).length < START) return;
      const { read, written } = early;
      early = undefined;
      if (read.startsWith(PREFACE.slice(0, START))) decoder = http2Decoder(messages);
      else if (/^(GET |PUT |POST|HEAD|DELE|PATC|OPTI)/.test(read)) decoder = httpDecoder(messages, () => '');
      decode('fromClient', read);
      decode('fromServer', written);
    },
    wrote(bytes) {
      if (early === undefined) decode('fromServer', bytes);
      else if ((early.written += bytes).length > 1_024) early = undefined;
    },
    closed: () => {},
  };
}
