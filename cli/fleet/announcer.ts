/**
 * Announces a search to the fleet's workers with a heartbeat. It announces the search again if the broker loses its
 * data.
 */
import type { Broker } from './broker.ts';
import { signatureContext, type Announcement } from './messages.ts';
import type { Signer } from './signature.ts';

/** The heartbeat interval, in milliseconds. */
const BEAT_MS = 2_000;

/** Returns the id of a search, which is also the job id of its announcement. BullMQ rejects a job id that is an integer, hence the letter. */
export const searchIdFrom = (random: Buffer): string => `s${random.toString('hex')}`;

export class Announcer {
  private readonly searches: Broker['searches'];
  private readonly search: string;
  private readonly sealed: string;
  private readonly timer: NodeJS.Timeout;
  private beats = 0;
  private isBusy = false;

  constructor({ searches }: Broker, seal: Signer, search: string, announcement: Announcement) {
    this.searches = searches;
    this.search = search;
    this.sealed = seal.close(signatureContext(search), announcement);
    this.timer = setInterval(() => void this.beat(), BEAT_MS);
    void this.beat();
  }

  async end(): Promise<void> {
    clearInterval(this.timer);
    await this.searches.remove(this.search);
    await this.searches.close();
  }

  private async beat(): Promise<void> {
    if (this.isBusy) return;
    this.isBusy = true;
    const payload = { sealed: this.sealed, beat: ++this.beats };
    try {
      const known = await this.searches.getJob(this.search);
      if (known === undefined) await this.searches.add('search', payload, { jobId: this.search });
      else await known.updateData(payload);
    } catch {
      // The connection's error handler reports broker errors. The next heartbeat retries.
    } finally {
      this.isBusy = false;
    }
  }
}
