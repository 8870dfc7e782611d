/**
 * Records the commands of the Redis clients `ioredis` and `redis` as operations.
 *
 * GET is a read, SET and DEL are writes, and INCR and similar commands are additions, for `linearizable(register())`
 * and `linearizable(counter())`. A command that the client resends automatically stays one operation. The commands of a
 * transaction complete with its EXEC.
 */
import { checkOptions, type Invocation, type OptionFields } from '../../../sim/index.ts';
import { redisOperations, type RedisCommand, type RedisOperations } from './redis-operations.ts';
import {
  followed,
  neverArrived,
  plain,
  silence,
  type Ending,
  type Listener,
  type OpenOperation,
  type Recorder,
  type Recording,
} from '../../os/base/recorder.ts';

export interface RedisCommandsOptions {
  /**
   * Maps a command, such as `['SET', 'lock', 'me', 'NX']`, to an operation, or to undefined to leave it out of the
   * history.
   * @defaultValue By command name.
   */
  readonly operation?: (command: RedisCommand) => Invocation | undefined;
}

const OPTIONS: OptionFields<RedisCommandsOptions> = { operation: true };

/** Records the Redis commands of `ioredis` and `redis` in the history, as reads, writes and additions. */
export function redisCommands(options: RedisCommandsOptions = {}): Recording {
  checkOptions(options, OPTIONS, 'redisCommands');
  return {
    module(file, exports, recorder) {
      const { prototype } =
        (exports as { readonly default?: { readonly prototype?: object } } | undefined)?.default ?? {};
      if (prototype === undefined) return;
      const conversations = new Conversations(recorder, options.operation);
      if (/[\\/]node_modules[\\/]ioredis[\\/].*[\\/]Redis\.js$/.test(file))
        watchIoRedis(prototype as IoRedisClient, conversations);
      else if (/[\\/]node_modules[\\/]@redis[\\/]client[\\/].*[\\/]client[\\/]commands-queue\.js$/.test(file))
        watchRedis(prototype as RedisQueue, conversations);
    },
  };
}

/** An error reply means that nothing changed. After a lost connection the effect is unknown. */
const endingOf = (error: unknown): Ending => (neverArrived(error) || isAnswer(error) ? 'fail' : 'info');

/**
 * Whether an error is a reply from the server. It checks the prototype chain, because not all of the clients' error
 * subclasses have their own name.
 */
function isAnswer(error: unknown): boolean {
  for (let at = error as object | null; at instanceof Object; at = Object.getPrototypeOf(at) as object | null)
    if (['ReplyError', 'ErrorReply'].includes(at.constructor.name)) return true;
  return false;
}

const messageOf = (error: unknown): string | undefined => (error as Error | undefined)?.message;

/** A command that has been sent, and its operations. */
class Sent {
  private readonly operations: readonly OpenOperation[];
  private readonly meaning: RedisOperations;

  constructor(operations: readonly OpenOperation[], meaning: RedisOperations) {
    this.operations = operations;
    this.meaning = meaning;
  }
  answered(reply: unknown): void {
    if (isAnswer(reply)) return this.failed(reply);
    const { isRefused, outputs } = this.meaning;
    const ending = isRefused?.(reply) === true ? 'fail' : 'ok';
    const each = outputs?.(reply);
    for (const [i, operation] of this.operations.entries())
      operation.end(ending, plain(each === undefined ? reply : each[i]));
  }
  failed(error: unknown): void {
    for (const operation of this.operations) operation.end(endingOf(error), messageOf(error));
  }
  /** Fails the command because its transaction was not executed. */
  discarded(): void {
    for (const operation of this.operations) operation.end('fail', 'the transaction was not executed');
  }
}

/** Tracks the commands and open transactions of each client connection. */
class Conversations {
  private readonly recorder: Recorder;
  private readonly operation: RedisCommandsOptions['operation'];
  /** The commands of each connection's open transaction. */
  private readonly transactions = new WeakMap<object, Sent[]>();

  constructor(recorder: Recorder, operation: RedisCommandsOptions['operation']) {
    this.recorder = recorder;
    this.operation = operation;
  }

