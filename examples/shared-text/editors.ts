/** Three editors share a Yjs document. With `stableIds`, each keeps its client id across crashes, which Yjs forbids. */
import * as Y from 'yjs';
import { converges, defineActor, defineScenario, flag, holds, type NodeRef } from 'orrery';

interface Sync {
  update(update: Uint8Array): void;
  pull(vector: Uint8Array): void;
}

interface State {
  doc: Y.Doc;
  edits: number;
}

const editor = (peers: NodeRef<Sync>[], stableIds: boolean) =>
  defineActor<State, Sync>({
    role: 'editor',
    init(ctx) {
      const doc = new Y.Doc();
      doc.getText('text');
      const saved = ctx.disk.log<Uint8Array>('edits');
      for (const update of saved) Y.applyUpdate(doc, update);
      // A torn record would hide all later ones.
      ctx.disk.truncate('edits', saved.length);
      if (stableIds) doc.clientID = ctx.self.index;
      return { doc, edits: 0 };
    },
    start(_state, ctx) {
      ctx.setTimer('edit', '100ms');
      ctx.setTimer('pull', '250ms');
    },
    timers: {
      edit(state, ctx) {
        const before = Y.encodeStateVector(state.doc);
        state.doc.getText('text').insert(0, ctx.random.pick([...'abcdefgh']));
        const update = Y.encodeStateAsUpdate(state.doc, before);
        // Without an fsync, a crash can lose an edit that the peers already have.
        ctx.disk.append('edits', update);
        for (const peer of peers) ctx.send(peer, 'update', update);
        if (++state.edits < 3) ctx.setTimer('edit', '100ms');
      },
      pull({ doc }, ctx) {
        for (const peer of peers) ctx.send(peer, 'pull', Y.encodeStateVector(doc));
        ctx.setTimer('pull', '250ms');
      },
    },
    on: {
      update: ({ doc }, update) => Y.applyUpdate(doc, update),
      pull: ({ doc }, vector, ctx) => ctx.send(ctx.sender, 'update', Y.encodeStateAsUpdate(doc, vector)),
    },
  });

export default defineScenario({
  name: 'editors',
  question: 'Do the editors end with the same text?',
  duration: '4s',
  params: { stableIds: flag(true) },
  nemesis: { profiles: ['partitions', 'crashes'] },
  build({ world, params }) {
    const editors = world.refs<Sync, State>('e', 3);
    for (const node of editors) {
      const peers = editors.filter((other) => other !== node);
      world.node(node, { actor: editor(peers, params.stableIds) });
    }
    return { editors };
  },
  checks: ({ editors }) => [
    converges({
      states: (view) =>
        editors.flatMap((node) => {
          const text = view.state(node)?.doc.getText('text').toString();
          return text === undefined ? [] : [{ replica: node.id, state: text }];
        }),
    }),
  ],
  expect: holds(),
});
