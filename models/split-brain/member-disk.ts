/**
 * The durable state of a member. The view and attempts are one record in two copies, and the elements are a log. A new
 * view writes all sets as one log record, which takes effect once the view is durable. A crash therefore leaves either
 * the old or the new view, each with its own elements.
 */
import { CallError, copyOf, byName, type DiskView, type Flow } from '../../sim/index.ts';
import { copyToWriteFirst, readTwin, writeTwin, type Copies } from '../storage/twin-record.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import type { MemberContext, MemberState, Sets, View } from './member-state.ts';

const COPIES: Copies = ['view-1', 'view-2'];
const LOG = 'elements';

interface Meta {
  readonly serial: number;
  readonly view: View;
  readonly attempts: readonly View[];
}

type Entry =
  | { readonly kind: 'add'; readonly key: string; readonly value: string; readonly at: number }
  | {
      readonly kind: 'view';
      readonly epoch: number;
      readonly sets: Sets;
      readonly touchedAt: Readonly<Record<string, number>>;
    };

/**
 * Writes the view and attempts. They take effect in memory immediately and are durable after the next sync.
 * @throws CallError if the disk is full.
 */
export function writeMeta(
  state: MemberState,
  { view, attempts }: Pick<MemberState, 'view' | 'attempts'>,
  ctx: MemberContext,
): void {
  const serial = state.serial + 1;
  // Write to disk first, because that can fail.
  writeTwin(ctx, COPIES, { serial, view: copyOf(view), attempts: copyOf(attempts) } as Meta, state.firstCopy);
  state.view = copyOf(view);
  state.attempts = copyOf(attempts) as readonly View[];
  state.serial = serial;
  state.firstCopy = 0;
}

/**
 * Adds an element to the log and to its set.
 * @throws CallError if the disk is full.
 */
export function addElement(state: MemberState, key: string, value: string, ctx: MemberContext): void {
  if (state.sets[key]?.[value] === true) return;
  const at = ctx.clock.wall;
  ctx.disk.append(LOG, { kind: 'add', key, value, at } satisfies Entry);
  putElement(state, key, value, at);
}

function putElement(
  { sets, touchedAt }: Pick<MemberState, 'sets' | 'touchedAt'>,
  key: string,
  value: string,
  at: number,
): void {
  (sets[key] ??= byName())[value] = true;
  touchedAt[key] = at;
}

/**
 * Writes all sets of a new view as one record.
 * @throws CallError if the disk is full.
 */
export const writeSets = (
  epoch: number,
  { sets, touchedAt }: Pick<MemberState, 'sets' | 'touchedAt'>,
  ctx: MemberContext,
): void => ctx.disk.append(LOG, { kind: 'view', epoch, sets, touchedAt } satisfies Entry);

/** Runs a state update that writes to disk. A disk error stops this member, so that the others continue without it. */
export function written<T>(ctx: MemberContext, recipe: (state: MemberState) => T): T {
  try {
    return ctx.update(recipe);
  } catch (error) {
    if (error instanceof CallError && error.kind === 'disk') {
      ctx.update((state) => {
        state.role = 'stopped';
      });
    }
    throw error;
  }
}

export const synced = (ctx: MemberContext): Flow =>
  syncOrStop(ctx, (state) => {
    state.role = 'stopped';
  });

/**
 * Recovers a member's state from disk. Returns undefined if there is no readable view, in which case the node must
 * rejoin.
 */
export function readMember(
  disk: DiskView,
): Pick<MemberState, 'view' | 'attempts' | 'sets' | 'touchedAt' | 'serial' | 'firstCopy'> | undefined {
  const meta = readTwin<Meta>(disk, COPIES);
  if (meta === 'none' || meta === 'damaged') return undefined;
  const { view, attempts, serial } = meta;
  const held = { sets: byName<Record<string, true>>(), touchedAt: byName<number>() };
  for (const entry of disk.log<Entry>(LOG)) {
    if (entry.kind === 'add') putElement(held, entry.key, entry.value, entry.at);
    else if (entry.epoch <= view.epoch) {
      held.sets = entry.sets;
      held.touchedAt = { ...entry.touchedAt };
    }
  }
  return { view, attempts, ...held, serial, firstCopy: copyToWriteFirst(disk, COPIES) };
}

/**
 * Truncates a torn tail, because later records would be unreadable. If the disk is full, this is left for the next
 * start.
 */
export function cutDamagedTail(ctx: MemberContext): void {
  unlessDiskFull(() => ctx.disk.truncate(LOG, ctx.disk.log(LOG).length));
}
