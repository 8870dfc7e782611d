/** The follower's side of snapshot transfer (paper §7, figure 13: InstallSnapshot). */
import type { Flow } from '../../sim/index.ts';
import { restoreMachine } from '../replication/session-machine.ts';
import { followsSender } from './following.ts';
import { termAt } from './raft-log.ts';
import type { ChunkInstalled, SnapshotChunk } from './raft-protocol.ts';
import type { RaftContext, RaftState, Snapshot } from './raft-state.ts';
import { PROGRESS } from './roles.ts';
import { nodeNamed, type RaftSettings } from './settings.ts';
import { compactTo, onDisk, restartLog, writeSnapshot } from './storage.ts';

/** Handles one chunk of a snapshot. */
export function onInstall(state: RaftState, chunk: SnapshotChunk, settings: RaftSettings, ctx: RaftContext): void {
  if (state.broken !== '') return;
  if (!followsSender(state, chunk, settings, ctx) || chunk.last.index <= state.commitIndex) {
    // The chunk is from a stale leader, or this server has already committed everything in the snapshot.
    answer(chunk, state.term, chunk.offset, chunk.last.index <= state.commitIndex, settings, ctx);
    return;
  }
  const { last, offset, text } = chunk;
  if (state.incoming === null || state.incoming.last.index !== last.index || state.incoming.last.term !== last.term)
    state.incoming = { last, text: '' };
  const { incoming } = state;
  if (offset === incoming.text.length) incoming.text += text;
  const whole = chunk.done && offset + text.length === incoming.text.length;
  if (!whole) {
    answer(chunk, state.term, incoming.text.length, false, settings, ctx);
    return;
  }
  // This server is writing its own snapshot. The leader will resend the chunk.
  if (state.writingSnapshot) return;
  const snapshot: Snapshot = { last, configuration: chunk.configuration, text: incoming.text };
  writeSnapshot(state, snapshot, ctx);
  ctx.spawn(install(chunk, snapshot, settings, ctx));
}

/** Installs the snapshot once it is durable, because the log may be needed until then. */
function* install(chunk: SnapshotChunk, snapshot: Snapshot, settings: RaftSettings, ctx: RaftContext): Flow {
  yield* onDisk(settings, ctx);
  ctx.update((state) => {
    state.writingSnapshot = false;
    state.incoming = null;
    if (snapshot.last.index > state.commitIndex) replaceState(state, snapshot, ctx);
    answer(chunk, state.term, snapshot.text.length, true, settings, ctx);
  });
}

function replaceState(state: RaftState, snapshot: Snapshot, ctx: RaftContext): void {
  const { last } = snapshot;
  ctx.note(`installs a snapshot up to ${last.index}`);
  state.snapshot = snapshot;
  state.machine = restoreMachine(snapshot);
  state.commitIndex = last.index;
  state.appliedIndex = last.index;
  // Entries after the snapshot's last entry are kept (paper figure 13, step 6).
  if (termAt(state.log, last.index) === last.term) compactTo(state, last.index, ctx);
  else restartLog(state, snapshot, ctx);
  ctx.signal(PROGRESS);
}

function answer(
  { leader, term, last, round, sentAt }: SnapshotChunk,
  ownTerm: number,
  offset: number,
  done: boolean,
  settings: RaftSettings,
  ctx: RaftContext,
): void {
  const reply: ChunkInstalled = {
    from: ctx.self.id,
    asked: term,
    term: ownTerm,
    round,
    sentAt,
    index: last.index,
    offset,
    done,
  };
  ctx.send(nodeNamed(settings, leader), 'installed', reply, { sizeBytes: 128 });
}
