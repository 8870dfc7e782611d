/** Reads queues and their attributes from commands of the AWS CLI and from the configuration of ElasticMQ. */

/** The options of `sqs()` for each queue. */
export type Queues = Readonly<Record<string, object>>;

const DURATIONS = Object.entries({
  visibilityTimeout: 'VisibilityTimeout',
  delay: String.raw`\bDelay(?:Seconds)?`,
  waitTime: 'ReceiveMessageWait(?:TimeSeconds)?',
  retention: 'MessageRetentionPeriod',
});

const DEAD_LETTERS = /deadLetterTargetArn\W+arn:[\w:-]*:([\w.-]+)|deadLettersQueue[^}]*?\bname\W+([\w.-]+)/;

/** Returns the options of a queue. `text` has its attributes as JSON, in the CLI's shorthand or in HOCON. */
export function queueOptionsIn(queue: string, text: string): object {
  const options: Record<string, unknown> = {};
  for (const [option, attribute] of DURATIONS) {
    const [, count, unit] = new RegExp(String.raw`${attribute}\W+(\d+) *(minute)?`, 'i').exec(text) ?? [];
    if (count !== undefined) options[option] = `${Number(count) * (unit === undefined ? 1 : 60)}s`;
  }
  const isFifo = queue.endsWith('.fifo');
  if (isFifo && /ContentBasedDeduplication\W+true/i.test(text)) options['contentBasedDeduplication'] = true;
  const target = DEAD_LETTERS.exec(text)?.slice(1).join('');
  if (target === undefined) return options;
  const maxReceiveCount = Number(/maxReceiveCount\W+(\d+)/.exec(text)?.[1]) || undefined;
  return { ...options, deadLetterQueue: isFifo ? asFifo(target) : target, maxReceiveCount };
}

const asFifo = (name: string): string => name.replace(/(?:\.fifo)?$/, '.fifo');

/** Returns the queues in the `queues { … }` block of ElasticMQ's configuration. */
export function configuredQueues(text: string): Queues {
  const [, block = ''] = /^[ \t]*queues\s*[=:]?\s*\{([^]*)/m.exec(text.replaceAll(/(?:#|\/\/ ).*/g, '')) ?? [];
  const queues: Record<string, object> = {};
  let depth = 0;
  let name = '';
  let start = 0;
  for (const { 0: token, 1: key = '', index } of block.matchAll(/(?<![\w.-])"?([\w.-]+)"?\s*[=:]?\s*\{|[{}]/g)) {
    if (token !== '}') {
      if (depth++ === 0) [name, start] = [key, index + token.length];
    } else if (--depth < 0) break;
    else if (depth === 0) {
      const settings = block.slice(start, index);
      const queue = /\bfifo\s*[=:]\s*true/.test(settings) ? asFifo(name) : name;
      queues[queue] = queueOptionsIn(queue, settings);
    }
  }
  return queues;
}

/** Adds queues to the value of the option `queues`, which is a list of names unless a queue has attributes. */
export function withQueues(before: unknown, added: Queues): object | undefined {
  const all: Record<string, object> = Array.isArray(before)
    ? Object.fromEntries(before.map((name: string) => [name, {}]))
    : { ...(before as Queues | undefined) };
  for (const [name, options] of Object.entries(added)) all[name] = { ...all[name], ...options };
  if (Object.values(all).some((options) => Object.keys(options).length > 0)) return all;
  return Object.keys(all).length > 0 ? Object.keys(all) : undefined;
}
