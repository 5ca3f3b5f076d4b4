/** What the trial needs from each stack. */
import type { ChildProcess } from 'node:child_process';
import type { Expectation } from './judge.ts';

/** With `busy`, logs are on, and each site gets 50 requests a second. */
export type Mode = 'default' | 'logs' | 'busy';

/** A `background` fault stops work that no visitor waits for. A fault `before-router` keeps visitors from reaching the router. */
export const faultGroups = ['total', 'partial', 'background', 'before-router'] as const;

export type FaultGroup = (typeof faultGroups)[number];

/**
 * An `early` fault comes a minute after the installation. A fault that comes `twice` is repaired, and its return is judged.
 * The others follow a restart of Starling, or the replacement of their site's stateless pods.
 */
export type Circumstance = 'early' | 'twice' | 'restarted' | 'replaced';

/** A page that visitors request beside the front page. */
export interface Page {
  /** The path is relative to the URL of the front page. */
  readonly path: string;
  /** If present, visitors post this form. */
  readonly form?: string;
  /** The media type of the form. By default, the form is URL-encoded. */
  readonly contentType?: string;
  /** If true, visitors follow one redirect to another path of the site. */
  readonly followsRedirect?: boolean;
  readonly perMinute: number;
}

/** A fault or an ordinary act. Each case gets a site of its own, and sites are numbered from 1. */
export interface Case {
  readonly name: string;
  readonly expectationAt: (site: number) => Expectation;
  /** The group under which a fault is scored. The default is the extent of the harm that its visitors have had. */
  readonly group?: FaultGroup | undefined;
  /** The pages of the case's site. */
  readonly pages: readonly Page[];
  /** True for a fault that is scored even if it harms no visitor. A `background` fault always is. */
  readonly sparesVisitors?: boolean;
  /** True for a fault that may touch other sites. Such a fault is staged after the other cases have been judged. */
  readonly isLate?: boolean;
  readonly circumstance?: Circumstance | undefined;
}

export interface Settings {
  readonly mode: Mode;
  readonly hasChecks: boolean;
  readonly healthyMs: number;
  /** The built checkout that is tested. */
  readonly product: string;
  /** The folder that keeps the messages and the logs of this run. */
  readonly results: string;
}

export interface Address {
  /** The name and the URL of the site's typed check. */
  readonly check: readonly [name: string, url: string];
  /** The front page that visitors request. */
  readonly url: string;
  readonly hostName?: string | undefined;
}

/** Runs the sites of some cases. */
export interface Rig {
  /** Starts the sites, and returns their addresses in the order of the cases. */
  up(): Promise<Address[]>;
  /** Starts a program outside the Starling network, where the visitors and the chat are. Its output is piped. */
  spawnOutside(command: readonly string[]): ChildProcess;
  /** Installs Starling with these checks. The nodes notify the chat on the outside port 9099. */
  watch(checks: Readonly<Record<string, string>>): Promise<void>;
  stage(name: string, site: number): Promise<void>;
  /** Saves the logs that help to understand a miss. */
  report(): Promise<void>;
  /** Ends everything that the rig has started, also after a failure of `up`. */
  down(): Promise<void>;
}

/** Cases that run side by side on one rig. */
export interface Group {
  readonly cases: readonly Case[];
  /** Returns the rig for some of the cases. */
  readonly rigFor: (cases: readonly Case[], settings: Settings) => Rig;
}

export interface Stack {
  /** How long each case is observed at most. */
  readonly observedMs: number;
  /** How long the nodes see healthy traffic before the first fault, if they need more than the trial's usual time. */
  readonly learningMs?: number;
  /** The Debian packages that the machine needs, each with one of its files. */
  readonly packages: Readonly<Record<string, string>>;
  /** Returns no group for a mode that the stack lacks. */
  readonly groupsIn: (mode: Mode) => readonly Group[];
}

/** The name of a case that stages nothing. Every run includes this case, as a control. */
export const control = 'healthy';
