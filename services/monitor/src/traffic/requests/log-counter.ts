/** Counts the lines of one access log. The addresses of clients stay in this file's memory, for at most some minutes. */
import { isIP } from 'node:net';
import { isPrivateAddress } from '@starling/runtime/private-addresses';
import { copyOf, type Counter, type Counts, noCounts, slowFromMs } from './counts.ts';
import { LineReader } from './log-format.ts';
import { Scanners } from './scanners.ts';
import { SiteIndex, type SiteNames } from './site-names.ts';

interface Client {
  badCount: number;
  step: number;
  /** The failures in the step of the client's latest bad answer. */
  stepFailures: number;
  /** True if the client has run into the server's rate limit. */
  isLimited?: boolean;
  /** A private address may be a proxy, which stands for all visitors. */
  readonly mayBeProxy: boolean;
}

/** The clients that have had failures at one site in this step. */
interface Crowd {
  size: number;
  /** The repeated failures that count if the crowd is large. */
  failedAgain: number;
}

/** The header `User-Agent` of Starling's own probes. */
const probeMark = /Starling\/\S{1,40} \(check\)/g;
/** A balancer's health check says so in its header `User-Agent`, or asks for one of the conventional paths. */
const healthCheckMark = /Health[ -]?Check|(?:GET|HEAD) \/(?:health(?:z|-?check)?|readyz?|livez)\/? HTTP/;
const maxClients = 1_000;
const clientSteps = 20;
/** The bad answers of a stranger count up to this number. */
const maxBadAnswers = 2;
/** This many clients with failures in one step are visitors who return, so the limit then begins anew in each step. */
const minCrowd = 5;
/** nginx answers with this status when a client exceeds a limit. So many such answers in a step show that client. */
const rateLimit = { status: 503, answers: 5 } as const;
/** One good answer in so many shows who the usual clients are. */
const sampleInterval = 16;
const sampleDecay = 0.99;
const minProxySamples = 5;
/** This many lines in a row that do not fit prove that the format is not understood. */
const maxUnreadLines = 20;

export class LogCounter {
  readonly #key: string;
  readonly #hasRateLimit: boolean;
  readonly #reader: LineReader;
  readonly #index: SiteIndex;
  readonly #allHosts: SiteNames;
  #counts = new Map<SiteNames, Counts>();
  readonly #clients = new Map<string, Client>();
  readonly #crowds = new Map<Counts, Crowd>();
  /** The weight of each client among the sampled good answers, and the weight of all these answers. */
  readonly #regulars = new Map<string, number>();
  readonly #scanners = new Scanners((address) => this.#mayStandForVisitors(address));
  #sampleWeight = 0;
  #goodCount = 0;
  #step = 0;
  #unreadLines = 0;
  #hasReadLine = false;
  #hasReadProbe = false;
  /** The client of each site's latest slow answer. */
  readonly #slowClients = new Map<SiteNames, string>();

  /** @param sites the sites that write into this log; none if the log has the requests of the whole router */
  constructor(key: string, format: string, sites: readonly SiteNames[], hasRateLimit = false) {
    this.#key = key;
    this.#hasRateLimit = hasRateLimit;
    this.#reader = new LineReader(format);
    this.#index = new SiteIndex(sites);
    this.#allHosts = [...new Set(sites.flat())];
    this.take();
  }

  get hasUnknownFormat(): boolean {
    return !this.#reader.hasStatus || this.#unreadLines >= maxUnreadLines;
  }

  get hasReadLine(): boolean {
    return this.#hasReadLine;
  }

  get hasReadProbe(): boolean {
    return this.#hasReadProbe;
  }

  /** True if the latest line has the declared format. */
  get fitsLatestLine(): boolean {
    return this.#unreadLines === 0;
  }

  /** Counts the whole lines of a text, and returns the length of these lines. */
  write(text: string): number {
    const reader = this.#reader;
    if (!reader.hasStatus) return text.length;
    const isShared = this.#counts.has(this.#allHosts);
    let probeAt = nextProbeIn(text, 0);
    let start = 0;
    for (let end; (end = text.indexOf('\n', start)) >= 0; start = end + 1) {
      if (probeAt < end) {
        probeAt = nextProbeIn(text, end);
        this.#noteProbe(text.slice(start, end));
      } else if (this.#read(text, start, end)) {
        this.#unreadLines = 0;
        this.#hasReadLine = true;
        // A host that is taken out of its balancer fails the health checks on purpose.
        if (reader.status >= 500 && healthCheckMark.test(text.slice(start, end))) continue;
        this.#count(isShared ? this.#allHosts : (this.#index.find(reader.host) ?? this.#allHosts));
      } else this.#unreadLines++;
    }
    return start;
  }

