/** The mail that one server has accepted. */
import type { SavedState, ServiceState } from '../../programs/clients/load/service-state.ts';
import type { MailMessage } from '../../programs/os/base/mailbox.ts';
import { UndoLog } from '../base/undo-log.ts';

export class SentMail implements ServiceState {
  readonly kind = 'mail';
  readonly messages: MailMessage[] = [];
  /** Records each new message with the run's mailbox, which other servers also fill. */
  private readonly log = new UndoLog<MailMessage, MailMessage[]>();

  add(message: MailMessage, mailbox: MailMessage[]): void {
    this.log.record(message, () => mailbox);
    this.messages.push(message);
    mailbox.push(message);
  }

  save(): SavedState {
    return this.log.save({
      changes: (sent) =>
        [...sent.keys()].map(({ to, subject, text, html }) => ({
          table: 'mail',
          after: { to, subject, text: text || html },
        })),
      restore: (sent) => {
        this.messages.length -= sent.size;
        for (const [message, mailbox] of sent) mailbox.splice(mailbox.lastIndexOf(message), 1);
      },
    });
  }
}
