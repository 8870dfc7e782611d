/** The rules of a work queue in their most obvious form: one list that every operation scans. Times are in ms. */
export class ReferenceQueue {
  messages = [];
  dead = [];
  finished = [];
  receipts = 0;
  now = 0;

  constructor(options) {
    this.options = options;
  }

  get waiting() {
    return this.messages.filter(({ visibleAt }) => visibleAt <= this.now);
  }

  publish({ id, body, priority, group }) {
    if (group !== '' && priority !== 0) return 'group-priority';
    if ([...this.messages, ...this.dead].some((one) => one.id === id) || this.finished.includes(id)) return undefined;
    if (this.messages.length >= this.options.capacity) return 'queue-full';
    this.messages.push({
      id,
      body,
      group,
      priority: this.options.priorities ? priority : 0,
      attempts: 0,
      visibleAt: 0,
    });
    return undefined;
  }

  next(prefers) {
    const inFlight = this.messages.filter((one) => !this.waiting.includes(one));
    const ready = this.waiting.toSorted((a, b) => b.priority - a.priority);
    const preferred = prefers.flatMap((key) => ready.filter(({ group, body }) => group === '' && body?.key === key));
    return preferred[0] ?? ready.find(({ group }) => group === '' || !inFlight.some((one) => one.group === group));
  }

  receive({ prefers = [] }) {
    const message = this.next(prefers);
    if (message === undefined) return undefined;
    if (message.attempts >= this.options.maxAttempts) {
      this.dead.push(this.remove(message));
      return this.receive({ prefers });
    }
    message.attempts++;
    message.receipt = ++this.receipts;
    message.visibleAt = this.now + 100;
    if (this.options.delivery === 'at-most-once') this.finish(message);
    return { id: message.id, body: message.body, receipt: message.receipt, attempt: message.attempts };
  }

  acknowledge({ id, receipt }) {
    if (this.finished.includes(id)) return undefined;
    const message = this.messages.find((one) => one.id === id && one.receipt === receipt);
    if (message === undefined || (message.group !== '' && message.visibleAt <= this.now)) return 'expired';
    return this.finish(message);
  }

  extend({ id, receipt }) {
    const message = this.messages.find((one) => one.id === id && one.receipt === receipt);
    if (message?.visibleAt > this.now) message.visibleAt = this.now + 100;
  }

  restart() {
    this.receipts = 0;
    for (const message of this.messages) Object.assign(message, { visibleAt: 0, receipt: undefined });
  }

  finish(message) {
    this.finished.push(this.remove(message).id);
    if (this.finished.length > this.options.dedupeWindow) this.finished.shift();
  }

  remove(message) {
    this.messages.splice(this.messages.indexOf(message), 1);
    return message;
  }
}
