import Sequencer from '@jest/test-sequencer';

const STARTS_COMMANDS = /\/test\/(?:cli\/|testing\/|manual\.)/;
const OF_ALL_PAGES = /\/test\/reports\/every-failure\.browser\.ts$/;
/** These go through all designs or planted bugs, and take their share of them by themselves (test/support/shard.ts). */
const OF_ALL_DESIGNS =
  /\/test\/(?:search\/(?:naive|sound)-designs[\w-]*|bench\/mutants|scenarios\/scenarios)\.validate\.ts$/;

export default class extends Sequencer {
  shard(tests, options) {
    const isOfAll = ({ path }) => OF_ALL_DESIGNS.test(path);
    return [
      ...tests.filter(isOfAll),
      ...super.shard(
        tests.filter((test) => !isOfAll(test)),
        options,
      ),
    ];
  }

  /** Those that take longest first: begun last, one would leave the other cores idle. */
  sort(tests) {
    const [long, others] = [[], []];
    for (const test of super.sort(tests))
      ([STARTS_COMMANDS, OF_ALL_PAGES, OF_ALL_DESIGNS].some((names) => names.test(test.path)) ? long : others).push(
        test,
      );
    return [...long, ...others];
  }
}