  /** Returns the requests since the last call. */
  take(): Counter[] {
    for (const [counts, crowd] of this.#crowds) if (crowd.size >= minCrowd) counts.failedAgain -= crowd.failedAgain;
    this.#crowds.clear();
    const slowAfterMs = this.#reader.hasDuration ? slowFromMs : 0;
    const counters = [...this.#counts].map(([hosts, counts]) => ({
      key: hosts === this.#allHosts ? this.#key : `${this.#key} ${hosts[0]}`,
      ...(hosts.length > 0 && { hosts }),
      counts,
      slowAfterMs,
    }));
    for (const [hosts, { slow }] of this.#counts) if (slow === 0) this.#slowClients.delete(hosts);
    const { sites } = this.#index;
    const groups = this.#reader.hasHost && sites.length > 1 ? sites : [this.#allHosts];
    this.#counts = new Map(groups.map((hosts) => [hosts, noCounts()]));
    this.#step++;
    this.#scanners.endStep();
    for (const [address, { step }] of this.#clients) if (this.#step - step > clientSteps) this.#clients.delete(address);
    this.#sampleWeight *= sampleDecay;
    for (const [address, weight] of this.#regulars)
      if (weight < Math.max(0.8, this.#sampleWeight / 100)) this.#regulars.delete(address);
      else this.#regulars.set(address, weight * sampleDecay);
    return counters;
  }

  /** A probe is no visitor, but shows that the server writes this log, and in which format. */
  #noteProbe(line: string): void {
    this.#hasReadProbe = true;
    this.#unreadLines = this.#reader.read(line) ? 0 : this.#unreadLines + 1;
    this.#hasReadLine ||= this.#unreadLines === 0;
  }

  /** Most lines have a good and fast answer, whose client matters only if the line is sampled. */
  #read(text: string, start: number, end: number): boolean {
    const isSampled = (this.#goodCount + 1) % sampleInterval === 0;
    const reader = this.#reader;
    const needsClient = isSampled || !reader.readGoodAnswer(text, start, end) || reader.durationMs > slowFromMs;
    return !needsClient || reader.read(text.slice(start, end));
  }

  #count(site: SiteNames): void {
    const counts = this.#counts.get(site);
    const { status, durationMs } = this.#reader;
    // Status 101 begins a WebSocket, which lasts as long as its visitor stays.
    if (counts === undefined || status < 200) return;
    const isSlow = durationMs > slowFromMs;
    counts.requests++;
    if (durationMs >= 0) {
      counts.timed++;
      counts.durationMs += durationMs;
      if (isSlow) this.#noteSlowAnswer(site, counts);
    }
    if (status < 400) {
      if (status >= 300 && status !== 304) counts.redirected = (counts.redirected ?? 0) + 1;
      if (!isSlow && ++this.#goodCount % sampleInterval === 0) this.#sample(this.#reader.client);
    } else if (status < 499) {
      counts.rejected++;
      if (this.#scanners.add(this.#reader.client)) counts.scanned++;
    } else if (status === 499) {
      counts.left++;
      if (this.#isRepeated(false)) counts.leftAgain++;
    } else if (status === rateLimit.status && this.#isLimited()) {
      counts.rejected++;
      counts.scanned++;
    } else {
      counts.failed++;
      this.#noteFailure(counts);
    }
  }

  /** Returns true if the server has a rate limit, and the line's client keeps exceeding that limit, as a crawler does. */
  #isLimited(): boolean {
    const address = this.#reader.client;
    const client = this.#hasRateLimit ? this.#clients.get(address) : undefined;
    if (client === undefined) return false;
    client.isLimited ||= client.stepFailures >= rateLimit.answers && !this.#mayStandForVisitors(address);
    if (client.isLimited) client.step = this.#step;
    return client.isLimited;
  }

  #noteSlowAnswer(site: SiteNames, counts: Counts): void {
    const address = this.#reader.client;
    counts.slow++;
    if (address !== this.#slowClients.get(site)) this.#slowClients.set(site, copyOf(address));
    else if (!this.#mayStandForVisitors(address)) counts.slowAgain = (counts.slowAgain ?? 0) + 1;
  }

  #noteFailure(counts: Counts): void {
    const isRepeated = this.#isRepeated(true);
    if (isRepeated) counts.failedAgain++;
    const client = this.#clients.get(this.#reader.client);
    if (client === undefined || ++client.stepFailures > maxBadAnswers) return;
    const crowd = this.#crowds.get(counts) ?? { size: 0, failedAgain: 0 };
    this.#crowds.set(counts, crowd);
    if (client.stepFailures === 1) crowd.size++;
    if (isRepeated) crowd.failedAgain++;
  }

  #sample(address: string): void {
    const weight = this.#regulars.get(address);
    this.#sampleWeight++;
    if (weight !== undefined) this.#regulars.set(address, weight + 1);
    else if (this.#regulars.size < maxClients) this.#regulars.set(copyOf(address), 1);
  }

  /**
   * Returns true if a single client has had bad answers before. A client with most of the good answers is a proxy. A program
   * that calls its own site without waiting, as WordPress does, has a private address and is no proxy.
   */
  #isRepeated(isFailure: boolean): boolean {
    const address = this.#reader.client;
    let client = this.#clients.get(address);
    if (client === undefined) {
      if (this.#clients.size >= maxClients) return false;
      client = { badCount: 0, step: 0, stepFailures: 0, mayBeProxy: mayBeProxy(address) };
      this.#clients.set(copyOf(address), client);
    }
    if (client.step !== this.#step) client.stepFailures = 0;
    client.step = this.#step;
    if (++client.badCount <= maxBadAnswers || (isFailure && client.mayBeProxy)) return false;
    return !this.#isRegular(address);
  }

  #mayStandForVisitors(address: string): boolean {
    return mayBeProxy(address) || this.#isRegular(address);
  }

  #isRegular(address: string): boolean {
    return (this.#regulars.get(address) ?? 0) >= Math.max(minProxySamples, this.#sampleWeight / 2);
  }
}

function mayBeProxy(address: string): boolean {
  return isIP(address) === 0 || isPrivateAddress(address);
}

/** V8 may move a call of `indexOf` into the loop that uses its result, where it would search the whole text for each line. */
function nextProbeIn(text: string, from: number): number {
  probeMark.lastIndex = from;
  return probeMark.exec(text)?.index ?? text.length;
}
