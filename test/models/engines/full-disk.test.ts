/** A disk that fills up at any write: a rejected write changes nothing, and existing data is kept. */
import { describe, expect, test } from '@jest/globals';
import { CallError, reject } from '../../../sim/index.ts';
import { CrashingDisk } from './crashing-disk.ts';
import { driven, rest } from './driven-engine.ts';
import { ENGINES } from './engines.ts';

/** A disk that accepts `room` writes and then rejects the rest. Deletions always succeed. */
class FillingDisk extends CrashingDisk {
  room = Infinity;

  private take(): void {
    if (this.room <= 0) throw reject('disk-full', 'no space left');
    this.room--;
  }

  override write(file: string, value: unknown): void {
    this.take();
    super.write(file, value);
  }

  override append(file: string, value: unknown): void {
    this.take();
    super.append(file, value);
  }
}

/** Returns false if the disk was full. */
function attempt(act: () => void): boolean {
  try {
    act();
    return true;
  } catch (error) {
    if (!(error instanceof CallError) || error.code !== 'disk-full') throw error;
    return false;
  }
}

describe.each(ENGINES)('%s', (_name, engine) => {
  test('loses nothing when the disk fills up during a flush, a compaction or a split @slow', () => {
    let refused = 0;
    let interrupted = 0;
    for (let room = 0; room < 60; room += 2) {
      const disk = new FillingDisk();
      const host = driven(engine, disk);
      const map = new Map<string, unknown>();
      const put = (key: string, value: number): void => {
        if (attempt(() => engine.write(host, [[key, value]]))) map.set(key, value);
        else refused++;
      };
      for (let i = 0; i < 10; i++) put(`k${i}`, i);
      disk.room = room;
      for (let i = 0; i < 25; i++) {
        put(`k${(i * 7) % 30}`, 100 + i);
        if (!attempt(() => rest(host))) interrupted++;
        expect(new Map(engine.scan(host))).toEqual(map);
      }
      // Crash while the disk is full, then free some space.
      disk.sync();
      const after = driven(
        engine,
        disk.crashed(() => 'lost'),
      );
      expect(new Map(engine.scan(after))).toEqual(map);
      disk.room = Infinity;
      put('again', 1);
      rest(host);
      expect(new Map(engine.scan(host))).toEqual(map);
      disk.sync();
      expect(
        new Map(
          engine.scan(
            driven(
              engine,
              disk.crashed(() => 'lost'),
            ),
          ),
        ),
      ).toEqual(map);
    }
    expect(refused).toBeGreaterThan(0);
    expect(interrupted).toBeGreaterThan(0);
  });
});
