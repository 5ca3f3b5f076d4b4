/** Judges one case of the field trial by what a chat has received. test/hosts/field/README.md explains the score. */

export interface Message {
  readonly atMs: number;
  readonly text: string;
}

/** One problem in a message: its headline with the lines below that headline. */
export interface Statement {
  readonly atMs: number;
  readonly isAlert: boolean;
  /** The words of the headline that say what is broken. In "A is down, because B", these words are B. */
  readonly subject: string;
  /** The harm before a "because", and the lines that list the affected services. */
  readonly victims: string;
  /** The numbered lines, without their numbers. */
  readonly leads: readonly string[];
  readonly text: string;
}

/** What the messages about one site must say. */
export interface Expectation {
  /** Matches every name that belongs to the site, such as the names of its check, hosts and containers. */
  readonly site: RegExp;
  /** Matches the names of the site's front page: its typed check and its entrance. */
  readonly frontPage: RegExp;
  /** Matches a subject that names the true cause. An ordinary act has no cause. */
  readonly cause?: RegExp | undefined;
  /** Matches a subject that is really broken, but says nothing about the cause. A failing check is always such a subject. */
  readonly symptom?: RegExp | undefined;
  /** Matches the change that has broken the culprit, unless `cause` matches that change too. */
  readonly change?: RegExp | undefined;
  /** Matches the part of a log line that explains the fault. */
  readonly line?: RegExp | undefined;
}

export type Verdict = 'right cause' | 'no cause' | 'wrong cause' | 'no message' | 'false alarm' | 'silent';

export interface Judgement {
  readonly verdict: Verdict;
  /** The statements about the site, in the order of their arrival. */
  readonly statements: readonly Statement[];
  readonly firstAlertAtMs: number | undefined;
  readonly rightCauseAtMs: number | undefined;
  /** True if the culprit, or the change that broke it, is the first thing that the messages name after the harm. */
  readonly isFirst: boolean;
  /** True if the culprit, or the change that broke it, is the cause or any lead. */
  readonly isAmongThree: boolean;
  /** True if a message names a wrong cause, or claims a recovery. */
  readonly isFalse: boolean;
  /** True if a statement with the true cause lists the site's front page as affected. */
  readonly linksCauseToSite: boolean;
  /** True if a statement says "Resolved". The trial repairs no fault, so such a statement is false. */
  readonly claimsRecovery: boolean;
  /** Undefined if the case expects no log line. */
  readonly quotesLine: boolean | undefined;
}

const headline =
  /^(Critical|Warning|Resolved|No longer|Began and ended|Replaced by|Silenced|Nothing is affected)[^:]*: (.*)/;
const victimLine = /^(?:Probably |Possibly )?(?:also )?affected[^:]*: |^At risk: /i;
const failingCheck =
  /^requests to |\b(?:from|on) \d+ of \d+ (?:place|node)| fails only from |^the site \S+(?: on \S+)? is (?:down|unreliable|slow)\b|^[^\s/]+ is (?:down|unreliable|slow)(?::| for | \(from )|\S:\d+(?:\/\S*)? is (?:down|unreliable|slow)\b/;
/** A quotation, a change, a remark and a client's log may name any service, so the subject ends before them. */
const endOfSubject =
  /"|;|, since | at \d\d:\d\d UTC|\. [A-Z]| fails its clients| is named in | waits for | has no lasting /;
const because = /^((?:(?!: |; ).)*?), (?:probably )?because (.*)/;

export function readStatements(messages: readonly Message[]): Statement[] {
  return messages.flatMap(({ atMs, text }) => {
    const blocks: string[][] = [];
    for (const line of text.split('\n')) {
      if (headline.test(line)) blocks.push([line]);
      else blocks.at(-1)?.push(line);
    }
    return blocks.map((lines) => {
      const [, label = '', sentence = ''] = headline.exec(lines[0] ?? '') ?? [];
      const [, harm = '', cause = sentence] = because.exec(sentence) ?? [];
      return {
        atMs,
        isAlert: ['Critical', 'Warning', 'Began and ended'].includes(label),
        subject: cause.split(endOfSubject)[0] ?? '',
        victims: [harm, ...lines.filter((line) => victimLine.test(line))].join('\n'),
        leads: lines.flatMap((line) => /^\d\. (.*)/.exec(line)?.[1] ?? []),
        text: lines.join('\n'),
      };
    });
  });
}

/** Judges the statements that arrived while a fault or an ordinary act was observed. */
export function judge(observed: readonly Statement[], expectation: Expectation): Judgement {
  const { site, frontPage, cause, symptom, change, line } = expectation;
  // In "A cannot reach B", a reader looks for the fault at B.
  const namesCause = ({ subject }: Pick<Statement, 'subject'>): boolean =>
    !failingCheck.test(subject) && cause?.test(subject.replace(/.* cannot reach /, '')) === true;
  const isSymptom = (statement: Statement): boolean =>
    failingCheck.test(statement.subject) || (!namesCause(statement) && symptom?.test(statement.subject) === true);

  const statements = observed.filter(
    (statement) => site.test(statement.subject) || site.test(statement.victims) || namesCause(statement),
  );
  const alerts = statements.filter(({ isAlert }) => isAlert);
  const rightAlerts = alerts.filter(namesCause);
  // The requests of a site may have the name of its backend and its host.
  const listsSite = ({ victims }: Statement): boolean =>
    frontPage.test(victims) || (victims.match(/\brequests to [^,\n]*/g) ?? []).some((words) => site.test(words));
  const linksCauseToSite = rightAlerts.some(listsSite);

  const decide = (): Verdict => {
    if (cause === undefined) return statements.length === 0 ? 'silent' : 'false alarm';
    if (alerts.length === 0) return 'no message';
    if (alerts.some((alert) => !namesCause(alert) && !isSymptom(alert))) return 'wrong cause';
    // If the outage and its cause are told as unrelated problems, the outage has no cause.
    const isExplained = linksCauseToSite || !alerts.some(({ subject }) => failingCheck.test(subject));
    return rightAlerts.length > 0 && isExplained ? 'right cause' : 'no cause';
  };
  const namesCulprit = (lead: string): boolean =>
    lead.startsWith('Changed ')
      ? [cause, change].some((pattern) => pattern?.test(lead))
      : namesCause({ subject: lead.replace(/^Possibly related: /, '').split(endOfSubject)[0] ?? '' });
  const verdict = decide();
  const claimsRecovery = cause !== undefined && statements.some(({ text }) => text.startsWith('Resolved'));
  // A later message cannot make up for a first lead that has sent people elsewhere.
  const [firstLead] = alerts.find((alert) => alert.leads.length > 0 || namesCause(alert))?.leads ?? [];
  return {
    verdict,
    isFirst: firstLead === undefined ? verdict === 'right cause' : verdict !== 'wrong cause' && namesCulprit(firstLead),
    isAmongThree: verdict === 'right cause' || alerts.some(({ leads }) => leads.some(namesCulprit)),
    isFalse: verdict === 'wrong cause' || claimsRecovery,
    statements,
    firstAlertAtMs: alerts[0]?.atMs,
    rightCauseAtMs: rightAlerts[0]?.atMs,
    linksCauseToSite,
    claimsRecovery,
    quotesLine: line && alerts.some(({ text }) => line.test(text)),
  };
}
