/** The actor of a service, such as `lin-kv`. */
import { defineModel, type Actor, type RandomStream } from '../../sim/internal.ts';
import { Inbox } from './inbox.ts';
import type { MaelstromNetwork, Protocol } from './network.ts';
import { Packet } from './packet.ts';
import type { ServiceFactory } from './services/service.ts';

export function serviceActor(
  network: MaelstromNetwork,
  create: ServiceFactory,
  random: RandomStream,
): Actor<object, Protocol> {
  const service = create(random);
  const inbox = new Inbox();
  return defineModel<object, Protocol>({
    role: 'service',
    init: () => ({}),
    *forward(_name, packet, ctx) {
      if (!(packet instanceof Packet)) return;
      yield* ctx.sleep(inbox.admit(network.now, ctx.random, network.counts.delayOf(packet)));
      const { src, dest, body } = packet.message;
      const answer = service.handle(src, body);
      if (answer === undefined) return;
      const reply = { ...answer, in_reply_to: body['msg_id'] ?? null };
      network.send(ctx, { src: dest, dest: src, body: reply }, packet.cascade);
    },
  });
}
