/** Generates Redis commands over a few keys, so that types collide. Their replies depend on neither time nor chance. */
import * as fc from 'fast-check';

/** `a|b` is a choice, `[…]` is optional, `{…}` occurs one to three times, and `<name>` is one of these values. */
const VALUES = {
  s: 's s s s2 l',
  h: 'h h h h2 s',
  l: 'l l l l2 l2 e',
  e: 'e e e2 e2 z',
  z: 'z z z z2 z2 e h',
  x: 'x x x x x2 s',
  key: 's s2 h l l2 e z x none',
  v: 'a b c ab 1 2 -3 10 1.5 \xff\x00\r\n _ 9223372036854775807',
  m: 'a b c d e 1 2 3',
  i: '0 1 2 3 -1 -2 5 -7 100 0 1 -1 x',
  n: '1 1 2 2 3 10 0 -1',
  big: '1 -1 7 9223372036854775807 -9223372036854775808 9223372036854775808 01',
  f: '0 1 1 2 -1.5 0.1 0.2 3e3 1e17 1.5e-7 inf -inf 0x10 12345.678901234567 nan',
  score: '-inf +inf -inf +inf 0 1 (1 2 (2 0.1 (0 x',
  lex: '- + - + [a (a [c (c [2 x',
  at: '4000000000 4000000001 4000000002500 1 0 x',
  id: '1-1 1-2 2 2-1 3-0 4-5 5 6-1 7 8 9-9 0 x',
  edge: '- + - + 2 (2-1 5-0 (7 (0-0',
  g: 'g g g g2',
  c: 'c c2',
  type: 'u8 i8 u4 i5 i64 u63 u64',
  offset: '0 3 7 8 17 #1 40 -1',
  glob: '* s* ?2 [h-l] [^s]* \\s *[',
};

const TRIM = '[maxlen [~|=] <n>] [[minid [~] <id>]] [[[limit <n>]]]';

