/** Names Kafka's requests by API, and `Produce` also by topic. It declares the topics that they read and write. */
import { API_NAMES, APIS, type Request } from './protocol/apis.ts';
import { Reader } from './protocol/bytes.ts';
import { FrameReader } from './protocol/frames.ts';
import { decode, skipTaggedFields, text, type Type } from './protocol/schema.ts';
import { listed, type Access, type Call, type Decoder, type Messages } from '../../programs/os/protocols/decoder.ts';
import { maskedKey } from '../../programs/os/protocols/masks.ts';

function* framesIn(frames: FrameReader, bytes: string): Generator<Reader> {
  frames.add(Buffer.from(bytes, 'latin1'));
  for (let frame = frames.next(); frame !== undefined; frame = frames.next()) yield new Reader(frame);
}

/** Stands for the topics that a request does not name. */
const ANY_TOPIC = ['*'];
const NO_TOPIC: Access = { reads: [], writes: [] };

/** Decodes the rest of a request, from the client's id on. */
function requestOf<N extends keyof typeof APIS>(name: N, reader: Reader, version: number): Request<N> {
  const isFlexible = version >= APIS[name].flexible;
  decode(text, reader, { version: 0, isFlexible: false });
  if (isFlexible) skipTaggedFields(reader);
  return decode(APIS[name].request as Type<Request<N>>, reader, { version, isFlexible });
}

const namesOf = ({ topics }: { readonly topics: readonly { readonly name: string }[] }): string[] =>
  topics.map(({ name }) => name);

/** The broker rejects a malformed request, so it uses no data. */
function accessOf(name: keyof typeof APIS, reader: Reader, version: number): Access {
  try {
    return declaredAccess(name, reader, version);
  } catch {
    return NO_TOPIC;
  }
}

function declaredAccess(name: keyof typeof APIS, reader: Reader, version: number): Access {
  switch (name) {
    case 'Fetch':
      // Later versions identify topics by id.
      if (version >= 13) return { reads: ANY_TOPIC, writes: [], isOpaque: true };
      return { reads: namesOf(requestOf(name, reader, version)), writes: [] };
    case 'OffsetCommit':
      return { reads: [], writes: namesOf(requestOf(name, reader, version)) };
    case 'TxnOffsetCommit':
      return { reads: [], writes: namesOf(requestOf(name, reader, version)), isPending: true };
    case 'EndTxn':
      // The records of the transaction can have been sent on other connections.
      return { reads: [], writes: requestOf(name, reader, version).isCommit ? ANY_TOPIC : [], isOpaque: true };
    default:
      return NO_TOPIC;
  }
}

export function kafkaDecoder(messages: Messages): Decoder {
  const requests = new FrameReader();
  const responses = new FrameReader();
  const pending = new Map<number, Call>();
  return {
    fromClient(bytes) {
      for (const reader of framesIn(requests, bytes)) {
        const name = API_NAMES.get(reader.int(2));
        const version = reader.int(2);
        const correlationId = reader.int(4);
        if (name === undefined) throw new Error('unknown API');
        if (name !== 'Produce') {
          let access: Access | undefined;
          pending.set(
            correlationId,
            messages.request(name, undefined, { access: () => (access ??= accessOf(name, reader, version)) }),
          );
          continue;
        }
        const { topics, acks, transactionalId } = requestOf(name, reader, version);
        const writes = namesOf({ topics });
        const access = (): Access => ({ reads: [], writes, ...(transactionalId !== null && { isPending: true }) });
        const call = messages.request(`Produce ${listed(writes.map(maskedKey).sort())}`, undefined, { access });
        if (acks === 0) messages.expects?.(call, 'nothing');
        else pending.set(correlationId, call);
      }
    },
    fromServer(bytes) {
      for (const reader of framesIn(responses, bytes)) {
        const correlationId = reader.int(4);
        const call = pending.get(correlationId);
        pending.delete(correlationId);
        if (call !== undefined) messages.response(call, false);
      }
    },
  };
}
