/**
 * The names of violations in known-findings files, by their codes. Users have committed these names since 0.5.0, so
 * they never change, whereas the message of a violation may. A new code needs no entry: it is its own name.
 *
 * `#` stands for a number. `<key>` is the value `key`, and `< of |key>` has a prefix unless it is empty.
 */
import { NAME_OF_HANG, type ViolationIdentity } from './violation-identity.ts';

const NAMES: Readonly<Record<string, string>> = {
  // Invariants
  'predicate-false': '<check> does not hold at # s',
  'stale-lock-write': '<node> accepted a write from a former lock holder after a later holder had written',
  'stale-holder':
    '<holder> acts on <node> with token # at # s, although <other> has been acting with token # since # s',
  'transaction-reverted': '<node> goes back from <from> to <to> in transaction <transaction>',
  'unilateral-abort': '<node> voted yes on transaction <transaction> but aborts it before any decision to abort',
  'conflicting-decisions': '<node> decided to <from> transaction <transaction> at # s, and <peer> to <to> it',
  'commit-without-votes': '<node> commits transaction <transaction>, although {<missing>} never voted yes',
  'forgotten-transaction': '<node> voted yes on transaction <transaction> but has no record of it after a restart',
  'cache-over-capacity': '<node> holds # entries, but its capacity is #',
  'concurrent-loads': '<node> runs # concurrent loads of <key>',
  'invalidated-version':
    '<node> holds version # of <key>, although it acknowledged the invalidation of all versions below #',
  'version-decreased': '<node> had version # of <key>, and now holds version #',
  'stale-version': '<node> serves version # of <key> at # s, # after the source had version #',
  'two-partition-owners':
    '<node> owned partition <partition> in generation # from # s, and <peer> owns it in the same generation',
  'unprocessed-commit': '<node> has committed partition <partition> up to offset #, but processed it only up to #',
  'offset-decreased': '<node> rewinds partition <partition> to offset #, although <peer> had committed it up to #',
  'token-reused': '<node> grants <resource> to <peer> with token #, although token # was already issued',
  'overlapping-leases': '<node> grants <resource> to <holder> # before the lease of <peer> expires',
  'state-shrank': '<node> went from <from> to <to>, which does not contain it',
  'merge-not-idempotent':
    'merge is not idempotent: merge(a, a) differs from a: <one> and <other>, for the states of <states>',
  'merge-not-commutative':
    'merge is not commutative: merge(a, b) differs from merge(b, a): <one> and <other>, for the states of <states>',
  'merge-not-absorbing':
    'merge is not absorbing: merge(merge(a, b), a) differs from merge(a, b): <one> and <other>, for the states of <states>',
  'merge-not-associative':
    'merge is not associative: merge(merge(a, b), c) differs from merge(a, merge(b, c)): <one> and <other>, for the states of <states>',
  'disjoint-quorums': 'the prepare quorum {<read>} and the accept quorum {<write>} do not intersect',
  'accepted-below-promise': '<node> accepts <value> in ballot # for slot #, although it has promised ballot #',
  'two-values-accepted': 'in ballot # of slot #, <node> accepted <value> at # s, and <peer> accepts <other>',
  'two-values-chosen': 'in slot #, {<voters>} chose <value> in ballot #, and {<rivals>} choose <other> in ballot #',
  'chosen-value-replaced':
    '<value> was chosen in ballot # of slot #, but ballot # proposes <other>: <acceptor> accepted it at # s',
  'applied-before-chosen': '<node> has applied all slots up to #, but nothing is chosen in slot #',
  'promise-decreased': '<node> had promised ballot #, and now only #',
  'forgotten-promise': '<node> had promised ballot #, and now only #, after a restart',
  'forgotten-slot': '<node> had accepted ballot # in slot #, but remembers nothing after a restart',
  'forgotten-ballot': '<node> had accepted ballot # in slot #, but remembers only ballot # after a restart',
  'learned-before-chosen': '<node> learns <value> as chosen in slot #, but nothing is chosen there',
  'learned-other-value': '<node> learns <value> as chosen in slot #, but <other> was chosen there',
  'epoch-decreased': '<node> goes back from epoch # to epoch #',
  'two-shard-owners': '<node> served shard <shard> in epoch # from # s, and <peer> serves it in the same epoch',
  'placements-differ': '<node> and <peer> know the same # members, but place key <key> on <one> and on <other>',
  'key-moved-on-join': 'when <member> joins, <node> moves key <key> from <from> to <to>',
  'key-moved-on-leave': 'when <member> leaves, <node> moves key <key> from <from> to <to>',
  'two-primaries': '<node> was primary of epoch # from # s, and so is <peer> at # s',
  'primary-lacks-entry':
    '<node> is primary of epoch # without the entry at index #, which <peer> acknowledged in epoch # at # s',
  'replica-lacks-entry':
    '<node>, primary of epoch #, acknowledges the entry at index #, which {<lacking>} of the in-sync {<inSync>} lack on disk',
  'logs-differ':
    '<node> and <peer> both have an entry of epoch # at index #, but their logs differ at or before that index',
  'ahead-of-predecessor': '<peer> has <command> at index #, but <node>, its predecessor in the chain, does not',
  'forgotten-epoch': '<node> goes back from epoch # to epoch # after a restart',
  'timestamp-decreased': '<node> goes back from timestamp <from> of <key> to <to>',
  'too-few-replicas':
    'the <operation> ## of <key> was acknowledged to <client>, but only {<holders>} have it, and # are needed',
  'term-decreased': '<node> goes back from term # to term #',
  'forgotten-term': '<node> goes back from term # to term # after a restart',
  'forgotten-vote': '<node> has forgotten its vote for <peer> in term #',
  'second-vote': '<node> votes for <other> in term #, in which it has voted for <peer>',
  'forgotten-vote-after-restart': '<node> has forgotten its vote for <peer> in term # after a restart',
  'second-vote-after-restart': '<node> votes for <other> in term # after a restart, in which it has voted for <peer>',
  'commit-without-majority':
    '<node>, leader of term #, commits index #, but it is durable only on {<holders>} of {<voters>}',
  'uncommitted-snapshot': '<node> has a snapshot up to index #, but no server has committed that index',
  'conflicting-snapshot':
    '<node> has a snapshot that ends with term # at index #, where <peer> committed an entry of term #',
  'two-leaders': '<node> led in term # from # s, and <peer> leads in the same term at # s',
  'leader-lacks-entry':
    '<node>, leader of term # since # s, lacks the entry of term # at index #, which <peer> committed in term # at # s',
  'conflicting-commits': '<node> committed <one> of term # at index # at # s, and <peer> commits <other> of term #',
  'commit-of-earlier-term': '<node>, leader of term #, commits its log up to index #, where the entry is of term #',
  'leader-overwrites-entry': '<node>, leader of term #, deletes or overwrites the entry at index # of its own log',
  'committed-entry-discarded': '<node> discards the entry at index #, although it knew its log to be committed up to #',
  'terms-differ':
    '<node> (since # s) and <peer> both have an entry of term # at index #, but at index # one has an entry of term # and the other of term #',
  'commands-differ':
    '<node> (since # s) and <peer> both have an entry of term # at index #, but one holds <one> and the other <other>',
  'applied-before-commit': '<node> has applied its log up to #, but its commit index is only #',
  'commit-beyond-log': '<node> has commit index #, but its log ends at #',
  'gap-after-snapshot': '<node> holds entries from # on, but its snapshot ends at #',
  'commit-index-decreased': '<node> lowers its commit index from # to #',
  'applied-index-decreased': '<node> lowers its applied index from # to #',
  'limit-exceeded': '<node> admits the # request< of |subject> since # s, # ago: the limit is # in #',
  'rejected-below-limit':
    '<node> rejects a request< of |subject> at # s, although one more is allowed: the limit is # in #',
  'rate-exceeded': '<node> admits the # request< of |subject> since # s, # ago: the bound is # + #/s · t',
  'rejected-below-rate':
    '<node> rejects a request< of |subject> at # s, although one more is allowed: the bound is # + #/s · t',
  'incarnation-decreased': '<node> goes back from incarnation # to #',
  'unknown-incarnation': '<node> knows <peer> with incarnation #, but <peer> itself has had none above #',
  'precedence-ignored': '<node> considered <peer> <from> #, and now considers it <to> #',
  'false-positive': '<node> declares <peer> dead (incarnation #) at # s, although <claim>',
  'too-many-false-positives':
    '<node> declares <peer> dead (incarnation #) at # s, although <claim>, the # false positive',
  'unnoticed-crash': '<node> still considers <peer> alive at # s, in the # of its periods after the crash',
  // Experiments
  'outdated-read': '<subject> acts on outdated <data>',
  'outdated-read-in-job': 'the job of <subject> acts on outdated <data>',
  'repeated-effect': '<subject> repeats its effect on <data>',
  'lost-effect': '<subject> loses its effect on <data>',
  'partial-write': '<subject> is left incomplete',
  'stale-fill': '<subject> fills <data> with outdated data',
  'stale-cache': '<subject> leaves <data> stale',
  'harmless-difference': '<data> differs',
  // Lost workers. These are part of the check's name.
  hang: NAME_OF_HANG,
  'process-exit': 'it ended its process',
  'out-of-memory': 'it used up the memory of its worker',
  poison: 'it ended the process of every worker that ran it',
};

/** Returns the name of a violation. The values in it are not masked. */
export const stableName = (violation: ViolationIdentity): string =>
  NAMES[violation.code]?.replaceAll(/<(?:([ a-z]+)\|)?(\w+)>/g, (_, prefix = '', field: string) =>
    violation[field] === '' ? '' : `${prefix}${violation[field]}`,
  ) ?? violation.code;
