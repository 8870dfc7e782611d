/**
 * The sending half of a connection. It limits the data in flight with slow start and congestion avoidance (RFC 5681).
 * It retransmits on timeout (RFC 6298, with Karn's rule) and on the third duplicate acknowledgement, with NewReno fast
 * recovery (RFC 6582).
 */
import { copyOf, type Micros } from '../../sim/index.ts';
import type { Segment, StreamSettings, StreamState } from './stream-state.ts';

type Emit = (segment: Segment) => void;

const DUPLICATES = 3;

const dataSegment = (stream: StreamState, sequence: number): Segment => ({
  kind: 'data',
  connection: stream.connection,
  sequence,
  acknowledged: stream.expected,
  payload: copyOf(stream.buffer[sequence - stream.unacknowledged]),
  ...(sequence === stream.fin ? { fin: true } : {}),
});

/**
 * Sends as much as the congestion and receive windows allow. With `probes`, it sends one message as a zero-window probe
 * (RFC 9293, 3.8.6.1).
 */
export function transmit(stream: StreamState, settings: StreamSettings, now: Micros, emit: Emit, probes = false): void {
  if (stream.phase !== 'established') return;
  const { room = Infinity } = stream;
  const windows = Math.min(Math.floor(stream.congestionWindow), settings.window, probes ? Math.max(1, room) : room);
  const allowed = Math.min(windows, stream.buffer.length);
  while (stream.next < stream.unacknowledged + allowed) {
    const sequence = stream.next++;
    const isNew = sequence >= stream.highest;
    if (isNew) stream.highest = stream.next;
    // Karn's rule: retransmitted segments are not timed.
    if (isNew && stream.timed === undefined) stream.timed = { sequence, at: now };
    emit(dataSegment(stream, sequence));
    stream.retransmitAt ??= now + stream.timeout;
  }
  if (room === 0 && stream.buffer.length > 0) stream.retransmitAt ??= now + stream.timeout;
}

/**
 * Handles the persist timer by preparing a zero-window probe. Nothing was lost, so the congestion window is unchanged.
 */
export function persisted(stream: StreamState, settings: StreamSettings): void {
  stream.next = stream.unacknowledged;
  stream.retries++;
  stream.timeout = Math.min(settings.maxTimeout, 2 * stream.timeout);
  stream.timed = undefined;
  stream.retransmitAt = undefined;
}

/** Records the peer's advertised window, which also shows that the peer is alive. */
export function updatePeerWindow(stream: StreamState, room: number): void {
  // Segments sent into a zero window were dropped.
  if (stream.room === 0 && room > 0) stream.next = stream.unacknowledged;
  stream.room = room;
  stream.retries = 0;
}

function retransmitFirst(stream: StreamState, now: Micros, emit: Emit): void {
  stream.timed = undefined;
  stream.retransmitAt = now + stream.timeout;
  emit(dataSegment(stream, stream.unacknowledged));
}

/** Updates the round-trip time estimate and the retransmission timeout (RFC 6298, §2). */
function measure(stream: StreamState, settings: StreamSettings, sample: Micros): void {
  if (stream.smoothedRoundTrip === 0) {
    stream.smoothedRoundTrip = sample;
    stream.roundTripVariation = sample / 2;
  } else {
    const error = Math.abs(stream.smoothedRoundTrip - sample);
    stream.roundTripVariation = 0.75 * stream.roundTripVariation + 0.25 * error;
    stream.smoothedRoundTrip = 0.875 * stream.smoothedRoundTrip + 0.125 * sample;
  }
  deriveTimeout(stream, settings);
}

function deriveTimeout(stream: StreamState, { minTimeout, maxTimeout }: StreamSettings): void {
  const timeout = Math.round(stream.smoothedRoundTrip + 4 * stream.roundTripVariation);
  stream.timeout = Math.min(maxTimeout, Math.max(minTimeout, timeout));
}

/**
 * Handles an acknowledgement. `isPure` is true if the segment carried nothing else, so that it can count as a duplicate
 * acknowledgement.
 */
export function acknowledged(
  stream: StreamState,
  settings: StreamSettings,
  upTo: number,
  isPure: boolean,
  now: Micros,
  emit: Emit,
): void {
  if (upTo > stream.highest || upTo < stream.unacknowledged) return;
  if (upTo === stream.unacknowledged) {
    if (isPure && stream.highest > stream.unacknowledged) duplicated(stream, now, emit);
    return;
  }
  const fresh = upTo - stream.unacknowledged;
  stream.buffer.splice(0, fresh);
  stream.unacknowledged = upTo;
  stream.next = Math.max(stream.next, upTo);
  const { timed } = stream;
  // A backed-off timeout stays until there is a new measurement, because the round-trip time may have grown.
  if (timed !== undefined && upTo > timed.sequence) {
    stream.timed = undefined;
    measure(stream, settings, now - timed.at);
  }
  stream.retries = 0;
  stream.retransmitAt = upTo < stream.highest ? now + stream.timeout : undefined;
  grow(stream, fresh, now, emit);
}

function grow(stream: StreamState, fresh: number, now: Micros, emit: Emit): void {
  const { recovery, congestionWindow, slowStartThreshold } = stream;
  stream.duplicateAcks = recovery === undefined ? 0 : stream.duplicateAcks;
  if (recovery !== undefined && stream.unacknowledged < recovery) {
    // A partial acknowledgement means that the next segment was lost too.
    stream.congestionWindow = Math.max(1, congestionWindow - fresh + 1);
    retransmitFirst(stream, now, emit);
  } else if (recovery !== undefined) {
    stream.congestionWindow = slowStartThreshold;
    stream.recovery = undefined;
    stream.duplicateAcks = 0;
  } else if (congestionWindow < slowStartThreshold) stream.congestionWindow = congestionWindow + 1;
  else stream.congestionWindow = congestionWindow + 1 / congestionWindow;
}

function duplicated(stream: StreamState, now: Micros, emit: Emit): void {
  stream.duplicateAcks++;
  if (stream.recovery !== undefined) {
    // Each duplicate acknowledgement means that a segment has left the network.
    stream.congestionWindow++;
    return;
  }
  if (stream.duplicateAcks !== DUPLICATES || stream.unacknowledged <= stream.lossEnd) return;
  stream.slowStartThreshold = Math.max(2, Math.floor((stream.highest - stream.unacknowledged) / 2));
  stream.congestionWindow = stream.slowStartThreshold + DUPLICATES;
  stream.recovery = stream.highest;
  stream.lossEnd = stream.highest;
  retransmitFirst(stream, now, emit);
}

/**
 * Handles a retransmission timeout: shrinks the window to one segment and resumes from the first unacknowledged one.
 */
export function timedOut(stream: StreamState, settings: StreamSettings): void {
  stream.retries++;
  stream.timeout = Math.min(settings.maxTimeout, 2 * stream.timeout);
  stream.timed = undefined;
  stream.retransmitAt = undefined;
  if (stream.phase !== 'established') return;
  if (stream.retries === 1)
    stream.slowStartThreshold = Math.max(2, Math.floor((stream.highest - stream.unacknowledged) / 2));
  stream.congestionWindow = 1;
  stream.duplicateAcks = 0;
  stream.recovery = undefined;
  stream.lossEnd = stream.highest;
  stream.next = stream.unacknowledged;
}