  /** Records a command. Returns undefined if its reply does not need to be observed. */
  send(connection: object, command: RedisCommand): Listener | undefined | 'withheld' {
    const name = String(command[0]).toUpperCase();
    const transaction = this.transactions.get(connection);
    if (name === 'MULTI') this.transactions.set(connection, []);
    else if (transaction !== undefined && (name === 'EXEC' || name === 'DISCARD')) {
      this.transactions.delete(connection);
      return ended(transaction);
    } else return this.begin(command, transaction);
    return undefined;
  }

  private begin(command: RedisCommand, transaction: Sent[] | undefined): Listener | undefined | 'withheld' {
    const meaning = redisOperations(command, this.operation);
    const operations: OpenOperation[] = [];
    for (const invocation of meaning.invocations) {
      const operation = this.recorder.begin(invocation);
      if (operation === undefined) {
        // A command that is not sent has no effect.
        for (const one of operations) one.end('fail');
        return 'withheld';
      }
      operations.push(operation);
    }
    const sent = new Sent(operations, meaning);
    if (transaction === undefined) return operations.length === 0 ? undefined : sent;
    // The first reply only confirms that the command is queued until EXEC.
    transaction.push(sent);
    return undefined;
  }
}

/**
 * Completes the commands of a transaction from the reply to EXEC. An aborted or discarded transaction has no array of
 * replies.
 */
const ended = (transaction: readonly Sent[]): Listener => ({
  answered(replies) {
    for (const [i, sent] of transaction.entries())
      if (Array.isArray(replies)) sent.answered(replies[i]);
      else sent.discarded();
  },
  failed(error) {
    for (const sent of transaction) sent.failed(error);
  },
});

interface IoRedisCommand {
  readonly name: string;
  readonly args: readonly unknown[];
  readonly promise: Promise<unknown>;
  readonly callback?: unknown;
}

interface IoRedisClient {
  sendCommand(command: IoRedisCommand, stream?: object): unknown;
}

function watchIoRedis(prototype: IoRedisClient, conversations: Conversations): void {
  const { sendCommand } = prototype;
  const seen = new WeakSet<object>();
  prototype.sendCommand = function (command, stream) {
    // A command that was queued offline or is resent after a reconnect passes here again, as the same object.
    const listener = seen.has(command) ? undefined : conversations.send(this, [command.name, ...command.args]);
    seen.add(command);
    if (listener === undefined) return sendCommand.call(this, command, stream);
    if (listener === 'withheld') return silence();
    // A callback or pipeline observes the command directly, so a wrapping promise could be rejected without a handler.
    const isHeard = command.callback !== undefined || stream !== undefined;
    const answer = sendCommand.call(this, command, stream);
    if (!isHeard) return followed(listener, answer);
    command.promise.then(
      (reply) => listener.answered(reply),
      (error: unknown) => listener.failed(error),
    );
    return answer;
  };
}

/** The command queue of one connection of the `redis` client. */
interface RedisQueue {
  addCommand(command: RedisCommand, ...rest: readonly unknown[]): Promise<unknown>;
  /** Queues a transaction or pipeline. It exists from version 6. */
  addBatch?(commands: readonly { readonly args: RedisCommand }[], ...rest: readonly unknown[]): Promise<unknown>[];
}

function watchRedis(prototype: RedisQueue, conversations: Conversations): void {
  const { addCommand, addBatch } = prototype;
  prototype.addCommand = function (command, ...rest) {
    const listener = conversations.send(this, command);
    if (listener === 'withheld') return silence();
    const answer = addCommand.call(this, command, ...rest);
    return listener === undefined ? answer : followed(listener, answer);
  };
  if (addBatch === undefined) return;
  prototype.addBatch = function (commands, ...rest) {
    const listeners = commands.map(({ args }) => conversations.send(this, args));
    // A batch is sent completely or not at all.
    if (listeners.includes('withheld')) return commands.map(silence);
    const answers = addBatch.call(this, commands, ...rest);
    return answers.map((answer, i) => {
      const listener = listeners[i] as Listener | undefined;
      return listener === undefined ? answer : followed(listener, answer);
    });
  };
}
