/** Gives each thread its own values of the settings that shared modules keep in private variables. */
import buffer from 'node:buffer';
import { EventEmitter } from 'node:events';
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from 'node:stream';

interface Values {
  readonly maxListeners: number;
  readonly bytes: number;
  readonly objects: number;
  readonly inspectedBytes: number;
}

const inspection = buffer as { INSPECT_MAX_BYTES: number };

const read = (): Values => ({
  maxListeners: EventEmitter.defaultMaxListeners,
  bytes: getDefaultHighWaterMark(false),
  objects: getDefaultHighWaterMark(true),
  inspectedBytes: inspection.INSPECT_MAX_BYTES,
});

const areInUse = (values: Values): boolean =>
  values.maxListeners === EventEmitter.defaultMaxListeners &&
  values.bytes === getDefaultHighWaterMark(false) &&
  values.objects === getDefaultHighWaterMark(true) &&
  values.inspectedBytes === inspection.INSPECT_MAX_BYTES;

const DEFAULTS: Values = { ...read(), maxListeners: 10, inspectedBytes: 50 };

export class ModuleSettings {
  /** The values that are not in use: the host's while the thread runs, and otherwise the thread's. */
  private other = DEFAULTS;

  exchange(): void {
    const { other } = this;
    if (areInUse(other)) return;
    this.other = read();
    EventEmitter.defaultMaxListeners = other.maxListeners;
    setDefaultHighWaterMark(false, other.bytes);
    setDefaultHighWaterMark(true, other.objects);
    inspection.INSPECT_MAX_BYTES = other.inspectedBytes;
  }
}
