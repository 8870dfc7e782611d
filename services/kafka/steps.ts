/** Names Kafka's requests by API, and `Produce` also by topic. */
import { API_NAMES, APIS } from './protocol/apis.ts';
import { Reader } from './protocol/bytes.ts';
import { FrameReader } from './protocol/frames.ts';
import { decode, skipTaggedFields, text } from './protocol/schema.ts';
import { listed, type Call, type Decoder, type Messages } from '../../programs/os/protocols/decoder.ts';
import { maskedKey } from '../../programs/os/protocols/masks.ts';

function* framesIn(frames: FrameReader, bytes: string): Generator<Reader> {
  frames.add(Buffer.from(bytes, 'latin1'));
  for (let frame = frames.next(); frame !== undefined; frame = frames.next()) yield new Reader(frame);
}

export function kafkaDecoder(messages: Messages): Decoder {
  const [requests, responses] = [new FrameReader(), new FrameReader()];
  const pending = new Map<number, Call>();
  return {
    fromClient(bytes) {
      for (const reader of framesIn(requests, bytes)) {
        const [name, version, correlationId] = [API_NAMES.get(reader.int(2)), reader.int(2), reader.int(4)];
        if (name === undefined) throw new Error('unknown API');
        if (name !== 'Produce') {
          pending.set(correlationId, messages.request(name));
          continue;
        }
        const isFlexible = version >= APIS.Produce.flexible;
        decode(text, reader, { version: 0, isFlexible: false });
        if (isFlexible) skipTaggedFields(reader);
        const { topics, acks } = decode(APIS.Produce.request, reader, { version, isFlexible });
        const patterns = topics.map((topic) => maskedKey(topic.name)).sort();
        const call = messages.request(`Produce ${listed(patterns)}`);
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
