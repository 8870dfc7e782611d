/** Names the calls of SMTP. Only a message has an effect, so all commands share one name. */
import { Unread, type Access, type Call, type Decoder, type Messages } from '../../programs/os/protocols/decoder.ts';

const COMMAND = /^(EHLO|HELO|STARTTLS|MAIL|RCPT|DATA|RSET|NOOP|VRFY|QUIT)(?=\s).*/i;
const sendsMail = (): Access => ({ reads: [], writes: ['mail'] });

export function smtpDecoder(messages: Messages): Decoder {
  const requests = new Unread();
  const replies = new Unread();
  const pending: Call[] = [];
  let isInMessage = false;
  return {
    fromClient(bytes) {
      if (!isInMessage && bytes.startsWith('\x16\x03')) throw new Error('the TLS of a Go program cannot be decoded');
      requests.text += bytes;
      for (let line; (line = requests.through('\n')) !== undefined;) {
        if (isInMessage && !/^\.\r?\n/.test(line)) continue;
        // Reports leave out credentials.
        const words = ['SMTP', isInMessage ? 'message' : (COMMAND.exec(line)?.[0] ?? 'AUTH')];
        const access = isInMessage ? sendsMail : undefined;
        pending.push(messages.request(isInMessage ? 'SMTP message' : 'SMTP command', undefined, { words, access }));
        isInMessage = false;
      }
    },
    fromServer(bytes) {
      replies.text += bytes;
      for (let line; (line = replies.through('\n')) !== undefined;) {
        const call = line[3] === '-' ? undefined : pending.shift();
        if (call !== undefined) messages.response(call, /^[45]/.test(line));
        isInMessage = line.startsWith('354');
      }
    },
  };
}