const COMMANDS = `
set <s> <v> [nx|xx] [get] [keepttl] [[exat|pxat 4000000000000]]; set <key> <v> ex|px 0|-1|x; get|getdel|strlen <s>
setnx|getset|append <s> <v>; getex <s> [persist] [exat <at>]; mget {<key>}; mset|msetnx {<s> <v>}; setrange <s> <i> <v>
getrange <s> <i> <i>; incr|decr <s>; incrby|decrby <s> <big>; incrbyfloat <s> <f>; setex <s> 0|x <v>
setbit <s> <offset> 0|1|1|2; getbit <s> <offset>; bitcount <s> [<i> <i> [bit|byte]]; bitpos <s> 0|1 [<i> [<i> [bit|byte]]]
bitop and|or|xor|not <s> {<s>}; bitfield <s> {[overflow wrap|sat|fail] set|incrby <type> <offset> <i> [get <type> <offset>]}
bitfield_ro <s> get <type> <offset>; lcs <s> <s> [len] [idx] [minmatchlen <n>] [withmatchlen]
hset|hset|hmset <h> {<m> <v>}; hsetnx <h> <m> <v>; hget|hexists|hstrlen <h> <m>; hmget|hdel <h> {<m>}
hlen|hkeys|hvals|hgetall <h>; hincrby <h> <m> <big>; hincrbyfloat <h> <m> <f>; hscan <h> 0 [match <glob>]; hrandfield <h> 100 [withvalues]
lpush|rpush <l> {<m>}; lpush|rpush|lpushx|rpushx <l> {<m>}; lpop|rpop <l> [<n>]; llen <l>; lindex <l> <i>; lrange|lrange|ltrim <l> <i> <i>
lset|lrem <l> <i> <m>; linsert <l> before|after <m> <m>; lpos <l> <m> [rank <i>] [count <n>] [maxlen <n>]
lmove <l> <l> left|right left|right; rpoplpush <l> <l>; lmpop 2 <l> <l> left|right [count <n>]
blpop|brpop {<l>} 0|1|-1|x; blmove <l> <l> left|right left|right 0; brpoplpush <l> <l> 0; blmpop 0 1 <l> left [count <n>]
sadd <e> {<m>}; sadd|srem|smismember <e> {<m>}; smove <e> <e> <m>; scard|smembers <e>; sismember <e> <m>; sinter|sunion|sdiff {<e>}
sinterstore|sunionstore|sdiffstore <e> {<e>}; sintercard 2 <e> <e> [limit <n>]; spop|srandmember <e> 0|100
zadd <z> {<f> <m>}; zadd <z> {<n> <m>}; zadd <z> [nx|xx] [gt|lt] [ch] [[incr]] {<f> <m>}; zincrby <z> <f> <m>; zrem|zmscore <z> {<m>}
zcard <z>; zscore|zrank|zrevrank <z> <m> [[[withscore]]]; zpopmin|zpopmax <z> [<n>]; zmpop 2 <z> <z> min|max [count <n>]
bzpopmin|bzpopmax {<z>} 0; bzmpop 0 1 <z> min|max; zcount|zremrangebyscore <z> <score> <score>; zremrangebyrank <z> <i> <i>
zrange|zrevrange <z> <i> <i> [[rev]] [withscores] [[[limit <i> <i>]]]; zrange <z> <score> <score> byscore [rev] [limit <i> <i>] [withscores]
zrangebyscore|zrevrangebyscore <z> <score> <score> [withscores] [limit <i> <i>]; zrangestore <z> <z> <i> <i> [rev]
zadd lex {0 <m>}; zlexcount|zremrangebylex lex <lex> <lex>; zrangebylex|zrevrangebylex lex <lex> <lex> [limit <i> <i>]
zunion|zinter|zdiff 2 <z> <z> [weights <n> <n>] [aggregate sum|min|max] [withscores]; zintercard <n> <z> <z> [limit <n>]
zunionstore|zinterstore|zdiffstore <z> 2 <z> <z> [[weights 2 0.5]]
xadd <x> 1-*|2-*|5-*|9-* <m> <v>; xadd <x> 9-* <m> <v>; xadd <x> [[nomkstream]] ${TRIM} <id> {<m> <v>}; xtrim <x> ${TRIM}; xdel <x> {<id>}; xlen <x>
xrange|xrevrange <x> <edge> <edge> [count <n>]; xsetid <x> <id> [entriesadded <n>] [maxdeletedid <id>]; xread [count <n>] streams <x> [<x> $] <id>
xgroup create <x> <g> 0|0|$ mkstream; xgroup create|setid <x> <g> <id> [entriesread <n>]; xgroup destroy <x> g2
xgroup createconsumer|delconsumer <x> <g> <c>; xreadgroup group <g> <c> [count <n>] [[noack]] streams <x> >|>|0|2
xreadgroup group g <c> streams x >; xack <x> <g> {<id>}; xpending <x> <g> [<edge> <edge> <n> [<c>]]; xinfo groups <x>; xinfo consumers <x> <g>
xclaim <x> <g> <c> 0|99999999 {<id>} [[force]] [justid] [retrycount <n>] [[lastid <id>]]; xautoclaim <x> <g> <c> 0 <edge> [count <n>] [justid]
xinfo stream <x> [full]
pfadd p|p|p2|h {<v>}; pfcount {p|p2|s}; pfmerge p|p2 {p|p2}
geoadd g [nx|xx] [ch] {13.361389|-0.1|15.08|181 38.115556|51.5|-37.5 <m>}; geopos|geohash g {<m>}; geodist g <m> <m> [km|mi|x]
del|unlink <key>; exists|touch {<key>}; type|persist|expiretime|pexpiretime <key>; keys <glob>; dbsize; rename|renamenx <key> <key>
copy <key> <key> [[db 1]] [replace]; move <key> 0|1|99; expireat|pexpireat <key> <at> [nx|xx|gt|lt]; expire <key> 0|-1|9223372036854775807
sort <l> [alpha] [desc] [limit <i> <i>] [[get h->* get # get s*]] [[store l2]]; sort_ro <z> alpha; sort l|z2 by nosort alpha limit 0 0
select 0|0|0|0|1|99; swapdb 0 0|0|1|x; watch <key>; unwatch; echo <v>; ping [<v>]; publish <m> <v>; get; hset <h> <m>; nonsense {<m>}
`;

function sequence(tokens) {
  const parts = [];
  for (let token; (token = tokens.pop()) !== undefined && token !== ']' && token !== '}';) {
    if (token === '[') parts.push(fc.oneof(fc.constant([]), sequence(tokens)));
    else if (token === '{')
      parts.push(fc.array(sequence(tokens), { minLength: 1, maxLength: 3 }).map((all) => all.flat()));
    else {
      const choices = VALUES[/^<(\w+)>$/.exec(token)?.[1]]?.split(' ') ?? token.split('|');
      parts.push(fc.constantFrom(...choices).map((word) => [word === '_' ? '' : word]));
    }
  }
  return fc.tuple(...parts).map((all) => all.flat());
}

const lines = COMMANDS.trim().split(/\n|; /);
const commandOf = (some) => fc.oneof(...some.map((line) => sequence(line.match(/[[\]{}]|[^\s[\]{}]+/g).reverse())));

/** Blocking commands are put in a transaction, where they do not block. */
const stepOf = (command) =>
  fc
    .oneof(
      { weight: 9, arbitrary: command.map((words) => [words]) },
      { weight: 1, arbitrary: fc.array(command, { maxLength: 3 }) },
    )
    .map((all) => (all.length === 1 && !/^b[lrz]/.test(all[0][0]) ? all : [['multi'], ...all, ['exec']]));

/** Most sequences keep to one family of commands, so that they reach deeper states. */
export const commandSequence = fc.noBias(
  fc
    .oneof(
      ...[/./, /./, /<s>|^pf|^geo/, /<h>|<e>/, /<l>/, /<z>|lex/, /^x/, /^x/].map((family) =>
        fc.array(stepOf(commandOf(lines.filter((line) => family.test(line)))), { maxLength: 120, size: 'max' }),
      ),
    )
    .map((steps) => steps.flat()),
);
