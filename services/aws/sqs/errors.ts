/** The errors of SQS, by their names in the JSON protocol. */
import { wordList } from '../../../sim/base/word-list.ts';
import { AwsError } from '../http/api.ts';

const PREFIX = 'AWS.SimpleQueueService.';

const PREFIXED: readonly string[] = wordList(`
  BatchEntryIdsNotDistinct BatchRequestTooLong EmptyBatchRequest InvalidBatchEntryId PurgeQueueInProgress
  QueueDeletedRecently TooManyEntriesInBatchRequest UnsupportedOperation
`);

const RENAMED: Readonly<Record<string, string>> = {
  QueueDoesNotExist: `${PREFIX}NonExistentQueue`,
  QueueNameExists: 'QueueAlreadyExists',
};

/** Returns an error's code in the Query protocol, which the JSON protocol repeats in a header. */
export const queryCodeOf = (code: string): string => RENAMED[code] ?? (PREFIXED.includes(code) ? PREFIX + code : code);

export const sqsError = (code: string, message: string, status = 400): AwsError => new AwsError(status, code, message);

export const missing = (name: string): AwsError =>
  sqsError('MissingParameter', `The request must contain the parameter ${name}.`);

export const invalid = (name: string, value: unknown, reason: string): AwsError => {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return sqsError('InvalidParameterValue', `Value ${text} for parameter ${name} is invalid. Reason: ${reason}.`);
};

export const internalError = (): AwsError =>
  sqsError('InternalError', 'We encountered an internal error. Please try again.', 500);
