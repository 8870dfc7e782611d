/** Dead-letter queues, which receive the messages that another queue has given up on. */
import { field, valueOf } from '../core/field.ts';
import { ABSENT, none } from '../core/special-values.ts';
import { anyText } from '../core/value-types.ts';
import type { Component } from './component-type.ts';

export const DEAD_LETTER_QUEUE = field(
  'dead letter queue',
  anyText,
  'The queue that receives the messages that have used up `max attempts`, as in an SQS redrive policy. Workers can consume it.',
  { absent: 'none', synonyms: ['dlq'], keywords: none(ABSENT) },
);

export const deadLetterQueueOf = (component: Component): string | undefined => valueOf(component, DEAD_LETTER_QUEUE);
