/** One installation of a story: the DaemonSet in a namespace of its own, with a chat and a port-forward. */
import type { NodesResponse } from '@starling/contract';
import { type Chat, openChat } from './chat.ts';
import { chart, helm, kubectl } from './kubectl.ts';
import { type Forward, portForward } from './port-forward.ts';
import { assignments, createNamespace, release, removeNamespace, standardValues, waitForRollout } from './release.ts';
import { siteName } from './story-site.ts';
import type { Variant } from './story-variants.ts';
import { waitUntil } from './wait-until.ts';

/** A site proves itself within two minutes, and its outage is told within three. */
const deadlineMs = 300_000;

/** The machines share one kernel and two cores with all other tests. */
const common = assignments([
  'node.kind=DaemonSet',
  'node.readinessProbe.timeoutSeconds=10',
  'ui.readinessProbe.timeoutSeconds=10',
  ...['cpu-busy', 'io-pressure', 'memory-pressure'].map((rule) => `node.rules.${rule}=false`),
]);

/** The machines share two cores, so any of them can be overloaded. */
const isOfSharedCores = (text: string): boolean => (text.split('\n')[0] ?? '').includes('overloaded');
export const titlesOf = (texts: readonly string[]): string[] =>
  texts
    .filter((text) => /^(Critical|Warning|Resolved)/.test(text) && !isOfSharedCores(text))
    .map((text) => text.split('\n')[0] ?? '');

export class StoryRelease {
  readonly namespace: string;
  #chat: Chat | undefined;
  #forward: Forward | undefined;
  #manifest: string | undefined;
  #options: readonly string[] = [];

  constructor(name: string) {
    this.namespace = `starling-story-${name}`;
  }

  /** The messages that the chat has got. */
  get texts(): readonly string[] {
    return this.#chat?.texts ?? [];
  }

  /**
   * Resolves when all pods are ready.
   * @param further extra Helm options, which override the variant's options
   */
  async install(variant: Variant, further: readonly string[], from: string = chart): Promise<void> {
    const { namespace } = this;
    const { prepare, options = [], podSecurity = 'privileged', isRendered, installer } = variant;
    await createNamespace(namespace);
    await kubectl([
      'label',
      'namespace',
      namespace,
      '--overwrite',
      `pod-security.kubernetes.io/enforce=${podSecurity}`,
    ]);
    this.#chat = await openChat();
    this.#options = [
      ...['--namespace', namespace, ...options, ...((await prepare?.(namespace)) ?? [])],
      ...[
        ...standardValues,
        ...common,
        ...assignments([`node.notify.addresses={slack:${this.#chat.url}}`]),
        ...further,
      ],
    ];
    if (isRendered === true) await this.applyRendered(from);
    else await helm(['install', release, from, ...this.#options], installer);
    await this.untilRolledOut();
  }

  /** Applies what `helm template` renders from a chart with the options of the installation. */
  async applyRendered(from: string): Promise<void> {
    // Argo CD names the APIs of the cluster in this way.
    const rendering = ['--api-versions', 'cert-manager.io/v1', '--skip-tests'];
    this.#manifest = await helm(['template', release, from, ...this.#options, ...rendering]);
    await kubectl(['apply', '--server-side', '--filename', '-'], this.#manifest);
  }

  async untilRolledOut(): Promise<void> {
    // Seven variants start at once on two cores, which can take longer than one wait of kubectl.
    for (const workload of [`daemonset/${release}`, `deployment/${release}-ui`])
      await this.until(`${workload} is ready`, () => waitForRollout(this.namespace, workload).then(() => null));
  }

  /** Asks the web UI through a port-forward. */
  async request<Body>(path: string, method = 'GET'): Promise<Body> {
    const forward = (this.#forward ??= await portForward(this.namespace, `svc/${release}-ui`, 8080));
    const answer = await fetch(forward.origin + path, { method, signal: AbortSignal.timeout(20_000) }).catch(
      (error: unknown) => {
        // kubectl ends at the first connection that fails.
        forward.close();
        this.#forward = undefined;
        throw error;
      },
    );
    if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
    return (await answer.json()) as Body;
  }

  until(what: string, findMissing: () => Promise<string | null>, withinMs: number = deadlineMs): Promise<number> {
    return waitUntil(`${what} in ${this.namespace}`, findMissing, withinMs);
  }

  /** Waits until each pod is alive, and each node that requests the site knows its usual answer. */
  async untilSiteIsKnown(): Promise<void> {
    type Entrances = { value?: { entrances: { name: string; usual: string; controller: string }[] } };
    const count = 'jsonpath={.status.desiredNumberScheduled}';
    await this.until(`the nodes know ${siteName}`, async () => {
      // A DaemonSet still counts a machine for a while after its removal.
      const pods = Number(
        await kubectl(['--namespace', this.namespace, 'get', `daemonset/${release}`, '--output', count]),
      );
      const alive = (await this.request<NodesResponse>('/v1/nodes')).nodes.filter(({ state }) => state === 'alive');
      const records = await Promise.all(
        alive.map(({ id }) => this.request<Entrances>(`/v1/nodes/${id}/records/entrances`)),
      );
      const sites = records.flatMap(({ value }) => value?.entrances.filter(({ name }) => name === siteName) ?? []);
      const known = sites.filter(({ usual, controller }) => usual === 'page' && controller !== '');
      return alive.length === pods && known.length >= Math.min(3, pods)
        ? null
        : `${alive.length} of ${pods} alive; ${JSON.stringify(sites)}`;
    });
  }

  async untilNodeRunsOn(machine: string): Promise<void> {
    await this.until(`a node runs on ${machine}`, async () => {
      const { nodes } = await this.request<NodesResponse>('/v1/nodes');
      return nodes.some(({ name, state }) => name === machine && state === 'alive') ? null : 'no such node';
    });
  }

  /** @param from the number of earlier messages, which do not count */
  async untilMessage(message: RegExp, from = 0, withinMs?: number): Promise<void> {
    const findMissing = async (): Promise<string | null> =>
      this.texts.slice(from).some((text) => message.test(text)) ? null : this.texts.join(' | ') || 'no message';
    await this.until(`the message ${message}`, findMissing, withinMs);
  }

  async remove(): Promise<void> {
    this.#forward?.close();
    this.#chat?.close();
    if (this.#manifest !== undefined)
      await kubectl(['delete', '--ignore-not-found', '--wait=false', '--filename', '-'], this.#manifest);
    await removeNamespace(this.namespace);
  }
}
