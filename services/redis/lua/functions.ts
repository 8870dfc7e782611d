/** FUNCTION and FCALL. Unlike scripts, libraries are persisted and replicated. */
import type { Call } from '../core/call.ts';
import { keyCountAt, NO_KEYS, type Args, type CommandTable, type Handler } from '../core/command.ts';
import { matchesGlob } from '../protocol/glob.ts';
import { Double, fail, fields, OK, set, Status, type Reply } from '../protocol/reply.ts';
import { fromLua } from './conversions.ts';
import { isFlushMode, keyCountOf, SCRIPT_FLAGS, type Callable, type LuaEngine } from './engine.ts';

interface LuaFunction extends Callable {
  readonly flags: readonly string[];
  readonly description: string | null;
}

interface Library {
  /** Identifies the compiled library in Lua. */
  readonly id: string;
  readonly code: string;
  /** By lower-case name. */
  readonly functions: ReadonlyMap<string, LuaFunction>;
}

const BAD_NAME =
  'Library names can only contain letters, numbers, or underscores(_) and must be at least one character long';
const RUNS = 'noscript stale skip_monitor no_mandatory_keys';

export class Libraries {
  private readonly engine: LuaEngine;
  private readonly all = new Map<string, Library>();
  private lastId = 0;

  constructor(engine: LuaEngine) {
    this.engine = engine;
  }

  /** Returns the commands that replace a server's libraries with these. */
  dump(): string[][] {
    return [['FUNCTION', 'FLUSH'], ...[...this.all.values()].map(({ code }) => ['FUNCTION', 'LOAD', code])];
  }

  commands(): CommandTable {
    const fcall: Handler = (call, [name, count, ...words]) => {
      const found = this.find(name) ?? fail('ERR Function not found');
      return this.engine.run(call, found, words, keyCountOf(count, words.length, 'ERR Bad number of keys provided'));
    };
    const remove = (call: Call, names: readonly string[]): Reply => {
      for (const name of names) this.remove(name);
      call.countChange();
      return OK;
    };
    const flush: Handler = (call, args) =>
      isFlushMode(args)
        ? remove(call, [...this.all.keys()])
        : fail('ERR FUNCTION FLUSH only supports SYNC|ASYNC option');
    return {
      fcall: [-3, `${RUNS} may_replicate`, keyCountAt(2), fcall],
      fcall_ro: [-3, `readonly ${RUNS}`, keyCountAt(2), fcall],
      'function|load': [-3, 'write denyoom noscript', NO_KEYS, (call, args) => this.load(call, args)],
      'function|delete': [3, 'write noscript', NO_KEYS, remove],
      'function|flush': [-2, 'write noscript', NO_KEYS, flush],
      'function|list': [-2, 'noscript', NO_KEYS, (_, args) => this.list(args)],
      'function|stats': [2, 'noscript allow_busy', NO_KEYS, () => this.stats()],
      'function|kill': [2, 'noscript allow_busy', NO_KEYS, () => fail('NOTBUSY No scripts in execution right now.')],
    };
  }

  private find(name: string, exceptIn?: string): LuaFunction | undefined {
    for (const [library, { functions }] of this.all)
      if (library !== exceptIn && functions.has(name.toLowerCase())) return functions.get(name.toLowerCase());
    return undefined;
  }

  private remove(name: string): void {
    this.engine.request('drop', (this.all.get(name) ?? fail('ERR Library not found')).id);
    this.all.delete(name);
  }

  private load(call: Call, args: Args): Reply {
    const code = args.at(-1) as string;
    for (const option of args.slice(0, -1)) if (!/^replace$/i.test(option)) fail(`ERR Unknown option given: ${option}`);
    const name = nameIn(code);
    if (args.length === 1 && this.all.has(name)) fail(`ERR Library '${name}' already exists`);
    const id = String(++this.lastId);
    const functions = this.compile(id, code);
    for (const { name: own } of functions.values())
      if (this.find(own, name)) fail(`ERR Function ${own} already exists`);
    if (this.all.has(name)) this.remove(name);
    this.all.set(name, { id, code, functions });
    call.countChange();
    return name;
  }

  private compile(id: string, code: string): Library['functions'] {
    const tokens = this.engine.request('library', id, [code.slice(code.indexOf('\n'))]);
    if (typeof tokens[0] === 'string') fail(`ERR Error compiling function: ${tokens[0]}`);
    const problem = this.engine.problemIn(tokens);
    const reject = (text: string): never => fail(`ERR Error registering functions: ${text}`);
    if (problem !== undefined) reject(problem);
    const registered = fromLua(tokens, 2, () => new Double('')) as [string, string | null, unknown[]][];
    const functions = new Map<string, LuaFunction>();
    for (const [index, [name, description, given]] of registered.entries()) {
      const flags = Array.from(given, (flag) => String(flag).toLowerCase());
      if (!flags.every((flag) => SCRIPT_FLAGS.includes(flag))) reject('ERR unknown flag given');
      if (!/^\w+$/.test(name)) reject(`ERR ${BAD_NAME}`);
      if (functions.has(name.toLowerCase())) reject('ERR Function already exists in the library');
      functions.set(name.toLowerCase(), { name, description, flags, entry: ['call', id, String(index + 1)] });
    }
    return functions.size === 0 ? fail('ERR No functions registered') : functions;
  }

  private list(args: readonly string[]): Reply {
    let hasCode = false;
    let pattern = '*';
    for (let i = 0; i < args.length; i++) {
      const option = args[i] as string;
      if (!hasCode && /^withcode$/i.test(option)) hasCode = true;
      else if (/^libraryname$/i.test(option)) pattern = args[++i] ?? fail('ERR library name argument was not given');
      else fail(`ERR Unknown argument ${option}`);
    }
    const describe = ({ name, description, flags }: LuaFunction): Reply =>
      fields({
        name,
        description,
        flags: set(SCRIPT_FLAGS.flatMap((flag) => (flags.includes(flag) ? new Status(flag) : []))),
      });
    return [...this.all]
      .filter(([name]) => matchesGlob(pattern.toLowerCase(), name.toLowerCase()))
      .map(([name, { code, functions }]) =>
        fields({
          library_name: name,
          engine: 'LUA',
          functions: [...functions.values()].map(describe),
          ...(hasCode && { library_code: code }),
        }),
      );
  }

  private stats(): Reply {
    const count = [...this.all.values()].reduce((sum, { functions }) => sum + functions.size, 0);
    const lua = fields({ libraries_count: this.all.size, functions_count: count });
    return fields({ running_script: null, engines: fields({ LUA: lua }) });
  }
}

/** Returns the name that a library's first line declares. */
function nameIn(code: string): string {
  if (!code.startsWith('#!')) fail('ERR Missing library metadata');
  if (!code.includes('\n')) fail('ERR Invalid library metadata');
  const [engine = '', ...options] = code.slice(2, code.indexOf('\n')).trimEnd().split(/\s+/);
  let name: string | undefined;
  for (const option of options) {
    if (!/^name=/i.test(option)) fail(`ERR Invalid metadata value given: ${option}`);
    if (name !== undefined) fail('ERR Invalid metadata value, name argument was given multiple times');
    name = option.slice('name='.length).replace(/^(["'])(.*)\1$/, '$2');
  }
  if (name === undefined) fail('ERR Library name was not given');
  if (!/^\w+$/.test(name)) fail(`ERR ${BAD_NAME}`);
  return /^lua$/i.test(engine) ? name : fail(`ERR Engine '${engine}' not found`);
}
