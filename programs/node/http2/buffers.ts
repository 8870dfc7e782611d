/** The typed arrays in which Node's library and the `http2` binding exchange options, settings and states. */
import { bindingOf } from '../realm/internals.ts';
import { SETTING, type SettingList } from '../../os/protocols/http2/frames.ts';
import type { Session, SessionOptions } from '../../os/protocols/http2/session.ts';
import type { Stream } from '../../os/protocols/http2/stream.ts';

/** The parts of the native binding that have neither state nor effects. */
export interface NativeBinding {
  readonly settingsBuffer: Uint32Array;
  readonly optionsBuffer: Uint32Array;
  readonly sessionState: Float64Array;
  readonly streamState: Float64Array;
  readonly kBitfield: number;
  readonly kSessionUint8FieldCount: number;
  readonly kSessionMaxInvalidFrames: number;
  readonly kSessionMaxRejectedStreams: number;
  readonly kSessionPriorityListenerCount: number;
  readonly kSessionRemoteSettingsIsUpToDate: number;
  readonly kSessionHasRemoteSettingsListeners: number;
  readonly kSessionHasPingListeners: number;
  readonly kSessionHasAltsvcListeners: number;
  packSettings(): Buffer | undefined;
  refreshDefaultSettings(): void;
}

export const native = (): NativeBinding => bindingOf<NativeBinding>('http2');

export interface Options extends SessionOptions {
  readonly maxHeaderPairs: number;
  /** The window of the whole connection, if the program sets it. */
  readonly connectionWindow: number | undefined;
  readonly maxPings: number;
  readonly maxPendingSettings: number;
  /** In bytes. */
  readonly maxMemory: number;
  /** The custom settings of the peer that the program wants to see. */
  readonly customSettings: readonly number[];
}

/** The settings in the order of the array. A field of flags, the number of custom settings and their pairs follow. */
const SETTINGS = [
  SETTING.headerTableSize,
  SETTING.enablePush,
  SETTING.initialWindowSize,
  SETTING.maxFrameSize,
  SETTING.maxConcurrentStreams,
  SETTING.maxHeaderListSize,
  SETTING.enableConnectProtocol,
] as const;
const CUSTOM_COUNT = SETTINGS.length + 1;

/** The session behaves like the nghttp2 of the running Node, which changed in version 1.69. */
const PROMOTES_STREAM_ERRORS = Number(process.versions['nghttp2']?.split('.')[1]) < 69;

/** The states of a stream, numbered as in nghttp2. */
const STATE = { idle: 1, open: 2, reservedLocal: 3, reservedRemote: 4, halfClosedLocal: 5, halfClosedRemote: 6 };

function stateOf({ isPromised, hasReceivedEnd, hasSentEnd }: Stream): number {
  if (hasReceivedEnd) return isPromised ? STATE.reservedLocal : STATE.halfClosedRemote;
  if (hasSentEnd) return isPromised ? STATE.reservedRemote : STATE.halfClosedLocal;
  return STATE.open;
}

export const isCustomSetting = (id: number): boolean => !(SETTINGS as readonly number[]).includes(id);

/** The arrays of one thread. */
export class Buffers {
  readonly settingsBuffer: Uint32Array = new Uint32Array(native().settingsBuffer.length);
  readonly optionsBuffer: Uint32Array = new Uint32Array(native().optionsBuffer.length);
  readonly sessionState: Float64Array = new Float64Array(native().sessionState.length);
  readonly streamState: Float64Array = new Float64Array(native().streamState.length);

  readOptions(isServer: boolean): Options {
    const { optionsBuffer, settingsBuffer } = this;
    // The last element has a bit for each option that is set. Newer releases of Node have more options.
    const option = (index: number, otherwise: number): number =>
      (optionsBuffer.at(-1) as number) & (1 << index) ? (optionsBuffer[index] as number) : otherwise;
    return {
      isServer,
      maxEncoderTable: option(0, 4096),
      maxReservedStreams: option(1, 200),
      maxHeaderBlock: option(2, 65_536),
      peerMaxStreams: option(3, 100),
      padding: (['none', 'aligned', 'max'] as const)[option(4, 0)] ?? 'none',
      maxHeaderPairs: Math.max(option(5, 128), isServer ? 4 : 1),
      maxPings: option(6, 10),
      maxPendingSettings: option(7, 10),
      maxMemory: option(8, 10) * 1e6,
      maxSettings: option(9, 32),
      resetRate: option(10, 33),
      resetBurst: option(11, 1000),
      isStrict: option(12, 0) === 0,
      connectionWindow: option(13, 0) || undefined,
      promotesStreamErrors: PROMOTES_STREAM_ERRORS,
      customSettings: Array.from(
        { length: settingsBuffer[CUSTOM_COUNT] ?? 0 },
        (_, i) => settingsBuffer[CUSTOM_COUNT + 1 + 2 * i] as number,
      ),
    };
  }

  /** Returns the payload of a SETTINGS frame, or undefined if a value is invalid. */
  packSettings(): Buffer | undefined {
    native().settingsBuffer.set(this.settingsBuffer);
    return native().packSettings();
  }

  writeDefaultSettings(): void {
    native().settingsBuffer.set(this.settingsBuffer);
    native().refreshDefaultSettings();
    this.settingsBuffer.set(native().settingsBuffer);
  }

  writeSettings(settings: Session['local'], custom: SettingList): void {
    const capacity = (this.settingsBuffer.length - CUSTOM_COUNT - 1) >> 1;
    this.settingsBuffer.set(SETTINGS.map((id) => settings[id]));
    this.settingsBuffer.set([Math.min(custom.length, capacity), ...custom.slice(0, capacity).flat()], CUSTOM_COUNT);
  }

  writeSessionState(session: Session): void {
    const { window } = session;
    this.sessionState.set([
      window.size,
      Math.max(0, window.received),
      session.nextId,
      window.size - window.received,
      session.lastProcessedId,
      session.sendWindow,
      session.urgent.length + session.regular.length + session.starting.length,
      session.encoder.table.size,
      session.decoder.table.size,
    ]);
  }

  writeStreamState(stream: Stream | undefined): void {
    if (stream === undefined) return this.streamState.set([STATE.idle, 0, 0, 0, 0, 0]);
    const { weight, hasSentEnd, hasReceivedEnd, window } = stream;
    const available = Math.max(0, window.size - window.received);
    this.streamState.set([stateOf(stream), weight, 0, Number(hasSentEnd), Number(hasReceivedEnd), available]);
  }
}
