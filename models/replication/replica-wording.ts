/** The vocabulary and the sentences of a primary and its replicas. */
import type { Actor } from '../../sim/index.ts';
import { formatEntry, formatValue, readSentence, type Narrated } from '../base/sentences.ts';
import { formatRows } from '../storage/row-sentences.ts';
import type { Change } from './command.ts';
import type { ReplicaSettings } from './replica-protocol.ts';
import type { LogEntry, ReplicaState } from './replica-state.ts';

export const replicaVocabulary = ({ nodes }: ReplicaSettings): NonNullable<Actor<never, never>['vocabulary']> => ({
  leading: ['primary'],
  changing: ['candidate'],
  rivals: nodes.map(({ id }) => id),
  state: ['role', 'term', 'votedFor', 'log', 'commit', 'store', 'primary', 'inSync', 'standby', 'broken'],
  hidden: ['round', 'retreat', 'asked', 'sentAt', 'before', 'sessions', 'session', 'seq', 'operations'],
  messages: {
    append: 'replication message',
    appended: 'replication acknowledgement',
    askVote: 'vote request',
    voted: 'vote',
    status: 'health check',
    fence: 'fencing request',
    promote: 'promotion',
    read: 'read[ of {key}]',
  },
});

/** Returns a noun phrase, such as `write k3 = users-22`. */
export function formatChange(change: Change): string {
  switch (change.f) {
    case 'write':
      return `write ${formatEntry(change.key, change.value)}`;
    case 'add':
      return `the addition of ${change.value} to ${change.key}`;
    case 'remove':
      return `the removal of ${change.value} from ${change.key}`;
    case 'increment':
      return `an increment of ${change.key} by ${change.by}`;
    case 'cas':
      return `a compare-and-set of ${change.key} from ${formatValue(change.from)} to ${change.to}`;
  }
}

/** Says one sentence for each entry that writes something. */
export function narrateEntries(
  entries: readonly LogEntry[],
  sentence: (write: string, index: number) => string,
  { narrator }: Narrated,
): void {
  for (const { command, rows = [], index } of entries) {
    const write = command === undefined ? formatRows(rows) : formatChange(command);
    if (write !== undefined) narrator?.say(sentence(write, index));
  }
}

const logName = ({ nodes }: ReplicaSettings): string => nodes[0]?.id ?? '';

/** Call it before the primary's commit index advances to `end`. */
export function narrateCommit(
  { log, commit, peers, termStart, semiSync }: ReplicaState,
  end: number,
  settings: ReplicaSettings,
  ctx: Narrated,
): void {
  const replicas = Object.entries(peers);
  const sentence = (write: string, index: number): string => {
    const holders = replicas.flatMap(([id, { matched }]) => (matched >= index ? id : []));
    if (holders.length > 0) return `commits ${write}, confirmed by ${holders.join(', ')}`;
    if (semiSync?.isOff)
      return `commits ${write} alone: its semi-sync timeout has expired, so it replicates asynchronously`;
    return `commits ${write}${replicas.length === 0 ? '' : ' before any replica has confirmed it'}`;
  };
  // After a restart, a primary commits the entries of earlier terms once more.
  const start = Math.min(end, Math.max(commit, termStart - 1));
  ctx.narrator?.committed(logName(settings), start, end);
  narrateEntries(log.slice(start, end), sentence, ctx);
}

export function replicaReadSentence(
  { standby }: ReplicaState,
  key: string,
  settings: ReplicaSettings,
  ctx: Narrated,
): string {
  const read = readSentence(key, standby?.store.values[key], ctx);
  const lag = ctx.narrator?.lagAt(logName(settings), standby?.index ?? 0);
  return lag === undefined ? read : `${read}; this replica is ${lag} behind`;
}
