/** `localStorage` and `sessionStorage`. Their keys are in the order of insertion, which the standard leaves open. */
import type { NodeLoop } from '../async/node-loop.ts';
import { DATA, type Key } from '../async/overlay.ts';
import { instantText, s, type Micros } from '../base/time.ts';
import { plural } from '../base/text.ts';
import { appendToLog, readLog } from './storage-log.ts';

/** Chromium's limit for the total length of all keys and values. */
const QUOTA = 5 * 1024 * 1024;

/** Chromium writes a change to the disk up to this long after it was made. */
const COMMIT_DELAY = s(5);

/** The value null removes the item. */
type Change = readonly [key: string, value: string | null];

type Changed = (change: Change, undo: Change) => void;

class Area {
  readonly items = new Map<string, string>();
  private size = 0;
  private readonly changed: Changed | undefined;

  constructor(earlier: readonly Change[] = [], changed?: Changed) {
    for (const [key, value] of earlier) this.set(key, value);
    this.changed = changed;
  }

  set(key: string, value: string | null): void {
    const before = this.items.get(key) ?? null;
    if (value === before) return;
    const sizeOf = (text: string | null): number => (text === null ? 0 : key.length + text.length);
    const size = this.size - sizeOf(before) + sizeOf(value);
    if (size > QUOTA) throw new DOMException(`Setting the value of '${key}' exceeded the quota.`, 'QuotaExceededError');
    this.size = size;
    if (value === null) this.items.delete(key);
    else this.items.set(key, value);
    this.changed?.([key, value], [key, before]);
  }
}

/** Makes the items properties too. The members of the class hide the items with their names. */
function withProperties(storage: object, area: Area): object {
  const isName = (key: Key): key is string => typeof key === 'string' && !(key in storage);
  const isItem = (key: Key): key is string => isName(key) && area.items.has(key);
  const store = (key: string, value: string | null): true => (area.set(key, value), true);
  return new Proxy(storage, {
    has: (_, key) => isItem(key) || key in storage,
    get: (_, key, self) => (isItem(key) ? area.items.get(key) : Reflect.get(storage, key, self)),
    set: (_, key, value) => (isName(key) ? store(key, `${value}`) : Reflect.set(storage, key, value)),
    defineProperty: (_, key, given) =>
      isName(key) ? store(key, `${given.value}`) : Reflect.defineProperty(storage, key, given),
    deleteProperty: (_, key) => (isItem(key) ? store(key, null) : Reflect.deleteProperty(storage, key)),
    ownKeys: () => [...new Set([...area.items.keys(), ...Reflect.ownKeys(storage)])],
    getOwnPropertyDescriptor: (_, key) =>
      isItem(key) ? { ...DATA, value: area.items.get(key) } : Reflect.getOwnPropertyDescriptor(storage, key),
  });
}

/** Converts the arguments of a method. */
function strings(args: readonly unknown[], required: number): [string, string] {
  if (args.length < required) throw new TypeError(`${required} arguments required, but only ${args.length} present.`);
  return args.slice(0, required).map((arg) => `${arg}`) as [string, string];
}

/** Makes a kill lose the changes since the browser's last commit. Returns the function that notes how to undo a change. */
function loseRecentOnKill(loop: NodeLoop): (undo: Change) => void {
  const { node } = loop;
  const { world } = node;
  const recent: { readonly at: Micros; readonly undo: Change }[] = [];
  const lose = (): void => {
    const committedAt = world.now - world.freedoms.random(node, 'localStorage').between(1, COMMIT_DELAY);
    const lost = recent.filter(({ at }) => at > committedAt);
    if (lost[0] === undefined) return;
    const text = `loses ${plural(lost.length, 'write')} to localStorage since ${instantText(lost[0].at)}, because its browser is killed`;
    if (world.freedoms.take(node, text))
      for (const { undo } of lost.reverse()) node.disk.appendDurable('localStorage', undo);
  };
  loop.onKill = lose;
  return (undo) => {
    // A search then also kills processes.
    world.network.dead.usesWeb = true;
    while (recent[0] !== undefined && recent[0].at <= world.now - COMMIT_DELAY) recent.shift();
    if (loop.isAlive) recent.push({ at: world.now, undo });
  };
}

/** Each boot has its own class, because libraries replace its methods. */
export function createStorages(loop: NodeLoop): object {
  const areaOf = (storage: object): Area => (storage === localStorage ? local : session);
  class Storage {
    get length(): number {
      return areaOf(this).items.size;
    }

    key(index: number): string | null {
      return [...areaOf(this).items.keys()][index >>> 0] ?? null;
    }

    getItem(...args: unknown[]): string | null {
      return areaOf(this).items.get(strings(args, 1)[0]) ?? null;
    }

    setItem(...args: unknown[]): void {
      areaOf(this).set(...strings(args, 2));
    }

    removeItem(...args: unknown[]): void {
      areaOf(this).set(strings(args, 1)[0], null);
    }

    clear(): void {
      for (const key of areaOf(this).items.keys()) areaOf(this).set(key, null);
    }
  }
  Object.defineProperty(Storage.prototype, Symbol.toStringTag, { value: 'Storage' });
  const session = new Area();
  const noteRecent = loseRecentOnKill(loop);
  const local = new Area(readLog(loop, 'localStorage'), (change, undo) => {
    const [key, value] = change;
    const op = value === null ? 'delete' : 'put';
    appendToLog(loop, 'localStorage', change, () => ({ op, key: `localStorage.${key}`, value }));
    noteRecent(undo);
  });
  const localStorage = withProperties(new Storage(), local);
  return { Storage, localStorage, sessionStorage: withProperties(new Storage(), session) };
}
