/** A leader election with terms, as an ordinary class with an injected transport and storage. */

export interface Ballot {
  readonly term: number;
  readonly from: string;
}

export interface Answer {
  readonly term: number;
  readonly granted?: boolean;
}

export interface ElectorOptions {
  readonly id: string;
  readonly peers: readonly string[];
  readonly request: (to: string, method: 'vote' | 'heartbeat', ballot: Ballot) => Promise<Answer>;
  readonly storage: { get(key: string): Promise<object | undefined>; put(key: string, value: object): Promise<void> };
  /** Whether a candidate checks that its term is still the current one when its votes have arrived. */
  readonly rechecksTerm: boolean;
}

const HEARTBEAT_MS = 100;
const PATIENCE_MS = 300;

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

export class Elector {
  term = 0;
  votedFor: string | null = null;
  leads = false;
  #heardAt = 0;
  readonly #options: ElectorOptions;

  constructor(options: ElectorOptions) {
    this.#options = options;
  }

  async load(): Promise<void> {
    Object.assign(this, await this.#options.storage.get('vote'));
  }

  async run(): Promise<never> {
    for (;;) {
      const wait = this.leads ? HEARTBEAT_MS : PATIENCE_MS * (1 + Math.random());
      await sleep(wait);
      if (this.leads) void this.#askAll('heartbeat');
      else if (performance.now() - this.#heardAt >= Math.max(PATIENCE_MS, wait)) await this.#campaign();
    }
  }

  async vote({ term, from }: Ballot): Promise<Answer> {
    this.#see(term);
    if (term < this.term || (this.votedFor ?? from) !== from) return { term: this.term, granted: false };
    this.votedFor = from;
    await this.#save();
    return { term, granted: true };
  }

  heartbeat({ term }: Ballot): Answer {
    this.#see(term);
    if (term === this.term) this.#heardAt = performance.now();
    return { term: this.term };
  }

  async #campaign(): Promise<void> {
    const { id, peers, rechecksTerm } = this.#options;
    const term = ++this.term;
    this.votedFor = id;
    await this.#save();
    if (term !== this.term) return;
    const answers = await this.#askAll('vote');
    // Other handlers have run during the wait, and may have moved to a later term.
    if (rechecksTerm && term !== this.term) return;
    this.leads = 1 + answers.filter(({ granted }) => granted).length > (peers.length + 1) / 2;
  }

  async #askAll(method: 'vote' | 'heartbeat'): Promise<Answer[]> {
    const { id, peers, request } = this.#options;
    const ballot = { term: this.term, from: id };
    const answers = await Promise.all(peers.map((peer) => request(peer, method, ballot).catch(() => ({ term: 0 }))));
    for (const { term } of answers) this.#see(term);
    return answers;
  }

  #see(term: number): void {
    if (term <= this.term) return;
    this.term = term;
    this.votedFor = null;
    this.leads = false;
    this.#heardAt = performance.now();
  }

  #save(): Promise<void> {
    return this.#options.storage.put('vote', { term: this.term, votedFor: this.votedFor });
  }
}
