/** EVAL, EVALSHA and SCRIPT. A script is hashed and compiled once per server process. */
import { keyCountAt, NO_KEYS, type CommandTable, type Handler } from '../core/command.ts';
import { fail, OK } from '../protocol/reply.ts';
import { isFlushMode, keyCountOf, SCRIPT_FLAGS, type Callable, type LuaEngine } from './engine.ts';
import { sha1 } from './interpreter.ts';

const NO_SCRIPT = 'NOSCRIPT No matching script. Please use EVAL.';
const RUNS = 'noscript stale skip_monitor no_mandatory_keys';

export function scriptCommands(engine: LuaEngine): CommandTable {
  const bySha = new Map<string, Callable>();
  const byBody = new Map<string, Callable>();
  const load = (body: string): Callable => {
    const script = byBody.get(body) ?? compile(engine, body);
    byBody.set(body, script);
    bySha.set(script.name, script);
    return script;
  };
  const evaluate: Handler = (call, [body, count, ...words]) => {
    const keyCount = keyCountOf(count, words.length);
    return engine.run(call, load(body), words, keyCount);
  };
  const evaluateSha: Handler = (call, [sha, count, ...words]) => {
    if (sha.length !== 40) fail(NO_SCRIPT);
    const keyCount = keyCountOf(count, words.length);
    return engine.run(call, bySha.get(sha.toLowerCase()) ?? fail(NO_SCRIPT), words, keyCount);
  };
  const flush: Handler = (_, args) => {
    if (!isFlushMode(args)) fail('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
    if (bySha.size > 0) engine.request('flush', '');
    bySha.clear();
    byBody.clear();
    return OK;
  };
  return {
    eval: [-3, `${RUNS} may_replicate`, keyCountAt(2), evaluate],
    evalsha: [-3, `${RUNS} may_replicate`, keyCountAt(2), evaluateSha],
    eval_ro: [-3, `readonly ${RUNS}`, keyCountAt(2), evaluate],
    evalsha_ro: [-3, `readonly ${RUNS}`, keyCountAt(2), evaluateSha],
    'script|load': [3, 'noscript stale', NO_KEYS, (_, [body]) => load(body).name],
    'script|exists': [-3, 'noscript', NO_KEYS, (_, shas) => shas.map((sha) => Number(bySha.has(sha.toLowerCase())))],
    'script|flush': [-2, 'noscript', NO_KEYS, flush],
    'script|kill': [2, 'noscript allow_busy', NO_KEYS, () => fail('NOTBUSY No scripts in execution right now.')],
  };
}

function compile(engine: LuaEngine, body: string): Callable {
  const end = body.startsWith('#!') ? body.indexOf('\n') : 0;
  if (end < 0) fail('ERR Invalid script shebang');
  const flags = end === 0 ? undefined : flagsIn(body.slice(0, end));
  const name = sha1(body);
  const [problem] = engine.request('compile', name, [body.slice(end)]);
  if (problem !== null) fail(`ERR Error compiling script (new function): ${problem}`);
  return { name, flags, entry: ['run', name] };
}

function flagsIn(shebang: string): readonly string[] {
  const [engine, ...options] = shebang.trim().split(/\s+/);
  if (engine !== '#!lua') fail(`ERR Unexpected engine in script shebang: ${engine}`);
  return options.flatMap((option) => {
    if (!option.startsWith('flags=')) fail(`ERR Unknown lua shebang option: ${option}`);
    const flags = option === 'flags=' ? [] : option.slice('flags='.length).split(',');
    return flags.map((flag) =>
      SCRIPT_FLAGS.includes(flag) ? flag : fail(`ERR Unexpected flag in script shebang: ${flag}`),
    );
  });
}
